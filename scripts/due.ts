/** `npm run test:due`: runs the host tests that are due, one at a time. */
import { statSync } from 'node:fs';
import { fitsInto, sortByDue, summarizeLedger } from './ledger/due.ts';
import { type Line, ledgerPath, linesFor, listHostFiles, requireLedger, writeLedger } from './ledger/ledger.ts';
import { runHostFile } from './ledger/run-host-file.ts';
import { hasSubjectChanged, sourcesOf } from './ledger/subjects.ts';
import { endWith, invalid, readOptions } from './read-options.ts';
import { type Counts, endWithCounts, prepareHosts } from './run-tests.ts';

const usage = `npm run test:due -- --minutes N [--ledger FILE]

Runs the host tests of ${ledgerPath}, and writes their results there: red ones first,
then those whose subject has changed, those that have never run, and the oldest.

  --minutes N    begins only tests whose last run would end within N minutes from now.
                 A test that has begun runs to its end.
                 0 lists the order, and adds the lines of new files
  --ledger FILE  reads and writes the ledger of another checkout
`;

const read = readOptions(usage, { minutes: { type: 'string' }, ledger: { type: 'string' } }, process.argv.slice(2));
if ('ending' in read) endWith(read.ending);
const { minutes = '', ledger = ledgerPath } = read.values;
if (!/^\d+(\.\d+)?$/.test(minutes)) endWith(invalid(usage, '--minutes needs a number, such as: -- --minutes 45'));
if (!statSync(ledger, { throwIfNoEntry: false })?.isFile())
  endWith(invalid(usage, `${ledger} is not a file. Name the ${ledgerPath} of a checkout.`));

const readLines = (): readonly Line[] => linesFor(listHostFiles(), requireLedger(ledger));

// Another checkout may have files that this one lacks.
if (ledger === ledgerPath) writeLedger(ledger, readLines());
const due = sortByDue(readLines(), hasSubjectChanged);
for (const { file } of due)
  if (sourcesOf(file).length === 0) console.error(`${file} has no subject. Name it in scripts/ledger/subjects.ts.`);
if (Number(minutes) === 0) {
  const rows = due.map(
    ({ reason, run, file }) => `${reason.padEnd(15)} ${`${run?.seconds ?? '?'}`.padStart(5)} s  ${file}`,
  );
  endWith({ exitCode: 0, text: rows.join('\n') });
}

const isReady = (await prepareHosts()) === 'ready';
const endMs = Date.now() + Number(minutes) * 60_000;
const counts: Counts[] = [];
for (const line of isReady ? due : []) {
  const leftS = (endMs - Date.now()) / 1000;
  if (fitsInto(line, leftS)) {
    console.log(`\nDue (${line.reason}): ${line.file}`);
    counts.push(runHostFile(line.file, ledger));
  } else if (leftS > 0) console.log(`Stays due (${line.reason}), because it took ${line.run?.seconds} s: ${line.file}`);
}
console.log(`\n${summarizeLedger(readLines())}`);
endWithCounts(counts);
