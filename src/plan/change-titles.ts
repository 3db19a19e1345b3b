/** Short titles of the changes in a plan, each once for all nodes. The history shows them. */
import { posix } from 'node:path';
import { authkeyPath, corosyncConfFile } from '../facts/corosync.ts';
import type { Difference } from './difference.ts';

interface Subject {
  readonly name: string;
  readonly change: Difference['change'];
  /** The most important changes come first. */
  readonly rank: 'first' | 'second' | 'third';
}

const signs = { add: '+', change: '~', remove: '-' } as const;
const ranks = ['first', 'second', 'third'] as const;

export const changeTitles = (differences: readonly Difference[]): readonly string[] => {
  const subjects = [...Map.groupBy(differences.flatMap(subjectsOf), ({ name }) => name).values()].flatMap(oneOf);
  return ranks.flatMap((rank) => subjects.filter((one) => one.rank === rank)).map(titleOf);
};

/** Combines subjects with the same name. If it is added on one node but not on another, it counts as changed. */
const oneOf = ([first, ...more]: readonly Subject[]): readonly Subject[] => {
  if (first === undefined) return [];
  return [more.every(({ change }) => change === first.change) ? first : { ...first, change: 'change' }];
};

const titleOf = ({ name, change }: Subject): string =>
  name.startsWith('CIB: ') || name.includes(' → ') ? name : `${signs[change]} ${name}`;

/** An admin who makes the first one does not know its files yet. */
const newCluster = 'cluster';

const subjectsOf = ({ title, change, detail = [] }: Difference): readonly Subject[] => {
  if (title === 'CIB') return cibSubjects(change, detail);
  const site = siteIn(title);
  if (site !== undefined) return [{ name: `site ${site}`, change, rank: 'first' }];
  if (/^migration of |is already migrated/.test(title)) return [{ name: title, change, rank: 'first' }];
  if (title === corosyncConfFile)
    return [{ name: change === 'add' ? newCluster : settingIn(change, detail), change, rank: 'first' }];
  if (title.startsWith(authkeyPath)) return [{ name: 'the key of the cluster', change, rank: 'third' }];
  // The record has the names of the packages.
  if (title.startsWith('packages: ')) return [{ name: 'packages', change, rank: 'third' }];
  if (/^the programs of relais |^\/usr\/(?:local\/lib|lib\/ocf\/resource\.d)\/relais\//.test(title))
    return [{ name: 'programs of relais', change, rank: 'third' }];
  return [{ name: title, change, rank: 'third' }];
};

/** Combines the virtual host of a site, its link and its content. */
export const siteIn = (title: string): string | undefined => {
  const [, ofServer, ofContent] =
    /^\/etc\/[^/]+\/sites-(?:available|enabled)\/(?:000-0-)?relais-([^~]+)\.conf$|^(?:content of )?\/srv\/relais\/([^/ ]+)/.exec(
      title,
    ) ?? [];
  return ofServer ?? ofContent;
};

/** Returns the old and new value if only one setting changes. Corosync's consensus depends on its token, so it is ignored. */
const settingIn = (change: Difference['change'], detail: readonly string[]): string => {
  const name = posix.basename(corosyncConfFile);
  const [gone, come] = ['-', '+'].map((sign) =>
    detail.flatMap((line) => {
      const [, key, value] = /^(\w+):\s*(.*)$/.exec(line.slice(1).trim()) ?? [];
      return line.startsWith(sign) && key !== undefined && key !== 'consensus' ? [{ key, value }] : [];
    }),
  );
  const [before, after] = [gone?.[0], come?.[0]];
  const isOne = change === 'change' && gone?.length === 1 && come?.length === 1 && before?.key === after?.key;
  return isOne ? `${before?.key} ${before?.value} → ${after?.value}` : name;
};

/** Returns the changed objects. For a new cluster, all are new. The ownership tag always changes with them, so it is left out. */
const cibSubjects = (change: Difference['change'], detail: readonly string[]): readonly Subject[] => {
  const objects = detail.flatMap((line) => {
    const [, sign = '', object = ''] = /^([-+ ]) (\S.*?)(?: {2}\(.*\))?$/.exec(line) ?? [];
    return object === '' || object === 'tag relais' ? [] : [`${sign === ' ' ? '~' : sign} ${object}`];
  });
  if (change === 'add') return [{ name: newCluster, change, rank: 'first' }];
  if (objects.length === 0) return [{ name: 'CIB', change, rank: 'second' }];
  return objects.map((object) => ({ name: `CIB: ${object}`, change, rank: 'second' }));
};
