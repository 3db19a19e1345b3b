/** Runs a project of vitest, and counts. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { chooseEngine, realHostsImpossible } from '../src/extras/lab/choose-engine.ts';

export const journey = 'test/real/journey.real.test.ts';

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  /** Their names. */
  readonly skipped: readonly string[];
  /** The name and the reason of each failure. */
  readonly reasons: readonly string[];
}

/** For a check that is not a test of vitest. @param failure absent if it has passed */
export const countOne = (failure?: string): Counts =>
  failure === undefined
    ? { passed: 1, failed: 0, skipped: [], reasons: [] }
    : { passed: 0, failed: 1, skipped: [], reasons: [failure] };

/** From vitest's JSON reporter. */
interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly message: string;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly status: string;
    readonly failureMessages: readonly string[] | null;
  }[];
}

/** @param words further arguments of vitest, such as parts of paths */
export const runProject = (project: string, words: readonly string[] = []): Counts => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-test-'));
  const file = path.join(folder, 'report.json');
  const shown = ['hosts', 'stories'].includes(project) ? ['default', './scripts/failure-reporter.ts'] : ['dot'];
  const reporters = [...[...shown, 'json'].map((name) => `--reporter=${name}`), `--outputFile.json=${file}`];
  const { status, signal } = spawnSync('vitest', ['run', '--project', project, ...reporters, ...words], {
    stdio: 'inherit',
  });
  const ending = `vitest --project ${[project, ...words].join(' ')} ended with ${signal ?? status}: see above`;
  try {
    const counts = count((JSON.parse(readFileSync(file, 'utf8')) as { testResults: FileResult[] }).testResults);
    return status !== 0 && counts.failed === 0 ? { ...counts, failed: 1, reasons: [ending] } : counts;
  } catch {
    return countOne(ending);
  } finally {
    rmSync(folder, { recursive: true });
  }
};

/** A file that fails outside of its tests, at its import or in a hook, counts as one failure. */
const count = (files: readonly FileResult[]): Counts => {
  const tests = files.flatMap(({ name, status, message, assertionResults }) => {
    const file = path.relative('.', name);
    const own = assertionResults.map((test) => ({
      status: test.status,
      text: [`${file} > ${test.fullName}`, ...(test.failureMessages ?? [])].join('\n'),
    }));
    const isBroken = status === 'failed' && !own.some((test) => test.status === 'failed');
    return isBroken ? [...own, { status, text: `${file}\n${message}` }] : own;
  });
  const reasons = tests.filter(({ status }) => status === 'failed').map(({ text }) => text);
  const skipped = tests.filter(({ status }) => status !== 'passed' && status !== 'failed').map(({ text }) => text);
  return { passed: tests.length - reasons.length - skipped.length, failed: reasons.length, skipped, reasons };
};

/** Builds relais, and installs the engine. Says why if there can be no hosts. */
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

/** Names the failures again, because a long log may be cut. Then prints the last line, and sets the exit code. */
export const endWithCounts = (counts: readonly Counts[]): void => {
  for (const reason of counts.flatMap(({ reasons }) => reasons).slice(0, 20)) {
    const lines = reason.split('\n').filter((line) => !/^\s+at /.test(line));
    const shown = lines.length > 20 ? [...lines.slice(0, 5), '…', ...lines.slice(-14)] : lines;
    console.log(`\nFAILED ${shown.map((line) => line.slice(0, 300)).join('\n  ')}`);
  }
  const sum = (of: 'passed' | 'failed'): number => counts.reduce((total, each) => total + each[of], 0);
  const skipped = counts.flatMap((each) => each.skipped).length;
  console.log(`\n${sum('passed')} passed, ${sum('failed')} failed${skipped === 0 ? '' : `, ${skipped} skipped`}`);
  process.exitCode = sum('failed') === 0 && sum('passed') > 0 ? 0 : 1;
};
