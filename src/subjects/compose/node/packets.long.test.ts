/** The kernel decides here, with the rules that the nodes get. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';
import { hasPython } from '../../../../test/support/python.ts';

const canRun = hasPython && spawnSync('unshare', ['--net', 'nft', 'list', 'tables']).status === 0;

const run = (name: string): unknown => {
  const program = path.join(import.meta.dirname, '../../../../test/support/stack_networks.py');
  const words = ['--net', '--mount', 'python3', '-B', program, name];
  const { status, stdout, stderr } = spawnSync('unshare', words, { encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  return JSON.parse(stdout);
};

it.skipIf(!canRun)('further ports answer in both places by TCP and UDP, and see the client’s address', () => {
  const always = (answer: unknown) => Array.from({ length: 4 }, () => answer);
  const reached = always(expect.stringMatching(/^[\d.]+$/));
  expect(run('ports')).toEqual({
    ...{ held: always('TimeoutError'), client: always('203.0.113.9') },
    ...{ one: reached, two: reached, app: reached },
  });
});

it.skipIf(!canRun)('a stack gets three quarters of the connections, and the next one is not held up by it', () =>
  expect(run('shares')).toEqual({ a: 30, b: 15, 'not isolated': 40 }),
);
