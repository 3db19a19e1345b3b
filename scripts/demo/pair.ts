/** Two machines with the shop. The demo treats that of relais and that of the tutorials alike. */
import { setTimeout as pass } from 'node:timers/promises';
import { onHost } from '../../bench/failover/setups.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { DemoFailure } from './narrate.ts';

export interface Pair {
  /** The lab with only these two hosts. */
  readonly lab: Lab;
  readonly ip: string;
  readonly signal: AbortSignal;
  /** Shell: succeeds on a machine that serves, or could take over. */
  readonly isWhole: string;
}

export const namesOf = ({ lab }: Pair): readonly string[] => lab.hosts.map(({ name }) => name);

/** Returns the machines that have the address. One without power has none. */
export const findHolders = async (pair: Pair): Promise<readonly string[]> => {
  const ask = ['ip', '-o', 'address', 'show', 'to', pair.ip];
  const answers = await Promise.all(namesOf(pair).map((host) => runOn(pair.lab, host, ask)));
  return namesOf(pair).filter((_, at) => answers[at]?.stdout.includes(pair.ip));
};

/** Waits until both machines are healthy, and the cluster has nothing left to do. @returns the one with the address */
export const awaitWhole = async (pair: Pair): Promise<string> => {
  const wait = `for turn in $(seq 120); do if ${pair.isWhole}; then exec crm_resource --wait --timeout 60s; fi; sleep 1; done; exit 1`;
  await Promise.all(namesOf(pair).map((host) => onHost(pair.lab, host, wait)));
  for (let turn = 0; turn < 60; turn++) {
    const [holder, ...others] = await findHolders(pair);
    if (holder !== undefined && others.length === 0) return holder;
    await pass(500, undefined, { signal: pair.signal });
  }
  throw new DemoFailure(`${namesOf(pair).join(' and ')} did not agree on one machine for their address`);
};
