/** What goes wrong in a soak: how it begins and ends, how long visitors may miss their page, and what status and why have to say. */
import { cutCable, heal, healCable, isolate } from '../../src/extras/lab/cut-cable.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { freeze, powerOffAll, powerOn, thaw } from '../../src/extras/lab/power.ts';
import { arbiter, inside, type Node, nodes, type Place, runRelais } from './place.ts';

export interface Fault {
  readonly name: string;
  /** How often it comes, beside the others. */
  readonly weight: number;
  readonly inject: (place: Place, node: Node) => Promise<unknown>;
  /** Absent where it ends by itself. */
  readonly heal?: (place: Place, node: Node) => Promise<unknown>;
  /** From its beginning to its end, in seconds. */
  readonly lastsS: readonly [number, number];
  /** The longest time without a page when it hits the node that serves. */
  readonly mostGapS: number;
  /** After so many seconds status may no longer be GREEN; absent where it may be missed. */
  readonly seenAfterS?: number;
  /** Codes of findings that are RED though visitors are served. */
  readonly red?: RegExp;
  /** What `relais why` has to name where the service moved for it. */
  readonly why?: RegExp;
  /** The others switch the node off and on again, which may end it before it is healed. */
  readonly endsWithBoot?: true;
  /** A node may lose its power, or is switched off by the others: what it wrote last is only on its disk. */
  readonly losesNode?: boolean;
  /** It also hits the node that serves, whichever node was drawn. */
  readonly hitsBoth?: true;
  /** It is only caused where the cluster has one. */
  readonly needs?: 'database' | 'bmc';
}

/** A node that is gone: silence, arbiter, decision, fencing, start, on a machine with other things to do. */
const takeoverS = 6.9;

const signal = (name: string, unit: string) => (place: Place, node: Node) =>
  inside(place, node, `systemctl kill --kill-whom=all --signal=${name} ${unit}`);

const bmc =
  (mode: string) =>
  ({ folder, lab }: Place, node: Node) =>
    runRelais({ folder }, ['lab', 'bmc', node, mode, '--name', lab.name], 60_000);

const lostNode = { lastsS: [6, 18], mostGapS: takeoverS, seenAfterS: 10, losesNode: true } as const;

/** Noticed after 2 s; a program behind a web server once a page of it has hung for 3 s. */
const frozen = (unit: string, mostGapS: number, why: RegExp): Omit<Fault, 'name' | 'weight'> => ({
  inject: signal('STOP', unit),
  heal: signal('CONT', unit),
  lastsS: [12, 24],
  mostGapS,
  why,
});

const killed = (unit: string, mostGapS: number): Omit<Fault, 'name' | 'weight'> => ({
  inject: signal('KILL', unit),
  lastsS: [5, 10],
  mostGapS,
});

/** The site beside it is served all the while. */
const noProgram = /^status\/(error-page|no-page)$/;

const signalDatabase = (name: string) => (place: Place, node: Node) =>
  inside(place, node, `kill -${name} $(${place.database?.processes})`);

/** Both kinds of power cut: one loses all that was not synced, the other keeps names and lengths without the data. */
const powerCuts = (
  { name, weight, ...fault }: Omit<Fault, 'inject' | 'heal'>,
  hostsOf: (node: Node) => readonly string[],
): readonly Fault[] =>
  (['unsynced', 'data'] as const).map((kind) => ({
    ...{ ...fault, name: kind === 'data' ? `${name}-empty-files` : name, weight: weight / 2 },
    inject: ({ lab }, node) => powerOffAll(lab, hostsOf(node), kind),
    heal: ({ lab }, node) => Promise.all(hostsOf(node).map((host) => powerOn(lab, host))),
  }));

/** After the boot, the web server answers before the program behind it. */
const blackout = { losesNode: true, hitsBoth: true, lastsS: [3, 8], mostGapS: 60, red: noProgram } as const;

/** pacemakerd starts each of them again. */
const daemons = ['based', 'controld', 'execd', 'fenced', 'attrd', 'schedulerd'];

export const faults: readonly Fault[] = [
  ...powerCuts({ ...lostNode, name: 'power-off', weight: 6, endsWithBoot: true, why: /power was cut/ }, (node) => [
    node,
  ]),
  {
    ...lostNode,
    ...{ name: 'pull-cable', weight: 4, why: /cable|no link|lost sight/ },
    inject: ({ lab }, node) => cutCable(lab, node),
    heal: ({ lab }, node) => healCable(lab, node),
  },
  {
    ...lostNode,
    ...{ name: 'isolate', weight: 4, why: /cable|no link|lost sight/ },
    inject: ({ lab }, node) => isolate(lab, node),
    heal: ({ lab }, node) => heal(lab, node),
  },
  {
    ...lostNode,
    ...{ name: 'freeze-node', weight: 4, endsWithBoot: true, why: /hung|power was cut/ },
    inject: ({ lab }, node) => freeze(lab, node),
    heal: ({ lab }, node) => thaw(lab, node),
  },
  { name: 'kill-apache', weight: 3, ...killed('apache2', 5.5), why: /apache2/ },
  { name: 'freeze-apache', weight: 3, ...frozen('apache2', 5, /apache2/) },
  { name: 'kill-app', weight: 3, ...killed('app', 5.5), why: /app\b/, red: noProgram },
  { name: 'freeze-app', weight: 3, ...frozen('app', 8, /app\b|program behind/), red: noProgram },
  { name: 'kill-corosync', weight: 3, ...killed('corosync', takeoverS), losesNode: true, why: /corosync/ },
  ...daemons.map((daemon): Fault => {
    const inject: Fault['inject'] = (place, node) => inside(place, node, `kill -KILL $(pidof pacemaker-${daemon})`);
    // The controller ends with the CIB manager, and a node without one may be switched off before it is back.
    const isFenced = daemon === 'controld' || daemon === 'based';
    return {
      ...{ name: `kill-${daemon}`, weight: 0.8, inject, lastsS: [6, 12], why: /killed/ },
      ...(isFenced ? { mostGapS: takeoverS, losesNode: true } : { mostGapS: 0.6 }),
    };
  }),
  ...powerCuts({ name: 'arbiter-off', weight: 3, lastsS: [8, 25], mostGapS: 0.6 }, () => [arbiter]),
  {
    ...{ name: 'bmc-silent', weight: 3, lastsS: [12, 45], mostGapS: 0.6, red: /^status\/fence-device-failed$/ },
    needs: 'bmc',
    inject: bmc('hang'),
    heal: bmc('ok'),
  },
  {
    ...{ name: 'disk-full', weight: 2, lastsS: [10, 20], mostGapS: 0.6, seenAfterS: 5, red: /^status\/disk-full$/ },
    inject: (place, node) => inside(place, node, fillDisk),
    heal: (place, node) => inside(place, node, emptyDisk),
  },
  {
    ...{ name: 'kill-database', weight: 5, needs: 'database', lastsS: [5, 12], mostGapS: 3 },
    inject: signalDatabase('KILL'),
  },
  {
    ...{ name: 'freeze-database', weight: 4, needs: 'database', lastsS: [10, 20], mostGapS: 3 },
    inject: signalDatabase('STOP'),
    heal: signalDatabase('CONT'),
  },
  {
    // Both still see the arbiter. One of them is fenced.
    ...{
      name: 'cut-between-nodes',
      weight: 5,
      needs: 'database',
      losesNode: true,
      hitsBoth: true,
      lastsS: [8, 20],
      mostGapS: takeoverS,
    },
    inject: (place) => onBoth((node, other) => inside(place, node, dropFrom(addressOf(place, other)))),
    heal: (place) => onBoth((node) => inside(place, node, 'nft delete table inet soak || :')),
  },
  ...powerCuts({ ...blackout, name: 'both-nodes-off', weight: 2, needs: 'database' }, () => nodes),
  ...powerCuts({ ...blackout, name: 'all-off', weight: 4 }, () => [...nodes, arbiter]),
];

export const faultsFor = ({ database, fencing }: Pick<Place, 'database' | 'fencing'>): readonly Fault[] =>
  faults
    .filter(({ needs }) => needs === undefined || needs === fencing || (needs === 'database' && database))
    .map((fault) =>
      fencing === 'none' && fault.losesNode
        ? { ...fault, red: new RegExp(`${unfenced.source}|${fault.red?.source ?? '^$'}`) }
        : fault,
    );

/** Without fencing, these are true for some seconds while a lost node returns. */
const unfenced = /^status\/(split-brain|double-address|node-unclean)$/;

const onBoth = (act: (node: Node, other: Node) => Promise<unknown>): Promise<unknown> =>
  Promise.all([act(nodes[0], nodes[1]), act(nodes[1], nodes[0])]);

const addressOf = ({ lab }: Place, name: Node): string => hostOfLab(lab, name).address;

const dropFrom = (address: string): string => `nft -f - <<'END'
table inet soak {
  chain in { type filter hook input priority -300; ip saddr ${address} drop; }
}
END`;

/** A small file system over the folder, and a file that takes all that is left of it. `relais status` ignores those under 16 MB. */
const fillDisk = `set -e
d=/var/lib/pacemaker
mkdir -p /under
mount --bind $d /under
mount -t tmpfs -o size=$(($(du -sk $d | cut -f1) + 20000))k tmpfs $d
chown --reference=/under $d
chmod --reference=/under $d
cp -a /under/. $d/
dd if=/dev/zero of=$d/filler bs=4k 2>/dev/null || true`;

/** What was written meanwhile goes back to the disk below. */
const emptyDisk = `set -e
d=/var/lib/pacemaker
# Whoever lost its power meanwhile has its disk back already.
mountpoint -q $d || exit 0
rm -f $d/filler
cp -a $d/. /under/
umount -l $d
umount /under`;
