import { createSocket, type Socket } from 'node:dgram';
import { getuid } from 'node:process';
import { afterAll, expect, it } from 'vitest';
import { openLocalHost } from '../hosts/local.ts';
import { runInStep } from '../hosts/run-in-step.ts';
import { type Command, script } from './command.ts';
import { readHeard, udpProbe, udpStages } from './udp-probe.ts';

const addresses = { one: '127.0.0.1', two: '127.0.0.2' } as const;
type Name = keyof typeof addresses;

const held: Socket[] = [];
afterAll(() => {
  for (const socket of held) socket.close();
});

/** On an address of its own; a free port is known once it is held. */
const hold = (address: string, port: number): Promise<number> =>
  new Promise((resolve, reject) => {
    const socket = createSocket('udp4').on('error', reject);
    held.push(socket);
    socket.bind({ address, port, exclusive: true }, () => resolve(socket.address().port));
  });

const probe = (name: Name, other: Name, port: number): Command =>
  udpProbe({
    ...{ port, token: 'abc', name },
    links: [{ own: addresses[name], others: [{ name: other, address: addresses[other] }] }],
  });

const both = async (port: number, second = probe('two', 'one', port)) => {
  const [one, two] = await Promise.all([openLocalHost('one'), openLocalHost('two')]);
  const probes = new Map([
    [one, probe('one', 'two', port)],
    [two, second],
  ]);
  const answers = await runInStep(probes, udpStages, {});
  await Promise.all([one.close(), two.close()]);
  return [...answers.values()].map((answer) => {
    expect(answer.stderr).toBe('');
    return [...(readHeard(answer) ?? [])];
  });
};

// They only wait, so they wait together.
it('hears whom it reaches', { concurrent: true }, async () => {
  const port = await hold('127.0.0.3', 0);
  expect(await both(port)).toEqual([['0 two'], ['0 one']]);
});

it.runIf(getuid?.() === 0)(
  'hears it too where something holds the port, as Corosync does',
  { concurrent: true },
  async () => {
    const port = await hold(addresses.one, 0);
    expect(await both(port)).toEqual([['0 two'], ['0 one']]);
  },
);

it('hears a host that starts 4 s later', { concurrent: true }, async () => {
  const port = await hold('127.0.0.3', 0);
  const late = script('sleep 4; exec "$@"', ...probe('two', 'one', port).argv);
  expect(await both(port, late)).toEqual([['0 two'], ['0 one']]);
});

it('hears nothing, and does not wait, if the other host has given up', { concurrent: true }, async () => {
  expect(await both(await hold('127.0.0.3', 0), script('exit 69'))).toEqual([[], []]);
});
