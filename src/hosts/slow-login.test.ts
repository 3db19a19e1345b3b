import { expect, it } from 'vitest';
import { command } from '../command/command.ts';
import { HostError, type LoginAttempt } from './host.ts';
import { hostDiagnostic } from './host-diagnostic.ts';
import { RunnerHost } from './runner-host.ts';
import type { RunnerProcess } from './runner-process.ts';
import { logInPatiently } from './slow-login.ts';

// The words of OpenSSH 9.2.
const dead = 'ssh: connect to host 192.0.2.1 port 22: Connection timed out';
const late = 'Connection timed out during banner exchange';
const behindJump = `Welcome to the jump host\n${late}`;

/** The first attempt fails with these words, and a second one succeeds. */
const logIn = (detail: string, configuredMs?: number, whenSilent?: 'give up') => {
  const login = { isProxied: detail === behindJump } as LoginAttempt;
  const limits: number[] = [];
  const sent: string[] = [];
  const start = (connectMs: number): RunnerProcess => {
    const attempt = limits.push(connectMs);
    const ready =
      attempt === 1 ? Promise.reject(new HostError('one', 'unreachable', detail, login)) : Promise.resolve();
    const run: RunnerProcess['runner']['run'] = async (jobs) => {
      sent.push(`${attempt} ${jobs[0]?.argv[0]}`);
      await ready;
      return [{ exitCode: 0, stdout: new Uint8Array(), stderr: new Uint8Array(), elapsedMs: 1 }];
    };
    return { ready, pid: 0, close: async () => {}, runner: { slowness: 1, run } };
  };
  const process = logInPatiently({ start, firstMs: 3000, whenSilent, readConfiguredMs: async () => configuredMs });
  return { limits, sent, ready: process.ready, host: new RunnerHost('one', process) };
};

it.each([
  ['a dead host', dead, undefined, [3000]],
  ['a host behind a jump host, which may be dead', behindJump, undefined, [3000]],
  ['a host that has accepted the connection', late, undefined, [3000, 30_000]],
  ['a longer ConnectTimeout of the admin', behindJump, 60_000, [3000, 60_000]],
  ['a shorter one', late, 2000, [3000]],
  ['an error that is no timeout', 'No route to host', 60_000, [3000]],
])('chooses the time for a login: %s', async (_, detail, configuredMs, expected) => {
  const { limits, ready } = logIn(detail, configuredMs);
  await ready.catch(() => {});
  expect(limits).toEqual(expected);
});

it('lets status report a dead host at once, whatever ConnectTimeout is', async () => {
  await expect(logIn(dead, 60_000, 'give up').ready).rejects.toThrow(dead);
  await expect(logIn(dead, 60_000).ready).resolves.toBeUndefined();
});

it('repeats the queries of the first attempt, and sends a change only once', async () => {
  const { host, sent } = logIn(late);
  await Promise.all([host.ask([command('uptime')], { order: 'side by side' }), host.run(command('reboot'))]);
  expect(sent.toSorted()).toEqual(['1 uptime', '2 reboot', '2 uptime']);
});

it('leaves no second connection behind when it is closed', async () => {
  const { host, limits, ready } = logIn(late);
  await host.close();
  await expect(ready).rejects.toThrow('timed out');
  expect(limits).toEqual([3000]);
});

it('reports a timeout, and does not ask whether the machine is on', () => {
  const { message, remedy } = hostDiagnostic(new HostError('one', 'unreachable', late));
  expect(message).toContain('the ssh login timed out');
  expect(remedy).toContain('ConnectTimeout');
});
