/** Makes sure that the old machines are gone, and takes their group off an arbiter that has survived them. */
import { connect } from 'node:net';
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { isInTunnel } from '../../config/door.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { parseIp, sameIp } from '../../net/ip.ts';
import type { OldNode } from './new-file.ts';
import { addressesOf, type NewMachine } from './new-machines.ts';
import { restoreHome } from './restore-program.ts';

export type Place = readonly [address: string, port: number];

/** @param gone addresses at which the admin knows others to answer. A new machine at an old address is not an old machine either. */
export const placesToAsk = (
  nodes: readonly OldNode[],
  served: readonly string[],
  machines: readonly NewMachine[],
  gone: readonly string[],
): readonly Place[] => {
  const others = [...gone, ...machines.flatMap(addressesOf).map(({ ip }) => ip)];
  return [
    ...nodes.flatMap(({ addresses, sshPort }) => addresses.map((address): Place => [address, sshPort])),
    ...served
      .filter((address) => !isInTunnel(address))
      .flatMap((address) => [80, 443].map((port): Place => [address, port])),
  ].filter(([address]) => parseIp(address) !== undefined && !others.some((other) => sameIp(other, address)));
};

/** A machine that refuses is there, too. */
export const answersHere = ([host, port]: Place): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 3000 });
    const end = (answers: boolean): void => {
      socket.destroy();
      resolve(answers);
    };
    socket.once('connect', () => end(true)).once('timeout', () => end(false));
    socket.once('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED'));
  });

const whatToDo =
  'An old node has newer data than the store: keep it, and see relais status and relais recover. If you want the backup all the same, switch the old machines off for good.';

export const stillAnswers = (addresses: readonly string[], nodes: readonly OldNode[]): Diagnostic => {
  const named = addresses.map((address) => {
    const node = nodes.find((each) => each.addresses.includes(address));
    return `${address} (${node?.name ?? 'the address for visitors'})`;
  });
  return fault('restore/old-machine-answers', {
    message: `A machine still answers at ${named.join(' and ')}. Visitors could reach two different sites.`,
    remedy: `${whatToDo}\nIf another machine has that address now, add: ${addresses.map((each) => `--gone ${each}`).join(' ')}`,
  });
};

export const stillWorks = (sign: string): Diagnostic =>
  fault('restore/old-machine-works', { message: `An old machine still runs: ${sign}.`, remedy: whatToDo });

const onArbiter = programText(import.meta.url, './arbiter.sh');

/** Prints the addresses of the cluster's nodes that are connected. */
export const askArbiter = (cluster: string) => script(onArbiter, 'ask', cluster);

/** @param run names this restore: the group of the new nodes is never set aside */
export const setGroupAside = (cluster: string, run: string) =>
  withTimeout(script(onArbiter, 'aside', cluster, `${restoreHome}/${cluster}-${run}`), 120_000);
