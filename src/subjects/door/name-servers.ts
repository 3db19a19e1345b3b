/**
 * NSD on each node, with zones that never change. Port 53 goes through the door, too, so the serving node answers.
 * `own` names this node. `other` names the other one: for resolvers whose visitors can't reach this one (src/node/relais/ingress/rules.py), and while the
 * serving node is silent (names.py).
 */
import { script } from '../../command/command.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import {
  addressRecords,
  type Delegation,
  delegationOf,
  isWithin,
  nameServerOf,
  parentOf,
  siteNamesOf,
} from '../../config/dns-records.ts';
import { doorOfNode, nameTtl, tunnelNetworks } from '../../config/door.ts';
import type { IngressSettings } from '../../contracts/ingress.ts';
import type { Step } from '../../plan/step.ts';
import type { Planned } from '../compared.ts';
import { type PlainFile, plainHead } from '../plain-server.ts';
import { endOf, otherNode, settingsFile } from './settings.ts';

const folder = '/etc/relais/name';

export const nameUnits = { own: 'relais-name.service', other: 'relais-name-detour.service' } as const;

/** In seconds. `other` may name a node that has just died. */
const ttls = { own: nameTtl, other: 2 } as const;

/** Returns the texts by their paths. @param families those of the tunnel */
export const nameServerFiles = (
  config: ClusterConfig,
  node: NodeConfig,
  delegation: Delegation,
  families: readonly number[],
): Readonly<Record<string, string>> => {
  const networks = tunnelNetworks.filter(({ family }) => families.includes(family));
  const filesOf = (which: keyof typeof nameUnits, named: NodeConfig, addresses: readonly string[]) => ({
    [`/etc/systemd/system/${nameUnits[which]}`]: unitText(which, named),
    [`${folder}/${which}.conf`]: `# Made by relais.\n${serverText(addresses, withoutState, delegation.name, `${folder}/${which}.zone`)}`,
    [`${folder}/${which}.zone`]: zoneText(delegation, named, ttls[which]),
  });
  return {
    ...filesOf(
      'own',
      node,
      networks.map(({ ip }) => ip),
    ),
    ...filesOf(
      'other',
      otherNode(config, node),
      networks.map(({ base }) => endOf(config, node, base)),
    ),
  };
};

/** The DNS may still point there, which nothing on the nodes shows. So the admin has to allow it. */
export const endOfNameServers = ({ config, observed }: Pick<Planned, 'config' | 'observed'>): readonly Step[] => {
  const [service] = config.services;
  if (service === undefined || delegationOf(config) !== undefined) return [];
  const says = 'its name servers end. Visitors find it only if its names in the DNS no longer point to them';
  return [...observed]
    .filter(([, { elements }]) => elements.has(`file ${folder}/own.zone`))
    .map(([node]) => ({
      ...{ id: `${node}/end of the name servers`, node, wave: 'clean-up', title: 'stop the name server' },
      action: { kind: 'run', commands: [script('systemctl stop "$1" || [ $? = 5 ]', nameUnits.own)] },
      serviceImpact: { of: { service: service.name }, effect: 'stops', says },
      backupTargets: [{ kind: 'unit', unit: nameUnits.own }],
      origin: service.address.place,
    }));
};

const unitText = (which: string, named: NodeConfig): string => `# Made by relais. See docs/two-places.md
[Unit]
Description=Name server that sends visitors to ${named.name}
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=/usr/sbin/nsd -d -c ${folder}/${which}.conf
Restart=always
RestartSec=1
Nice=-10
DynamicUser=yes
AmbientCapabilities=CAP_NET_BIND_SERVICE
CapabilityBoundingSet=CAP_NET_BIND_SERVICE

[Install]
WantedBy=multi-user.target
`;

/** nsd.conf(5). With the default sizes for rate limiting and zone transfers, each of the two servers takes 80 MB. */
const withoutState = `  rrl-size: 16384
  xfrd-tcp-max: 1
  xfrd-tcp-pipeline: 1
  username: ""
  pidfile: ""
  xfrdfile: ""
  zonelistfile: ""
  xfrdir: /tmp
remote-control:
  control-enable: no
`;

/** Never on all addresses: an answer by UDP would then have the wrong sender. */
const serverText = (addresses: readonly string[], more: string, name: string, zoneFile: string): string => `server:
${addresses.map((ip) => `  ip-address: ${ip}\n`).join('')}  ip-freebind: yes
  hide-version: yes
${more}zone:
  name: ${name}
  zonefile: ${zoneFile}
`;

export const zoneText = ({ name, nodes, sites }: Delegation, named: NodeConfig, ttl: number): string => {
  const names = new Set([name, ...siteNamesOf({ sites }).filter((site) => isWithin(site, name))]);
  const lines = [
    `${name}. 3600 SOA ${nameServerOf(name, named.name)}. hostmaster.${parentOf(name)}. 1 3600 600 604800 60`,
    ...nodes.map(({ node }) => `${name}. 3600 NS ${nameServerOf(name, node)}.`),
    ...[...names]
      .flatMap((each) => addressRecords(each, doorOfNode(named).addresses))
      .map((record) => `${record.name}. ${ttl} ${record.type} ${record.value}`),
  ];
  return `${lines.join('\n')}\n`;
};

const plainZone = '/etc/nsd/site.zone';

/** The kept node answers for the name with Debian's own unit, until the admin has removed the delegation. */
export const plainNameServer: readonly PlainFile[] = [
  {
    ...{ kind: 'derived', path: plainZone, mode: 0o644, from: [`${folder}/own.zone`] },
    derive: (text) => {
      const own = / SOA (\S+)/.exec(text)?.[1];
      const lines = text.split('\n').filter((line) => !line.includes(' NS ') || line.endsWith(` NS ${own}`));
      return own === undefined ? undefined : lines.join('\n');
    },
  },
  {
    ...{ kind: 'derived', path: '/etc/nsd/nsd.conf.d/site.conf', mode: 0o644, from: [settingsFile] },
    derive: (text) => {
      if (text === '') return undefined;
      const { families, name } = JSON.parse(text) as IngressSettings;
      const addresses = families.flatMap(({ doors }) => doors);
      return `${plainHead}${serverText(addresses, '', name ?? '', plainZone)}`;
    },
  },
];
