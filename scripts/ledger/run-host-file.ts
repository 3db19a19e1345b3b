/** Runs one host test as a whole, and writes its line. */
import { execFileSync } from 'node:child_process';
import { type Counts, runProject } from '../run-tests.ts';
import { formatLine, type Line, ledgerPath, recordLine, requireLedger } from './ledger.ts';

/** With one of these, a run has only a part of the file, or a lab that is not fresh. */
const partialRuns = ['RELAIS_CUTS', 'RELAIS_KEEP_LAB', 'RELAIS_SITES', 'RELAIS_STORY_FROM', 'RELAIS_STORY_UNTIL'];

export const runHostFile = (file: string, ledger = ledgerPath): Counts => {
  // Not only after an hour of testing.
  requireLedger(ledger);
  const [before, began] = [describeCheckout(), new Date()];
  const counts = runProject(file.endsWith('.story.test.ts') ? 'stories' : 'hosts', [file]);
  const variable = partialRuns.find((name) => process.env[name]);
  if (counts.passed + counts.failed === 0 || variable !== undefined) {
    console.log(`${file} keeps its line: ${variable === undefined ? 'no test ran' : `${variable} is set`}.`);
    return counts;
  }
  const line: Line = {
    file,
    run: {
      result: counts.failed === 0 ? 'passed' : 'failed',
      // bin/relais builds again after each edit, also in the middle of a test.
      commit: describeCheckout() === before ? before : before.replace(/\+?$/, '+'),
      date: `${began.toISOString().slice(0, 16)}Z`,
      seconds: Math.round((Date.now() - began.getTime()) / 1000),
    },
  };
  recordLine(ledger, line);
  console.log(formatLine(line));
  return counts;
};

const git = (...words: readonly string[]): string => execFileSync('git', words, { encoding: 'utf8' }).trim();

const describeCheckout = (): string =>
  git('rev-parse', '--short=8', 'HEAD') + (git('status', '--porcelain', '--', `:!${ledgerPath}`) === '' ? '' : '+');
