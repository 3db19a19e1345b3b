/** One program hands a service over to another node, whoever moves its address. See docs/decisions/hand-over.md. */
import { entryPoint } from '../../command/node-package.ts';
import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { hasParts } from '../../config/served.ts';
import { runsOnce, serverId, serverOf } from '../../config/servers.ts';
import type { Plan } from '../../contracts/move.ts';
import { order } from '../../formats/cib/build.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import type { FileElement } from '../../plan/element.ts';
import { waitModule } from '../address/hold-visitors.ts';
import { emptyInventory, type Inventory } from '../lifecycle.ts';
import { programFiles } from '../programs.ts';
import type { Subject } from '../subject.ts';
import { planGates } from './gates.ts';
import { type Part, planParts } from './parts.ts';

export const handOver: Subject = {
  name: 'hand-over',
  title: '[the hand-over](daily-work.md#what-happens-in-a-move)',
  packages: ({ services }) => (services.some(hasParts) ? ['nftables', 'python3'] : []),
  elements: (config, node, _, { parts }) => {
    const plans = config.services.filter(hasParts).map((service) => planFile(service, node, parts));
    if (plans.length === 0) return [];
    // The address agent calls `move` as soon as that and the plan exist. An earlier `move` can follow a newer plan, but not the other way round.
    return [
      ...programFiles(config, node, { 'while-visitors-wait': entryPoint(waitModule) }),
      ...plans,
      ...programFiles(config, node, { move: entryPoint('hand_over.action') }),
    ];
  },
  constraints: (config) => liveMovesFirst(config),
  inventory: (config) => inventoryOf(config),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status: 'nothing',
};

const planFile = (service: ServiceConfig, { name: node }: NodeConfig, all: readonly Part[]): FileElement => {
  const plan: Plan = {
    service: service.name,
    parts: planParts(service, all),
    gates: planGates(service, all) ?? null,
    ...(isSequential(service) && { isSequential: true }),
  };
  const fields = Object.entries(plan).map(([key, value]) =>
    key === 'parts'
      ? `"parts": [\n${plan.parts.map((part) => `  ${JSON.stringify(part)}`).join(',\n')}\n]`
      : `"${key}": ${JSON.stringify(value)}`,
  );
  const [path, content] = [`/etc/relais/moves/${service.address.ip}.json`, `{${fields.join(', ')}}\n`];
  return { kind: 'file', node, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin: service.place };
};

/**
 * Only a live move has two nodes at work. If the old one is lost meanwhile, the action of the new one fails. An address without a server would be banned
 * from the last node for that, so it is released before the new node begins.
 */
const isSequential = (service: ServiceConfig): boolean => {
  const server = serverOf(service);
  return server === undefined || runsOnce(server);
};

/**
 * A program with its own address stops before that moves. Pacemaker then plans again, but only after all running actions. So its visitors would wait
 * for the whole hand-over of another service.
 */
const liveMovesFirst = ({ services }: ClusterConfig): readonly Constraint[] => {
  const servers = services.flatMap((service) => serverOf(service) ?? []);
  const stopping = [...new Set(servers.filter(runsOnce).map(serverId))];
  const live = services.filter((service) => hasParts(service) && !isSequential(service)).map(addressId);
  const how = { firstAction: 'start', thenAction: 'stop', orderKind: 'Optional', symmetrical: 'false' } as const;
  return live.flatMap((first) =>
    stopping.map((thenRsc) => order({ ...how, id: `${thenRsc}-serves-until-${first}-arrives`, first, thenRsc })),
  );
};

const inventoryOf = (config: ClusterConfig): Inventory => {
  const services = config.services.filter(hasParts);
  return {
    ...emptyInventory,
    logs: services.map(({ name }) => ({ of: `${name}:hand-over`, units: [], identifiers: ['relais-move'], files: [] })),
  };
};
