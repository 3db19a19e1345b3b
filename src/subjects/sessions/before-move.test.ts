import { expect, it, vi } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import type { Host } from '../../hosts/host.ts';
import { beforeMove } from './before-move.ts';

const { config } = readConfig(
  `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services:
  web: { address: 192.0.2.20/24, apache: { sites: { shop.test: { root: ./shop, php: yes } } } }
  mail: { address: 192.0.2.21/24, unit: postfix }
`,
  'relais.yaml',
);

const linkWith = (why: string): string => JSON.stringify({ two: { since: 1, why, waiting: 0 } });

/** @param states what the node's file has at each look; the last one stays */
const waitOf = (service: string, states: readonly string[]) => {
  const left = [...states];
  const run = async () => {
    return { exitCode: 0, stdout: (left.length > 1 ? left.shift() : left[0]) ?? '', stderr: '', elapsedMs: 0 };
  };
  const [hostOf, { signal }] = [() => ({ run }) as unknown as Host, new AbortController()];
  return beforeMove.waitOf({
    config: config!,
    from: 'one',
    services: [service],
    members: ['two'],
    targets: ['two'],
    hostOf,
    signal,
  });
};

/** Each look at the clock finds it 20 s later. */
const refusalOf = async (...given: Parameters<typeof waitOf>): Promise<string | undefined> => {
  let nowMs = 0;
  using _ = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 20_000));
  return (await waitOf(...given)!.run(() => {}))?.message;
};

it('lets a service move once the other node gets its logins', async () => {
  expect(await refusalOf('web', [linkWith('no route'), linkWith('')])).toBeUndefined();
});

it('keeps a service whose logins do not arrive, and says why', async () => {
  expect(await refusalOf('web', [linkWith('no route')])).toContain('do not arrive on two (no route)');
  expect(await refusalOf('web', [''])).toContain('relais-sessions.service does not run on one');
});

it('does not wait for a service without PHP', () => {
  expect(waitOf('mail', [''])).toBeUndefined();
});
