/** Decides which files a node gets from another one, and which of its own are set aside. */
import { posix } from 'node:path';
import { isSwitch } from '../../facts/setup/of-machine.ts';
import { isAmong } from '../../facts/setup/origin.ts';
import {
  isBound,
  isNamedIn,
  isNewerOn,
  isUnused,
  type Lack,
  lackedBy,
  type SetupDetails,
} from '../../facts/setup/setup.ts';

export interface LevelWish {
  readonly mayDiffer: readonly string[];
  /** Paths, packages and the word `firewall`. Empty: everything. */
  readonly only: readonly string[];
  /** The target is not in the cluster yet. */
  readonly isNew?: boolean;
  /** The `newer` of a plan from before packages were installed. What these have written since is nobody's edit. */
  readonly edited?: readonly string[] | undefined;
}

export interface LevelPlan {
  /** For people. */
  readonly lacks: readonly Lack[];
  /** Files, links, and folders without their content. */
  readonly copied: readonly string[];
  /** Files and links that the source does not have, and such folders with an ACL, which go only if they are empty. */
  readonly removed: readonly string[];
  /** Folders that are empty on the source, and not on the target. Their disk may not be mounted, so the target keeps its files. */
  readonly emptied: readonly string[];
  /** Folders whose ACL the target does not have. */
  readonly acls: readonly string[];
  /** Files that differ and stay so, because they bind to the address of one node. */
  readonly bound: readonly string[];
  /** Settings that stay, because the target's are newer. */
  readonly newer: readonly string[];
}

const foldersAbove = (path: string): readonly string[] =>
  path === '/' ? [] : [posix.dirname(path), ...foldersAbove(posix.dirname(path))];

export const levelPlan = (
  source: SetupDetails,
  target: SetupDetails,
  { mayDiffer, only, isNew, edited }: LevelWish,
): LevelPlan => {
  const skipped = new Set([...source.skipped, ...target.skipped, ...(source.origin?.machine ?? [])]);
  const isAsked = (lack: Pick<Lack, 'kind' | 'name'>): boolean =>
    (only.length === 0 || isNamedIn(only, lack)) && !isNamedIn(mayDiffer, lack);
  const isWanted = (name: string): boolean =>
    isAsked({ kind: 'setting', name }) && ![name, ...foldersAbove(name)].some((each) => skipped.has(each));
  const all = lackedBy(target, source, mayDiffer)
    .filter((lack) => isNew || !isUnused(lack, source))
    .filter((lack) => (lack.kind === 'setting' ? isWanted(lack.name) : isAsked(lack)));
  const bound = all.flatMap(({ name }) => (isBound(name, source, target) ? name : []));
  const disabled = Object.keys(target.own).filter((path) => isSwitch(path) && !(path in source.own) && isWanted(path));
  const newer = [...all.map(({ name }) => name), ...disabled].filter(
    (name) => !isNew && !only.includes(name) && isNewerOn(target, source, name) && (edited?.includes(name) ?? true),
  );
  const lacks = all.filter(({ name }) => !bound.includes(name) && !newer.includes(name));
  const hasOtherAcl = (path: string): boolean => source.acls?.[path] !== target.acls?.[path] && isWanted(path);
  const otherAcls = Object.keys({ ...source.acls, ...target.acls }).filter(hasOtherAcl);
  const folders = Object.entries(source.files).map(([name, marks]) => ({
    lack: { kind: 'folder' as const, name, differs: name in target.files },
    ...inFolder(
      marks,
      target.files[name] ?? {},
      (path) => isWanted(path) && (path in marks || !isAmong(target.origin?.machine, path)),
    ),
    acls: otherAcls.filter((path) => isAmong([name], path)),
  }));
  const changed = folders.filter(({ isChanged, acls }) => isChanged || acls.length > 0);
  return {
    lacks: [...changed.map(({ lack }) => lack), ...lacks],
    copied: [
      ...lacks.flatMap(({ kind, name }) => (kind === 'setting' ? [name] : [])),
      ...changed.flatMap(({ copied }) => copied),
    ],
    removed: [
      ...disabled.filter((path) => !newer.includes(path)),
      ...changed.flatMap(({ removed }) => removed),
      // Its ACL would stay a difference.
      ...changed.flatMap(({ acls, lack: { name } }) =>
        acls.filter((path) => target.files[name]?.[path] && !source.files[name]?.[path]),
      ),
    ],
    emptied: folders.flatMap(({ emptied }) => emptied),
    acls: changed.flatMap(({ acls, lack: { name } }) =>
      acls.filter((path) => [source, target].every(({ files }) => (files[name]?.[path] ?? 'folder') === 'folder')),
    ),
    bound,
    newer,
  };
};

type Marks = SetupDetails['files'][string];

const inFolder = (source: Marks, target: Marks, isWanted: (path: string) => boolean) => {
  const filesOf = (marks: Marks): readonly string[] => Object.keys(marks).filter((path) => marks[path] !== 'folder');
  const filled = new Set(filesOf(source).flatMap(foldersAbove));
  const emptyAbove = (path: string): string | undefined => {
    const nearest = foldersAbove(path).find((each) => each in source);
    return nearest === undefined || filled.has(nearest) ? undefined : nearest;
  };
  const copied = Object.keys(source).filter((path) => source[path] !== target[path] && isWanted(path));
  // tar would write through a link that is in the place of a folder.
  const surplus = filesOf(target).filter((path) => (source[path] ?? 'folder') === 'folder' && isWanted(path));
  const removed = surplus.filter((path) => emptyAbove(path) === undefined);
  return {
    ...{ copied, removed },
    emptied: [...new Set(surplus.flatMap((path) => emptyAbove(path) ?? []))],
    isChanged: removed.length > 0 || copied.some((path) => source[path] !== 'folder'),
  };
};
