/** Runs a project of vitest, and counts. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { chooseEngine, realHostsImpossible } from '../src/extras/lab/choose-engine.ts';

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

/** Files that vitest could not even load count as a failure each. */
interface Report {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly testResults: readonly { readonly status: string; readonly assertionResults: readonly unknown[] }[];
}

/** @param words further arguments of vitest, such as parts of paths */
export const runProject = (project: string, words: readonly string[] = []): Counts => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-test-'));
  const file = path.join(folder, 'report.json');
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${file}`];
  if (['hosts', 'heavy', 'stories'].includes(project)) reporters.push('--reporter=./scripts/file-seconds.ts');
  const { status } = spawnSync('vitest', ['run', '--project', project, '--passWithNoTests', ...reporters, ...words], {
    stdio: 'inherit',
  });
  try {
    const report = JSON.parse(readFileSync(file, 'utf8')) as Report;
    const broken = report.testResults.filter((one) => one.status === 'failed' && one.assertionResults.length === 0);
    const failed = report.numFailedTests + broken.length;
    return {
      passed: report.numPassedTests,
      failed: status !== 0 && failed === 0 ? 1 : failed,
      skipped: report.numPendingTests,
    };
  } catch {
    return { passed: 0, failed: 1, skipped: 0 };
  } finally {
    rmSync(folder, { recursive: true });
  }
};

/** Prepares once what several files at a time need: the built program, and the engine. Says why if there can be no hosts. */
export const prepareHosts = async (): Promise<'ready' | 'impossible'> => {
  const impossible = await realHostsImpossible();
  if (impossible !== undefined) {
    console.log(`\nLeft out: the tests on real hosts, since ${impossible}`);
    return 'impossible';
  }
  spawnSync(path.resolve('bin', 'relais'), ['--version'], { stdio: ['ignore', 'ignore', 'inherit'] });
  await chooseEngine((event) => event.kind === 'started' && console.log(`${event.title} …`)).catch(console.error);
  return 'ready';
};

export const stories = readdirSync('test/stories').flatMap((file) => /^(\w+)\.story\.test\.ts$/.exec(file)?.[1] ?? []);

/** For runs that measure no seconds: an fsync in a lab does not wait for this machine's disk. See docs/lab.md. */
export const useQuickDisks = (): void => {
  process.env.RELAIS_LAB_FLUSH ??= 'no';
};

/** Prints the last line, and sets the exit code. */
export const endWithCounts = (counts: readonly Counts[]): void => {
  const sum = (of: keyof Counts): number => counts.reduce((total, each) => total + each[of], 0);
  const skipped = sum('skipped');
  console.log(`\n${sum('passed')} passed, ${sum('failed')} failed${skipped === 0 ? '' : `, ${skipped} skipped`}`);
  process.exitCode = sum('failed') === 0 && sum('passed') > 0 ? 0 : 1;
};
