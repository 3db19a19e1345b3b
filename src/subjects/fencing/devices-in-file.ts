/** Expands the devices of `fencing:` to resources, constraints and levels of Pacemaker. */

import type { PasswordSource } from '../../config/schema/password-source.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { TopologyValue } from '../../pacemaker/fencing-topology.ts';
import type { ConstraintsValue, SectionsValue } from '../../pacemaker/read-sections.ts';
import type { ResourceValue } from '../../pacemaker/resources.ts';
import type { Path } from '../../pacemaker/word.ts';
import { fenceKinds, kindNames } from './fence-kinds.ts';
import type { DeviceValue } from './fencing-schema.ts';
import { fitsIpmiAgent, ipmiAgentName } from './ipmi-agent.ts';

type DevicesValue = Readonly<Record<string, DeviceValue | readonly DeviceValue[]>>;

/** The time until a BMC reports that it has switched a machine off. */
export const switchOffMs = 2500;

/** Relais's own agent, which uses the interface of the provider: src/subjects/provider/fence-provider.sh. */
const providerAgent = 'fence_provider';

/** A device as the file has it. */
export interface FenceDevice {
  /** The ID of its resource. */
  readonly id: string;
  /** Such as fence_ipmilan. */
  readonly agent: string;
  /** Node → plug; '' without a plug. */
  readonly targets: ReadonlyMap<string, string>;
  readonly password?: PasswordSource;
  /** Its path in the file. */
  readonly path: Path;
  readonly value: DeviceValue;
}

/**
 * Returns `fencing` with `provider` written out as one device for all nodes. Any node can use it to switch off another one.
 */
export const writtenOut = ({
  fencing,
  nodes,
}: {
  readonly fencing?: unknown;
  readonly nodes: Readonly<Record<string, unknown>>;
}): unknown =>
  fencing !== 'provider'
    ? fencing
    : {
        provider: {
          agent: providerAgent,
          nodes: Object.fromEntries(Object.keys(nodes).map((name) => [name, name])),
          pcmk_reboot_action: 'off',
        },
      };

/** Returns the devices in the order of the file. Several devices for one node are tried in this order. */
export const fenceDevicesIn = (fencing: unknown): readonly FenceDevice[] => {
  if (typeof fencing !== 'object' || fencing === null) return [];
  return Object.entries(fencing as DevicesValue).flatMap(([key, given]) => {
    const isList = Array.isArray(given);
    const values = ((isList ? given : [given]) as readonly DeviceValue[]).filter(
      (one) => typeof one === 'object' && one !== null,
    );
    return values.map((value, index): FenceDevice => {
      return {
        id: index === 0 ? `fence-${key}` : `fence-${key}-${index + 1}`,
        agent: agentOf(value),
        targets: targetsOf(key, value),
        password: value.password,
        path: value.agent === providerAgent ? ['fencing'] : isList ? ['fencing', key, index] : ['fencing', key],
        value,
      };
    });
  });
};

const agentOf = (value: DeviceValue): string => {
  const kind = kindNames.find((name) => value[name] !== undefined);
  if (kind === undefined) return value.agent ?? '';
  return kind === 'ipmi' && fitsIpmiAgent(value) ? ipmiAgentName : fenceKinds[kind].agent;
};

const targetsOf = (key: string, { nodes, plug = '' }: DeviceValue): ReadonlyMap<string, string> => {
  if (nodes === undefined) return new Map([[key, plug]]);
  return new Map(Array.isArray(nodes) ? nodes.map((node: string) => [node, '']) : Object.entries(nodes));
};

/** The file on the nodes with the password of a device. */
export const passwordFile = (device: Pick<FenceDevice, 'id'>): string => `/etc/relais/${device.id}.password`;

interface SpeltOut {
  readonly sections: SectionsValue;
  /** The place in the file for a generated object. */
  readonly placeOf: (path: Path) => Place;
}

/** Returns the same sections with the devices of `fencing`, as if the file had them as resources. */
export const withFenceDevices = (
  sections: SectionsValue,
  fencing: unknown,
  placeOf: (path: Path) => Place,
): SpeltOut => {
  const devices = fenceDevicesIn(fencing);
  if (devices.length === 0) return { sections, placeOf };
  const byId = new Map(devices.map((each) => [each.id, each]));
  const locations = new Map(
    devices.flatMap((each) => ownNode(each).map((node) => [`${each.id}-elsewhere`, { each, node }])),
  );
  const levels = levelsOf(devices);
  return {
    sections: {
      ...sections,
      resources: { ...sections.resources, ...Object.fromEntries(devices.map((each) => [each.id, resourceOf(each)])) },
      constraints: withLocations(
        sections.constraints,
        Object.fromEntries(
          [...locations].map(([id, { each, node }]) => [id, { rsc: each.id, node, score: '-INFINITY' }] as const),
        ),
      ),
      fencing_topology: withLevels(sections.fencing_topology, levels),
    },
    placeOf: (at) => {
      const [section, ...rest] = at;
      const [first, second] = rest.map(String);
      if (section === 'resources') {
        const made = byId.get(first ?? '');
        return placeOf(made === undefined ? at : [...made.path, ...fileKey(made, rest.slice(1))]);
      }
      const made = section === 'constraints' && first === 'location' ? locations.get(second ?? '')?.each : undefined;
      return placeOf(made?.path ?? at);
    },
  };
};

/** A device for only one node must run on another node, because a node cannot switch itself off. */
const ownNode = ({ targets }: FenceDevice): readonly string[] => (targets.size === 1 ? [...targets.keys()] : []);

/** Returns the field in relais.yaml for a parameter of the resource. */
const fileKey = ({ value }: FenceDevice, [part, name]: readonly PropertyKey[]): Path => {
  if (part !== 'params' || name === undefined) return [];
  const key = { ip: kindNames.find((kind) => value[kind] !== undefined), password_script: 'password' }[String(name)];
  const given = key ?? String(name);
  return Object.hasOwn(value, given) ? [given] : [];
};

const resourceOf = (made: FenceDevice): ResourceValue => {
  const { agent: _agent, nodes: _nodes, plug: _plug, password: secret, ...rest } = made.value;
  const kind = kindNames.find((name) => made.value[name] !== undefined);
  const own = Object.fromEntries(
    Object.entries(rest).flatMap(([name, value]) =>
      name === kind || typeof value !== 'string' ? [] : [[name, value] as const],
    ),
  );
  const usual = kind !== undefined && fenceKinds[kind].agent === made.agent ? fenceKinds[kind].params : {};
  const targets = [...made.targets];
  const hosts: Readonly<Record<string, string>> = targets.some(([, plug]) => plug !== '')
    ? { pcmk_host_map: targets.map(([node, plug]) => `${node}:${plug === '' ? node : plug}`).join(';') }
    : { pcmk_host_list: targets.map(([node]) => node).join(',') };
  return {
    agent: `stonith:${made.agent}`,
    params: {
      // With `reboot`, Pacemaker would wait until the machine is on again before another node takes over: see powerOnAlerts.
      ...(kind !== undefined && { ip: made.value[kind] ?? '', ...usual, pcmk_reboot_action: 'off' }),
      ...own,
      // Fence agents run this command themselves, so the password is not in the CIB, nor in Pacemaker's log and history.
      ...(secret === undefined ? {} : { password_script: `cat ${passwordFile(made)}` }),
      ...hosts,
    },
    // Priority 0, so that it has no influence on delays: see ownSettings. After a failure, such as a restart of the board, it is tried again after a minute.
    meta: { priority: '0', 'failure-timeout': '60s' },
    // The agent waits 20 s for a silent device, and longer on a busy node.
    operations: {
      start: { timeout: '60s' },
      // A provider limits the number of requests.
      monitor: { interval: made.agent === providerAgent ? '180s' : '60s', timeout: '60s' },
    },
  };
};

const withLocations = (
  constraints: ConstraintsValue | undefined,
  location: NonNullable<ConstraintsValue['location']>,
): ConstraintsValue => ({ ...constraints, location: { ...constraints?.location, ...location } });

/** Returns levels for nodes with several devices. One device needs none. */
const levelsOf = (devices: readonly FenceDevice[]): ReadonlyMap<string, readonly string[]> => {
  const turns = new Map<string, string[]>();
  for (const { id, targets } of devices) {
    for (const node of targets.keys()) turns.getOrInsert(node, []).push(id);
  }
  return new Map([...turns].filter(([, ids]) => ids.length > 1));
};

const withLevels = (
  topology: TopologyValue | undefined,
  levels: ReadonlyMap<string, readonly string[]>,
): TopologyValue | undefined => {
  if (levels.size === 0) return topology;
  if (!Array.isArray(topology)) return { ...topology, ...Object.fromEntries(levels) };
  const more = [...levels].flatMap(([target, ids]) =>
    ids.map((devices, index) => ({ target, index: String(index + 1), devices })),
  );
  return [...topology, ...more];
};
