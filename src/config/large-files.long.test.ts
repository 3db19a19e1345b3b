/** Large files are read in time that grows with their size, not with its square. */
import { describe, expect, it } from 'vitest';
import { processorMs } from '../../test/processor-time.ts';
import { readConfig } from './read-config.ts';
import { readYaml } from './yaml-text.ts';

describe('a large file', () => {
  it.each([
    ['the same key', 'a: b\n'.repeat(10_000)],
    ['different keys', Array.from({ length: 10_000 }, (_, at) => `k${at}: b`).join('\n')],
    ['bad nodes', `nodes:\n${Array.from({ length: 10_000 }, (_, at) => `  _k${at}: x`).join('\n')}`],
  ])('%s by the ten thousand: read in time that grows with their number, and told in part', (_name, text) => {
    const ms = processorMs(() => {
      const { diagnostics } = readConfig(text, 'relais.yaml');
      expect(diagnostics).toHaveLength(101);
      expect(diagnostics.at(-1)?.code).toBe('config/and-more');
    });
    // By the square it was 5 s with twice as many.
    expect(ms).toBeLessThan(3000);
  });

  it('has its places found without a look at the rest of the line, however long it is', () => {
    const count = 20_000;
    const keys = Array.from({ length: count }, (_, at) => `k${at}: 1`).join(', ');
    const msWith = (comment: string): number => {
      const { keyPlace } = readYaml(`a: { ${keys} } # ${comment}`, 'x');
      expect(keyPlace(['a', 'k7'])).toEqual({ file: 'x', line: 1, column: 55, length: 2 });
      return processorMs(() => {
        for (let at = 0; at < count; at += 1) keyPlace(['a', `k${at}`]);
      });
    };
    // A search for the end of the line from each place took 5 s. The half second is for a collection of garbage.
    const shortMs = msWith('x');
    expect(msWith('x'.repeat(12_000_000))).toBeLessThan(2 * shortMs + 500);
  });
});
