/** Finds the differences of two corosync.conf, and whether each needs a reload or a restart. */
import { type CorosyncConf, type CorosyncItem, sectionLabel } from './conf.ts';
import { keyAt, type TakesEffect } from './known-keys.ts';

export interface CorosyncChange {
  /** For example `totem.token` or `nodelist.node[2].ring0_addr`. */
  readonly name: string;
  readonly before?: string;
  readonly after?: string;
  readonly takesEffect: TakesEffect;
  /** True if it must be shown as `***`, because the file can contain the key. */
  readonly secret: boolean;
}

/** Returns changes in the order of `before`, then new items. Ignores comments, spaces and the order of keys. */
export const diffCorosyncConf = (before: CorosyncConf, after: CorosyncConf): readonly CorosyncChange[] => {
  const old = flatten(before);
  const now = flatten(after);
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((name): CorosyncChange[] => {
    const was = old.get(name);
    const is = now.get(name);
    if (was?.value === is?.value) return [];
    const { path, owner } = was ?? is ?? { path: name, owner: undefined };
    const wholeOwner = owner !== undefined && (!hasOwner(old, owner) || !hasOwner(now, owner));
    const takesEffect = effectOf(path, was?.value, is?.value, wholeOwner);
    return [
      {
        name,
        ...(was && { before: was.value }),
        ...(is && { after: is.value }),
        takesEffect,
        secret: path === 'totem.key',
      },
    ];
  });
};

/** Returns all settings of a file in a fixed order, so that equal files give equal lists. */
export const settingsIn = (conf: CorosyncConf): readonly (readonly [string, string])[] =>
  [...flatten(conf)].map(([name, { value }]) => [name, value] as const).toSorted(([a], [b]) => (a < b ? -1 : 1));

interface Value {
  /** The path without the labels of repeated sections. */
  readonly path: string;
  readonly value: string;
  /** The innermost repeated section, for example `nodelist.node[2]`. */
  readonly owner: string | undefined;
}

type Flat = ReadonlyMap<string, Value>;

/** If a key is repeated, the last one counts, as in cmap. */
const flatten = (conf: CorosyncConf): Flat => {
  const flat = new Map<string, Value>();
  const walk = (items: readonly CorosyncItem[], path: string, name: string, owner: string | undefined): void => {
    for (const item of items) {
      if (item.kind === 'remark') continue;
      const word = item.kind === 'setting' ? item.key : item.name;
      const inner = path === '' ? word : `${path}.${word}`;
      const named = name === '' ? word : `${name}.${word}`;
      if (item.kind === 'setting') flat.set(named, { path: inner, value: item.value, owner });
      else {
        const label = sectionLabel(inner, item.items);
        const whole = label === undefined ? named : `${named}[${label}]`;
        walk(item.items, inner, whole, label === undefined ? owner : whole);
      }
    }
  };
  walk(conf.items, '', '', undefined);
  return flat;
};

const hasOwner = (flat: Flat, owner: string): boolean => [...flat.values()].some((value) => value.owner === owner);

/**
 * A reload can add and remove nodes, or a link on all nodes. It cannot change the address of an existing link:
 * check_things_have_not_changed() in exec/totemconfig.c.
 */
const effectOf = (
  path: string,
  before: string | undefined,
  after: string | undefined,
  wholeOwner: boolean,
): TakesEffect => {
  if (path.startsWith('nodelist.node.') && wholeOwner) return 'reload';
  // Settings of a link are added and removed together with it.
  if (/^totem\.interface\.(linknumber|knet_ping_)/.test(path) && wholeOwner) return 'reload';
  if (/^nodelist\.node\.ring\d_addr$/.test(path) && (before === undefined || after === undefined)) return 'reload';
  if (path.startsWith('logging.') || path.startsWith('uidgid.')) return 'reload';
  return keyAt(path)?.takesEffect ?? 'restart';
};
