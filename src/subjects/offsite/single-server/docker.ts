/** The part of Docker in the backups of a single server: see src/node/relais/offsite/docker.py. */
import { command, withTimeout } from '../../../command/command.ts';
import { entryPoint, programsFolder, sentProgram } from '../../../command/node-package.ts';
import type { SentFolder } from '../../../contracts/offsite.ts';
import type { NodeFile } from '../node-files.ts';
import { whyNotBackedUp } from '../offsite-schema.ts';

const program = `${programsFolder}/save-docker`;

export const saveDocker = (): NodeFile => ({ path: program, content: entryPoint('offsite.docker'), mode: 0o755 });

export const dockerFolders: readonly SentFolder[] = [
  { path: '/var/lib/relais-docker', kind: 'if there', filledBy: program },
  { path: '/var/lib/docker/volumes', kind: 'if there', except: ['/metadata.db', '/backingFsBlockDev'] },
];

/** `left` are those of the system, and those with names that the settings can't have. */
export const projectFolders = (
  containers: readonly { readonly folder: string; readonly writes: readonly string[] }[],
) => {
  const all = [...new Set(containers.flatMap(({ folder, writes }) => [folder, ...writes]))];
  const taken = all.filter((path) => whyNotBackedUp(path) === undefined);
  return { taken, left: all.filter((path) => !taken.includes(path)) };
};

export const restoreDocker = (verb: 'restore' | 'start') =>
  withTimeout(command(...sentProgram('offsite.docker'), verb), 12 * 3_600_000);
