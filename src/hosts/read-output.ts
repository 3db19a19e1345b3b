/** Reads the output of a long command on a host piece by piece, over an ssh connection of its own: for archives that fit in no memory. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { shellLine } from '../command/quote.ts';
import { HostError } from './host.ts';
import { printableLine } from './printable.ts';
import { patientConnectMs } from './slow-login.ts';
import { type SshTarget, sshWords } from './ssh.ts';

/** Runs a shell program as root: $1 is its text, the others are its parameters. */
const asRoot = `if [ "$(id -u)" = 0 ]; then exec sh -c "$@"; else exec sudo -n sh -c "$@"; fi`;

interface Program {
  /** For sh. */
  readonly text: string;
  readonly parameters: readonly string[];
  readonly stdin: string;
}

/** @throws HostError `lost` when the program fails or the connection ends, so an archive that is cut off never counts as complete */
export async function* readOutput(
  name: string,
  target: SshTarget,
  { text, parameters, stdin }: Program,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const line = shellLine({ argv: ['sh', '-c', asRoot, 'relais', text, 'relais', ...parameters] });
  const ssh = spawn('ssh', [...sshWords(name, target, patientConnectMs), line], {
    stdio: ['pipe', 'pipe', 'pipe'],
    signal,
  });
  const ended = once(ssh, 'close') as Promise<[number | null]>;
  ended.catch(() => {});
  let output = '';
  ssh.stderr.on('data', (chunk) => {
    output = `${output}${chunk}`.slice(-2000);
  });
  // The far end may have gone already; its exit code says so.
  ssh.stdin.on('error', () => {});
  ssh.stdin.end(stdin);
  try {
    for await (const chunk of ssh.stdout) yield chunk as Uint8Array;
    const [exitCode] = await ended;
    if (exitCode !== 0) throw new HostError(name, 'lost', printableLine(output) || `exit ${exitCode}`);
  } catch (error) {
    if (signal.aborted) throw new HostError(name, 'cancelled', 'the command was cancelled');
    throw error;
  } finally {
    ssh.kill();
  }
}
