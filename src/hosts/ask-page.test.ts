import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { askPage } from './ask-page.ts';

it('keeps its connection where it is asked to, and notices when that is cut off', async () => {
  let connections = 0;
  let isCut = false;
  const server = createServer((request, response) => (isCut ? request.socket.destroy() : response.end('here')))
    .on('connection', () => {
      connections += 1;
    })
    .listen(0, '127.0.0.1');
  await once(server, 'listening');
  const page = {
    ...{ ip: '127.0.0.1', port: (server.address() as AddressInfo).port, site: 'a.test', path: '/' },
    ...{ timeoutMs: 5000, nodeHeader: 'relais-node' },
  };
  const ask = async (connection?: 'kept') => (await askPage({ ...page, connection })).kind;
  expect([await ask('kept'), await ask('kept'), connections]).toEqual(['answered', 'answered', 1]);
  expect([await ask(), await ask(), connections]).toEqual(['answered', 'answered', 3]);
  isCut = true;
  expect(await ask('kept')).toBe('failed');
  isCut = false;
  expect(await ask('kept')).toBe('answered');
  server.closeAllConnections();
  server.close();
});

it('does not blame the site for a time in which this process was stopped', async () => {
  const server = createServer((_, response) => response.end('here')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const page = { ip: '127.0.0.1', port: (server.address() as AddressInfo).port, site: 'a.test', path: '/' };
  const asking = askPage({ ...page, timeoutMs: 2000, nodeHeader: 'relais-node' });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2100);
  expect(await asking).toMatchObject({ kind: 'answered', elapsedMs: expect.toSatisfy((ms: number) => ms < 2000) });
  server.close();
});
