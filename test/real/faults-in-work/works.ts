/** Each piece of relais's own work, as an admin begins it, and finishes it after a fault. */
import { appendFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { powerOff, powerOn } from '../../../src/extras/lab/power.ts';
import type { Scene } from './watched-site.ts';

export interface Work {
  readonly name: string;
  /** About how long it takes. A fault comes within that time. */
  readonly spanMs: number;
  readonly prepare?: (scene: Scene) => Promise<unknown>;
  /** The words of relais. Without them, the work is what the nodes do after `prepare`. */
  readonly command?: (scene: Scene) => readonly string[];
  /** What the admin is told to type if the fault has cut it off. */
  readonly finish?: readonly string[];
  /** So many further faults come while the lost node returns. Other commands may still restart things then. */
  readonly returns?: number;
  /** It puts a node into standby, which only the admin ends. */
  readonly usesStandby?: true;
  /** Whether that node is off or catches up at the moment of the fault. The loss of the other one is then a second fault. */
  readonly isAway?: (scene: Scene, node: string, cutMs: number) => boolean | Promise<boolean>;
}

/** The next apply restarts the database, or Patroni, as after a change of its settings. */
const outdateSettings = {
  mariadb: "sed -i 's/^[0-9a-f]*/0/' /run/relais-database.started",
  postgresql: 'echo outdated >/run/relais-patroni.started',
};

/** As a new version of its package does. MariaDB's library makes the upgrade reboot the node. */
const replaceServer = {
  mariadb: 'set -- /usr/lib/galera/libgalera_smm.so',
  postgresql: 'set -- /usr/lib/postgresql/*/bin/postgres',
};

const onBoth = ({ admin, active, spare }: Scene, script: string): Promise<unknown> =>
  Promise.all([active, spare].map((node) => admin.on(node, script)));

/** By the node's journal: its MariaDB had begun to stop or had not caught up, or garbd was out of the group. */
const isGaleraRestarting = async ({ engine, admin }: Scene, node: string, cutMs: number): Promise<boolean> => {
  if (engine !== 'mariadb') return false;
  const until = `@${(cutMs + 300) / 1000}`;
  const journal = await admin.tryOn(node, 'journalctl -qu mariadb -o cat --since -10min --until "$1"', until);
  const last = (pattern: RegExp): string => journal.match(pattern)?.at(-1) ?? '';
  const isMember = !/shutdown|> (?!SYNCED|DONOR)/.test(last(/Shifting .*|Normal shutdown/g));
  return !isMember || /= [12]$/.test(last(/New COMPONENT: .*/g));
};

const apply = ['apply', '--yes', '--output', 'plain'];

export const works: readonly Work[] = [
  { name: 'move', spanMs: 9000, returns: 2, command: ({ spare }) => ['move', 'web', spare, '--yes'] },
  {
    name: 'standby',
    spanMs: 9000,
    returns: 2,
    command: ({ active }) => ['standby', active, '--yes'],
    usesStandby: true,
  },
  {
    ...{ name: 'reboot', spanMs: 35_000, usesStandby: true },
    command: ({ active }) => ['reboot', active, '--yes'],
    isAway: ({ active }, node) => node === active,
  },
  {
    ...{ name: 'apply', spanMs: 30_000, finish: apply },
    prepare: (scene) => {
      appendFileSync(path.join(scene.folder, 'site', 'news.txt'), 'news\n');
      return onBoth(scene, outdateSettings[scene.engine]);
    },
    command: () => apply,
    isAway: isGaleraRestarting,
  },
  {
    ...{ name: 'upgrade', spanMs: 50_000, finish: ['upgrade', '--yes'], usesStandby: true },
    prepare: (scene) =>
      onBoth(
        scene,
        `${replaceServer[scene.engine]}; f=$(realpath "$1"); cp -p "$f" "$f.new"; sync "$f.new"; mv "$f.new" "$f"`,
      ),
    command: () => ['upgrade', '--yes'],
    isAway: isGaleraRestarting,
  },
  {
    ...{ name: 'key rotation', spanMs: 60_000, finish: apply },
    command: () => ['rotate-key', '--output', 'plain'],
    isAway: isGaleraRestarting,
  },
  {
    ...{ name: 'return', spanMs: 25_000 },
    prepare: async ({ lab, active }) => {
      await powerOff(lab, active);
      await pass(6000);
      await powerOn(lab, active);
    },
    isAway: ({ active }, node) => node === active,
  },
];
