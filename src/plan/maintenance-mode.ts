/**
 * Maintenance mode during a restart of Corosync. Pacemaker then leaves all services running, even when it stops.
 *
 * The property's nvpair has an ID of relais. So the next apply can distinguish it from one of the admin, and removes it after an interrupted
 * apply.
 */
import { type Command, script, withTimeout } from '../command/command.ts';
import { programText } from '../command/program-text.ts';
import { fileWord } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Step } from './step.ts';

export const maintenanceModeId = 'relais-maintenance-mode';

const pair = new RegExp(`[ \\t]*<nvpair (?=[^>]*\\bid="${maintenanceModeId}")[^>]*/>\\n?`, 'g');

interface Held {
  /** The CIB without relais's own maintenance mode. */
  readonly cib: string;
  readonly held?: true;
}

export const withoutMaintenanceMode = (text: string): Held => {
  const cib = text.replace(pair, '');
  return cib === text ? { cib } : { cib, held: true };
};

/** Returns the value of maintenance mode if somebody else has set it. It is then not changed. */
export const maintenanceModeIn = (cib: string): string | undefined => {
  const others = /<nvpair (?=[^>]*\bname="maintenance-mode")[^>]*\bvalue="(?<value>[^"]*)"/.exec(cib);
  return others?.groups?.value;
};

/** The shell function `await_idle SECONDS`. */
export const awaitIdle = programText(import.meta.url, './await-idle.sh');

/** Whether Pacemaker has probed all nodes. For an open probe, the scheduler shows no interval. */
const isAsked = `is_asked() { output=$(crm_simulate --live-check --simulate --output-as=xml 2>/dev/null) && ! echo "$output" | grep -q ' op="monitor" node="[^"]*"/>'; }`;

/**
 * Waits for running actions first. If Pacemaker was in the middle of something, maintenance mode is ended and tried again, because a stopped resource would
 * stay stopped. The property is in the set with the highest priority.
 */
const hold = `mode() { crm_attribute --quiet --type crm_config --set-name cib-bootstrap-options --attr-id "$id" "$@"; }
${awaitIdle}id=$1 turn=0
until await_idle 30 && mode --name maintenance-mode --update true && await_idle 10; do
  mode --name maintenance-mode --delete
  turn=$((turn + 1))
  [ $turn -lt 3 ] || exit 1
done`;

const maintenanceOnStepId = 'cluster/hold';

const maintenanceOffStepId = 'cluster/release';

const wholeStepId = 'cluster/whole';

const releases = [maintenanceOffStepId, wholeStepId];

export const maintenanceOnStep = (config: ClusterConfig, node: string): Step => ({
  id: maintenanceOnStepId,
  node,
  wave: 'maintenance-on',
  title: 'switch on maintenance mode, so that Pacemaker does not change services',
  action: { kind: 'run', commands: [withTimeout(script(hold, maintenanceModeId), 150_000)] },
  risk: 'cluster',
  origin: config.failover.place,
});

/**
 * A node that has not returned yet may still run its resources. So Pacemaker may decide only when all nodes are back and have been probed.
 * $1 is the ID, $2 is what to do with maintenance mode, then come the names of the nodes.
 */
const release = `id=$1; mode=$2; shift 2
${isAsked}
whole() {
  seen=$(crm_mon --one-shot --output-as=xml 2>/dev/null) || return 1
  printf '%s' "$seen" | grep -q '<current_dc [^>]*with_quorum="true"' || return 1
  for node; do
    printf '%s' "$seen" | grep -q "<node name=\\"$node\\" [^>]*online=\\"true\\".* pending=\\"false\\"" || return 1
  done
}
seconds() { cut -d . -f 1 /proc/uptime; }
end=$(($(seconds) + 60))
until whole "$@"; do
  if [ "$(seconds)" -gt "$end" ]; then
    echo "After a minute, not all of $* are online with quorum. Maintenance mode stays on, so that no service starts twice." >&2
    exit 1
  fi
  sleep 0.1
done
end=$(($(seconds) + 60))
until is_asked; do
  if [ "$(seconds)" -gt "$end" ]; then
    echo "After a minute, Pacemaker does not know yet what runs on all of $*. Maintenance mode stays on, so that no service starts twice." >&2
    exit 1
  fi
  sleep 0.1
done
[ "$mode" = keep ] || crm_attribute --quiet --type crm_config --set-name cib-bootstrap-options --attr-id "$id" \\
  --name maintenance-mode --delete`;

/**
 * @param nodes names of the nodes to wait for. The command runs on the first one.
 * @param mode `keep` if the admin's own maintenance mode is on.
 */
export const maintenanceOffStep = (
  config: ClusterConfig,
  nodes: readonly string[],
  mode: 'take-away' | 'keep',
): Step => ({
  id: mode === 'keep' ? wholeStepId : maintenanceOffStepId,
  node: nodes[0] ?? '',
  wave: 'maintenance-off',
  title:
    mode === 'keep'
      ? 'wait until all nodes are online and Pacemaker knows what runs there'
      : 'switch off maintenance mode when all nodes are online and Pacemaker knows what runs there',
  action: {
    kind: 'run',
    commands: [withTimeout(script(release, maintenanceModeId, mode, ...nodes), 150_000)],
  },
  risk: 'cluster',
  origin: config.failover.place,
});

/** Sets maintenance mode only once for all steps that need it, from the first to the last. @param steps in their order. */
export const maintenanceOnce = (steps: readonly Step[]): readonly Step[] =>
  steps.filter(
    ({ id }, at) =>
      (id !== maintenanceOnStepId || steps.findIndex((step) => step.id === id) === at) &&
      (!releases.includes(id) || steps.findLastIndex((step) => releases.includes(step.id)) === at),
  );

interface Ended {
  readonly id: string;
  readonly wave: string;
  readonly outcome: 'done' | 'failed' | 'not reached';
}

/**
 * Whether maintenance mode is still on after these steps, from this apply or an earlier one. For a failed step, it is unknown how much of it
 * was done.
 */
export const leftHeld = (steps: readonly Ended[]): boolean => {
  const outcomeOf = (id: string): Ended['outcome'] | undefined => steps.find((step) => step.id === id)?.outcome;
  const release = outcomeOf(maintenanceOffStepId);
  return release !== undefined && release !== 'done' && outcomeOf(maintenanceOnStepId) !== 'not reached';
};

/** Whether these steps have stopped a node. Then maintenance mode must stay on until the node is back. */
export const stoppedNodes = (steps: readonly Ended[]): boolean =>
  steps.some(({ wave, outcome }) => wave === 'down' && outcome !== 'not reached');

/** Ends maintenance mode immediately, if no node was stopped. */
export const letGo: Command = withTimeout(
  script(
    `${isAsked}
turn=0; until is_asked || [ $turn -ge 40 ]; do turn=$((turn + 1)); sleep 0.2; done
crm_attribute --quiet --type crm_config --set-name cib-bootstrap-options --attr-id "$1" --name maintenance-mode --delete`,
    maintenanceModeId,
  ),
  30_000,
);

/** Returns the command with which an admin ends it. @param file the path as the admin gave it. */
export const endMaintenanceMode = (file: string): string => `relais maintenance off${fileWord(file)}`;

/** Returns the command that ends the standby or maintenance of a node. */
export const resumeCommand = (node: string, file: string): string => `relais resume ${node}${fileWord(file)}`;
