/** Carries files from one node to another, through this machine. */

import * as z from 'zod';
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

/** Stands for the folder of `makeRoom`. */
export const keptIn = '/var/lib/relais-level.kept';

const stateSchema = z
  .tuple([z.number(), z.number(), z.number(), z.boolean(), z.boolean(), z.string(), z.number()])
  .transform(([bytes, changed, user, isFolder, isOpen, mount, freeBytes]) => ({
    ...{ bytes, changed, isFolder, isOpen, mount, freeBytes },
    isOfProgram: user > 0 && user < 1000,
  }));

/** By their paths. Size and time are 0 where there is no file. */
export type FileStates = ReadonlyMap<string, z.infer<typeof stateSchema>>;

/** @throws StepFailed, HostError */
export const lookAtFiles = async (
  host: Pick<Host, 'name' | 'run'>,
  files: readonly string[],
  signal: AbortSignal,
): Promise<FileStates> => {
  if (files.length === 0) return new Map();
  const paths = [...files, keptIn];
  const look = withStdin(command('python3', '-BIc', carryText, 'look'), JSON.stringify({ paths }));
  const { exitCode, stdout, stderr } = await host.run(withTimeout(look, 3_600_000), { signal });
  if (exitCode !== 0) throw new StepFailed(stepFailed(host.name, 'look at the files', stderr));
  const states = z.array(stateSchema).length(paths.length).parse(JSON.parse(stdout));
  return new Map(states.map((state, at) => [paths[at] ?? '', state]));
};

interface Node {
  readonly host: Host;
  readonly ssh: SshConfig;
}

interface Load {
  /** Folders go without their content. */
  readonly paths: readonly string[];
  /** Folders go with their content. */
  readonly whole: readonly string[];
  readonly existing: keyof typeof options;
}

/** Only the last one changes a folder that exists. */
const options = { stay: '--skip-old-files', 'are replaced': '--no-overwrite-dir', 'get their ACLs': '--overwrite-dir' };

const unpack = (existing: Load['existing']): Command =>
  withTimeout(
    script(
      'tar --extract --directory=/ --preserve-permissions --keep-directory-symlink "$@" && sync -f /etc /var /srv /opt /usr/local',
      ...[options[existing], '--acls', '--xattrs', '--xattrs-include=user.*', '--xattrs-include=security.capability'],
    ),
    dayMs,
  );

/** @throws StepFailed, HostError */
export const carry = async (from: Node, to: Host, { existing, ...load }: Load, signal: AbortSignal): Promise<void> => {
  const stdin = JSON.stringify({ ...load, isAlone: existing === 'get their ACLs' });
  const program = { text: 'exec python3 -BIc "$1" pack', parameters: [carryText], stdin };
  const input = readOutput(from.host.name, from.ssh, program, signal);
  const { exitCode, stderr } = await to.run(unpack(existing), { signal, input });
  if (exitCode !== 0) throw new StepFailed(stepFailed(to.name, 'copy files', stderr));
};
