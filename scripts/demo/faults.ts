/** The demo's faults. `relais drill` causes each on the cluster of relais; the same is done by hand to the tutorials' cluster. */
import { setTimeout as pass } from 'node:timers/promises';
import { type Fault, powerCut } from '../../bench/failover/faults.ts';
import { tutorial } from '../../bench/failover/setups.ts';
import { heal, isolate } from '../../src/extras/lab/cut-cable.ts';
import { watchHolders } from '../../src/extras/lab/watch-holders.ts';
import type { DrillResult } from '../../src/work/drill-result.ts';
import { DemoFailure, type Log, seconds } from './narrate.ts';
import type { Round } from './table.ts';
import { awaitOneHolder, findHolders, type TutorialCluster } from './tutorial.ts';
import type { Visitors } from './visitors.ts';

export interface DemoFault extends Pick<Fault, 'inject' | 'undo'> {
  readonly drill: string;
  /** In the table. */
  readonly title: string;
  /** While it lasts. */
  readonly phase: string;
}

export const faults: readonly DemoFault[] = [
  { ...powerCut, drill: 'power-off', title: 'Power cut', phase: 'The active machine loses its power, and comes back' },
  {
    inject: isolate,
    undo: heal,
    drill: 'isolate',
    title: 'Cluster link cut',
    phase: 'The two machines lose their cluster link, and get it back',
  },
];

export interface Outcome extends Pick<Round, 'recovery'> {
  /** What the cluster did, as a sentence. */
  readonly story: string;
}

/** @throws DemoFailure where no node took over, the drill lost entries, or the cluster is not as before */
export const runDrill = async ({ drill }: DemoFault, file: string, log: Log): Promise<Outcome> => {
  const { text } = await log.relais('drill', drill, file, '--yes', '--output', 'json');
  const result = (text === '' ? {} : JSON.parse(text)) as Partial<DrillResult>;
  const { node, takeover, restored, entries, oneHolder, reasons = [] } = result;
  const failure = (what: string): DemoFailure => new DemoFailure([`the drill ${drill} ${what}.`, ...reasons].join(' '));
  if (takeover === undefined) throw failure('did not run');
  if (takeover.gapEnded === 'never') throw failure('ended without a node that serves');
  if (restored?.outcome !== 'as-before') throw failure('did not restore the cluster');
  if (entries?.lost.length !== 0) throw failure('lost entries, or did not count them');
  const { servedAfter } = takeover;
  const alone = oneHolder?.verdict === 'held' ? `only ${node} had the address` : `${node} served`;
  const who = servedAfter === node ? alone : `${servedAfter} took over from ${node}`;
  return {
    recovery: 'automatic',
    story: [`${who}.`, ...(reasons.length === 0 ? [] : ['The drill did not pass:']), ...reasons].join(' '),
  };
};

/** Longer than the tutorials' cluster needs to notice a lost host or to check its address, and than `relais drill` allows for these faults. */
const faultLastsMs = 12_000;

export const causeByHand = async (fault: DemoFault, cluster: TutorialCluster, visitors: Visitors): Promise<Outcome> => {
  const { lab, ip, signal } = cluster;
  const [before = ''] = await findHolders(cluster);
  const watch = await watchHolders(lab, ip);
  const wait = async (): Promise<boolean> => {
    await fault.inject(lab, before, tutorial);
    const [isBack] = await Promise.all([visitors.awaitOrder(faultLastsMs), pass(faultLastsMs, undefined, { signal })]);
    // Only a busy machine makes a takeover this slow.
    return isBack || ((await findHolders(cluster))[0] !== before && (await visitors.awaitOrder(30_000)));
  };
  const isBack = await wait().catch(async (error: unknown) => {
    await watch.stop();
    throw error;
  });
  const { longestOverlapMs, turns } = await watch.stop();
  await fault.undo(lab, before, tutorial);
  await awaitOneHolder(cluster);
  if (!(await visitors.awaitOrder(30_000))) throw new DemoFailure("the tutorials' shop did not come back");
  if (!isBack)
    return { recovery: 'by hand', story: `nothing happened for ${seconds(faultLastsMs)}, then the demo repaired it.` };
  const [during] = turns.at(-1)?.hosts ?? [];
  const who = during === before ? `${before} served.` : `${during} took over from ${before}.`;
  return {
    recovery: 'automatic',
    story: longestOverlapMs > 0 ? 'both machines had the address, until the repair.' : who,
  };
};
