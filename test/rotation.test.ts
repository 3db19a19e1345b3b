import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { chooseFiles } from '../scripts/rotation.ts';
import { hostSeconds } from './host-seconds.ts';

const seconds = { a: 500, b: 400, c: 300, d: 300, e: 200, f: 200, g: 100, h: 900 };

it('fills three lanes from the file whose turn it is, and begins nothing that would end too late', () => {
  expect(chooseFiles(seconds, 0, 500)).toEqual(['a', 'b', 'c', 'e', 'g']);
  expect(chooseFiles(seconds, 11, 300)).toEqual(['d', 'e', 'f', 'g']);
  expect(chooseFiles(seconds, 0, -60)).toEqual([]);
});

it('gives every file that fits its turn', () => {
  const chosen = Object.keys(seconds).flatMap((_, turn) => chooseFiles(seconds, turn, 500));
  expect([...new Set(chosen)].toSorted()).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g']);
});

it('has the seconds only of files that exist', () => {
  expect(Object.keys(hostSeconds).filter((file) => !existsSync(new URL(`../${file}`, import.meta.url)))).toEqual([]);
});
