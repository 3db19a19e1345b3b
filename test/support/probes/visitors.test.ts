import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import type { Probe } from './probe.ts';
import { rowsIn } from './tables.ts';
import { startVisitors } from './visitors.ts';

/** The visitors write only when a test asks them to. */
const visit = async (answer?: RequestListener) => {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const visitors = await startVisitors({ lab: {} as Lab, nodes: [], ip: '127.0.0.1', site: 'shop.test' }, []);
  await visitors.pause();
  onTestFinished(() => {
    vi.useRealTimers();
    server.close().closeAllConnections();
  });
  return { server, visitors, probe: { ...rowsIn.mariadb, port: (server.address() as AddressInfo).port } };
};

it('counts a request that gets no connection as failed, and as not written', async () => {
  const { server, visitors, probe } = await visit();
  await once(server.close(), 'close');
  await visitors.store(probe, 1);
  expect(await visitors.failures(probe, 0)).toEqual([expect.stringContaining('ECONNREFUSED')]);
  expect(visitors.writes(probe)).toEqual([]);
});

it.each([
  [59_000, []],
  [60_000, [expect.stringContaining('no answer within 60 s')]],
])('judges a request that is still open, and is answered after %i ms', async (afterMs, expected) => {
  const { visitors, probe } = await visit((_, response) => {
    vi.advanceTimersByTime(afterMs);
    response.end('ok one');
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  void visitors.store(probe, 1);
  expect(await visitors.failures(probe, 0)).toEqual(expected);
  expect(visitors.writes(probe)).toHaveLength(1);
});

it('runs one client of an application at a time, and changes no value that is append-only', async () => {
  const { visitors, probe: page } = await visit();
  const acts: string[] = [];
  const probe: Probe = {
    ...page,
    isAppendOnly: true,
    runClient: async (_, act) => {
      acts.push(act);
      return { kind: 'acknowledged', node: 'one' };
    },
  };
  await Promise.all([visitors.store(probe, 1), visitors.store(probe, 1)]);
  await visitors.deleteOldest(probe);
  expect(acts).toEqual(['store', 'store']);
});
