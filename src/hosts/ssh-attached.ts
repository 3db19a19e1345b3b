/** Runs a program with the streams of this process: for commands that an admin types into. */
import { spawn } from 'node:child_process';
import { patientConnectMs } from './slow-login.ts';
import { type SshTarget, sshWords } from './ssh.ts';

/** No quote, backslash or `!` in here: it is between single quotes for login shells of any kind. */
const decodeAndRun =
  '@a=map{pack(q(H*),substr($_,1))}@ARGV;unshift(@a,qw(sudo -n --))if($>);exec{$a[0]}@a;die(qq($a[0]: ).$^E.$/)';

/** Returns the words of ssh. Those of the command go as hexadecimal numbers, so that no shell reads them. @throws HostError `bad-destination` */
export const asRootBySsh = (
  node: string,
  target: SshTarget,
  argv: readonly string[],
  streams: 'terminal' | 'pipes',
): readonly string[] => [
  'ssh',
  ...(streams === 'terminal' ? ['-t'] : []),
  ...sshWords(node, target, patientConnectMs),
  `exec perl -e '${decodeAndRun}' ${argv.map((word) => `x${Buffer.from(word).toString('hex')}`).join(' ')}`,
];

/** Runs a command with the terminal of this process. @returns its exit code, as in a shell */
export const attach = (argv: readonly string[]): Promise<number> =>
  new Promise((resolve, reject) => {
    const [program = '', ...words] = argv;
    const child = spawn(program, words, { stdio: 'inherit' });
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? (signal === 'SIGINT' ? 130 : 128)));
  });
