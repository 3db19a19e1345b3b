import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { answerIn } from '../../facts/answer.ts';
import { blockKind, takeBlockAway } from './block.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-block-'));
afterAll(() => rmSync(folder, { recursive: true }));

const file = path.join(folder, 'hosts');
const origin = { file: '', line: 1, column: 1, length: 1 };
const wanted = ['192.0.2.1 one', '192.0.2.2 two'];
const desired = { kind: 'block', node: 'one', path: file, label: 'web', lines: wanted, origin } as const;

const seen = (...lines: readonly string[]) => {
  writeFileSync(file, lines.join('\n'));
  return blockKind.read(answerIn(askHere(blockKind.query(desired))), desired);
};

it('finds its own lines between its marks, and nobody else’s', () => {
  const marks = ['# relais: begin web', '# relais: end web'] as const;
  const others = ['# relais: begin other', '192.0.2.9 nine', '# relais: end other'];
  expect(seen('127.0.0.1 localhost', ...others, marks[0], ...wanted, marks[1], '::1 localhost')?.lines).toEqual(wanted);
  expect(seen(marks[0], '192.0.2.1 uno', marks[1], ...wanted)?.lines).toEqual(['192.0.2.1 uno']);
  expect(seen(marks[0], '192.0.2.1\tone', marks[1])?.lines).toEqual(['192.0.2.1 one']);
  expect(seen(marks[0], marks[1])?.lines).toEqual([]);
  expect(seen(marks[0], ...wanted)?.lines).toEqual(wanted);
});

it('takes lines that somebody wrote by hand for its own where all are there', () => {
  expect(seen('192.0.2.1  first one # mine', '192.0.2.2\ttwo')).toBe(desired);
  expect(seen('192.0.2.1 one')).toBeUndefined();
  expect(seen(...wanted.map((line) => `#${line}`))).toBeUndefined();
  rmSync(file);
  expect(blockKind.read(answerIn(askHere(blockKind.query(desired))), desired)).toBeUndefined();
});

it.each([
  ['no end mark', ['# relais: begin web', ...wanted, '192.0.2.9 nine']],
  [
    'a begin mark twice',
    ['# relais: begin web', '192.0.2.9 nine', '# relais: begin web', ...wanted, '# relais: end web'],
  ],
])('deletes nothing where there is %s, and says so', (_, lines) => {
  const text = ['127.0.0.1 localhost', ...lines, ''].join('\n');
  writeFileSync(file, text);
  const change = blockKind.change({ ...desired, lines: ['192.0.2.3 three'] }, undefined);
  const action = change?.steps[0]?.action;
  const replace = action?.kind === 'run' ? action.commands : [];
  for (const command of [...replace, takeBlockAway(file, 'web')]) {
    const { exitCode, stderr } = askHere(command);
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain(`${file} has "# relais: begin web" in line 2 and no "# relais: end web" behind it`);
    expect(readFileSync(file, 'utf8')).toBe(text);
  }
  expect(replace).toHaveLength(1);
});

it('takes its lines away, and leaves those of others', () => {
  writeFileSync(
    file,
    ['127.0.0.1 localhost', '# relais: begin web', ...wanted, '# relais: end web', '::1 six\n'].join('\n'),
  );
  expect(askHere(takeBlockAway(file, 'web')).exitCode).toBe(0);
  expect(readFileSync(file, 'utf8')).toBe('127.0.0.1 localhost\n::1 six\n');
});

it('writes into cloud-init’s template only where there is one, and never creates it', () => {
  const template = { ...desired, only: 'where installed' } as const;
  const plan = () => blockKind.change(template, blockKind.read(answerIn(askHere(blockKind.query(template))), template));
  writeFileSync(file, '## template:jinja\n127.0.1.1 {{fqdn}} {{hostname}}\n');
  expect(plan()?.difference.detail).toEqual(wanted.map((line) => `+${line}`));
  rmSync(file);
  expect(plan()).toBeUndefined();
  expect([askHere(takeBlockAway(file, 'web')).exitCode, existsSync(file)]).toEqual([0, false]);
});
