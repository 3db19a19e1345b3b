/**
 * Faults that a site with a database has to survive without losing an acknowledged row, whatever its engine. Visitors write numbered rows through the
 * service's address meanwhile. For how long nobody could write depends on the machine's load, so both are printed, and not judged.
 */

import { readFileSync } from 'node:fs';
import { expect, vi } from 'vitest';
import { openEngine } from '../../src/extras/lab/choose-engine.ts';
import { cutCable, healCable } from '../../src/extras/lab/cut-cable.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { hostOfLab, runOn } from '../../src/extras/lab/log-in.ts';
import { freeze, powerOff, powerOffAll, powerOn, thaw } from '../../src/extras/lab/power.ts';
import { revertHost, snapshotHost } from '../../src/extras/lab/snapshot.ts';
import { printRows, type RowsSite, writeRowsWhile } from '../support/numbered-rows.ts';
import { on } from './admin.ts';
import { isAll } from './extent.ts';

export interface DatabaseSite {
  /** Two nodes and `arbiter`. */
  readonly lab: Lab;
  /** Begins the lines of the report. */
  readonly label: string;
  readonly rows: RowsSite;
  /** Fails where relais does. */
  readonly relais: (...words: readonly string[]) => Promise<string>;
  /** Resolves when both nodes have all data, to the one that visitors write on and the other one. */
  readonly untilWhole: () => Promise<readonly [serving: string, other: string]>;
  /** The unit that runs the server, and its folder, which may have a pattern of sh. */
  readonly server: { readonly unit: string; readonly data: string };
  /** To all processes of the database server. */
  readonly signalServer: (node: string, signal: 'KILL' | 'STOP') => Promise<unknown>;
  /** Returns those that the node does not have. */
  readonly findLost: (node: string, acknowledged: readonly number[]) => Promise<readonly number[]>;
}

interface VisitedSite extends DatabaseSite {
  /** Resolves when this node has acknowledged five more rows. Fails where it does not take over. */
  readonly untilWritesOn: (node: string) => Promise<void>;
}

type Fault = (site: VisitedSite, serving: string, other: string) => Promise<unknown>;

export const pass = (seconds: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, seconds * 1000));

/** Longer than any engine's report of a node is old. */
const untilNoticed = (): Promise<void> => pass(10);

/** @returns acknowledged rows that are missing on a node, once both have all data again */
export const findLostWhile = async (site: DatabaseSite, name: string, fault: Fault): Promise<readonly number[]> => {
  const pair = await site.untilWhole();
  const writers: string[] = [];
  const untilWritesOn = async (node: string): Promise<void> => {
    const from = writers.length;
    const count = (): number => writers.slice(from).filter((writer) => writer === node).length;
    await vi.waitFor(() => expect(count(), `rows written on ${node}`).toBeGreaterThanOrEqual(5), { timeout: 180_000 });
  };
  const work = async (): Promise<void> => {
    await pass(3);
    await fault({ ...site, untilWritesOn }, ...pair);
    await site.untilWhole();
    await pass(2);
  };
  const onAcknowledged = (_: number, node: string): void => void writers.push(node);
  const rows = await writeRowsWhile(site.rows, work, { everyMs: 500, timeoutMs: 5000, onAcknowledged });
  const load = readFileSync('/proc/loadavg', 'utf8').split(' ')[0];
  process.stderr.write(printRows(`${site.label}, ${name} (load ${load})`, rows));
  expect(rows.acknowledged.length).toBeGreaterThan(10);
  const findLost = async (): Promise<readonly number[]> => {
    const lost = await Promise.all(pair.map((node) => site.findLost(node, rows.acknowledged)));
    return [...new Set(lost.flat())];
  };
  let lost = await findLost();
  // The other node has the last rows, and may not show them yet.
  for (let attempt = 0; attempt < 5 && lost.length > 0; attempt += 1) {
    await pass(2);
    lost = await findLost();
  }
  // At once, since a run may be cut short.
  process.stderr.write(`   ${lost.length} acknowledged rows are lost\n`);
  return lost;
};

/** The machine reaches none of these for so long. */
const cutOff = async (
  lab: Lab,
  host: string,
  peers: readonly string[],
  work: () => Promise<unknown>,
): Promise<void> => {
  const addresses = peers.map((peer) => hostOfLab(lab, peer).address);
  const route = (verb: 'add' | 'del'): Promise<string> =>
    on(
      lab,
      host,
      'verb=$1; shift; for peer; do ip route "$verb" blackhole "$peer/32" || exit; done',
      verb,
      ...addresses,
    );
  await route('add');
  await work();
  await route('del');
};

/** The other node is cut off from all, so that only this one has the newest rows. Then it loses its power, and the other one is back. */
export const dieAlone = ({ lab }: DatabaseSite, serving: string, other: string): Promise<void> =>
  cutOff(lab, other, [serving, 'arbiter'], async () => {
    await pass(25);
    await powerOff(lab, serving);
  });

/** sh, with the unit and the folder: the data get a small disk of their own, and after it the one below again, with what was there before. */
const toSmallDisk = `set -e
data=$(echo $2)
systemctl stop "$1"
mkdir -p /below
mount --bind "$data" /below
mount -t tmpfs -o "size=$(($(du -sm "$data" | cut -f 1) + 300))m" tmpfs "$data"
chown --reference=/below "$data"
chmod --reference=/below "$data"
cp -a /below/. "$data/"
systemctl start "$1"`;
const toDiskBelow = 'data=$(echo $2); systemctl stop "$1"; umount --lazy "$data" /below; systemctl start "$1"';

/** The lab may freeze the host for its copy, so that the other node takes over. Then the service moves back. */
export const takeSnapshot = async ({ lab, relais, untilWhole }: DatabaseSite, node: string): Promise<void> => {
  const [serving] = await untilWhole();
  if ((await snapshotHost(lab, node)) === 0) return;
  await untilNoticed();
  if ((await untilWhole())[0] !== serving) await relais('move', '--yes');
  await untilWhole();
};

/** It is alone with the arbiter for longer than any lock lasts. */
const bootSnapshotFirst = async (site: DatabaseSite, first: string, last: string): Promise<void> => {
  const { lab } = site;
  await takeSnapshot(site, first);
  await pass(15);
  await powerOffAll(lab, [first, last]);
  await revertHost(lab, first);
  await powerOn(lab, first);
  await pass(45);
  await powerOn(lab, last);
};

export const databaseFaults: Readonly<Record<string, Fault>> = {
  'the server is killed': async ({ signalServer }, serving) => {
    await signalServer(serving, 'KILL');
    await untilNoticed();
  },
  'the server freezes': async ({ signalServer }, serving) => {
    await signalServer(serving, 'STOP');
    await untilNoticed();
  },
  'the node that serves loses its power': async ({ lab, untilWritesOn }, serving, other) => {
    await powerOff(lab, serving);
    await untilWritesOn(other);
    await powerOn(lab, serving);
  },
  'the node that serves freezes for half a minute': async ({ lab }, serving) => {
    await freeze(lab, serving);
    await pass(30);
    await thaw(lab, serving);
    await untilNoticed();
  },
  'its cable is pulled': async ({ lab }, serving) => {
    await cutCable(lab, serving);
    await pass(30);
    await healCable(lab, serving);
    // Its watchdog may have reset it. In a lab that a test has raised, that one can't switch it on again.
    await powerOn(lab, serving);
    await untilNoticed();
  },
  'it is cut off from the other node alone': async ({ lab }, serving, other) => {
    await cutOff(lab, serving, [other], () => cutOff(lab, other, [serving], () => pass(15)));
    await untilNoticed();
  },
  'the other node is cut off from all, and the one that went on dies': async (site, serving, other) => {
    await dieAlone(site, serving, other);
    await pass(20);
    await powerOn(site.lab, serving);
  },
  'both nodes lose their power': async ({ lab }, ...nodes) => {
    await Promise.all(nodes.map((node) => powerOff(lab, node)));
    await Promise.all(nodes.map((node) => powerOn(lab, node)));
  },
  'both nodes lose their power, and the one that served is back last': async ({ lab }, serving, other) => {
    await Promise.all([serving, other].map((node) => powerOff(lab, node)));
    await powerOn(lab, other);
    await pass(60);
    await powerOn(lab, serving);
  },
  'both nodes lose their power, and the one that served is back first, from a snapshot': (site, serving, other) =>
    bootSnapshotFirst(site, serving, other),
  'both nodes lose their power, and the other one is back first, from a snapshot': (site, serving, other) =>
    bootSnapshotFirst(site, other, serving),
  'all machines are shut down in order': async ({ lab }, ...nodes) => {
    const all = [...nodes, 'arbiter'];
    const engine = await openEngine(lab.engine);
    await Promise.all(all.map((host) => runOn(lab, host, ['systemctl', 'poweroff'])));
    await vi.waitFor(
      async () => {
        for (const host of all) expect(await engine.pidOf(hostOfLab(lab, host).container), host).toBeUndefined();
      },
      { timeout: 300_000, interval: 1000 },
    );
    await Promise.all(all.map((host) => powerOn(lab, host)));
  },
  'the arbiter is away': async ({ lab }) => {
    await powerOff(lab, 'arbiter');
    await pass(25);
    await powerOn(lab, 'arbiter');
    await untilNoticed();
  },
  'the arbiter and the other node are away': async ({ lab }, _, other) => {
    await Promise.all(['arbiter', other].map((host) => powerOff(lab, host)));
    await pass(40);
    await Promise.all(['arbiter', other].map((host) => powerOn(lab, host)));
  },
  'its disk is full': async ({ lab, relais, server, untilWhole }, _, other) => {
    const words = [server.unit, server.data];
    await on(lab, other, toSmallDisk, ...words);
    await untilWhole();
    await relais('move', '--yes');
    await on(lab, other, 'data=$(echo $2); dd if=/dev/zero of="$data/filler" bs=1M 2>/dev/null; :', ...words);
    await pass(20);
    await on(lab, other, 'rm $2/filler', ...words);
    await untilWhole();
    await on(lab, other, toDiskBelow, ...words);
    await untilNoticed();
  },
  'the service is moved': ({ relais }) => relais('move', '--yes'),
  'the node that serves is rebooted': ({ relais }, serving) => relais('reboot', serving, '--yes'),
};

/** A server fails, and a node with old data is left alone. The stories have power cuts and planned work. */
const alwaysTried: readonly string[] = [
  'the server is killed',
  'the other node is cut off from all, and the one that went on dies',
  'both nodes lose their power, and the one that served is back first, from a snapshot',
];

/** Returns the faults of this run, with their names: all of them with RELAIS_TESTS=all. */
export const triedFaults = (faults: typeof databaseFaults): readonly (readonly [name: string, Fault])[] =>
  Object.entries(faults).filter(([name]) => isAll || alwaysTried.includes(name));
