/** Asks a fence device for the state of its node, with the device's agent: FenceAgentAPI of fence-agents. */
import { type Command, script, withStdin, withTimeout } from '../../command/command.ts';
import { secret } from '../../command/secret.ts';
import { defineFact, type Fact } from '../../facts/fact.ts';

export interface DeviceQuery {
  /** Such as fence_ipmilan. */
  readonly agent: string;
  /** Parameters by their names in the metadata. The agent gets them on stdin, because they include passwords. */
  readonly params: Readonly<Record<string, string>>;
  /** A file with a password that the host must have. */
  readonly needs?: string;
}

/**
 * on, off: the state of the node. refused: the device answered, but rejected the login or the plug. silent: no answer.
 * no agent, no password: the host has none for the query.
 */
export interface DeviceAnswer {
  readonly state: 'on' | 'off' | 'refused' | 'silent' | 'no agent' | 'no password';
  /** The last output of the agent, if it failed. */
  readonly output: string;
  readonly elapsedMs: number;
}

/** By default, agents stop after 20 s. ipmitool tries several ciphers. */
const limitMs = 45_000;

/** Measured with fence_ipmilan: 0.6 s for a wrong password, 20 s for a silent address. The error message is the same. */
const silentAfterMs = 10_000;
const silentWords = /refused|no route|unreachable|resolve/i;

export const fenceDeviceFact = (query: DeviceQuery): Fact<DeviceAnswer> =>
  defineFact({
    name: 'fence-device',
    ask: askAgent('[ -x "/usr/sbin/$1" ] || exit 127; [ -e "$2" ] || exit 126; exec "/usr/sbin/$1"', query),
    read: ({ exitCode, stdout, stderr, elapsedMs }) => {
      const output = lastWords(`${stdout}\n${stderr}`);
      const state = ({ 0: 'on', 2: 'off', 126: 'no password', 127: 'no agent' } as const)[exitCode];
      if (state !== undefined) return { state, output, elapsedMs };
      const isSilent = elapsedMs > silentAfterMs || silentWords.test(output);
      return { state: isSilent ? 'silent' : 'refused', output, elapsedMs };
    },
  });

const prove = `began=$(date +%s)
output=$("/usr/sbin/$1" 2>&1)
case $?:$3 in
  0:* | 2:unknown) exit 0 ;;
  2:*) echo "It reports that the node is off, but the node runs. It is the device of another machine, or it is broken." >&2; exit 1 ;;
esac
printf '%s\\n' "$output" | grep -v -e DeprecationWarning -e '^ *import ' -e '^$' | tail -n 2 >&2
if [ $(($(date +%s) - began)) -ge ${silentAfterMs / 1000} ] || printf '%s\\n' "$output" | grep -qiE '${silentWords.source}'
then echo "There is no answer from its address. Check the address, the cable and the firewall." >&2
else echo "It answers, but refuses the command. Check the username, password and plug." >&2
fi
exit 1`;

/**
 * Succeeds if the device reports the correct state of the node. Otherwise it prints the error: a refusal, no answer, or the state of another machine.
 * @param node the known state of the node that the device switches off
 */
export const proveDevice = (query: DeviceQuery, node: 'runs' | 'unknown'): Command => askAgent(prove, query, node);

const askAgent = (text: string, { agent, params, needs = '/' }: DeviceQuery, ...more: readonly string[]): Command =>
  withTimeout(
    withStdin(script(text, agent, needs, ...more), secret(agentInput({ ...params, action: 'status' }))),
    limitMs,
  );

/** Returns one line for each parameter. Line breaks in values are removed. */
const agentInput = (params: Readonly<Record<string, string>>): string =>
  Object.entries(params)
    .filter(([name, value]) => !/[\r\n\0=]/.test(name) && !/[\r\n\0]/.test(value))
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');

/** Leaves out the time, and Python's own warnings (fence-agents of Debian 12). */
const lastWords = (text: string): string =>
  (
    text
      .split('\n')
      .map((line) => line.replace(/^\d{4}-\d\d-\d\d [\d:,]+ \w+: /, '').trim())
      .findLast((line) => line !== '' && !/DeprecationWarning|^import /.test(line)) ?? ''
  ).slice(0, 200);
