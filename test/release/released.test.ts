/** What a released version promised to scripts and files still holds: `recorded/` was written by scripts/record-promises.ts, and is never printed again. */
import { describe, expect, it } from 'vitest';
import { broken, recorded } from './broken-promises.ts';
import { promises } from './promises.ts';

/** The keys of its JSON take a compiler: released.long.test.ts. */
const { 'json-keys': _, ...quick } = promises;

describe('what relais promised when it was released', () => {
  it.each(Object.entries(quick))('%s', { timeout: 120_000 }, async (name, lines) => {
    expect(broken(recorded(name), await lines())).toEqual([]);
  });

  it('is broken by a key that is gone or may be absent now, not by one that is there more often', () => {
    const promised = ['a.b: string', 'a.c?: string', 'a.d?.e: number'];
    expect(broken(promised, ['a.b: string', 'a.c: string', 'a.d?.e: number', 'a.f: string'])).toEqual([]);
    expect(broken(promised, ['a.b?: string', 'a.c?: number', 'a.d?.e?: number'])).toEqual(promised);
  });
});
