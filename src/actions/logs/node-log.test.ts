/** The program itself, on files of the test and with a journalctl that prints one of them. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { inOrder, type LogLimits, logQuery, type NodeLog, type Positions, readNodeLog } from './node-log.ts';

let folder: string;
const at = (name: string): string => path.join(folder, name);

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-logs-'));
  const made = folder;
  onTestFinished(() => rmSync(made, { recursive: true }));
  writeFileSync(at('journalctl'), `#!/bin/sh\ncat ${at('journal')}\n`, { mode: 0o755 });
  writeFileSync(at('journal'), '');
});

const read = (limits: LogLimits = { lines: 100 }, after: Positions = new Map()): NodeLog => {
  const sources = { matches: ['UNIT=a.service'], files: [at('apache.log'), at('nginx.log')] };
  const [program = '', ...words] = logQuery(sources, limits, after).argv;
  const env = { PATH: `${folder}:${process.env.PATH}`, TZ: 'CET-1' };
  const { stdout, stderr } = spawnSync(program, words, { encoding: 'utf8', env });
  expect(stderr).toBe('');
  return readNodeLog('one', stdout);
};

const texts = ({ entries }: NodeLog): readonly string[] => inOrder(entries).map(({ text }) => text);

/** The newest first. A message is in the form for any bytes. */
const writeJournal = (...entries: readonly (readonly [time: string, message: string])[]): void => {
  const parts = entries.flatMap(([time, message]) => {
    const length = Buffer.alloc(8);
    length.writeUInt32LE(Buffer.byteLength(message));
    const head = `__CURSOR=${time}\n__REALTIME_TIMESTAMP=${Date.parse(`2026-12-24T${time}Z`)}000\nSYSLOG_IDENTIFIER=web:mail\n`;
    return [Buffer.from(`${head}MESSAGE\n`), length, Buffer.from(`${message}\n\n`)];
  });
  writeFileSync(at('journal'), Buffer.concat(parts));
};

const nginx = (second: number): string => `2026/12/24 08:00:0${second} line ${second}\n`;

it('puts the journal and files with local times into one order', () => {
  writeJournal(['07:00:03', 'last'], ['07:00:00', 'first']);
  writeFileSync(at('apache.log'), '[Thu Dec 24 08:00:02.000123 2026] [php:error] broken\n#0 trace\n');
  writeFileSync(at('nginx.log'), nginx(1));
  expect(inOrder(read().entries).map((entry) => Object.values(entry).join(' '))).toEqual([
    '2026-12-24T07:00:00.000000Z one web:mail first',
    '2026-12-24T07:00:01.000000Z one nginx.log line 1',
    '2026-12-24T07:00:02.000123Z one apache.log [php:error] broken\n#0 trace',
    '2026-12-24T07:00:03.000000Z one web:mail last',
  ]);
});

it('keeps to its limits, also with the file of yesterday', () => {
  writeFileSync(at('nginx.log.1'), nginx(1) + nginx(2));
  writeFileSync(at('nginx.log'), nginx(3).replace('line 3', 'x'.repeat(9000)));
  expect(texts(read({ lines: 2 }))).toEqual(['line 2', `${'x'.repeat(4000)} ...`]);
  expect(texts(read({ lines: 9, sinceMs: Date.parse('2026-12-24T07:00:03Z') }))).toHaveLength(1);
});

it('goes on where it ended, through half a line and a rotation', () => {
  writeJournal(['07:00:00', 'first']);
  writeFileSync(at('nginx.log'), `${nginx(1)}2026/12/24 08:00:02 li`);
  const before = read();
  appendFileSync(at('nginx.log'), 'ne 2\n');
  renameSync(at('nginx.log'), at('nginx.log.1'));
  writeFileSync(at('nginx.log'), nginx(3));
  writeJournal(['07:00:04', 'last'], ['07:00:00', 'first']);
  const after = read(undefined, before.positions);
  expect([texts(before), texts(after), texts(read(undefined, after.positions))]).toEqual([
    ['first', 'line 1'],
    ['line 2', 'line 3', 'last'],
    [],
  ]);
});

it('follows no link, and says which logs it could not read', () => {
  writeFileSync(at('secret'), nginx(1));
  symlinkSync(at('secret'), at('nginx.log'));
  writeFileSync(at('journalctl'), '#!/bin/sh\nexit 1\n');
  expect(read()).toMatchObject({
    entries: [],
    unread: [/^the journal/, /nginx\.log/].map((is) => expect.stringMatching(is)),
  });
});

it('lets no message become another entry, or reach the terminal with control characters', async () => {
  const piece = fc.constantFrom(
    '\n',
    '\n\n',
    '\r',
    '\t',
    '\0',
    '\u001B[2J',
    '\u009B',
    'é',
    'entry\t1\ta\tb',
    '__CURSOR=1',
  );
  const messages = await fc.sample(
    fc.array(piece).map((pieces) => pieces.join('')),
    { seed: 1, numRuns: 100 },
  );
  writeJournal(...messages.map((message) => ['07:00:00', message] as const));
  const found = texts(read());
  expect(found).toHaveLength(100);
  expect(found.join('')).not.toMatch(/(?!\n)\p{Cc}/u);
});
