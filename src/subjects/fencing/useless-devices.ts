/** Finds fence devices that would not help when a node hangs. */
import { type ConfigurationRule, pairIn, primitivesIn } from '../../config/configuration-rules/configuration-rule.ts';
import { isBanned } from '../../config/configuration-rules/placement.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { warning } from '../../diagnostic/diagnostic.ts';
import { intervalMs } from '../../formats/cib/edit/interval.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { canonicalProperty } from '../../formats/cib/version/pacemaker-version.ts';
import { isFalse, ownSettings, propertyPair, withOwnSettings } from '../../pacemaker/settings.ts';
import { boardAgents, switchesOneMachine } from '../../plan/impact/fence-devices.ts';
import { tieOf } from '../../plan/impact/fencing-grade.ts';
import { type Device, devicesIn, hostsOf } from './configuration-rules.ts';

/**
 * Without `pcmk_host_list`, Pacemaker counts on a device for each node if it can't say which ones it has, as a BMC: pacemaker-fenced(7), pcmk_host_check.
 * It then cuts the power of the machine that still serves, and takes the lost one for off.
 */
export const fencesAnother: ConfigurationRule = ({ configuration, placeOf }, { nodes }) =>
  nodes.length < 2
    ? []
    : devicesIn(configuration).flatMap(({ primitive, param }) => {
        const { id = '', type } = primitive;
        const hosts = hostsOf(param)?.map(({ name }) => name);
        const outlet = param('plug') ?? param('port');
        if (!switchesOneMachine(type, outlet?.value) || hosts?.length === 1) return [];
        const own = nodes.map(({ name }) => name).filter((name) => `${id} ${outlet?.value ?? ''}`.includes(name));
        const [node = 'NODE'] = own.length === 1 ? own : [];
        return [
          warning('pacemaker/fences-another', {
            place: placeOf(param('pcmk_host_list') ?? primitive),
            message: `${id} switches one machine, but the cluster uses it for ${hosts === undefined ? 'whichever node is lost' : hosts.join(' and ')}. It may switch off the node that serves.`,
            remedy: `Write in its params which node it switches: pcmk_host_list: ${node}.${node === 'NODE' ? '' : ' Each other node needs its own device.'}`,
          }),
        ];
      });

/** The same board for two nodes always switches off the same machine. */
export const oneBoardForTwo: ConfigurationRule = ({ configuration, placeOf }) => {
  const seen = new Map<string, Device>();
  return devicesIn(configuration).flatMap((device) => {
    const { primitive, param } = device;
    const address = param('ip') ?? param('ipaddr');
    if (!boardAgents.test(primitive.type ?? '') || address === undefined) return [];
    const where = [address.value, param('ipport')?.value, param('systems_uri')?.value].join(' ');
    const other = seen.get(where);
    seen.set(where, other ?? device);
    const [one, two] = [other, device].map((each) => each && hostsOf(each.param)?.map(({ name }) => name));
    if (other === undefined || one === undefined || two === undefined || two.some((name) => one.includes(name)))
      return [];
    return [
      warning('pacemaker/one-board-for-two', {
        place: placeOf(address) ?? placeOf(primitive),
        message: `${address.value} is the device of ${one.join(' and ')}, but also of ${two.join(' and ')}. A BMC belongs to one machine, so one of them cannot be switched off.`,
        remedy: `Use the address of ${two.join(' and ')}’s own BMC.`,
      }),
    ];
  });
};

/** Agents for tests. They report success, but do nothing. */
const pretenders = new Set(['fence_dummy', 'null', 'external/null', 'external/ssh', 'ssh', 'suicide']);

export const pretendedFencing: ConfigurationRule = ({ configuration, placeOf }) =>
  devicesIn(configuration).flatMap(({ primitive }) =>
    pretenders.has(primitive.type ?? '')
      ? [
          warning('pacemaker/pretended-fencing', {
            place: placeOf(primitive),
            message: `${primitive.type} is only for tests. It does not really switch off a node that hangs, so two nodes can have the address.`,
            remedy: 'Use a device that cuts the power of that node: its BMC, its hypervisor, a switched socket.',
          }),
        ]
      : [],
  );

/** A node that hangs cannot switch itself off. Only nodes that may run a device can use it: pacemaker-fenced(7). */
export const fencedByItself: ConfigurationRule = ({ configuration, placeOf }, { nodes }) =>
  devicesIn(configuration).flatMap(({ primitive, param }) => {
    const { id = '' } = primitive;
    return (hostsOf(param) ?? [])
      .filter(({ name }) => {
        const others = nodes.filter((node) => node.name !== name);
        return others.length > 0 && others.every((node) => isBanned(configuration, id, node.name));
      })
      .map(({ name }) =>
        warning('pacemaker/fenced-by-itself', {
          place: placeOf(primitive),
          message: `${id} must switch off ${name}, but may only run on ${name} itself. If ${name} hangs, no node can switch it off.`,
          remedy: `Ban it from ${name}, not from the others.`,
        }),
      );
  });

/** When two nodes lose their connection, one of them must wait. Otherwise both switch each other off. */
export const fenceRace: ConfigurationRule = ({ configuration, unset, placeOf }, draft, yaml) => {
  const devices = devicesIn(configuration);
  const [device] = devices;
  const hosts = devices.map(({ param }) => hostsOf(param)?.map(({ name }) => name));
  const areAllFenced = draft.nodes.every(({ name }) => hosts.some((of) => of === undefined || of.includes(name)));
  if (device === undefined || !areAllFenced || tieOf(draft, yaml) === 'broken') return [];
  const given = valueAt(yaml.value, ['fencing']);
  const kind = typeof given === 'object' || given === 'provider' ? 'devices' : 'pacemaker';
  const own = ownSettings(kind, 'open');
  const inForce = {
    ...configuration,
    crmConfig: withOwnSettings(
      'properties',
      { sets: configuration.crmConfig, unset: unset.properties },
      own.properties,
    ),
    rscDefaults: withOwnSettings(
      'rsc_defaults',
      { sets: configuration.rscDefaults, unset: unset.rsc_defaults },
      own.rsc_defaults,
    ),
  };
  if (isFalse(propertyPair(inForce.crmConfig, 'fencing-enabled')?.value)) return [];
  const isGiven = ({ param }: Device): boolean =>
    ['pcmk_delay_base', 'pcmk_delay_max', 'delay'].some((name) => isTime(param(name)?.value));
  const delay = propertyPair(inForce.crmConfig, 'priority-fencing-delay');
  if (devices.some(isGiven) || (isTime(delay?.value) && hasPriorities(inForce))) return [];
  const written = propertyPair(configuration.crmConfig, 'priority-fencing-delay');
  const isNull = unset.properties.some((name) => canonicalProperty(name) === 'priority-fencing-delay');
  return [
    warning('pacemaker/fence-race', {
      place:
        (written && placeOf(written)) ??
        (isNull ? yaml.keyPlace(['properties', 'priority-fencing-delay']) : placeOf(device.primitive)),
      message:
        'If the nodes lose contact, they switch each other off at the same moment. Both go down, or the one that serves visitors.',
      remedy:
        'Add any third machine as arbiter:. Or let the idle node wait: properties: { priority-fencing-delay: 5s }, rsc_defaults: { priority: 1 }.',
    }),
  ];
};

const isTime = (value: string | undefined): boolean => value !== undefined && intervalMs(value) !== 0;

/** Without priorities of resources, both nodes are equal, and none waits. */
const hasPriorities = (configuration: Configuration): boolean =>
  [
    configuration.rscDefaults,
    ...primitivesIn(configuration).flatMap(({ primitive, within }) => [
      primitive.metaAttributes,
      ...within.map(({ metaAttributes }) => metaAttributes),
    ]),
  ].some((sets) => Number(pairIn(sets, 'priority')?.value ?? 0) !== 0);
