/** Findings about fencing: devices that do not work, and lost nodes that could not be switched off. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { isFalse, propertyOf } from '../../pacemaker/settings.ts';
import { type FenceDeviceInCib, fenceDevicesOf, fencingGrade, resetsItself } from '../../plan/impact/fence-devices.ts';
import type { FencingStatus, QuorumStatus, ResourceStatus } from '../../work/status/cluster-status.ts';
import { lacksQuorum } from '../../work/status/findings/membership.ts';
import type { Find, Judged } from '../../work/status/judged.ts';
import type { ClusterView } from '../../work/status/queries/cluster-view.ts';

/** A permanent node attribute: the time of the last successful `relais drill fence`, or `failed` and the time of a failed one. */
export const fencedAttribute = 'relais-fenced';
export const failedTrial = 'failed ';

/** The code for a device that does not work. It does not prevent an apply. */
export const deviceFailed = 'status/fence-device-failed';

/** The code for a device that reported success, but did not switch its node off. */
export const trialFailed = 'status/fencing-trial-failed';

/** Grades the active configuration. Devices that do not work are ignored: no other node takes over from their nodes, but no address is on two nodes. */
export const fencingOf = (
  { nodes, arbiter }: ClusterConfig,
  live: Configuration,
  view: ClusterView,
  quorum: QuorumStatus | undefined,
): FencingStatus | undefined => {
  const names = nodes.map(({ name }) => name);
  const isAlone = quorum === undefined ? arbiter === undefined : quorum.flags.includes('2Node');
  const working = fenceDevicesOf(live).filter((device) => !isFailing(device, view));
  const grade = fencingGrade(live, names, names.length === 2 && isAlone ? 'open' : 'broken');
  if (grade === undefined) return undefined;
  return {
    ...grade,
    nodes: names.map((node) => ({
      node,
      devices: [
        ...working.filter(({ targets }) => targets === 'any' || targets.has(node)).map(({ id }) => id),
        ...(resetsItself(live) ? [watchdogDevice] : []),
      ],
      ...lastTrial(live, node),
    })),
  };
};

/** The name that Pacemaker uses for watchdogs. */
const watchdogDevice = 'watchdog';

/** Reads the CIB, because crm_mon shows no attributes of a node that is off. */
const lastTrial = (
  { nodes }: Configuration,
  node: string,
): Pick<FencingStatus['nodes'][number], 'provenAt' | 'failedAt'> => {
  const recorded = nodes
    .find(({ uname }) => uname === node)
    ?.instanceAttributes.flatMap(({ pairs }) => pairs)
    .find(({ name }) => name === fencedAttribute)?.value;
  return recorded?.startsWith(failedTrial) ? { failedAt: recorded.slice(failedTrial.length) } : { provenAt: recorded };
};

/** A device that is stopped is no error if only its own target could run it, or without quorum. */
const isFailing = ({ id, targets }: FenceDeviceInCib, view: ClusterView): boolean => {
  const { quorate, nodes, resources, failures } = view;
  if (quorate === 'no' || wasNotAsked(id, view)) return false;
  const resource = resources.find((each) => each.id === id);
  if (resource === undefined) return false;
  const others = nodes.filter(
    ({ name, flags }) => flags.has('online') && (targets === 'any' || !onlyOf(targets, name)),
  );
  const hasFailed = failures.some((each) => each.resource === id);
  return others.length > 0 && (resource.trouble === 'failed' || (!isRunning(resource) && hasFailed));
};

/** Pacemaker's fencer was restarted during the query, or no longer knew the device after that, so the failure is not from the device. */
const wasNotAsked = (id: string, { failures }: ClusterView): boolean => {
  const own = failures.filter(({ resource }) => resource === id);
  return (
    own.length > 0 &&
    own.every(({ reason, result }) => /^Lost connection to fencer/i.test(reason) || result === 'not running')
  );
};

const isRunning = ({ active }: ResourceStatus): boolean => active.some(({ role }) => role !== 'Starting');

const onlyOf = (targets: ReadonlySet<string>, name: string): boolean => targets.size === 1 && targets.has(name);

/** Services of an unclean node are not taken over until the node is certainly off, because they might run twice. */
export const uncleanNodes: Find = (observed, judged) => {
  const { nodes, live, view, services } = judged;
  const { config } = observed;
  // Without quorum, no node is fenced. That finding has its own remedy.
  if (lacksQuorum(observed, judged)) return [];
  const waits = live !== undefined && resetsItself(live) ? propertyOf(live, 'stonith-watchdog-timeout') : undefined;
  return nodes
    .filter(({ state }) => state === 'unclean')
    .map(({ name }) => {
      const held = services.flatMap((one) => (one.holders.includes(name) ? [one.name] : []));
      const ran = held.join(', ') || 'its services';
      const failed = view?.failedFencings.get(name);
      // Visitors use another node, and no attempt to switch it off has failed.
      const isHarmless = held.length === 0 && failed === undefined && view?.fencing === 'on';
      return (isHarmless ? warning : fault)('status/node-unclean', {
        host: name,
        place: config.nodes.find((node) => node.name === name)?.place,
        ...(waits !== undefined
          ? {
              message: `${name} is lost and has ${waits} to reset itself. Until then, no other node takes over ${ran}.`,
              remedy: `Wait. If this does not change: ${makeSure(name, config)}`,
            }
          : view?.fencing !== 'on'
            ? {
                message: `${name} is lost and unclean. It may still run services.`,
                remedy: `Do this: ${makeSure(name, config)}`,
              }
            : failed === undefined
              ? {
                  message: `${name} is lost and is being switched off. ${isHarmless ? 'It had no visitors' : `Until then, no other node takes over ${ran}`}.`,
                  remedy: `Wait. This takes some seconds, or a minute if its device does not answer. If this does not change: ${makeSure(name, config)}`,
                }
              : {
                  message: `${name} is lost and could not be switched off${failed.at === '' ? '' : ` (tried until ${failed.at})`}. No other node takes over ${ran}, because ${name} may still run.`,
                  remedy: `Its fence device has failed, so do it by hand: ${makeSure(name, config)}`,
                }),
      });
    });
};

const makeSure = (node: string, { fencing }: Pick<ClusterConfig, 'fencing'>): string =>
  fencing.devices.some(({ agent }) => agent === 'fence_provider')
    ? `switch off ${node} in the web console of its provider. Then type: relais recover`
    : `check ${node} and unplug its power. Then type: relais recover`;

export const fenceDevicesFailing: Find = ({ config }, judged) => {
  const { live, view } = judged;
  if (live === undefined || view === undefined || isFalse(propertyOf(live, 'stonith-enabled'))) return [];
  const devices = fenceDevicesOf(live);
  return [
    ...devices.filter((device) => isFailing(device, view)).map((device) => failing(device, config, judged)),
    ...devices.filter((device) => isAsked(device, judged)).map((device) => asked(device, config)),
    ...unfenced(devices, config, live),
  ];
};

/** Whether Pacemaker is testing the device. It forgets a failure after a minute and tries again. Until the answer, the state is unknown. */
const isAsked = (device: FenceDeviceInCib, { view, workUnderWay }: Judged): boolean => {
  const resource = view?.resources.find(({ id }) => id === device.id);
  if (view === undefined || resource === undefined || workUnderWay !== undefined || isFailing(device, view))
    return false;
  return (
    !isRunning(resource) &&
    (resource.pending === 'Starting' || resource.active.length > 0 || wasNotAsked(device.id, view))
  );
};

const asked = ({ id }: FenceDeviceInCib, { fencing }: ClusterConfig): Diagnostic =>
  warning('status/fence-device-asked', {
    place: fencing.devices.find((device) => device.id === id)?.place,
    message: `The fence device ${id} is being tested.`,
    remedy: 'Check again in half a minute: relais status',
  });

/** A device may report that it works, and still not switch its node off. */
export const failedTrials: Find = ({ config }, { fencing, nodes }) =>
  (fencing?.nodes ?? []).flatMap(({ node, failedAt, devices }) =>
    failedAt === undefined ||
    devices.length === 0 ||
    !nodes.some(({ name, state }) => name === node && state === 'online')
      ? []
      : [
          warning(trialFailed, {
            place: config.nodes.find(({ name }) => name === node)?.place,
            host: node,
            message: `The last attempt to switch off ${node} failed (${failedAt.slice(0, 10)}). If ${node} hangs, it may keep its address while another node takes over.`,
            remedy: `Correct its device under fencing: (address, plug, login), then: relais apply\nThen test it: relais drill fence ${node}`,
          }),
        ],
  );

const failing = (
  { id, targets }: FenceDeviceInCib,
  { fencing, file }: ClusterConfig,
  { nodes, view }: Judged,
): Diagnostic => {
  const failure = view?.failures.find(({ resource }) => resource === id);
  const about = {
    place: fencing.devices.find((device) => device.id === id)?.place,
    host: failure?.node,
    ...(failure === undefined || failure.reason === '' ? {} : { detail: failure.reason }),
  };
  const where = failure === undefined ? '' : ` on ${failure.node}`;
  const isOff = (name: string): boolean => nodes.find((node) => node.name === name)?.state === 'offline';
  // The board has lost its power together with its node.
  if (targets !== 'any' && [...targets].every(isOff)) {
    const names = [...targets].join(' and ');
    return warning(deviceFailed, {
      ...about,
      message: `The fence device ${id} of ${names} does not work${where}.`,
      remedy: `Repair ${names} and the device. The cluster tests it again every minute.`,
    });
  }
  const whom = targets === 'any' ? 'A node that hangs' : [...targets].join(' and ');
  return fault(deviceFailed, {
    ...about,
    message: `${whom} cannot be switched off, because the fence device ${id} did not answer${where}${failure === undefined || failure.when === '' ? '' : ` at ${failure.when}`}. After a failure, no other node would take over.`,
    remedy: `The cluster tests it again every minute. If this does not change, check its address and password: relais check\nCorrect them on the device or in ${file}, then: relais apply`,
  });
};

/** Returns nodes without a device although fencing is on. With a watchdog they need none. */
const unfenced = (
  devices: readonly FenceDeviceInCib[],
  { nodes, file }: ClusterConfig,
  live: Configuration,
): readonly Diagnostic[] =>
  propertyOf(live, 'stonith-watchdog-timeout') !== undefined || nodes.length < 2
    ? []
    : nodes
        .filter(({ name }) => !devices.some(({ targets }) => targets === 'any' || targets.has(name)))
        .map(({ name, place }) =>
          fault('status/never-fenced', {
            place,
            message: `There is no fence device for ${name}. If it hangs, no other node takes over its services.`,
            remedy: `Add its device under fencing: in ${file}, then: relais apply`,
          }),
        );
