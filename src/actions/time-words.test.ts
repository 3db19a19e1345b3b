import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { timeWords } from './time-words.ts';

it.each([
  ['11:00', ['today 11:00', 'yesterday 11:00']],
  ['yesterday 11:00', ['yesterday 11:00']],
  ['11:00:45', ['today 11:00:45', 'yesterday 11:00:45']],
  ['yesterday 11:00:45', ['yesterday 11:00:45']],
  ['yesterday', ['yesterday 00:00']],
  ['2026-12-22 11:00', ['2026-12-22 11:00']],
  ['2026-12-22T11:00', ['2026-12-22 11:00']],
  ['2h', ['2 hours ago']],
  ['30 min', ['30 minutes ago']],
  ['3 days ago', ['3 days ago']],
])('reads %s in words that date(1) knows', (text, words) => {
  expect(timeWords(text)).toEqual(words);
  for (const each of words) expect(spawnSync('date', ['-d', each]).status, each).toBe(0);
});

it.each(['', 'eleven', '-d', '11', 'tomorrow', "'; rm", '@0'])('takes %j for no time', (text) => {
  expect(timeWords(text)).toBeUndefined();
});
