/** A host over the system's OpenSSH client: one connection with one runner as root for all commands. */

import { execFile } from 'node:child_process';
import { access } from 'node:fs/promises';
import { homedir } from 'node:os';
import { promisify } from 'node:util';
import { HostError, type HostErrorReason, type LoginAttempt } from './host.ts';
import { printable } from './printable.ts';
import { RunnerHost } from './runner-host.ts';
import { type RunnerNotReady, startRunnerProcess } from './runner-process.ts';
import { logInPatiently, unfinishedLogin } from './slow-login.ts';

export interface SshHostOptions {
  readonly signal?: AbortSignal | undefined;
  /** Limit for TCP and ssh's greeting at the first attempt: see slow-login.ts. Default: 5000. */
  readonly connectTimeoutMs?: number;
  /** Multiplies the time limit of each command; default: 1. */
  readonly patience?: number;
  /** `give up`: a host that accepts no connection gets no second attempt, whatever the admin's ConnectTimeout is. */
  readonly whenSilent?: 'give up';
}

/** Additional time for login, PAM and sudo. ssh itself notices a host that dies meanwhile. */
const loginPatienceMs = 60_000;

/** The same time as the runner's silence limit: a host that is busy for some seconds is not lost. */
const leastSilenceMs = 15_000;

/** A host during its login. Parallel queries are sent together with the login, and fail with it. */
interface StartedHost {
  readonly host: RunnerHost;
  /** Rejects with a HostError when the login fails. */
  readonly ready: Promise<void>;
}

/** @throws HostError `bad-destination`, or `cancelled` when the signal was already aborted */
export const startSshHost = (
  name: string,
  target: SshTarget,
  { signal, connectTimeoutMs = 5000, patience, whenSilent }: SshHostOptions = {},
): StartedHost => {
  const beganMs = performance.now();
  const start = (connectMs: number) =>
    startRunnerProcess(name, {
      timeoutMs: connectMs + loginPatienceMs,
      signal,
      start: ({ line }) => ['ssh', ...sshWords(name, target, connectMs), line],
      explain: (error) => explained(name, target, error, performance.now() - beganMs),
    });
  const process = logInPatiently({
    start,
    firstMs: connectTimeoutMs,
    whenSilent,
    readConfiguredMs: () => configuredConnectMs(name, target),
  });
  return { host: new RunnerHost(name, process, patience), ready: process.ready };
};

/** Waits for the login. @throws HostError when it fails */
export const openSshHost = async (name: string, target: SshTarget, options?: SshHostOptions): Promise<RunnerHost> => {
  const { host, ready } = startSshHost(name, target, options);
  await ready;
  return host;
};

const explained = async (
  name: string,
  target: SshTarget,
  error: RunnerNotReady,
  elapsedMs: number,
): Promise<HostError> => {
  const reason = sshFailure(error);
  const output = printable(error.stderr).trim();
  // With LogLevel ERROR, ssh prints nothing when sshd has greeted and then stays silent.
  const hasStalled = reason === 'unreachable' && output === '' && elapsedMs >= leastSilenceMs;
  const silent = error.why === 'timeout' || hasStalled ? unfinishedLogin : '';
  const login = reason === 'cancelled' || reason === 'no-ssh-client' ? undefined : await loginAttempt(name, target);
  return new HostError(name, reason, `${output}\n${silent}`.trim(), login);
};

/** Errors of ssh itself (exit code 255). For other errors, ssh returns the exit code of the remote command. */
const ofSsh: readonly (readonly [RegExp, HostErrorReason])[] = [
  [/REMOTE HOST IDENTIFICATION HAS CHANGED|Host key .*revoked|REVOKED HOST KEY/i, 'host-key-changed'],
  [/No .* host key is known|Host key verification failed/i, 'host-key-unknown'],
  [/connect to host .* Connection refused/i, 'connection-refused'],
  [/Could not resolve hostname/i, 'name-unknown'],
  [/Permission denied \(|Too many authentication failures|no more authentication methods/i, 'auth-refused'],
];

const ofFarEnd: readonly (readonly [RegExp, HostErrorReason])[] = [
  [/^sudo: |^sudo-rs: |not in the sudoers file/m, 'sudo-refused'],
  [/perl.*(not found|No such file)|Unknown command.*perl/i, 'no-debian'],
];

const exitOfSsh = 255;

/** Exit code of the runner's first line when there is no sudo. */
const exitNoSudo = 98;

/** Finds the reason in the output of ssh, sudo or the shell when the runner did not start. */
export const sshFailure = ({ why, exitCode, stderr }: RunnerNotReady): HostErrorReason => {
  if (why === 'not-started') {
    return 'no-ssh-client';
  }
  if (why === 'aborted') {
    return 'cancelled';
  }
  if (why === 'timeout') {
    return 'unreachable';
  }
  if (exitCode === exitOfSsh) {
    return match(ofSsh, stderr) ?? 'unreachable';
  }
  if (exitCode === exitNoSudo) {
    return 'sudo-refused';
  }
  return match(ofFarEnd, stderr) ?? 'no-debian';
};

const match = (table: typeof ofSsh, text: string): HostErrorReason | undefined =>
  table.find(([pattern]) => pattern.test(text))?.[1];

const execute = promisify(execFile);

/** Called only after a failed login, because it needs two processes. @returns undefined when ssh prints nothing */
const loginAttempt = async (node: string, target: SshTarget): Promise<LoginAttempt | undefined> => {
  const printed = await textOf('ssh', ['-G', ...sshWords(node, target, 5000)]);
  if (printed === '') {
    return undefined;
  }
  const values = (key: string): string[] =>
    printed.split('\n').flatMap((line) => (line.startsWith(`${key} `) ? [line.slice(key.length + 1)] : []));
  const files = target.identityFile === undefined ? values('identityfile') : [target.identityFile];
  const keys = await Promise.all(files.map(async (path) => ((await exists(atHome(path))) ? [path] : [])));
  return {
    user: values('user')[0] ?? '',
    address: values('hostname')[0] ?? target.host,
    port: Number(values('port')[0] ?? 22),
    isProxied: /^proxy(jump|command) /m.test(printed),
    keys: keys.flat(),
    agentKeys: target.identityFile === undefined ? await agentKeys() : [],
    knownHostsFile: target.knownHostsFile ?? values('userknownhostsfile')[0]?.split(' ')[0] ?? '~/.ssh/known_hosts',
  };
};

/** The port of sshd in the admin's own configuration, or 22. */
export const configuredPort = async (node: string, target: SshTarget): Promise<number> =>
  Number(/^port (\d+)$/m.exec(await textOf('ssh', ['-G', ...sshWords(node, target, 5000)]))?.[1] ?? 22);

const configuredConnectMs = async (node: string, target: SshTarget): Promise<number | undefined> => {
  const seconds = /^connecttimeout ([1-9]\d*)$/m.exec(await textOf('ssh', ['-G', ...sshWords(node, target)]))?.[1];
  return seconds === undefined ? undefined : 1000 * Math.min(Number(seconds), 3600);
};

/** Lines of `ssh-add -l`: bits, fingerprint, comment, (TYPE). */
const agentKeys = async (): Promise<string[]> =>
  [...(await textOf('ssh-add', ['-l'])).matchAll(/^\d+ \S+ (.*) \(([A-Z0-9-]+)\)$/gm)].map(
    ([, comment, type]) => `${type} ${comment}`,
  );

const textOf = async (program: string, args: readonly string[]): Promise<string> => {
  try {
    return (await execute(program, args, { timeout: 3000 })).stdout;
  } catch {
    return '';
  }
};

const atHome = (path: string): string => path.replace(/^~(?=\/)/, homedir());

const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );

/** Destination and login for ssh(1). */
export interface SshTarget {
  /** Destination for ssh(1); names from ~/.ssh/config work, too. */
  readonly host: string;
  /** Default: from ssh's own configuration. */
  readonly user?: string;
  readonly port?: number;
  readonly identityFile?: string;
  /** Replaces the admin's own known_hosts. Each lab has one. */
  readonly knownHostsFile?: string;
}

/** Names, addresses with their zone, and Hosts of ~/.ssh/config. */
const destination = /^[A-Za-z0-9_:.][A-Za-z0-9_:.%-]*$/;

const login = /^[A-Za-z_][A-Za-z0-9._@-]*$/;

/**
 * Options and destination for ssh(1); a command may follow. The admin's ProxyCommand and `Match exec` pass host and user to a shell (%h, %r
 * in ssh_config(5)). So this refuses characters that a shell would interpret, whether they come from the file, a lab or a node.
 * @param node name for the error
 * @param connectTimeoutMs without it, the admin's own setting applies
 * @throws HostError `bad-destination`
 */
export const sshWords = (node: string, target: SshTarget, connectTimeoutMs?: number): readonly string[] => {
  const { host, user } = target;
  if (!destination.test(host)) throw new HostError(node, 'bad-destination', `host: ${host}`);
  if (user !== undefined && !login.test(user)) throw new HostError(node, 'bad-destination', `user: ${user}`);
  return [...sshOptions(target, connectTimeoutMs), '--', host];
};

/**
 * Options for ssh(1) without an admin at the terminal. The admin's own configuration applies, except that ssh asks nothing, accepts no
 * unknown host key, forwards nothing, and detects a dead host.
 */
const sshOptions = (target: SshTarget, connectTimeoutMs: number | undefined): readonly string[] => [
  ...Object.entries({
    BatchMode: 'yes',
    StrictHostKeyChecking: 'yes',
    UpdateHostKeys: 'no',
    ...(connectTimeoutMs === undefined
      ? {}
      : { ConnectTimeout: String(Math.max(1, Math.ceil(connectTimeoutMs / 1000))) }),
    ConnectionAttempts: '1',
    ServerAliveInterval: '3',
    ServerAliveCountMax: String(Math.ceil(Math.max(leastSilenceMs, connectTimeoutMs ?? 0) / 3000)),
    LogLevel: 'ERROR',
    RequestTTY: 'no',
    RemoteCommand: 'none',
    PermitLocalCommand: 'no',
    ForwardAgent: 'no',
    ForwardX11: 'no',
    ClearAllForwardings: 'yes',
    VisualHostKey: 'no',
    // Uses an open connection of the admin, but leaves none open.
    ControlMaster: 'no',
    ControlPersist: 'no',
    ...(target.knownHostsFile === undefined
      ? {}
      : { UserKnownHostsFile: quoted(target.knownHostsFile), GlobalKnownHostsFile: 'none' }),
    // A shared connection would ignore the key and the known hosts.
    ...(target.identityFile === undefined && target.knownHostsFile === undefined ? {} : { ControlPath: 'none' }),
    ...(target.identityFile === undefined ? {} : { IdentitiesOnly: 'yes', IdentityAgent: 'none' }),
  }).flatMap(([key, value]) => ['-o', `${key}=${value}`]),
  ...(target.identityFile === undefined ? [] : ['-i', target.identityFile.replaceAll('%', '%%')]),
  ...(target.user === undefined ? [] : ['-l', target.user]),
  ...(target.port === undefined ? [] : ['-p', String(target.port)]),
];

/** Quotes a value for ssh_config, with literal percent signs. */
const quoted = (path: string): string => `"${path.replaceAll('%', '%%')}"`;

/** The command that tries the same login by hand, for remedies. */
export const sshByHand = (target: SshTarget): readonly string[] => [
  'ssh',
  ...(target.knownHostsFile === undefined ? [] : ['-o', `UserKnownHostsFile=${target.knownHostsFile}`]),
  ...(target.identityFile === undefined ? [] : ['-i', target.identityFile]),
  ...(target.port === undefined ? [] : ['-p', String(target.port)]),
  target.user === undefined ? target.host : `${target.user}@${target.host}`,
];
