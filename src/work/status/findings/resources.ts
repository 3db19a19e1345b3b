/** Findings about Pacemaker's resources: failed, stopped, stuck, moved by hand, or in maintenance mode. */
import { fileWord } from '../../../command/quote.ts';
import { addressId } from '../../../config/address-id.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { serverId, serversOf } from '../../../config/servers.ts';
import { type Diagnostic, fault, note, warning } from '../../../diagnostic/diagnostic.ts';
import { originsInFile, wantedConfiguration } from '../../../plan/desired.ts';
import { endMaintenanceMode } from '../../../plan/maintenance-mode.ts';
import { expand } from '../../../subjects/expand.ts';
import { configuredKinds } from '../../../subjects/service-kinds.ts';
import { forgetFailure } from '../../forget-failure.ts';
import { isFenceDevice } from '../cluster-status.ts';
import type { Find, Judged } from '../judged.ts';
import { viewOf } from '../observed.ts';
import type { LeftOverMove } from '../queries/cib.ts';
import type { FailedAction } from '../queries/cluster-view.ts';
import { awaitedToStart } from './membership.ts';

/** Code for a failed resource that runs on no node, and that Pacemaker will not try again. */
export const failedForGood = 'status/failed-for-good';

/** Code for a resource that could not be stopped, so that Pacemaker does nothing more with it. */
export const blocked = 'status/blocked';

const failedOnce = 'status/failed-action';

/** Whether a finding is about a failed operation. */
export const isFailedAction = (code: string): boolean => code === failedOnce || code === failedForGood;

/** Failed operations in Pacemaker's history. */
export const failedActions: Find = ({ config, answers }, judged) => {
  const view = judged.viewOf === undefined ? undefined : viewOf(answers.get(judged.viewOf));
  // Fence devices have their own findings.
  const devices = new Set(judged.resources.filter(isFenceDevice).map(({ id }) => id));
  const failures = (view?.failures ?? []).filter(({ resource }) => !devices.has(resource));
  const placeOf = failures.length === 0 ? () => undefined : originsInFile(config).ofId;
  return failures.map((failure) => {
    const resource = judged.resources.find(({ id }) => id === failure.resource);
    const ofIt = failures.filter((other) => other.resource === failure.resource);
    // Pacemaker counts a resource as active when its probe failed.
    const serving = (resource?.active ?? []).filter(
      ({ node }) => !ofIt.some((each) => each.node === node && isFinal(each)),
    );
    const runs = serving.some(({ node }) => node === failure.node);
    // Resources that are not in the file, or run again, are only notes.
    const say = resource?.owner === 'unmanaged' || runs ? note : serving.length === 0 ? fault : warning;
    const place = placeOf(failure.resource);
    // relais does not touch resources that are not in the file.
    const again =
      resource?.owner === 'unmanaged'
        ? `on ${failure.node}: ${forgetFailure({ ...failure, cameFrom: [] }).map((words) => words.join(' '))}`
        : tryAgain(config);
    return say(serving.length === 0 && isHopeless(ofIt, judged) ? failedForGood : failedOnce, {
      host: failure.node,
      place,
      message: `${describe(failure)}${runs ? '. It runs there again' : ''}.`,
      remedy: runs
        ? `${ofProgram(config, failure)}You need not do anything. Pacemaker clears this failure later. To clear it now: ${again}`
        : `${ofProgram(config, failure)}${hint(failure)} ${again}`,
      ...(failure.reason === '' || describe(failure).includes(failure.reason) ? {} : { detail: failure.reason }),
    });
  });
};

/** Whether Pacemaker gives up on that node: "hard" and "fatal" errors (Pacemaker Explained, OCF return codes). */
const isFinal = ({ result }: FailedAction): boolean => finalResults.has(result.toLowerCase());

const finalResults = new Set([
  ...['not installed', 'not configured', 'insufficient privileges', 'invalid parameter', 'unimplemented feature'],
]);

/** Whether no node is left to try. "not configured" excludes all nodes at once. */
const isHopeless = (failures: readonly FailedAction[], judged: Judged): boolean =>
  failures.some(({ result }) => result.toLowerCase() === 'not configured') ||
  online(judged).every((name) => failures.some((each) => each.node === name && (isFinal(each) || isFailedStart(each))));

/** A failed start is final for that node, too (start-failure-is-fatal). A timeout may only mean that the node was busy. */
const isFailedStart = (failure: FailedAction): boolean => failure.task === 'start' && !hasTimedOut(failure);

const online = ({ nodes }: Judged): readonly string[] =>
  nodes.filter(({ state }) => state === 'online').map(({ name }) => name);

const hasTimedOut = ({ result, ending }: Pick<FailedAction, 'result' | 'ending'>): boolean =>
  [ending, result].some((text) => text.toLowerCase() === 'timed out');

const describe = ({ resource, node, task, result, reason, ending, when }: FailedAction): string => {
  // For "error", "Error occurred" and "unknown error", the agent's own reason says more.
  const known = /\berror\b/i.test(result) && reason !== '' ? reason : result;
  const why = hasTimedOut({ result, ending }) ? 'it took too long' : known;
  const what =
    {
      monitor: `${resource} was found failed on ${node}`,
      migrate_to: `${resource} could not migrate live from ${node}`,
      migrate_from: `${resource} could not migrate live to ${node}`,
    }[task] ?? `${resource} could not ${task} on ${node}`;
  return `${what} (${why})${when === '' ? '' : `, at ${when}`}`;
};

const tryAgain = ({ file }: ClusterConfig): string => `relais recover${fileWord(file)}`;

/** An admin's own program writes the reason into its journal. */
const ofProgram = (config: ClusterConfig, { resource, node }: FailedAction): string => {
  const isOwn = serversOf(config).some((server) => server.kind.unit === '' && serverId(server) === resource);
  return isOwn ? `To see the reason, type on ${node}: journalctl -u ${resource}. ` : '';
};

/** Some results are final: "not configured" (6) excludes the resource from all nodes, "not installed" (5) from that one. */
const hint = ({ result, resource, node }: FailedAction): string => {
  const kind = configuredKinds.find((each) => serverId(each) === resource);
  switch (result.toLowerCase()) {
    case 'not configured':
      return kind !== undefined
        ? `Pacemaker will not start it on any node until this is fixed. To find the wrong line, type on ${node}: ${kind.configuration.test}. Fix the line, then let Pacemaker try again:`
        : 'Pacemaker will not start it on any node until this is fixed. Correct its configuration with `relais apply`, then let Pacemaker try again:';
    case 'not installed':
      return '`relais check` shows what is missing on this node. Install it, then let Pacemaker try again:';
    default:
      return 'Fix the cause, then let Pacemaker try again:';
  }
};

/** Resources that are stopped, failed, blocked, orphaned or unmanaged. */
export const troubledResources: Find = (observed, judged) => {
  const { config, answers, resting } = observed;
  const { resources, viewOf: from } = judged;
  const isBlocked = awaitedToStart(observed, judged) !== undefined;
  // In maintenance mode, all resources are unmanaged, and one finding is enough.
  const allAreUnmanaged = from !== undefined && viewOf(answers.get(from))?.maintenance === 'on';
  const addresses = new Set(config.services.map(addressId));
  return resources.flatMap((resource): readonly Diagnostic[] => {
    if (isFenceDevice(resource) && resource.management === 'managed') return [];
    const { id, active, trouble, management, pending, owner } = resource;
    const sick = active.filter((each) => each.trouble === trouble);
    const on = (trouble === undefined ? active : sick).map(({ node }) => node).join(', ');
    // Other instances of a clone may still run.
    const say = sick.length < active.length ? warning : fault;
    const found: Diagnostic[] = [];
    if (trouble === 'blocked') {
      const message = `${id} is blocked${on === '' ? '' : ` on ${on}`}: it could not be stopped there, and without fencing Pacemaker can’t move it.`;
      const remedy = `Fix the cause, or stop it by hand. Then let Pacemaker try again: ${tryAgain(config)}`;
      found.push(say(blocked, { message, remedy }));
    } else if (trouble === 'failed') {
      const message = `${id} has failed${on === '' ? '' : ` on ${on}`}.`;
      found.push(
        say('status/failed', {
          message,
          remedy: `Fix the cause shown below, then let Pacemaker try again: ${tryAgain(config)}`,
        }),
      );
    } else if (trouble === 'orphaned') {
      const message = `${id} still runs on ${on || 'a node'}, but is no longer in the configuration.`;
      found.push(warning('status/orphaned', { message, remedy: `To remove it: ${cleanup(id)}` }));
    } else if (trouble === 'disabled') {
      const message = `${id} is disabled (target-role Stopped).`;
      found.push(warning('status/disabled', { message, remedy: 'To start it again: `relais apply`.' }));
    } else if (active.length === 0 && resting?.has(id)) {
      found.push(atRest(id));
    } else if (active.length === 0 && pending === undefined && !addresses.has(id) && !isBlocked) {
      const message = `${id} does not run on any node.`;
      const remedy =
        'Fix the other problems first, then let Pacemaker try again: `relais apply`. To see why Pacemaker does not start it: `crm_simulate --live-check --show-scores`.';
      found.push(fault('status/stopped', { message, remedy }));
    }
    // Pacemaker reports blocked resources as unmanaged, too.
    if (management === 'unmanaged' && trouble !== 'blocked' && !allAreUnmanaged) {
      const message = `${id} is unmanaged: Pacemaker does not start, stop or move it.`;
      found.push(warning('status/unmanaged', { message, remedy: 'To let Pacemaker manage it again: `relais apply`.' }));
    }
    return owner === 'unmanaged' ? found.map((diagnostic) => asUnmanaged(diagnostic, id)) : found;
  });
};

const cleanup = (id: string): string => `crm_resource --cleanup --resource ${id}`;

const atRest = (id: string): Diagnostic =>
  note('status/at-rest', {
    message: `${id} does not run, because its constraints allow no node at the moment.`,
    remedy: 'To see the reason, type on a node: crm_simulate --live-check --show-scores',
  });

/** Problems of resources that are not in the file are only notes. */
const asUnmanaged = (diagnostic: Diagnostic, id: string): Diagnostic => ({
  ...diagnostic,
  severity: 'note',
  message: diagnostic.message.replace(id, `${id}, which is not in the file,`),
  remedy: unmanagedRemedies[diagnostic.code]?.(id) ?? diagnostic.remedy,
});

const unmanagedRemedies: Readonly<Record<string, (id: string) => string>> = {
  [blocked]: (id) => `Stop it by hand on that node, then: ${cleanup(id)}`,
  'status/failed': (id) => `Fix the cause shown below, then: ${cleanup(id)}`,
  'status/stopped': () => 'To see why Pacemaker does not start it: `crm_simulate --live-check --show-scores`.',
  'status/disabled': (id) =>
    `If it should run, start it: crm_resource --resource ${id} --meta --delete-parameter target-role`,
  'status/unmanaged': (id) =>
    `If Pacemaker should manage it: crm_resource --resource ${id} --meta --delete-parameter is-managed`,
};

/** Resources have failed and Pacemaker has given up, so an admin has to act. */
export const stuck: Find = ({ config, answers, resting }, { nodes, quorum, resources, viewOf: from }) => {
  const view = from === undefined ? undefined : viewOf(answers.get(from));
  if (from === undefined || view?.dc === undefined || view.maintenance === 'on') return [];
  if (view.quorate === 'no' || quorum?.quorate === 'no') return [];
  const isMoving =
    resources.some(({ pending }) => pending !== undefined) ||
    resources.some(({ active }) => active.some(({ role }) => role === 'Starting' || role === 'Stopping')) ||
    nodes.some(({ state }) => state === 'pending' || state === 'stopping');
  if (isMoving) return [];
  const failed = new Set(view.failures.map(({ resource }) => resource));
  const lying = resources
    .filter((each) => each.owner !== 'unmanaged' && each.management === 'managed' && !isFenceDevice(each))
    .filter(
      ({ id, active, trouble }) =>
        trouble === 'failed' || (active.length === 0 && trouble === undefined && !resting?.has(id)),
    )
    .map(({ id }) => id);
  if (!lying.some((id) => failed.has(id))) return [];
  const names = [...new Set(lying)].join(', ');
  return [
    warning('status/stuck', {
      message: `Pacemaker has given up on ${names} after the failures above.`,
      remedy: `Fix the cause, then clear the failures so that Pacemaker tries again: ${tryAgain(config)}`,
    }),
  ];
};

/** Constraints that a move or ban by hand has left behind. They stay forever, and may prevent a later failover. */
export const leftOverMoves: Find = ({ config, answers }, { viewOf, resources }) => {
  const answer = viewOf === undefined ? undefined : answers.get(viewOf);
  if (answer?.kind !== 'reached' || answer.moves.length === 0) return [];
  // The check of the file warns about constraints in the file.
  const { constraints } = wantedConfiguration(config, expand(config));
  const named = new Set(constraints.map(({ id }) => id));
  const moves = answer.moves.filter(({ id }) => !named.has(id));
  return [...Map.groupBy(moves, ({ resource }) => resource)].map(([resource, of]): Diagnostic => {
    const parts = resources.filter(({ id, within }) => id === resource || within === resource);
    const isUnmanaged = parts.length > 0 && parts.every(({ owner }) => owner === 'unmanaged');
    const say = isUnmanaged ? note : warning;
    return say('status/left-over-move', {
      message: `A move by hand has left the ${of.length === 1 ? 'constraint' : 'constraints'} ${of.map(({ id }) => id).join(', ')}: ${resource}${isUnmanaged ? ', which is not in the file,' : ''} ${bound(of)}.`,
      remedy: `To remove ${of.length === 1 ? 'it' : 'them'}, type on a node: crm_resource --clear --resource ${resource}`,
    });
  });
};

const bound = (moves: readonly LeftOverMove[]): string =>
  moves
    .map(({ kind, node }) =>
      node === undefined
        ? 'is bound by a rule'
        : kind === 'ban'
          ? `can’t run on ${node} any more`
          : `always returns to ${node}`,
    )
    .join(', ');

/** In maintenance mode, Pacemaker does nothing, even after a failure. */
export const maintenance: Find = ({ config, answers }, judged) => {
  const node = judged.viewOf;
  if (node === undefined || viewOf(answers.get(node))?.maintenance !== 'on') return [];
  return [
    warning('status/maintenance', {
      message: 'The cluster is in maintenance mode: Pacemaker starts, stops and moves nothing, even after a failure.',
      remedy: `To end it: ${endMaintenanceMode(config.file)}`,
    }),
  ];
};
