/** Notices when a node has lost its power, whoever cut it: a fault of the soak, or the other node through a BMC. */
import { existsSync } from 'node:fs';
import { setTimeout as pass } from 'node:timers/promises';
import { openEngine } from '../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { type Node, nodes, type Place } from './place.ts';

/** A frozen node writes nothing to its disk, and ends only at its thaw. For its data, the cut is the freeze. */
const longestFreezeMs = 30_000;

/** The first process of a host, another one after each boot; undefined without power. */
export const bootOf = async ({ lab }: Place, node: Node): Promise<number | undefined> =>
  (await openEngine(lab.engine)).pidOf(hostOfLab(lab, node).container);

/** @param onCut hears between which times the node's disk stopped @returns a function that ends the watch */
export const watchPower = (
  place: Place,
  onCut: (node: Node, fromMs: number, untilMs: number) => void,
): (() => Promise<void>) => {
  let isStopped = false;
  const watching = nodes.map(async (node) => {
    while (!isStopped) {
      const pid = await bootOf(place, node).catch(() => undefined);
      if (pid === undefined || !existsSync(`/proc/${pid}`)) {
        await pass(2000);
        continue;
      }
      while (!isStopped && existsSync(`/proc/${pid}`)) await pass(200);
      if (!isStopped) onCut(node, Date.now() - longestFreezeMs, Date.now());
    }
  });
  return async () => {
    isStopped = true;
    await Promise.all(watching);
  };
};
