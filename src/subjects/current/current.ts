/** Each node knows whether it has all files, sessions, Valkey's data and the record of jobs. src/node/relais/current/rule.py has the rule. */
import { script } from '../../command/command.ts';
import { entryPoint } from '../../command/node-package.ts';
import { addressesOf, type ClusterConfig, type NodeConfig, type ServiceConfig } from '../../config/cluster-config.ts';
import type { CurrentSettings } from '../../contracts/current.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import { programFiles } from '../programs.ts';
import { phpPlace } from '../sessions/php-place.ts';
import { sessionsUnit } from '../sessions/session-names.ts';
import type { Subject } from '../subject.ts';
import { stackValkeysOf } from '../valkey/of-stacks.ts';
import { beforeMove } from './before-move.ts';
import { behind } from './findings.ts';
import { marksFolder } from './marks.ts';
import { currentProgram, currentUnit, keysFolder, placeOf, storeAddress, storePort } from './names.ts';
import { status } from './status.ts';
import { keyOn, newKeys, storeChanges, storePart } from './store.ts';

/** It stops between Pacemaker and Corosync: the last hand-over may be what makes another node current. */
const unitText = `# Made by relais: see docs/uploads.md
[Unit]
Description=Knows whether this node has all files, sessions and runs of jobs
After=corosync.service ${sessionsUnit}
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${currentProgram} watch
# After a rollback, nothing would remove the mark.
ExecStopPost=/bin/sh -c '[ "$$(systemctl is-enabled %n)" != disabled ] || { rm -f ${marksFolder}/files; nft delete table inet relais_behind 2>/dev/null; true; }'
RuntimeDirectory=relais-current
StateDirectory=relais
Restart=always
RestartSec=0.5
CPUWeight=1000

[Install]
WantedBy=multi-user.target
`;

const atBootText = `# Made by relais: another node may have gone on while this one was off. ${currentUnit} removes the mark.
d ${marksFolder} 0755 root root -
f! ${marksFolder}/files 0644 root root - boot
`;

const needsRules = ({ server, sync = [], mirrored, valkey }: ServiceConfig): boolean =>
  (server?.sites ?? []).length === 0 && (sync.length > 0 || mirrored !== undefined || valkey !== undefined);

const settingsOf = (config: ClusterConfig, node: string): string => {
  const { nodes, services } = config;
  const address = storeAddress(config);
  const settings: CurrentSettings = {
    node,
    nodes: nodes.map(({ name }) => name),
    addresses: services.map((service) => service.address.ip),
    withoutWebServer: services.filter(needsRules).flatMap((service) => addressesOf(service).map(({ ip }) => ip)),
    keys: keysFolder(config),
    arbiter: address === undefined ? null : { address, port: storePort(config) },
    hasFiles: services.some(({ sync = [] }) => sync.length > 0),
    hasSessions: phpPlace(config) !== undefined,
    hasValkey: services.some(({ valkey }) => valkey !== undefined),
    hasStackValkeys: stackValkeysOf(config).length > 0,
    servicesWithJobs: services.flatMap(({ name, jobs = [] }) => (jobs.length > 0 ? [name] : [])),
  };
  return `${JSON.stringify(settings, undefined, 2)}\n`;
};

const elements = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const origin = placeOf(config);
  if (origin === undefined) return [];
  const file = (path: string, content: string): FileElement => {
    return { kind: 'file', node: node.name, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    keyOn(config, node.name, origin),
    ...programFiles(config, node, { current: entryPoint('current.service') }),
    file('/etc/relais/current.json', settingsOf(config, node.name)),
    file('/etc/tmpfiles.d/relais-current.conf', atBootText),
    file(`/etc/systemd/system/${currentUnit}`, unitText),
    { kind: 'unit', node: node.name, unit: currentUnit, enabled: true, active: true, origin },
  ];
};

export const current: Subject = {
  name: 'current',
  title: '[the record of current nodes](uploads.md#a-node-that-is-behind)',
  packages: (config) => (placeOf(config) === undefined ? [] : ['openssl', 'python3']),
  elements,
  arbiter: storePart,
  changes: storeChanges,
  inventory: (config) => ({
    ...emptyInventory,
    units: placeOf(config) === undefined ? [] : assistants(currentUnit),
    secrets: [{ what: 'its key', path: keysFolder(config) }],
  }),
  beforeMove,
  recovery: {
    code: behind,
    choose: (config) =>
      placeOf(config) === undefined ? [] : [script('[ ! -x "$1" ] || exec "$1" choose', currentProgram)],
  },
  newKeys,
  standalone: 'ends',
  status,
};
