/** Compares the settings of a node's Corosync with the desired ones: those in its file, and those that are active. */
import { corosyncConfFile } from '../facts/corosync.ts';
import { type CorosyncConf, type CorosyncItem, corosyncConf, section } from '../formats/corosync/conf.ts';
import { type CorosyncChange, diffCorosyncConf, settingsIn } from '../formats/corosync/diff-corosync-conf.ts';
import { parseCorosyncConf } from '../formats/corosync/parse-corosync-conf.ts';
import type { ObservedNode } from './observed.ts';
import type { UnreadCorosync } from './record/applied.ts';

interface CorosyncDifferences {
  /** Changes that Corosync must read, or that need its restart. */
  readonly toTakeOver: readonly CorosyncChange[];
  /** Changes that are already in the file, but that Corosync has not read. */
  readonly unread: readonly CorosyncChange[];
  /** Changes whose active value Corosync does not report. The node's record keeps them until Corosync has read them. */
  readonly untold: UnreadCorosync;
}

type Seen = Pick<ObservedNode, 'corosyncConf' | 'corosyncInForce' | 'applied'>;

/** @param wanted text of the desired corosync.conf. */
export const corosyncDifferences = (
  { corosyncConf: text, corosyncInForce: inForce, applied }: Seen,
  wanted: string,
): CorosyncDifferences => {
  const [old, now] = [text, wanted].map((each) => parseCorosyncConf(each, corosyncConfFile).conf);
  if (now === undefined) return { toTakeOver: [], unread: [], untold: {} };
  const noted = applied?.corosync ?? {};
  const ofFile = old === undefined ? [] : diffCorosyncConf(old, now).filter(isSetting);
  const inFile = new Set(ofFile.map(({ name }) => name));
  const seen =
    inForce === undefined ? [] : diffCorosyncConf(inForceAs(inForce, now), onlyCompared(now)).filter(isSetting);
  const isLeft = (change: CorosyncChange): boolean => isSure(change) || noted[change.name] !== undefined;
  const unsure = new Set(seen.flatMap((change) => (isLeft(change) ? [] : [change.name])));
  const left = [
    ...seen.filter(isLeft),
    ...stillNoted(noted, now, inForce).filter(
      ({ name }) => !inFile.has(name) && !seen.some((one) => one.name === name),
    ),
  ];
  // The file may have values that were never active, so the answer of Corosync itself has priority.
  const ofFileAlone = ofFile.filter((change) => inForce === undefined || !isAsked(change) || unsure.has(change.name));
  const toTakeOver = [...ofFileAlone, ...left];
  return {
    toTakeOver,
    unread: left.filter(({ name }) => !inFile.has(name)),
    untold: Object.fromEntries(
      toTakeOver
        .filter((change) => !isAsked(change) || !isSure(change))
        .map(({ name, takesEffect }) => [name, takesEffect]),
    ),
  };
};

/** Returns the recorded unread changes, except those that Corosync reports as active. */
const stillNoted = (
  noted: UnreadCorosync,
  now: CorosyncConf,
  inForce: ReadonlyMap<string, string> | undefined,
): readonly CorosyncChange[] => {
  const wanted = new Map(settingsIn(now));
  return Object.entries(noted).flatMap(([name, takesEffect]): readonly CorosyncChange[] => {
    const after = wanted.get(name);
    const before = inForce?.get(name.replaceAll(/\[(\d+)\]/g, '.$1'));
    // cmap shows settings of corosync-qdevice when Corosync has read them, even if corosync-qdevice has not.
    const isTaken = isInCmap(name) && after === before && takesEffect !== 'restart-qdevice';
    if (inForce !== undefined && (isAsked({ name, after }) || isTaken)) return [];
    return [
      {
        ...{ name, takesEffect, secret: name === 'totem.key' },
        ...(before === undefined || before === after ? {} : { before }),
        after,
      },
    ];
  });
};

const isInCmap = (name: string): boolean => /^(totem|quorum)\./.test(name);

/** Settings of a device are compared only in the file: see `repeated`. */
const isOfDevice = (name: string): boolean => name.startsWith('quorum.device.');

/** Ignores the number of a link, and the network to bind to, which Corosync replaces by the node's address. */
const isSetting = ({ name }: CorosyncChange): boolean => !/\.(linknumber|bindnetaddr)$/.test(name);

/** Whether Corosync keeps the value as it was written. This is not certain for the admin's own settings. */
const isSure = ({ name, before, after }: CorosyncChange): boolean =>
  before === undefined
    ? /^nodelist\.node\[.*\]\.(name|nodeid|ring\d_addr)$|^totem\.(token|consensus|crypto_\w+|interface\[\d\]\.knet_ping_\w+)$|^quorum\.two_node$/.test(
        name,
      )
    : after === undefined || before.trim() === '' || Number(before) !== Number(after);

const isAsked = ({ name, after }: { readonly name: string; readonly after?: string | undefined }): boolean =>
  name.startsWith('nodelist.') ||
  (isInCmap(name) && !isOfDevice(name) && after !== undefined) ||
  Object.entries(onceWritten).some(([of, keys]) => keys.some((key) => name === `${of}.${key}`));

/** Corosync adds its own keys to these sections, so only keys that relais writes, or has written before, are compared. */
const onceWritten = { totem: ['token_coefficient'], quorum: ['two_node'] } as const;

const compared = ['totem', 'nodelist', 'quorum'];

/** Sections inside these that are also compared. Settings of a device are compared only in the file. */
const repeated = ['interface', 'node'];

const onlyCompared = (conf: CorosyncConf): CorosyncConf => ({
  ...conf,
  items: conf.items.flatMap((item) =>
    item.kind !== 'section' || !compared.includes(item.name)
      ? []
      : [{ ...item, items: item.items.filter((each) => each.kind !== 'section' || repeated.includes(each.name)) }],
  ),
});

/** Returns the same sections and keys as in `wanted`, with their active values. */
const inForceAs = (inForce: ReadonlyMap<string, string>, wanted: CorosyncConf): CorosyncConf => {
  const plain = (name: 'totem' | 'quorum'): Record<string, string> =>
    pick(inForce, `${name}.`, [...settingsOf(within(wanted, name)), ...onceWritten[name]]);
  const links = settingsOf(within(wanted, 'totem').flatMap((item) => (item.kind === 'section' ? item.items : [])));
  const interfaces = numbersUnder(inForce, 'totem.interface.').flatMap((number) => {
    const values = pick(
      inForce,
      `totem.interface.${number}.`,
      links.filter((key) => key !== 'linknumber'),
    );
    return Object.keys(values).length === 0 ? [] : [section('interface', { linknumber: number, ...values })];
  });
  const given = settingsOf(within(wanted, 'nodelist').flatMap((item) => (item.kind === 'section' ? item.items : [])));
  const keys = [...new Set([...nodeKeys, ...given])];
  const nodes = numbersUnder(inForce, 'nodelist.node.').map((number) =>
    section('node', pick(inForce, `nodelist.node.${number}.`, keys)),
  );
  return corosyncConf(
    section('totem', plain('totem'), ...interfaces),
    section('nodelist', {}, ...nodes),
    section('quorum', plain('quorum')),
  );
};

const nodeKeys = ['name', 'nodeid', ...Array.from({ length: 8 }, (_, link) => `ring${link}_addr`)];

const within = (conf: CorosyncConf, name: string): readonly CorosyncItem[] =>
  conf.items.flatMap((item) => (item.kind === 'section' && item.name === name ? item.items : []));

const settingsOf = (items: readonly CorosyncItem[]): readonly string[] => [
  ...new Set(items.flatMap((item) => (item.kind === 'setting' ? [item.key] : []))),
];

const numbersUnder = (inForce: ReadonlyMap<string, string>, prefix: string): readonly string[] => [
  ...new Set(
    [...inForce.keys()].flatMap((key) =>
      key.startsWith(prefix) ? [key.slice(prefix.length).split('.')[0] ?? ''] : [],
    ),
  ),
];

const pick = (inForce: ReadonlyMap<string, string>, prefix: string, keys: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    keys.flatMap((key) => {
      const value = inForce.get(`${prefix}${key}`);
      return value === undefined ? [] : [[key, value]];
    }),
  );
