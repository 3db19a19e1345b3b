import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { hasPython, startPython } from '../../test/support/python.ts';
import { bytesOf, escapeBytes } from './bytes-as-text.ts';

const python = startPython('import json');

it.skipIf(!hasPython)('gives the same bytes back after JSON, here and in Python', async () => {
  const files = await fc.sample(fc.uint8Array({ maxLength: 300, size: 'max' }), { seed: 52, numRuns: 200 });
  const wanted = files.map((bytes) => Buffer.from(bytes).toString('hex'));
  const texts = JSON.parse(JSON.stringify(files.map(escapeBytes))) as readonly string[];
  expect(texts.map((text) => bytesOf(text).toString('hex'))).toEqual(wanted);
  const inPython = 'print(json.dumps([each.encode("utf-8", "surrogateescape").hex() for each in given]))';
  expect(await python(inPython, texts)).toEqual(wanted);
});

it('writes a text as UTF-8', () => {
  expect(bytesOf('é😀').toString('hex')).toBe('c3a9f09f9880');
});
