import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { fitsInto, sortByDue, summarizeLedger } from '../scripts/ledger/due.ts';
import {
  formatLedger,
  type Line,
  linesFor,
  listHostFiles,
  parseLedger,
  type Run,
  readLedger,
  recordLine,
  writeLedger,
} from '../scripts/ledger/ledger.ts';
import { hasSubjectChanged, sourcesOf } from '../scripts/ledger/subjects.ts';
import { runs } from './fuzz/runs.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-ledger-'));
afterAll(() => rmSync(folder, { recursive: true }));

const ran = (file: string, result: Run['result'], day: number): Line => ({
  file,
  run: { result, commit: 'adfa4f22', date: `2027-01-0${day}T12:00Z`, seconds: 100 },
});

describe('the file', () => {
  it('is read as it was written, also with a BOM and the line ends of Windows', async () => {
    const run = fc.record({
      result: fc.constantFrom('passed', 'failed'),
      commit: fc.stringMatching(/^[0-9a-f]{8}\+?$/),
      date: fc.nat().map((seconds) => `${new Date(seconds * 1000).toISOString().slice(0, 16)}Z`),
      seconds: fc.nat(),
    });
    const line = fc.record({ file: fc.stringMatching(/^[a-z/.-]+$/), run }, { requiredKeys: ['file'] });
    await fc.assert(
      fc.property(
        fc.uniqueArray(line, { selector: ({ file }) => file }),
        fc.constantFrom('\n', '\r\n'),
        (lines, end) => {
          expect(new Set(parseLedger(`\ufeff${formatLedger(lines)}`.replaceAll('\n', end)))).toEqual(new Set(lines));
        },
      ),
      { seed: 76, numRuns: runs(50) },
    );
  });

  it.each(['<<<<<<< HEAD', 'b\tpassed\t-\t-\t-', 'a\tnever run\t-\t-\t-'])('is refused at the line %j', (row) => {
    expect(() => parseLedger(`${formatLedger([{ file: 'a' }])}${row}\n`)).toThrow('test/ledger.tsv:3: ');
  });

  it('keeps only the last result of a test, and the lines of the others', () => {
    const file = path.join(folder, 'ledger.tsv');
    writeLedger(file, [ran('a', 'passed', 1), ran('b', 'passed', 1)]);
    recordLine(file, ran('a', 'failed', 2));
    expect(readLedger(file)).toEqual([ran('a', 'failed', 2), ran('b', 'passed', 1)]);
  });

  it('has a new test as never run, and no line for a deleted one', () => {
    const kept = ran('kept', 'failed', 1);
    expect(linesFor(['kept', 'new'], [ran('deleted', 'passed', 1), kept])).toEqual([kept, { file: 'new' }]);
  });
});

describe('due tests', () => {
  it('are the red ones, then those whose subject has changed, then the oldest', () => {
    const lines = [
      ran('fresh', 'passed', 3),
      ran('old', 'passed', 1),
      { file: 'new' },
      ran('changed', 'passed', 4),
      ran('red', 'failed', 5),
    ];
    const due = sortByDue(lines, (file) => file === 'changed');
    expect(due.map(({ file }) => file)).toEqual(['red', 'changed', 'new', 'old', 'fresh']);
  });

  it('begin only if their last run fits into the time that is left', () => {
    expect([101, 99].map((leftS) => fitsInto(ran('a', 'passed', 1), leftS))).toEqual([true, false]);
    expect([1, 0].map((leftS) => fitsInto({ file: 'new' }, leftS))).toEqual([true, false]);
  });

  it('are printed by CI: each red one, and the oldest', () => {
    const days = [7, 6, 5, 4, 3, 2, 1];
    const text = summarizeLedger(days.flatMap((day) => [ran(`g${day}`, 'passed', day), ran(`r${day}`, 'failed', day)]));
    expect(text).toContain('7 green, 7 red, 0 never run');
    expect(text.match(/\b[gr]\d/g)?.join(' ')).toBe('r1 r2 r3 r4 r5 r6 r7 g1 g2 g3 g4 g5');
  });
});

describe('the subject of a host test', () => {
  it('is named in scripts/ledger/subjects.ts, and exists', () => {
    const files = listHostFiles();
    expect(files).toContain('test/stories/a.story.test.ts');
    expect(files.filter((file) => sourcesOf(file).length === 0)).toEqual([]);
    expect(files.flatMap(sourcesOf).filter((source) => !existsSync(source))).toEqual([]);
  });

  it('has changed with its sources, its imports and itself, and not with other files', () => {
    const test = 'test/real/acme.real.test.ts';
    const own = [test, 'test/real/pebble.ts', 'src/subjects/tls/renew.sh'];
    const all = [...own, 'src/subjects/tls/tls.test.ts', 'src/subjects/jobs/jobs.ts'];
    const git = (...words: string[]): string => execFileSync('git', words, { cwd: folder, encoding: 'utf8' }).trim();
    const write = (file: string, more = ''): void => {
      mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      writeFileSync(path.join(folder, file), `import { a } from './pebble.ts';\n${more}`);
    };
    for (const file of all) write(file);
    git('init', '--quiet');
    git('add', '.');
    const commit = git('write-tree');
    const noticed = all.filter((file) => {
      write(file, 'changed');
      const hasChanged = hasSubjectChanged(test, { commit }, folder);
      write(file);
      return hasChanged;
    });
    expect(noticed).toEqual(own);
    for (const unknown of [`${commit}+`, '0123abcd'])
      expect(hasSubjectChanged(test, { commit: unknown }, folder)).toBe(true);
  });
});
