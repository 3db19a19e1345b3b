/** Explains why a host could not be used, and how to fix it. */
import { quote } from '../command/quote.ts';
import { type Diagnostic, fault, type Place } from '../diagnostic/diagnostic.ts';
import type { HostError, HostErrorReason } from './host.ts';
import { printable } from './printable.ts';
import { isSlowLogin } from './slow-login.ts';
import { type SshTarget, sshByHand } from './ssh.ts';

interface HostContext {
  /** Line of the node in the file. */
  readonly place?: Place | undefined;
  /** Target of ssh. */
  readonly target?: SshTarget | undefined;
}

export const hostDiagnostic = (error: HostError, context: HostContext = {}): Diagnostic => {
  const { message, remedy } = (isSlowLogin(error) ? slowLogin : words[error.reason])(wordsOf(error, context));
  const detail = detailOf(error);
  return fault(`host/${error.reason}`, {
    message,
    remedy,
    host: error.host,
    place: context.place,
    ...(detail === '' ? {} : { detail }),
  });
};

interface Words {
  readonly node: string;
  /** Such as `192.0.2.1 port 22`. */
  readonly where: string;
  /** Such as `anna@192.0.2.1 port 22`. */
  readonly login: string;
  readonly user: string;
  /** `the key ~/.ssh/id_ed25519`, or `no key`. */
  readonly keys: string;
  /** The command that copies the first key, or the next new one, to the host. */
  readonly copyKey: string;
  /** The command that creates a key; undefined when there is one. */
  readonly makeKey: string | undefined;
  /** The command that tries the same login by hand. */
  readonly byHand: string;
  /** Makes the ssh command that runs a line in the shell of the host. */
  readonly typed: (line: string) => string;
  /** Argument for ssh-keygen -R. */
  readonly knownName: string;
  readonly knownHostsFile: string;
  readonly detail: string;
}

const slowLogin = ({ node, where, byHand }: Words): Pick<Diagnostic, 'message' | 'remedy'> => ({
  message: `${node} accepts connections at ${where}, but the ssh login timed out: the machine is overloaded, or hangs.`,
  remedy: `To see its load: ${byHand} uptime\nTo wait longer, write ConnectTimeout 120 into ~/.ssh/config.`,
});

const words: Readonly<Record<HostErrorReason, (of: Words) => Pick<Diagnostic, 'message' | 'remedy'>>> = {
  'bad-destination': ({ node }) => ({
    message: `ssh was not started for ${node}, because its host or user name is invalid.`,
    remedy: `Correct ssh.host and ssh.user of ${node} in the file, or its address.`,
  }),
  unreachable: ({ node, where, byHand }) => ({
    message: `${node} can't be reached by ssh at ${where}.`,
    remedy: `Check that the machine is on, that sshd runs, and that no firewall blocks the way: ${byHand}`,
  }),
  'connection-refused': ({ node, where, byHand }) => ({
    message: `A machine answers at the address of ${node}, but no ssh server listens at ${where}.`,
    remedy: `If the machine is booting, try again soon: ${byHand}. Otherwise correct the port (ssh.port in the file), or start sshd on its console: systemctl start ssh`,
  }),
  'name-unknown': ({ node, where }) => ({
    message: `This machine can't resolve ${where.split(' ')[0]}, the ssh host name of ${node}.`,
    remedy: `Correct ssh.host, use the address instead, or add the name to /etc/hosts on this machine.`,
  }),
  'auth-refused': ({ node, login, keys, copyKey, makeKey }) => ({
    message: `${node} refused the login ${login} with ${keys}.`,
    remedy:
      makeKey !== undefined
        ? `Create a key, if you have none: ${makeKey}\nCopy it to the node: ${copyKey}`
        : `Copy the key to the node: ${copyKey}; or correct the user or key under ssh in the file.`,
  }),
  'host-key-unknown': ({ node, where, byHand }) => ({
    message: `The host key of ${node} (${where}) is not known on this machine. relais never accepts an unknown key.`,
    remedy: `Log in once by hand, and compare the fingerprint with the one on the node's console (ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub): ${byHand}`,
  }),
  'host-key-changed': ({ node, where, byHand, knownName, knownHostsFile }) => ({
    message: `The host key of ${node} (${where}) has changed: the node was reinstalled, or another machine answers instead.`,
    remedy: `Only if you are sure that it was reinstalled: ssh-keygen -f ${quotePath(knownHostsFile)} -R ${quote(knownName)}; then log in once and compare the fingerprint: ${byHand}`,
  }),
  'sudo-refused': ({ node, user, typed, detail }) => {
    const rule = `${user} ALL=NOPASSWD: ALL`;
    const asRoot = typed(`su - -c "apt -y install sudo; echo ${rule} >>/etc/sudoers.d/relais"`);
    // Without sudo, nothing is printed.
    const isThere = detail.trim() !== '';
    return {
      message: `${user} can log in to ${node}, but can't use sudo there without a password.`,
      remedy: isThere
        ? `To allow it with the password of ${user}: ${typed(`echo ${rule} | sudo tee -a /etc/sudoers.d/relais`)}\nIf ${user} may not use sudo at all, with the password of root: ${asRoot}`
        : `To install sudo and allow it, with the password of root: ${asRoot}`,
    };
  },
  'no-debian': ({ node, user }) => ({
    message: `The shell of ${user} on ${node} can't run perl, so this is not a Debian or Ubuntu that relais supports.`,
    remedy: `Give the user a normal shell (chsh), or use a machine with Debian 12 or 13.`,
  }),
  'no-ssh-client': () => ({
    message: `This machine has no ssh client.`,
    remedy: `Install it: apt install openssh-client`,
  }),
  lost: ({ node }) => ({
    message: `The connection to ${node} was lost while a command was running. relais does not know whether the command finished.`,
    remedy: `Check that ${node} is on, then run the same command again. relais first checks the current state.`,
  }),
  'output-too-large': ({ node }) => ({
    message: `A command on ${node} printed too much output.`,
    remedy: `Run the command on ${node} itself to see the reason.`,
  }),
  hangs: ({ node }) => ({
    message: `${node} accepts ssh, but reading its files took too long: it is overloaded, or a disk hangs.`,
    remedy: `Nothing was changed. Check load and disks on ${node} (uptime; dmesg | tail), then run the same command again.`,
  }),
  'no-answer': ({ node, detail, typed }) => ({
    message: `${node} could not tell ${detail.split('\n')[0]}. No answer does not mean that nothing is there, so relais stopped.`,
    remedy: `To see the cause: ${typed('dpkg --audit; uptime; df -h; journalctl -b -p err -n 20 --no-pager')}\nThen run the same command again.`,
  }),
  'file-refused': ({ node, detail }) => ({
    message: `On ${node} ${detail.replace(/\.?$/, '.')}`,
    remedy: `Check on ${node} that the disk is not full or read-only (df -h; mount), then run the same command again.`,
  }),
  cancelled: ({ node }) => ({
    message: `The command on ${node} was cancelled and has stopped.`,
    remedy: `You can run it again at any time.`,
  }),
};

const wordsOf = ({ host, login, detail }: HostError, { target = { host } }: HostContext): Words => {
  const address = login?.address ?? target.host;
  const port = login?.port ?? target.port ?? 22;
  const user = login?.user ?? target.user ?? 'the login';
  const { identityFile, ...withoutKey } = target;
  const [, ...destination] = sshByHand(withoutKey);
  const key = login?.keys[0] ?? identityFile;
  const offered = [...(login?.keys ?? []).map((path) => `the key ${path}`), ...(login?.agentKeys ?? [])];
  return {
    node: host,
    where: `${address} port ${port}`,
    login: `${user}@${address} port ${port}`,
    user,
    keys:
      offered.length === 0
        ? target.identityFile
          ? `no key, because ${target.identityFile} does not exist`
          : 'no key'
        : list(offered),
    copyKey: `ssh-copy-id ${key === undefined ? '' : `-i ${quotePath(key)} `}${line(destination)}`,
    makeKey: offered.length > 0 ? undefined : `ssh-keygen${key === undefined ? '' : ` -f ${quotePath(key)}`}`,
    byHand: line(sshByHand(target)),
    typed: (typed) => line(['ssh', '-t', ...sshByHand(target).slice(1), typed]),
    knownName: port === 22 ? address : `[${address}]:${port}`,
    knownHostsFile: login?.knownHostsFile ?? '~/.ssh/known_hosts',
    detail,
  };
};

/** The shell must still see the tilde. */
const quotePath = (path: string): string => (path.startsWith('~/') ? `~/${quote(path.slice(2))}` : quote(path));

const line = (words: readonly string[]): string => words.map(quote).join(' ');

const list = (items: readonly string[]): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;

/** Output of ssh, without its banner of @ signs. */
const detailOf = ({ reason, detail }: HostError): string =>
  reason === 'file-refused' || reason === 'cancelled'
    ? ''
    : printable(detail)
        .split('\n')
        .slice(reason === 'no-answer' ? 1 : 0)
        .filter((line) => line.trim() !== '' && !line.startsWith('@'))
        .slice(-8)
        .join('\n');
