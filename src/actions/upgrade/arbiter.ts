/** The arbiter may have other work, so relais upgrades only the packages with which it votes and keeps backups. */
import { script, withTimeout } from '../../command/command.ts';
import { arbiterHost, type ClusterConfig } from '../../config/cluster-config.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { openHosts } from '../../hosts/open-hosts.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { ActionContext } from '../action-context.ts';
import { untilWell } from '../planned-work/leave-node.ts';
import { mustRun, type WorkContext } from '../planned-work/work-step.ts';
import { runApt, upgradeInPlace } from './packages.ts';
import { countOf, lookForUpgrades } from './upgrade-node.ts';

const openArbiter = async ({ arbiter }: ClusterConfig, { signal, startHost }: ActionContext) => {
  const machines = arbiter?.ssh === undefined ? [] : [{ name: arbiterHost, ssh: arbiter.ssh }];
  const { hosts, close } = await openHosts(machines, { signal, startHost, connectTimeoutMs: 3000 });
  return { host: hosts.get(arbiterHost), [Symbol.asyncDispose]: close };
};

/** Not a database server that the arbiter has for itself. */
const ofCluster = /^(corosync-qnetd|etcd|restic|galera-arbitrator)/;

/** None where relais does not log in. `relais status` names an arbiter that is off. */
export const lookAtArbiter = async (config: ClusterConfig, context: ActionContext): Promise<readonly string[]> => {
  await using open = await openArbiter(config, context);
  const found = open.host && (await lookForUpgrades(open.host, config, 'new', context.signal));
  return found?.packages.filter((name) => ofCluster.test(name)) ?? [];
};

/** A package does not know the units of relais that run its program. */
const restartOutdated = withTimeout(
  script(`systemctl list-units --state=running --plain --no-legend 'corosync-qnetd.service' 'garb*.service' 'etcd*.service' 'relais-*.service' |
  while read -r unit _; do
    ! grep -qs ' /usr/.* (deleted)$' "/proc/$(systemctl show --value --property=MainPID "$unit")/maps" || systemctl restart "$unit" || exit
  done`),
  600_000,
);

/** All nodes are online, so they have the majority without it. @throws StepFailed */
export const upgradeArbiter = async (names: readonly string[], on: WorkContext, context: ActionContext) => {
  await using open = await openArbiter(on.config, context);
  const failure = fault('upgrade/arbiter-failed', {
    host: arbiterHost,
    message: 'The nodes are up to date, but relais could not upgrade the arbiter.',
    remedy: 'Fix its errors there: apt-get update; apt-get check. Then: relais upgrade',
  });
  if (open.host === undefined) throw new StepFailed(failure);
  await runApt(open.host, `upgrade ${countOf(names)} on the arbiter`, upgradeInPlace(names), failure, on);
  await mustRun(open.host, restartOutdated);
  await untilWell(on, context);
};
