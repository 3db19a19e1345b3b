import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { printedBy } from '../../test/printed-by.ts';
import { makeProgram } from './make-program.ts';

/** Every verb that speaks to programs, by the words that call it. */
const speakJson = (command: Command, words: readonly string[] = []): readonly (readonly string[])[] => [
  ...(command.options.some(({ long, argChoices }) => long === '--output' && argChoices?.includes('json'))
    ? [[...words, ...firstWord(command.registeredArguments[0]?.name())]]
    : []),
  ...command.commands.flatMap((child) => speakJson(child, [...words, child.name()])),
];

/** What stands before the file. */
const firstWord = (argument = ''): readonly string[] =>
  ({ which: ['1'], mode: ['on'], node: ['one'], service: ['web'], what: ['shop'], folder: ['/srv'] })[argument] ?? [];

const verbs: (readonly string[])[] = [];
await printedBy('/', async (cliContext) => {
  verbs.push(...speakJson(makeProgram(cliContext)));
});

describe('a verb that a program called for a file that is not there', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'relais-verbs-'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));
  const answerOf = async (words: readonly string[]) =>
    await printedBy(folder, async (cliContext) => {
      await makeProgram(cliContext).parseAsync([...words, '--output', 'json'], { from: 'user' });
    });

  it('is one of these', () => {
    const names = verbs.map((words) => words.join(' '));
    expect(names).toEqual(expect.arrayContaining(['apply', 'history', 'history show 1', 'status', 'lab status']));
  });

  it.each(
    verbs.filter(([verb = '']) => !['lab', 'check', 'twin'].includes(verb)).map((words) => [words.join(' '), words]),
  )('%s answers with what kept it', async (_, words) => {
    const { exitCode, stdout } = await answerOf([...words, 'none.yaml']);
    expect(exitCode).not.toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      format: expect.stringMatching(/^relais\.[a-z-]+\/1$/),
      outcome: 'failed',
      diagnostics: [{ code: 'config/unreadable' }],
    });
  });

  it.each(
    verbs.filter(([verb = '']) => !['lab', 'twin', 'history'].includes(verb)).map((words) => [words.join(' '), words]),
  )('%s reads the file of --file', async (_, words) => {
    expect(await answerOf([...words, '--file', 'none.yaml'])).toEqual(await answerOf([...words, 'none.yaml']));
  });

  it.each(['apply', 'move', 'why'])('%s refuses two files', async (verb) => {
    await expect(answerOf([verb, 'a.yaml', '--file', 'b.yaml'])).rejects.toThrow('not both a.yaml and b.yaml');
  });

  it.each(['apply', 'rotate-key'])('%s --dry-run makes a plan', async (verb) => {
    expect(JSON.parse((await answerOf([verb, '--dry-run'])).stdout).format).toBe('relais.plan/1');
  });

  it.each([
    ['lab up', ['lab', 'up', 'none.yaml'], 'lab/no-file'],
    ['lab status', ['lab', 'status', '--name', 'none-such'], 'lab/not-up'],
    ['plan --out -', ['plan', '--out', '-'], 'plan/no-place'],
    ['twin of no destination', ['twin', '--look', 'a b'], 'host/bad-destination'],
    ['rollback of no number', ['rollback', 'last'], 'history/no-number'],
  ])('%s answers with what kept it', async (_, words, code) => {
    const { exitCode, stdout } = await answerOf(words);
    expect(exitCode).not.toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ outcome: 'failed', diagnostics: [{ code }] });
  });

  it('check has it in its result', async () => {
    const { exitCode, stdout } = await answerOf(['check', 'none.yaml']);
    expect([exitCode, JSON.parse(stdout)]).toMatchObject([
      2,
      { ok: false, diagnostics: [{ code: 'config/unreadable' }] },
    ]);
  });
});

it.each(['--out', '--output'])('init %s names the file to write', async (option) => {
  const words = ['init', '--node', 'a=192.0.2.11', '--node', 'b=192.0.2.12', '--address', '192.0.2.10/24', option, '-'];
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-verbs-'));
  const { stdout } = await printedBy(folder, async (cliContext) => {
    await makeProgram(cliContext).parseAsync(words, { from: 'user' });
  }).finally(() => rmSync(folder, { recursive: true }));
  expect(stdout).toContain('address: 192.0.2.10/24');
});
