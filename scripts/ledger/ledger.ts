/** test/ledger.tsv: the last result of each host test. */
import { globSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { endWith } from '../read-options.ts';

export const ledgerPath = 'test/ledger.tsv';

export interface Run {
  readonly result: 'passed' | 'failed';
  /** Ends with + if the checkout had uncommitted changes. */
  readonly commit: string;
  /** The start, in UTC: 2027-01-01T13:07Z */
  readonly date: string;
  readonly seconds: number;
}

export interface Line {
  readonly file: string;
  /** Absent if it has never run. */
  readonly run?: Run | undefined;
}

export const ciStory = 'test/stories/ci.story.test.ts';

/** The files that need a line. */
export const listHostFiles = (): readonly string[] =>
  globSync('{src,test}/**/*.{real,story}.test.ts')
    .filter((file) => file !== ciStory)
    .toSorted();

const heading = 'file\tresult\tcommit\tdate\tseconds';
const linePattern =
  /^(\S+)\t(?:never run\t-\t-\t-|(passed|failed)\t([0-9a-f]+\+?)\t(\d{4}-\d\d-\d\dT\d\d:\d\dZ)\t(\d+))$/;

/** @throws Error with the number of a line that the runner has not written, such as a merge conflict */
export const parseLedger = (text: string, path = ledgerPath): readonly Line[] => {
  const seen = new Set<string>();
  return text
    .split('\n')
    .map((row) => row.trim())
    .flatMap((row, at): readonly Line[] => {
      if (row === '' || row === heading) return [];
      const [, file, result, commit = '', date = '', seconds] = linePattern.exec(row) ?? [];
      const fault = (message: string): Error => new Error(`${path}:${at + 1}: ${message}`);
      if (/^[<=>|]{7}/.test(row))
        throw fault('A merge conflict. Delete its markers, and keep the newer line of each test.');
      if (file === undefined)
        throw fault(`This is not a result, with tabs between its five fields. To undo an edit: git restore ${path}`);
      if (seen.has(file)) throw fault(`${file} has two lines. Delete the older one.`);
      seen.add(file);
      if (result !== 'passed' && result !== 'failed') return [{ file }];
      return [{ file, run: { result, commit, date, seconds: Number(seconds) } }];
    });
};

export const formatLine = ({ file, run }: Line): string =>
  [file, ...(run ? [run.result, run.commit, run.date, run.seconds] : ['never run', '-', '-', '-'])].join('\t');

export const formatLedger = (lines: readonly Line[]): string =>
  [heading, ...lines.map(formatLine).toSorted(), ''].join('\n');

export const readLedger = (path: string): readonly Line[] => parseLedger(readFileSync(path, 'utf8'), path);

/** Ends the program if the ledger is damaged. */
export const requireLedger = (path: string): readonly Line[] => {
  try {
    return readLedger(path);
  } catch (error) {
    return endWith({ exitCode: 2, text: (error as Error).message });
  }
};

export const writeLedger = (path: string, lines: readonly Line[]): void => {
  const draft = `${path}.${process.pid}.tmp`;
  writeFileSync(draft, formatLedger(lines));
  renameSync(draft, path);
};

/** Reads the ledger again first: another run may have written it while this test ran. */
export const recordLine = (path: string, line: Line): void =>
  writeLedger(path, [...readLedger(path).filter(({ file }) => file !== line.file), line]);

/** One line for each of the files, and no other. */
export const linesFor = (files: readonly string[], lines: readonly Line[]): readonly Line[] =>
  files.map((file) => lines.find((line) => line.file === file) ?? { file });
