/** Carries files from one node to another, through this machine. */

import * as z from 'zod';
import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import type { SshConfig } from '../../config/cluster-config.ts';
import { fileRowSchema, type KeepOrder, type LookOrder, type PackOrder } from '../../contracts/carry.ts';
import type { Host } from '../../hosts/host.ts';
import { readOutput } from '../../hosts/read-output.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { stepFailed } from '../twin/steps.ts';

const carryWords = (verb: string): readonly string[] => [...sentProgram('setup.carry'), verb];

const dayMs = 86_400_000;

/** Keeps a copy of the files that will be replaced, and moves the others there. */
export const makeRoom = (paths: KeepOrder): Command =>
  withTimeout(withStdin(command(...carryWords('make-room')), JSON.stringify(paths)), dayMs);

/** Stands for the folder of `makeRoom`. */
export const keptIn = '/var/lib/relais-level.kept';

const stateSchema = fileRowSchema.transform(([bytes, changed, user, isFolder, isOpen, mount, freeBytes]) => ({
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
  const look = withStdin(command(...carryWords('look')), JSON.stringify({ paths } satisfies LookOrder));
  const { exitCode, stdout, stderr } = await host.run(withTimeout(look, 3_600_000), { signal });
  if (exitCode !== 0) throw new StepFailed(stepFailed(host.name, 'look at the files', stderr));
  const states = z.array(stateSchema).length(paths.length).parse(JSON.parse(stdout));
  return new Map(states.map((state, at) => [paths[at] ?? '', state]));
};

interface Node {
  readonly host: Host;
  readonly ssh: SshConfig;
}

interface Load extends Omit<PackOrder, 'isAlone'> {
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
  const stdin = JSON.stringify({ ...load, isAlone: existing === 'get their ACLs' } satisfies PackOrder);
  const program = { text: 'exec "$@"', parameters: carryWords('pack'), stdin };
  const input = readOutput(from.host.name, from.ssh, program, signal);
  const { exitCode, stderr } = await to.run(unpack(existing), { signal, input });
  if (exitCode !== 0) throw new StepFailed(stepFailed(to.name, 'copy files', stderr));
};
