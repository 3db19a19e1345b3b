/**
 * `npm test`: the pure tests and the journey on real hosts, always the same ones. `npm run test:hosts [NAME…]`: the files on real hosts
 * whose path has one of these words, or the main ones. Closes with one line that counts, and says what could not run here, and why.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { chooseEngine, realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { isAll } from '../test/real/extent.ts';
import { mainFiles } from '../test/real/main-files.ts';

interface Counts {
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

const run = (project: string, folder: string, names: readonly string[] = []): Counts => {
  const file = path.join(folder, `${project}.json`);
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${file}`];
  if (project === 'hosts') reporters.push('--reporter=./scripts/file-seconds.ts');
  const { status } = spawnSync('vitest', ['run', '--project', project, ...reporters, ...names], { stdio: 'inherit' });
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
  }
};

const [which = 'all', ...names] = process.argv.slice(2);
const folder = mkdtempSync(path.join(tmpdir(), 'relais-test-'));
const impossible = await realHostsImpossible();
const counts = which === 'hosts' ? [] : [run('pure', folder)];
if (impossible === undefined) {
  // Once, before several files at a time need them: the built program, and the engine.
  spawnSync(path.resolve('bin', 'relais'), ['--version'], { stdio: ['ignore', 'ignore', 'inherit'] });
  await chooseEngine((event) => event.kind === 'started' && console.log(`${event.title} …`)).catch(console.error);
  counts.push(
    which === 'hosts'
      ? run('hosts', folder, names.length > 0 || isAll ? names : mainFiles.map((end) => `${end}.real.test.ts`))
      : run('journey', folder),
  );
} else {
  console.log(`\nLeft out: the tests on real hosts (*.real.test.ts), since ${impossible}`);
}
rmSync(folder, { recursive: true });
const sum = (of: keyof Counts): number => counts.reduce((total, each) => total + each[of], 0);
const skipped = sum('skipped');
console.log(`\n${sum('passed')} passed, ${sum('failed')} failed${skipped === 0 ? '' : `, ${skipped} skipped`}`);
process.exitCode = sum('failed') === 0 && sum('passed') > 0 ? 0 : 1;
