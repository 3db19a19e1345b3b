/** Refuses a plan when nodes can't be reached, except with --allow-missing for nodes that are down. */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import type { HostError } from '../hosts/host.ts';
import { isSlowLogin } from '../hosts/slow-login.ts';
import type { Adoption } from '../plan/unmanaged-objects.ts';
import { hostFault, type OpenHosts } from './open-hosts.ts';

/** Returns the faults that prevent a plan. */
export const checkMissingNodes = (
  config: ClusterConfig,
  { hosts, failures }: Pick<OpenHosts, 'hosts' | 'failures'>,
  missing: NonNullable<PlanOptions['missing']>,
): readonly Diagnostic[] => {
  const faults = failures.map((error) => hostFault(error, config.nodes));
  if (failures.length === 0) return [];
  if (missing !== 'allow') return [...faults, refused(config, failures, missing)];
  const there = failures.filter(({ reason }) => reason !== 'unreachable');
  if (there.length > 0) return [...faults, notMissing(config, there)];
  return hosts.size === 0 ? [...faults, nobodyThere(config)] : [];
};

const namesOf = (failures: readonly HostError[]): string => failures.map(({ host }) => host).join(', ');

const refused = (config: ClusterConfig, failures: readonly HostError[], missing: 'refuse' | 'needed'): Diagnostic =>
  fault('plan/nodes-missing', {
    message: `No plan was made, because relais can't read ${namesOf(failures)}.`,
    remedy: failures.every(({ reason }) => reason === 'unreachable')
      ? waysBack(config, failures, missing).join(' ')
      : 'Fix the problem of each node above, then run the same command again.',
    place: config.place,
  });

const waysBack = (
  { nodes }: ClusterConfig,
  failures: readonly HostError[],
  missing: 'refuse' | 'needed',
): readonly string[] => {
  const notMadeYet = failures.every(({ host }) => nodes.find(({ name }) => name === host)?.absence !== undefined);
  const revive = failures.every(isSlowLogin) ? 'Wait until the node answers' : 'Start the node';
  const first = notMadeYet ? 'Create the node as described above' : revive;
  return [
    `${first} and run the same command again${missing === 'needed' ? '; this command needs all nodes' : ''}.`,
    ...(missing === 'needed' || failures.length === nodes.length
      ? []
      : ['To change only the other nodes now: relais apply --allow-missing.']),
    ...(notMadeYet ? [] : ['If the node will never come back: remove it from the file, then relais apply.']),
  ];
};

const notMissing = (config: ClusterConfig, there: readonly HostError[]): Diagnostic =>
  fault('plan/not-missing', {
    message: `relais can't log in to ${namesOf(there)}, but a machine answers there. --allow-missing works only for nodes that are down.`,
    remedy: 'Fix the problem of each node above, then run the same command again.',
    place: config.place,
  });

const nobodyThere = (config: ClusterConfig): Diagnostic =>
  fault('plan/nobody-there', {
    message: 'No node can be reached, so nothing can be changed.',
    remedy: 'Check the network of this machine and of the nodes.',
    place: config.place,
  });

export interface PlanOptions {
  /** Digests that count instead of those of these folders on the controller. Such a folder can't be copied. */
  readonly versions?: ReadonlyMap<string, string>;
  /** Unmanaged objects of the cluster that relais may take over. */
  readonly adoption?: Adoption;
  /** `allow`: change the other nodes when one can't be reached. `needed`: the command can't work without all nodes. */
  readonly missing?: 'refuse' | 'allow' | 'needed';
  /** `plan and status` reads the state of the services in the same round trip. */
  readonly look?: 'plan' | 'plan and status';
}
