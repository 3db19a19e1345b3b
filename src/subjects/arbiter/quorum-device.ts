/** Chooses the quorum device of the nodes: as in the file, or the present one if the file has none or it cannot be set up yet. */

import { type Command, command, script, withTimeout } from '../../command/command.ts';
import type { ArbiterConfig, ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { qdeviceUnit } from '../../facts/cluster-units.ts';
import { corosyncConf, section } from '../../formats/corosync/conf.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import { printCorosyncConf } from '../../formats/corosync/print-corosync-conf.ts';
import { deviceHostIn, devicesIn, usesTls } from '../../plan/corosync-device.ts';
import type { CertificateElement, Element } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import { namesUnreachable, type Observed, type ObservedNode } from '../../plan/observed.ts';
import type { State } from '../../plan/state.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { arbiterPort, qdevicePackage, qnetdPackage } from './arbiter-names.ts';

/** The arbiter in the file. `look` is missing if relais cannot log in there. */
export interface ArbiterSeen {
  readonly look?: ObservedNode;
}

interface Seen {
  readonly config: ClusterConfig;
  readonly observed: Observed;
  /** The present corosync.conf of the cluster; '' if there is none yet. */
  readonly conf: string;
  /** The corosync.conf for the file. */
  readonly wanted: string;
  /** Undefined if the file has none, or if somebody else manages it. */
  readonly arbiter: ArbiterSeen | undefined;
  /** A cluster runs and has quorum. */
  readonly hasQuorum: boolean;
}

export interface DeviceChoice {
  readonly kind: 'as the file says' | 'as it is';
  readonly diagnostics: readonly Diagnostic[];
}

export const chooseDevice = (seen: Seen): DeviceChoice => {
  const { config, observed, conf, wanted, arbiter, hasQuorum } = seen;
  const host = deviceHostIn(conf);
  const asItIs = (...diagnostics: readonly Diagnostic[]): DeviceChoice => ({ kind: 'as it is', diagnostics });
  const missing = namesUnreachable(config, observed);
  if (config.arbiter === undefined) {
    if (host === undefined || deviceHostIn(wanted) !== undefined) return unchanged;
    if (!isManaged(observed) && !saysNone(config)) return asItIs(unmanaged(config, host));
    return missing.length > 0 && hasQuorum ? asItIs(waitsFor(config, missing)) : asWritten(serverStays(config, host));
  }
  const isInForce = host === config.arbiter.address;
  const isKnown = !usesTls(wanted) || [...observed.values()].some(({ elements }) => elements.has('certificate'));
  if (isInForce && isKnown) return unchanged;
  if (config.arbiter.ssh === undefined) {
    return isKnown ? unchanged : asItIs(noCertificate(config.arbiter, config.cluster));
  }
  if (arbiter?.look === undefined) return asItIs(notSetUp(config.arbiter));
  // This cluster uses no device yet, so connected nodes with its name belong to another cluster.
  const { clients = [] } = certificateOf(arbiter.look) ?? {};
  if (host === undefined && clients.length > 0) return asItIs(nameTaken(config.arbiter, config.cluster, clients));
  if (missing.length > 0 && hasQuorum) return asItIs(waitsFor(config, missing));
  return host === undefined || isInForce ? unchanged : asWritten(serverStays(config, host));
};

const asWritten = (...diagnostics: readonly Diagnostic[]): DeviceChoice => ({ kind: 'as the file says', diagnostics });

const unchanged = asWritten();

const isManaged = (observed: Observed): boolean =>
  [...observed.values()].some(({ applied }) => applied?.quorumDevice === 'managed');

const certificateOf = ({ elements }: ObservedNode): CertificateElement | undefined => {
  const certificate = elements.get('certificate');
  return certificate?.kind === 'certificate' ? certificate : undefined;
};

/** The fingerprint of the arbiter's authority; '' if corosync-qnetd is not installed yet. */
export const authorityOf = (look: ObservedNode): string => certificateOf(look)?.authority ?? '';

/** Whether the file has `corosync: { quorum: { device: null } }`. */
const saysNone = ({ pacemaker }: ClusterConfig): boolean => {
  const quorum = pacemaker?.corosync?.whole.quorum;
  return typeof quorum === 'object' && quorum !== null && 'device' in quorum && quorum.device === null;
};

/** Returns the state without the elements that the third vote needs on the nodes. */
export const withoutDevice = ({ nodes, ...rest }: State): State => ({
  ...rest,
  nodes: new Map(
    [...nodes].map(([node, elements]) => [
      node,
      new Map(
        [...elements].flatMap(([id, element]): readonly (readonly [string, Element])[] => {
          if (element.kind === 'certificate' || (element.kind === 'unit' && element.unit === qdeviceUnit)) return [];
          if (element.kind !== 'packages') return [[id, element]];
          return [[id, { ...element, names: element.names.filter((name) => name !== qdevicePackage) }]];
        }),
      ),
    ]),
  ),
});

/** @param wanted text of a corosync.conf without a device, @param conf of the one whose device stays. */
export const withDeviceOf = (wanted: string, conf: string): string => {
  const [device] = devicesIn(conf);
  const { items = [] } = parseCorosyncConf(wanted).conf ?? {};
  if (device === undefined) return wanted;
  // votequorum(5): two_node and a device exclude each other.
  return printCorosyncConf(
    corosyncConf(
      ...items.map((item) =>
        item.kind !== 'section' || item.name !== 'quorum'
          ? item
          : {
              ...item,
              items: [
                ...item.items.filter((each) => each.kind !== 'setting' || each.key !== 'two_node'),
                { ...section('device', {}), items: device },
              ],
            },
      ),
    ),
  );
};

/** Removes the device. It is stopped while all nodes are there, because their own votes are enough then. Afterwards it is removed from Corosync. */
export const deviceRemoval = ({
  config,
  observed,
  corosyncConf: conf,
  desiredCorosyncConf,
}: Compared): readonly Change[] => {
  const host = deviceHostIn(conf);
  if (host === undefined || deviceHostIn(desiredCorosyncConf) !== undefined) return [];
  return config.nodes.flatMap(({ name: node }): readonly Change[] => {
    if (observed.get(node)?.units.qdevice === undefined) return [];
    const step: Step = {
      id: `${node}/device off`,
      node,
      wave: 'stop',
      title: 'stop corosync-qdevice for good',
      action: {
        kind: 'run',
        commands: [withTimeout(command('systemctl', '--quiet', 'disable', '--now', qdeviceUnit), 60_000)],
      },
      backupTargets: [{ kind: 'unit', unit: qdeviceUnit }],
      serviceImpact: { of: 'cluster', effect: 'unnoticed', says: `the arbiter ${host} no longer has a vote` },
      risk: 'cluster',
      origin: config.place,
    };
    const title = `${qdeviceUnit}: disabled, stopped`;
    return [{ difference: { node, change: 'remove', title, origin: config.place }, steps: [step] }];
  });
};

const reach = `timeout $((3 * \${RELAIS_SLOWNESS:-1})) bash -c 'exec 3<>"/dev/tcp/$1/$2"' relais "$1" "$2" 2>/dev/null && exit
[ $? = 124 ] && why='there is no answer. A firewall probably blocks it' || why='the connection is refused. corosync-qnetd does not run there, or a firewall blocks it'
echo "This node cannot reach TCP port $2 of the arbiter $1: $why." >&2
exit 1`;

/** Runs on a node. If the node does not reach the arbiter, it prints the reason to standard error. */
export const reachArbiter = (address: string): Command => script(reach, address, String(arbiterPort));

/** Each node must reach the arbiter before Corosync expects a third vote. Otherwise the loss of one node would stop the services. */
export const reachSteps = ({
  config: { arbiter },
  observed,
  corosyncConf: conf,
  desiredCorosyncConf,
}: Compared): readonly Step[] => {
  const hosts = [conf, desiredCorosyncConf].map(deviceHostIn);
  // It may have to wait for a later apply: see chooseDevice.
  if (arbiter === undefined || hosts[0] === arbiter.address || hosts[1] !== arbiter.address) return [];
  return [...observed.keys()].map((node) => ({
    id: `${node}/arbiter reached`,
    node,
    wave: 'proof',
    title: `check that the arbiter answers on TCP ${arbiterPort}`,
    action: { kind: 'run', commands: [reachArbiter(arbiter.address)] },
    origin: arbiter.place,
  }));
};

const unmanaged = ({ place }: ClusterConfig, host: string): Diagnostic =>
  note('plan/device-unmanaged', {
    message: `The cluster has a quorum device${host === '' ? '' : ` at ${host}`} that is not in the file. It stays as it is.`,
    remedy: `To keep it, add it to the file: arbiter: ${host === '' ? 'ADDRESS' : host}. To remove it: corosync: { quorum: { device: null } }`,
    place,
  });

const serverStays = ({ place }: ClusterConfig, host: string): Diagnostic =>
  note('plan/arbiter-stays', {
    message: `corosync-qnetd and its firewall rules stay on ${host}, because other clusters may use it.`,
    remedy: `If no other cluster uses it, remove it there by hand: apt-get purge ${qnetdPackage}`,
    place,
  });

const notSetUp = ({ address, place }: ArbiterConfig): Diagnostic =>
  warning('plan/arbiter-away', {
    message: `The arbiter ${address} cannot be set up now. Everything else is applied, and the third vote follows with a later apply.`,
    remedy: 'Correct the error that is reported for it, then run relais apply again.',
    place,
  });

const waitsFor = ({ arbiter, place }: ClusterConfig, missing: readonly string[]): Diagnostic =>
  warning('plan/arbiter-waits', {
    message: `The third vote will be ${arbiter === undefined ? 'removed' : 'set up'} when ${missing.join(', ')} can be reached. If this were done now, the other nodes would lose quorum.`,
    remedy: `Repair ${missing.join(', ')}, then run relais apply again.`,
    place: arbiter?.place ?? place,
  });

const nameTaken = ({ address, place }: ArbiterConfig, cluster: string, clients: readonly string[]): Diagnostic =>
  fault('plan/arbiter-name-taken', {
    message: `Another cluster with the name ${cluster} (${clients.join(', ')}) already uses the arbiter ${address}. The arbiter identifies clusters by name, so it would treat both as one cluster.`,
    remedy: 'Use another arbiter, or change the name of this cluster before its first apply.',
    place,
  });

const noCertificate = ({ address, place }: ArbiterConfig, cluster: string): Diagnostic =>
  fault('plan/no-certificate', {
    message: `relais does not manage the arbiter ${address}, and no node has a certificate for the cluster ${cluster} from it.`,
    remedy: `Ask its admin for one (corosync-qdevice-net-certutil -Q -n ${cluster}, or pcs). Or let relais log in there: remove ssh: none.`,
    place,
  });
