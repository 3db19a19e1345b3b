/** The part of Docker in the backups of a single server: see save-docker.py. */
import { command, withTimeout } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import type { NodeFile, SentFolder } from '../node-files.ts';
import { whyNotBackedUp } from '../offsite-schema.ts';

const content = programText(import.meta.url, './save-docker.py');

export const saveDocker: NodeFile = { path: '/usr/local/lib/relais/save-docker', content, mode: 0o755 };

export const dockerFolders: readonly SentFolder[] = [
  { path: '/var/lib/relais-docker', kind: 'if there', filledBy: saveDocker.path },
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
  withTimeout(command('python3', '-c', content, verb), 12 * 3_600_000);
