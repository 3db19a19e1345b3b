/** One program hands a service over to another node, whoever moves its address. See docs/decisions/hand-over.md. */
import { programText } from '../../command/program-text.ts';
import { pythonPackage } from '../../command/python-package.ts';
import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { runsOnce, serverId, serverOf } from '../../config/servers.ts';
import { order } from '../../formats/cib/build.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { visitorsWaitProgram } from '../address/hold-visitors.ts';
import { assistants, emptyInventory, type Inventory } from '../lifecycle.ts';
import { programFiles } from '../programs.ts';
import type { Subject } from '../subject.ts';
import { planGates } from './gates.ts';
import { hasParts, type Part, planParts } from './parts.ts';

const programs = {
  'while-visitors-wait': visitorsWaitProgram,
  ...pythonPackage(import.meta.url, './node/relais_handover'),
  move: programText(import.meta.url, './node/move.py'),
};

export const handOver: Subject = {
  name: 'hand-over',
  title: '[the hand-over](daily-work.md#what-happens-in-a-move)',
  packages: ({ services }) => (services.some(hasParts) ? ['nftables', 'perl', 'python3'] : []),
  elements: (config, node, _, { parts }) => {
    const ofServices = config.services.filter(hasParts).flatMap((service) => elementsOf(service, node, parts));
    // The address agent calls the program as soon as it finds the file of its address.
    return ofServices.length === 0 ? [] : [...programFiles(config, node, programs), ...ofServices];
  },
  constraints: (config) => liveMovesFirst(config),
  inventory: (config) => inventoryOf(config),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status: 'nothing',
};

const elementsOf = (service: ServiceConfig, { name: node }: NodeConfig, all: readonly Part[]): readonly Element[] => {
  const [origin, unit] = [service.place, unitOf(service)];
  const file = (path: string, content: string): FileElement => {
    return { kind: 'file', node, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin };
  };
  const parts = planParts(service, all).map((part) => `  ${JSON.stringify(part)}`);
  const gates = JSON.stringify(planGates(service, all) ?? null);
  const plan = `{"service": ${JSON.stringify(service.name)}, "parts": [\n${parts.join(',\n')}\n], "gates": ${gates}}\n`;
  const announcement: readonly Element[] = [
    file(`/etc/systemd/system/${unit}`, unitText(service)),
    { kind: 'unit', node, unit, enabled: true, active: true, origin },
  ];
  // An apply removes them in this order.
  return [...(isAnnounced(service) ? announcement : []), file(`/etc/relais/moves/${service.address.ip}.json`, plan)];
};

const unitOf = ({ name }: ServiceConfig): string => `relais-move-${name}.service`;

/**
 * Only a live move has two nodes at work. If the old one is lost meanwhile, the action of the new one fails. An address without a server would be banned
 * from the last node for that, so it is released before the new node begins.
 */
const isAnnounced = (service: ServiceConfig): boolean => {
  const server = serverOf(service);
  return server !== undefined && !runsOnce(server);
};

/** A rollback stops it before it removes any program. Where Pacemaker starts later, the probe of the address agent finds its folder. */
const unitText = (service: ServiceConfig): string => {
  const name = `relais-move-${addressId(service)}`;
  const attribute = (change: string): string =>
    `-/bin/sh -c '! pidof -q pacemaker-attrd || attrd_updater --private --name ${name} ${change}'`;
  return `# Made by relais: other nodes release everything before they send ${service.name} to a node without this attribute.
[Unit]
Description=Announces that this node takes ${service.name} over part by part
Before=pacemaker.service

[Service]
Type=oneshot
RemainAfterExit=yes
RuntimeDirectory=${name}
ExecStart=${attribute('--update 1')}
ExecStop=${attribute('--delete')}

[Install]
WantedBy=multi-user.target
`;
};

/**
 * A program with its own address stops before that moves. Pacemaker then plans again, but only after all running actions. So its visitors would wait
 * for the whole hand-over of another service.
 */
const liveMovesFirst = ({ services }: ClusterConfig): readonly Constraint[] => {
  const servers = services.flatMap((service) => serverOf(service) ?? []);
  const stopping = [...new Set(servers.filter(runsOnce).map(serverId))];
  const live = services.filter((service) => hasParts(service) && isAnnounced(service)).map(addressId);
  const how = { firstAction: 'start', thenAction: 'stop', orderKind: 'Optional', symmetrical: 'false' } as const;
  return live.flatMap((first) =>
    stopping.map((thenRsc) => order({ ...how, id: `${thenRsc}-serves-until-${first}-arrives`, first, thenRsc })),
  );
};

const inventoryOf = (config: ClusterConfig): Inventory => {
  const services = config.services.filter(hasParts);
  return {
    ...emptyInventory,
    units: assistants(...services.filter(isAnnounced).map(unitOf)),
    logs: services.map(({ name }) => ({ of: `${name}:hand-over`, units: [], identifiers: ['relais-move'], files: [] })),
  };
};
