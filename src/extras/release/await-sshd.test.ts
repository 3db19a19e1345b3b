import { expect, it } from 'vitest';
import { HostError } from '../../hosts/host.ts';
import { awaitSshd } from './await-sshd.ts';

const dropped = new HostError('one', 'unreachable', 'kex_exchange_identification: read: Connection reset by peer');
const refused = new HostError('one', 'connection-refused', 'ssh: connect to host one port 22: Connection refused');
const off = new HostError('one', 'unreachable', 'ssh: connect to host one port 22: No route to host');

it.each([
  ['waits until sshd is restarted', [dropped, dropped, refused], 'in'],
  ['does not wait for a machine that is off', [off], off],
  ['does not wait for a wrong port', [refused], refused],
  ['ends when the machine goes off', [dropped, off], off],
  ['gives up in the end', Array.from({ length: 100 }, () => dropped), dropped],
])('%s', async (_title, errors, expected) => {
  const left = [...errors];
  const logIn = () => (left.length > 0 ? Promise.reject(left.shift()) : Promise.resolve('in'));
  const { signal } = new AbortController();
  const waiting = awaitSshd(
    logIn,
    () => {},
    signal,
    async () => {},
  );
  expect(await waiting.catch((error) => error)).toBe(expected);
});
