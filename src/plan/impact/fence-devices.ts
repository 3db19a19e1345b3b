/** The fence devices in a configuration, from relais or others: which nodes they switch off, and how to query them. */
import { isBanned } from '../../config/configuration-rules/placement.ts';
import { intervalMs } from '../../formats/cib/edit/interval.ts';
import type { AttributeSet } from '../../formats/cib/model/attributes.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Primitive } from '../../formats/cib/model/resources.ts';
import { isFalse, propertyOf } from '../../pacemaker/settings.ts';
import type { DeviceQuery } from '../../subjects/fencing/device-fact.ts';
import { type FencingGrade, gradeOf } from './fencing-grade.ts';
import { primitivesOf } from './parts.ts';

export interface FenceDeviceInCib {
  readonly id: string;
  readonly primitive: Primitive;
  /** `any` if Pacemaker asks the device which nodes it fences: pacemaker-fenced(7). */
  readonly targets: 'any' | ReadonlySet<string>;
}

export const fenceDevicesOf = (configuration: Configuration): readonly FenceDeviceInCib[] =>
  [...primitivesOf(configuration.resources)]
    .filter(([, primitive]) => classOf(primitive, configuration) === 'stonith')
    .map(([id, primitive]) => ({ id, primitive, targets: targetsOf(primitive) }));

/** Returns the nodes that can be switched off: fencing is on, and they have a device that is not disabled. */
export const fenceableNodes = (configuration: Configuration, nodes: readonly string[]): readonly string[] => {
  if (isFalse(propertyOf(configuration, 'stonith-enabled'))) return [];
  const devices = fenceDevicesOf(configuration).filter(
    ({ primitive }) => valueIn(primitive.metaAttributes, 'target-role') !== 'Stopped',
  );
  return nodes.filter((node) => {
    // A node that hangs cannot switch itself off.
    const others = nodes.filter((other) => other !== node);
    return devices.some(
      (device) => isMeantFor(device, node) && others.some((other) => !isBanned(configuration, device.id, other)),
    );
  });
};

/** A device for one machine counts only if the configuration says for which: it may be the wrong one. */
const isMeantFor = ({ primitive, targets }: FenceDeviceInCib, node: string): boolean => {
  const outlet = valueIn(primitive.instanceAttributes, 'plug') ?? valueIn(primitive.instanceAttributes, 'port');
  const isForOne = switchesOneMachine(primitive.type, outlet);
  return targets === 'any' ? !isForOne : targets.has(node) && !(isForOne && targets.size > 1);
};

/** Agents for devices that are part of one machine, so that two nodes cannot share them. */
export const boardAgents =
  /^(fence_(ipmi(lan(plus)?)?|ilo\d*(_ssh|_mp)?|idrac|drac5?|imm|rsa|rsb|redfish)|external\/ipmi)$/;

/** @param outlet of a strip, or a machine of a hypervisor, which the agent switches whatever node is lost */
export const switchesOneMachine = (agent = '', outlet?: string): boolean =>
  boardAgents.test(agent) || outlet !== undefined;

/** @param tie see gradeOf. @returns undefined for a cluster of one node */
export const fencingGrade = (
  configuration: Configuration,
  nodes: readonly string[],
  tie: 'open' | 'broken',
): FencingGrade | undefined => {
  if (nodes.length < 2) return undefined;
  const policy = propertyOf(configuration, 'no-quorum-policy') ?? 'stop';
  return gradeOf({
    fenced: fenceableNodes(configuration, nodes).length === nodes.length ? 'all' : 'not all',
    watchdog: resetsItself(configuration) ? 'on' : 'off',
    tie,
    withoutQuorum: policy === 'ignore' || policy === 'freeze' ? 'kept' : 'stopped',
  });
};

/** Whether the watchdog resets a node that has lost the others, so that they can take over. */
export const resetsItself = (configuration: Configuration): boolean =>
  !isFalse(propertyOf(configuration, 'stonith-enabled')) && countsOnWatchdogs(configuration);

/** Whether Pacemaker assumes after some time that a lost node was reset. It then does not start on nodes without sbd. */
export const countsOnWatchdogs = (configuration: Configuration): boolean => {
  const timeout = propertyOf(configuration, 'stonith-watchdog-timeout');
  return timeout !== undefined && intervalMs(timeout) !== 0;
};

/** Returns the query for the state of that node; undefined if the agent is not from fence-agents. */
export const queryAbout = ({ primitive }: FenceDeviceInCib, node: string): DeviceQuery | undefined => {
  const { type = '', instanceAttributes } = primitive;
  if (!/^fence_[a-z0-9_]+$/.test(type)) return undefined;
  const pairs = instanceAttributes.flatMap((set) => (set.rules.length === 0 ? set.pairs : []));
  const params = Object.fromEntries(
    pairs.flatMap(({ name = '', value = '' }) => (name.startsWith('pcmk_') ? [] : [[name, value] as const])),
  );
  const plug = words(valueIn(instanceAttributes, 'pcmk_host_map'))
    .map((word) => word.split(/[:=]/))
    .find(([name]) => name === node)?.[1];
  return { agent: type, params: { ...(plug !== undefined && { plug }), ...params } };
};

const classOf = (primitive: Primitive, { resources }: Configuration): string | undefined =>
  primitive.class ??
  resources.flatMap((each) => (each.kind === 'template' && each.id === primitive.template ? [each.class] : []))[0];

const targetsOf = ({ instanceAttributes }: Primitive): FenceDeviceInCib['targets'] => {
  const list = valueIn(instanceAttributes, 'pcmk_host_list');
  const map = valueIn(instanceAttributes, 'pcmk_host_map');
  const check = valueIn(instanceAttributes, 'pcmk_host_check') ?? 'static-list';
  if (check !== 'static-list' || (list === undefined && map === undefined)) return 'any';
  const mapped = words(map).map((word) => word.replace(/[:=].*$/, ''));
  return new Set([...words(list), ...mapped]);
};

const words = (text = ''): readonly string[] => text.split(/[\s,;]+/).filter((word) => word !== '');

const valueIn = (sets: readonly AttributeSet[], name: string): string | undefined =>
  sets.flatMap(({ pairs }) => pairs).find((pair) => pair.name === name)?.value;
