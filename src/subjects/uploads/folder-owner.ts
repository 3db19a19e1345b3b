/** Finds the owner of a copied folder on the nodes. Syncthing runs as that user, never as root. */
import type { CopiedFolder } from './copied-folders-element.ts';
import type { FolderSeen, FoldersSeen } from './folders-seen.ts';

export type FolderOwner =
  | { readonly kind: 'user'; readonly user: string }
  /** It belongs to root on this node. */
  | { readonly kind: 'root'; readonly node: string }
  /** No node has the folder, and its program runs as root or is not installed. */
  | { readonly kind: 'unknown'; readonly unit?: string };

/** The keys are node names, in the order of the file. */
export type SeenByNode = ReadonlyMap<string, FoldersSeen>;

const wasGiven = (path: string, seen: SeenByNode): boolean => [...seen.values()].some(({ given }) => given?.has(path));

/** Whether the apply changes its owner on that node, because its site gets a user, another one, or none. */
export const changesOwner = ({ path, siteUser }: CopiedFolder, there: FoldersSeen | undefined): boolean => {
  const user = there?.folders.get(path)?.user;
  return user !== (siteUser ?? 'www-data') && (user === 'www-data' || there?.given?.has(path) === true);
};

export const ownerOf = ({ path, program, siteUser }: CopiedFolder, seen: SeenByNode): FolderOwner => {
  if (siteUser !== undefined || wasGiven(path, seen)) return { kind: 'user', user: siteUser ?? 'www-data' };
  if ('user' in program && program.isOwner) return { kind: 'user', user: program.user };
  const folders = [...seen].flatMap(([node, { folders: there }]) => {
    const folder = there.get(path);
    return folder?.kind === 'folder' && !folder.isUnmounted ? [{ node, folder }] : [];
  });
  // A folder with files is a better sign, because an empty one may only be the root of a new disk.
  const ranked = folders.toSorted((one, other) => rank(one.folder) - rank(other.folder));
  const [first] = ranked;
  if (first !== undefined && first.folder.user !== 'root') return { kind: 'user', user: first.folder.user };
  if (first?.folder.isFilled === true) return { kind: 'root', node: first.node };
  const user = 'user' in program ? program.user : unitUser(program.unit, seen);
  if (user !== undefined && user !== 'root') return { kind: 'user', user };
  return { kind: 'unknown', ...('unit' in program ? { unit: program.unit } : {}) };
};

/** A mirrored volume also keeps the folders of a program that runs as root. */
export const ownerOnVolume: typeof ownerOf = (folder, seen) => {
  const [owner, { program }] = [ownerOf(folder, seen), folder];
  const user = 'user' in program ? program.user : unitUser(program.unit, seen);
  return owner.kind === 'root' || (owner.kind === 'unknown' && user === 'root')
    ? { kind: 'user', user: 'root' }
    : owner;
};

const rank = ({ user, isFilled }: FolderSeen): number => (isFilled ? 0 : 2) + (user === 'root' ? 1 : 0);

const unitUser = (unit: string, seen: SeenByNode): string | undefined =>
  [...seen.values()].flatMap(({ unitUsers }) => unitUsers.get(unit) ?? [])[0];

/** Returns the folders of each user. A folder with an unknown owner is left out, and a check reports it. */
export const foldersByUser = (
  folders: readonly CopiedFolder[],
  seen: SeenByNode,
): ReadonlyMap<string, readonly CopiedFolder[]> => {
  const owned = folders.flatMap((folder) => {
    const owner = ownerOf(folder, seen);
    return owner.kind === 'user' ? [{ folder, user: owner.user }] : [];
  });
  return new Map(
    [...Map.groupBy(owned, ({ user }) => user)].map(([user, of]) => [user, of.map(({ folder }) => folder)]),
  );
};
