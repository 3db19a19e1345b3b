/** Clears failures in Pacemaker, so that it tries to start the resources on that node again. */
import { command, withTimeout } from '../command/command.ts';
import type { Host } from '../hosts/host.ts';
import { type Failure, forgetFailure } from './forget-failure.ts';
import type { ClusterStatus, ResourceStatus } from './status/cluster-status.ts';
import { isFenceDevice } from './status/cluster-status.ts';
import type { ClusterView } from './status/queries/cluster-view.ts';

/**
 * Returns the failures of enabled resources that no longer run on that node, and of fence devices that Pacemaker still tries to start.
 */
export const failuresToForget = (
  view: ClusterView | undefined,
  { resources }: Pick<ClusterStatus, 'resources'>,
): readonly Failure[] =>
  (view?.failures ?? []).flatMap(({ resource, node }) => {
    const known = resources.find(({ id }) => id === resource);
    return known !== undefined &&
      known.owner === undefined &&
      known.trouble !== 'disabled' &&
      known.management === 'managed' &&
      (!known.active.some((each) => each.node === node) || isStillTried(known))
      ? [{ resource, node, cameFrom: [] }]
      : [];
  });

/** Tells whether Pacemaker still tries to start a failed fence device. That attempt must end before its failure is cleared. */
export const isStillTried = (resource: ResourceStatus): boolean =>
  isFenceDevice(resource) && resource.trouble === 'failed';

export const forgetFailures = async (failures: readonly Failure[], host: Host, signal: AbortSignal): Promise<void> => {
  for (const failure of failures)
    for (const [program, ...words] of forgetFailure(failure)) await host.run(command(program, ...words), { signal });
};

/** Starting the resources can take a while. The next check reports what still fails. */
const againMs = 60_000;

/** Waits until Pacemaker has finished its actions. */
export const awaitPacemaker = async (host: Host, signal: AbortSignal): Promise<void> => {
  const wait = command('crm_resource', '--wait', '--timeout', `${againMs / 1000}s`);
  await host.run(withTimeout(wait, againMs + 10_000), { signal });
};
