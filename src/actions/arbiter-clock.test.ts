import { expect, it } from 'vitest';
import { recordedHost } from '../../test/support/recorded-host.ts';
import { readConfig } from '../config/read-config.ts';
import { HostError } from '../hosts/host.ts';
import type { ActionEnvironment } from './action-context.ts';
import { openArbiterClock } from './arbiter-clock.ts';
import { readStatus } from './status.ts';

const text = 'cluster: c\nnodes: { one: 192.0.2.1, two: 192.0.2.2 }\narbiter: 192.0.2.3\nfencing: none\n';
const config = readConfig(text, 'relais.yaml').config!;

const contextWith = (startHost: ActionEnvironment['startHost']) =>
  ({ signal: new AbortController().signal, startHost }) as ActionEnvironment;

it.each<[Record<string, number>, string[]]>([
  [{}, []],
  [{ two: 600 }, ['The clock of two is 10 min ahead of that of one']],
  [{ arbiter: -600 }, ['The clock of the arbiter is 10 min behind that of one']],
  // Only the controller is wrong.
  [{ one: 600, two: 600, arbiter: 600 }, []],
])('status with clocks that are ahead by %j seconds', async (aheadS, messages) => {
  const context = contextWith((name) => {
    const nowS = Math.floor(Date.now() / 1000) + (aheadS[name] ?? 0);
    const entries = [
      { asked: 'clock-seconds', stdout: `${nowS}` },
      { asked: 'clock', stdout: `${nowS}000000000` },
    ];
    return { host: recordedHost(name, entries), ready: Promise.resolve() };
  });
  const status = await readStatus(config, { red: 'first' }, context);
  const found = status?.findings.filter(({ code }) => code === 'status/clock');
  expect(found?.map(({ message }) => message.split('. ')[0])).toEqual(messages);
});

it('a refused login to the arbiter is not repeated at the next look', async () => {
  let logins = 0;
  await using clock = openArbiterClock(
    config,
    contextWith((name) => {
      logins += 1;
      throw new HostError(name, 'auth-refused', '');
    }),
  );
  expect([await clock.ask(Promise.resolve()), await clock.ask(Promise.resolve()), logins]).toEqual([
    undefined,
    undefined,
    1,
  ]);
});
