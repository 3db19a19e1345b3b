/** Looks at each file of a plan on both nodes. Data and open files stay as they are, and the rest needs room. */
import { isAmong } from '../../facts/setup/origin.ts';
import { isNamedIn } from '../../facts/setup/setup.ts';
import type { Need } from '../twin/copy/room.ts';
import { type FileStates, keptIn } from './carry.ts';
import type { LevelPlan } from './level-plan.ts';

export interface CheckedPlan extends LevelPlan {
  /** A program has these open for writing on one of the nodes. */
  readonly open: readonly string[];
  /** Data that only the target has, or that is newer there. */
  readonly data: readonly string[];
  readonly needs: readonly Need[];
}

export interface DataWish {
  /** The folders under `also:`. They may have pages as well as data. */
  readonly also: readonly string[];
  /** The roots of sites. */
  readonly served: readonly string[];
  readonly only: readonly string[];
}

export const checkFiles = (plan: LevelPlan, source: FileStates, target: FileStates, wish: DataWish): CheckedPlan => {
  const folders = plan.lacks.flatMap(({ kind, name }) => (kind === 'folder' ? name : []));
  const folderOf = (path: string): string => folders.find((each) => isAmong([each], path)) ?? path;
  const isPage = (path: string): boolean =>
    !target.get(path)?.isOfProgram && wish.served.some((root) => isAmong([folderOf(path)], root));
  // The name of a folder is no order to drop its data. That of the file is, or a pattern for it.
  const isOrdered = (name: string): boolean =>
    wish.only.includes(name) ||
    isNamedIn(
      wish.only.filter((each) => each.includes('*')),
      { kind: 'setting', name },
    );
  const isData = (path: string): boolean => isAmong(wish.also, path) && !isPage(path) && !isOrdered(path);
  const isNewer = (path: string): boolean => (target.get(path)?.changed ?? 0) > (source.get(path)?.changed ?? 0);
  const all = [...plan.copied, ...plan.removed];
  const open = all.filter((path) => source.get(path)?.isOpen || target.get(path)?.isOpen);
  const data = all.filter((path) => isNewer(path) && isData(path) && !open.includes(path));
  const held = new Set([...open, ...data].map(databaseOf));
  // tar would write through a link that stays in the place of a folder.
  const links = plan.removed.filter((path) => held.has(path) && source.get(path)?.isFolder);
  const isFree = (path: string): boolean => !held.has(databaseOf(path)) && !isAmong(links, path);
  const [copied, removed] = [plan.copied.filter(isFree), plan.removed.filter(isFree)];
  const changed = new Set([...copied, ...removed, ...plan.acls].map(folderOf));
  const need = (path: string, place: string, bytes = 0): readonly Need[] => {
    const disk = target.get(place);
    return disk === undefined || bytes <= 0 ? [] : [{ path, bytes, mount: disk.mount, freeBytes: disk.freeBytes }];
  };
  const growth = (path: string): number => (source.get(path)?.bytes ?? 0) - (target.get(path)?.bytes ?? 0);
  return {
    ...{ ...plan, copied, removed, open, data },
    lacks: plan.lacks.filter(({ name }) => !name.startsWith('/') || changed.has(name)),
    needs: [
      ...copied.flatMap((path) => need(folderOf(path), path, growth(path))),
      ...[...copied, ...removed].flatMap((path) => need(folderOf(path), keptIn, target.get(path)?.bytes)),
    ],
  };
};

/** SQLite has changes in files beside the database: they belong together. */
const databaseOf = (path: string): string => path.replace(/-(wal|shm|journal)$/, '');
