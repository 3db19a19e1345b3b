/** What is done to a site with a database while visitors write, and how it is undone: the same for every setup. */
import { setTimeout as pass } from 'node:timers/promises';
import { cutCable, healCable } from '../../src/extras/lab/cut-cable.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { freeze, powerOff, powerOn, thaw } from '../../src/extras/lab/power.ts';
import type { Hit } from './databases.ts';
import { onHost } from './setups.ts';

export interface DatabaseFault {
  readonly name: string;
  /** For the table. */
  readonly title: string;
  readonly inject: (hit: Hit) => Promise<unknown>;
  readonly undo?: (hit: Hit) => Promise<unknown>;
  /** Both nodes stay within the reach of visitors, so both may serve. */
  readonly splits?: true;
}

/** Packets from these hosts vanish, as in a dead cable. */
export const dropFrom = (lab: Lab, host: string, ...peers: readonly string[]): Promise<void> =>
  onHost(
    lab,
    host,
    'nft "table inet bench { chain in { type filter hook input priority -300; ip saddr { $1 } drop; }; }"',
    peers.map((peer) => hostOfLab(lab, peer).address).join(','),
  );
export const hearAll = (lab: Lab, host: string): Promise<void> => onHost(lab, host, 'nft delete table inet bench');

/** A process may end by itself before it gets the signal. */
const signal = (name: string) => (hit: Hit) =>
  onHost(hit.lab, hit.serving, `kill -${name} $(${hit.setup.processes}); :`);

export const databaseFaults: readonly DatabaseFault[] = [
  {
    name: 'move',
    title: 'planned move',
    inject: (hit) => hit.setup.move(hit),
  },
  {
    name: 'power-off',
    title: 'power cut',
    inject: ({ lab, serving }) => powerOff(lab, serving),
    undo: ({ lab, serving }) => powerOn(lab, serving),
  },
  {
    name: 'freeze-node',
    title: 'the machine freezes',
    inject: ({ lab, serving }) => freeze(lab, serving),
    undo: ({ lab, serving }) => thaw(lab, serving),
  },
  {
    name: 'pull-cable',
    title: 'its cable is pulled',
    inject: ({ lab, serving }) => cutCable(lab, serving),
    undo: ({ lab, serving }) => healCable(lab, serving),
  },
  { name: 'database-killed', title: 'the database is killed', inject: signal('KILL') },
  { name: 'database-frozen', title: 'the database is frozen (SIGSTOP)', inject: signal('STOP'), undo: signal('CONT') },
  {
    name: 'link-cut',
    title: 'the link between the two machines is cut',
    splits: true,
    inject: async ({ lab, serving, other }) => {
      await Promise.all([dropFrom(lab, serving, other), dropFrom(lab, other, serving)]);
      // Corosync's default timings need so long to notice it.
      await pass(9000);
    },
    undo: ({ lab, serving, other }) => Promise.all([hearAll(lab, serving), hearAll(lab, other)]),
  },
  {
    name: 'dies-alone',
    title: 'the other machine is cut off, and a minute later this one fails',
    inject: async ({ lab, serving, other }) => {
      await dropFrom(lab, other, serving, 'arbiter');
      await pass(60_000);
      await powerOff(lab, serving);
      await hearAll(lab, other);
    },
    undo: ({ lab, serving }) => powerOn(lab, serving),
  },
  {
    name: 'corosync-restarted',
    title: 'its Corosync is restarted',
    inject: ({ lab, serving }) =>
      onHost(lab, serving, 'systemctl restart corosync && systemctl start corosync-qdevice pacemaker'),
  },
  {
    name: 'with-arbiter',
    title: 'it loses its power together with the arbiter',
    inject: ({ lab, serving }) => Promise.all([powerOff(lab, serving), powerOff(lab, 'arbiter')]),
    undo: ({ lab, serving }) => Promise.all([powerOn(lab, serving), powerOn(lab, 'arbiter')]),
  },
];
