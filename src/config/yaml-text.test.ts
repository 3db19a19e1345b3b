import { describe, expect, it } from 'vitest';
import { processorMs } from '../../test/processor-time.ts';
import { whyUnread } from './yaml-limits.ts';
import { readYaml } from './yaml-text.ts';

const place = { file: 'relais.yaml', line: 1, column: 1 };

describe('what is read', () => {
  it('is a file of ten thousand resources, as an import writes it, and more', () => {
    const resource = (at: number): string => `  ip-${at}:
    agent: ocf:heartbeat:IPaddr2
    params: { ip: 10.0.${at >> 8}.${at & 255}, cidr_netmask: 24, nic: eth0 }
    meta: { migration-threshold: 3 }
    operations:
      monitor: { interval: 10s, timeout: 20s }
      start: { timeout: 20s }
      stop: { timeout: 20s }
`;
    const text = `resources:\n${Array.from({ length: 20_000 }, (_, at) => resource(at)).join('')}`;
    expect(text.length).toBeGreaterThan(4 * 1024 * 1024);
    expect(whyUnread(text, place)).toBeUndefined();
  });

  it('has its comments looked past once, whatever ends a line elsewhere', () => {
    const text = `a: 1${' #'.repeat(100_000)}\rx`;
    expect(processorMs(() => expect(whyUnread(text, place)).toBeUndefined())).toBeLessThan(1_000);
  });
});

it('a file that was copied with the marks of a code block is told so', () => {
  expect(readYaml('```yaml\ncluster: c\nnodes: {}\n```\n', 'x').diagnostics).toMatchObject([
    { code: 'config/code-fence', place: { line: 1, column: 1 } },
  ]);
});

it('an item of a list between names is the only fault that is reported', () => {
  const text = 'nodes:\n  web1: 192.0.2.1\n  - web2: 192.0.2.2\nfencing: none\n';
  expect(readYaml(text, 'x').diagnostics).toMatchObject([{ code: 'config/item-among-names', place: { line: 3 } }]);
});
