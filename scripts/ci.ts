/** The list of .ci/run. It is the same on every machine and at every commit, and a test that is skipped fails it. */
import { spawnSync } from 'node:child_process';
import { summarizeLedger } from './ledger/due.ts';
import { ciStory, ledgerPath, listHostFiles, readLedger } from './ledger/ledger.ts';
import { type Counts, countOne, endWithCounts, journey, prepareHosts, runProject } from './run-tests.ts';

const lint = (): Counts =>
  countOne(spawnSync('npm', ['run', 'lint'], { stdio: 'inherit' }).status === 0 ? undefined : 'npm run lint');

/** A red line does not fail CI: the commit that repairs it has to land, and so has the one that reports it. */
const checkLedger = (): Counts => {
  try {
    const lines = readLedger(ledgerPath);
    console.log(summarizeLedger(lines));
    const missing = listHostFiles().filter((file) => !lines.some((line) => line.file === file));
    if (missing.length === 0) return countOne();
    return countOne(`${ledgerPath} has no line for ${missing.join(', ')}. To add it: npm run test:due -- --minutes 0`);
  } catch (error) {
    return countOne((error as Error).message);
  }
};

const parts: Readonly<Record<string, () => Counts>> = {
  'linter and type checker': lint,
  'npm test: pure tests': () => runProject('quick'),
  'npm test: journey': () => runProject('hosts', [journey]),
  'long pure tests': () => runProject('long'),
  'hostile input, and installation': () => runProject('exhaustive'),
  story: () => runProject('stories', [ciStory]),
  ledger: checkLedger,
};

const timeOf = (ms: number, title: string): string => `${(ms / 60_000).toFixed(1).padStart(6)} min  ${title}`;

await prepareHosts();
const counts: Counts[] = [];
const times: string[] = [];
for (const [title, run] of Object.entries(parts)) {
  console.log(`\n== ${title}`);
  const beganMs = performance.now();
  const part = run();
  counts.push(part);
  if (part.failed === 0 && (part.passed === 0 || part.skipped.length > 0))
    counts.push(countOne([`${title}: not all tests ran`, ...part.skipped].join('\n')));
  times.push(timeOf(performance.now() - beganMs, title));
}
console.log(['', ...times, timeOf(performance.now(), 'in all')].join('\n'));
endWithCounts(counts);
