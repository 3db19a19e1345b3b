/** Lists and restores deleted files: program_data/deleted_files.py for a copied folder, volume/versions/ for a mirrored one. */
import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { programsFolder, sentProgram } from '../../command/node-package.ts';
import type { MirroredFolder } from '../../config/volume-config.ts';
import { versionsFolder } from '../uploads/configuration-xml.ts';
import { asOwnerProgram, configurationFolder } from '../uploads/copied-folder.ts';

/** A deleted or replaced file that a node still has. */
export interface KeptFile {
  /** `newer`: it was replaced, and its version of the asked time is not kept. `later`: the same for a deleted file. */
  readonly kind: 'deleted' | 'replaced' | 'newer' | 'later';
  /** When it was deleted or replaced, in s since the epoch. */
  readonly time: number;
  readonly bytes: number;
  /** Relative to the folder, with %XX for each byte that is not plain ASCII. */
  readonly path: string;
}

const minutesMs = 60_000;

/** $1 the folder, then the command. */
const asOwner = `file=$(grep -lsxF -- "$1" ${configurationFolder}/*.owners); shift
[ -z "$file" ] || exec ${asOwnerProgram} "$(basename "$file" .owners)" "$@"
exec "$@"`;

export const versionsProgram = `${programsFolder}/volume-versions`;

/** The path of a copied folder, or a mirrored volume. `inside` leads from its top to a folder, as the nodes print it: `var/www/uploads/`. */
export type FolderWithVersions = string | (Pick<MirroredFolder, 'name'> & { readonly inside?: string });

const commandIn = (folder: FolderWithVersions, what: string, ...more: readonly string[]): Command => {
  if (typeof folder !== 'string') return command(versionsProgram, what, folder.name, ...more);
  const words = [...sentProgram('program_data.deleted_files'), what, folder, versionsFolder('USER', folder), ...more];
  return folder.startsWith('/srv/volumes/') ? script(asOwner, folder, ...words) : command(...words);
};

/** @param since in s since the epoch @param version which one of a deleted file is wanted */
export const listDeleted = (
  folder: FolderWithVersions,
  since: number,
  version: 'last' | 'of that time' = 'last',
): Command => withTimeout(commandIn(folder, version === 'last' ? 'list' : 'list-at', String(since)), 15 * minutesMs);

export const readDeleted = (stdout: string, inside = ''): readonly KeptFile[] =>
  stdout.split('\n').flatMap((line) => {
    const [, kind, time, bytes, path = ''] = /^(deleted|replaced|newer|later) (\d+) (\d+) (\S+)$/.exec(line) ?? [];
    return kind === undefined || !path.startsWith(inside)
      ? []
      : [{ kind: kind as KeptFile['kind'], time: Number(time), bytes: Number(bytes), path: path.slice(inside.length) }];
  });

export const restoreDeleted = (folder: FolderWithVersions, files: readonly KeptFile[]): Command => {
  const inside = typeof folder === 'string' ? '' : (folder.inside ?? '');
  const lines = files.map(({ kind, time, path }) => `${kind} ${time} ${inside}${path}\n`);
  return withTimeout(withStdin(commandIn(folder, 'restore'), lines.join('')), 30 * minutesMs);
};

/** Returns the path as text for people. */
export const printPath = (path: string): string => {
  const bytes = path.replaceAll(/%([0-9A-F]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(bytes, 'latin1').toString('utf8');
};
