/** Carries files from one node to another, through this machine. */

import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { SshConfig } from '../../config/cluster-config.ts';
import type { Host } from '../../hosts/host.ts';
import { readOutput } from '../../hosts/read-output.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { stepFailed } from '../twin/steps.ts';

export const carryText = programText(import.meta.url, './carry.py');

const dayMs = 86_400_000;

/** Keeps a copy of the files that will be replaced, and moves the others there. */
export const makeRoom = (paths: Readonly<Record<'replaced' | 'removed', readonly string[]>>): Command =>
  withTimeout(withStdin(command('python3', '-BIc', carryText, 'make-room'), JSON.stringify(paths)), dayMs);

interface Node {
  readonly host: Host;
  readonly ssh: SshConfig;
}

interface Load {
  /** Folders go without their content. */
  readonly paths: readonly string[];
  /** Folders go with their content. */
  readonly whole: readonly string[];
  readonly existing: 'stay' | 'are replaced';
}

const unpack = (existing: Load['existing']): Command =>
  withTimeout(
    script(
      'tar --extract --directory=/ --preserve-permissions --keep-directory-symlink "$1" && sync -f /etc /var /srv /opt /usr/local',
      existing === 'stay' ? '--skip-old-files' : '--no-overwrite-dir',
    ),
    dayMs,
  );

/** @throws StepFailed, HostError */
export const carry = async (from: Node, to: Host, { existing, ...load }: Load, signal: AbortSignal): Promise<void> => {
  const program = { text: 'exec python3 -BIc "$1" pack', parameters: [carryText], stdin: JSON.stringify(load) };
  const input = readOutput(from.host.name, from.ssh, program, signal);
  const { exitCode, stderr } = await to.run(unpack(existing), { signal, input });
  if (exitCode !== 0) throw new StepFailed(stepFailed(to.name, 'copy files', stderr));
};
