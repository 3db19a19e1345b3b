import { spawnSync } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { type Command, command, look, withTimeout } from '../command/command.ts';
import { encodeFrame, frameReader } from './frame.ts';
import { HostError } from './host.ts';
import { type JobResult, Runner } from './runner.ts';
import { foldLooks, RunnerHost } from './runner-host.ts';

/** A host whose login has yet to succeed or fail. What nobody ends is given up after a minute and a half, perhaps in the middle of another test. */
const loggingIn = () => {
  const to = new PassThrough();
  const runner = new Runner('one', to);
  const login = Promise.withResolvers<void>();
  login.promise.catch((error: HostError) => runner.fail(error));
  const host = new RunnerHost('one', { runner, ready: login.promise, pid: 0, close: async () => {} });
  return { host, login, sent: () => String(to.read(to.readableLength) ?? ''), lose: () => runner.fail(refused) };
};

const turn = (): Promise<void> => new Promise((resolve) => setTimeout(resolve));

const refused = new HostError('one', 'auth-refused', 'Permission denied');

it('sends questions along with the login, and counts them once it has succeeded', async () => {
  const { host, login, sent, lose } = loggingIn();
  const asked = host.ask([command('uptime')], { order: 'side by side' });
  await turn();
  expect(sent()).toContain('uptime');
  expect(host.roundTrips).toBe(0);
  login.resolve();
  await turn();
  expect(host.roundTrips).toBe(1);
  lose();
  await expect(asked).rejects.toBe(refused);
});

it('sends what may change something only once the login has succeeded', async () => {
  const { host, login, sent, lose } = loggingIn();
  const changes = [
    host.run(command('reboot')),
    host.ask([command('poweroff')]),
    host.write('/etc/motd', 'hello', { mode: 0o644, owner: 'root:root' }),
  ];
  await turn();
  expect(sent()).toBe('');
  login.resolve();
  await turn();
  expect(sent()).toMatch(/reboot.*poweroff.*motd/s);
  lose();
  expect((await Promise.allSettled(changes)).map(({ status }) => status)).toEqual(Array(3).fill('rejected'));
});

it('answers both as the login does where it fails', async () => {
  const { host, login, sent } = loggingIn();
  const asked = host.ask([command('uptime')], { order: 'side by side' });
  const ran = host.run(command('reboot'));
  login.reject(refused);
  await expect(asked).rejects.toBe(refused);
  await expect(ran).rejects.toBe(refused);
  await expect(host.run(command('reboot'))).rejects.toBe(refused);
  expect(sent()).not.toContain('reboot');
  expect(host.roundTrips).toBe(0);
});

it('takes no more output than it asked for, whatever the host sends', async () => {
  const [to, from] = [new PassThrough(), new PassThrough()];
  const runner = new Runner('one', to);
  runner.listen(from, new Uint8Array());
  const job = { argv: ['yes'], env: {}, stdin: undefined, timeoutMs: 1000, as: 'root' } as const;
  const ran = runner.run([job], { whenLost: 'end', maxOutputBytes: 100_000, atOnce: 1 });
  for (let sent = 0; sent < 3; sent += 1) from.write(encodeFrame('O', 1, new Uint8Array(50_000)));
  await expect(ran).rejects.toMatchObject({ reason: 'output-too-large' });
  expect(String(to.read(to.readableLength))).toContain('K');
  expect(runner.isIdle()).toBe(true);
  runner.end();
});

it('waits no longer for a host than its commands may take there, and some time for the way', async () => {
  vi.useFakeTimers();
  try {
    const runner = new Runner('one', new PassThrough());
    const job = { argv: ['sleep'], env: {}, stdin: undefined, timeoutMs: 1000, as: 'root' } as const;
    const ran = runner.run([job, job], { whenLost: 'end', maxOutputBytes: 1, atOnce: 1 });
    const ended = expect(ran).rejects.toMatchObject({ reason: 'lost', detail: expect.stringContaining('62 s') });
    await vi.advanceTimersByTimeAsync(62_000);
    await ended;
  } finally {
    vi.useRealTimers();
  }
});

it('ends a command whose input can not be read to its end, and throws why', async () => {
  const [to, from] = [new PassThrough(), new PassThrough()];
  const runner = new Runner('one', to);
  runner.listen(from, new Uint8Array());
  const why = new Error('the folder has changed');
  const stdin = (async function* () {
    yield new TextEncoder().encode('half of it');
    throw why;
  })();
  const job = { argv: ['cat'], env: {}, stdin, timeoutMs: 1000, as: 'root' } as const;
  await expect(runner.run([job], { whenLost: 'end', maxOutputBytes: 1, atOnce: 1 })).rejects.toBe(why);
  const types = frameReader()(to.read(to.readableLength) as Buffer).map(({ type }) => type);
  expect(types).toEqual(['R', 'I', 'K']);
  runner.end();
});

const runHere = ({ argv: [program = '', ...words] }: Command): JobResult => {
  const { status, stdout, stderr } = spawnSync(program, words);
  return { exitCode: status ?? 128, stdout, stderr, elapsedMs: 1 };
};

const told = ({ exitCode, stdout }: JobResult): string => `${exitCode} ${Buffer.from(stdout).toString('latin1')}`;

const words = look('print scalar(@ARGV), "[", join("|", @ARGV), "]"', 'a b', '', '--', '$x', 'é\n');

const commands = [
  command('echo', 'first'),
  words,
  look('print "half"; die "no\\n"'),
  look('print pack "C*", 0 .. 255; return $code = 3; print "never"'),
  withTimeout(look('print "alone"'), 5000),
  look('print qx(echo inside), $code; open my $out, "-|", "printf", "%s", @ARGV; print <$out>', 'piped'),
  look('{'),
  look('print scalar(@ARGV), "[", join("|", @ARGV), "]"', 'again'),
  look('local $_ = "x"; $main::mine = 1; print $code'),
];

it('answers each look as if it ran alone, but in one process', () => {
  const { commands: sent, resultsFrom } = foldLooks(commands);
  expect(sent.slice(1)).toEqual([commands[0], commands[4]]);
  const answers = resultsFrom('one', sent.map(runHere)).map(told);
  expect(answers).toEqual([
    '0 first\n',
    `0 5[${['a b', '', '--', '$x', Buffer.from('é\n').toString('latin1')].join('|')}]`,
    '255 half',
    `3 ${String.fromCharCode(...Array(256).keys())}`,
    '0 alone',
    '0 inside\n0piped',
    '255 ',
    '0 1[again]',
    '0 0',
  ]);
  // A look that does not compile, alone, is perl's own matter.
  const alone = commands.filter(({ look: body }) => body !== '{').map((each) => told(runHere(each)));
  expect(answers.filter((_, at) => at !== 6)).toEqual(alone);
});

it('sends a body that is asked of several things once', () => {
  const { commands: sent } = foldLooks([words, look('print scalar(@ARGV), "[", join("|", @ARGV), "]"', 'x')]);
  expect(sent[0]?.argv.filter((word) => word.includes('scalar(@ARGV)'))).toHaveLength(1);
});

it('leaves questions that are no looks as they are', () => {
  const plain = [command('date')];
  expect(foldLooks(plain).commands).toBe(plain);
  expect(foldLooks([]).commands).toEqual([]);
});

it.each([
  ['the time is up', { exitCode: 124 }, 'hangs'],
  ['less comes back than was said', { stdout: Buffer.from([0, 0, 0, 0, 0, 0, 0, 9, 1]) }, 'lost'],
  ['nothing comes back', { stdout: new Uint8Array() }, 'lost'],
] as const)('takes nothing for an answer where %s', (_, part, reason) => {
  const { resultsFrom } = foldLooks([look('print 1')]);
  const result = { exitCode: 0, stdout: new Uint8Array(), stderr: new Uint8Array(), elapsedMs: 1, ...part };
  const error = (): unknown => {
    try {
      return resultsFrom('one', [result]);
    } catch (thrown) {
      return thrown;
    }
  };
  expect(error()).toBeInstanceOf(HostError);
  expect(error()).toMatchObject({ reason, host: 'one' });
});
