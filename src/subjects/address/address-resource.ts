/** The resource of a service address. It runs on a node where the server answers, if possible on the preferred one. */

import { addressId } from '../../config/address-id.ts';
import { onceBehind, serversOfEach, stacksBehind, usedBackends } from '../../config/backends.ts';
import type { BackendConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { hasParts } from '../../config/served.ts';
import { readyAttribute, runsOnce, type Server, serverClone, serverId, serverOf } from '../../config/servers.ts';
import { colocation, location, order, primitive, xmlId } from '../../formats/cib/build.ts';
import type { Expression } from '../../formats/cib/model/attributes.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import { routedPart } from '../provider/provider-resource.ts';

/** Higher than the stickiness of 1, so that the address moves back when its preferred node works again. */
const preferScore = '100';

/**
 * Higher than any preference. It is a bonus for nodes that answer, not a penalty for the others: Pacemaker runs nothing on a node with a sum below
 * zero, and if no node answers well, visitors should at least get the error page.
 */
const wellScore = '1000';

/** Higher than any preference. Lower than that of the web server, because some sites may not need the program. */
export const programScore = '400';

export const addressResource = (service: ServiceConfig): Resource => {
  const server = serverOf(service);
  // A server that runs only with the address must stop before the address leaves.
  const isFollowed = server !== undefined && runsOnce(server);
  const { agent, params, operations } = service.address.provider === undefined ? ownPart(service) : routedPart(service);
  return primitive({
    id: addressId(service),
    agent,
    params,
    // Live: the next node answers before this one stops answering.
    // If two nodes have the address after a split, only the wrong one stops. With `stop_start`, Pacemaker's default, both would stop first.
    // A start may fail once because the interface has no route yet. Without failure-timeout, the node would never be used again.
    meta: {
      ...{ 'allow-migrate': isFollowed ? 'false' : 'true', 'multiple-active': 'stop_unexpected' },
      'failure-timeout': '60s',
      // Its monitor fails if the visitors' interface has no link. With a server, the node attribute moves the address away live.
      ...(server === undefined ? { 'migration-threshold': '1' } : {}),
    },
    operations,
  });
};

/** An address that moves by ARP. */
const ownPart = (service: ServiceConfig): ReturnType<typeof routedPart> => {
  const { ip, prefix, nic } = service.address;
  return {
    agent: 'ocf:relais:address',
    params: {
      ip,
      cidr_netmask: String(prefix),
      ...(nic === undefined ? {} : { nic }),
      ...(service.moreAddresses.length === 0 ? {} : { more: moreParameter(service) }),
    },
    operations: [
      { name: 'monitor', interval: '2s', timeout: '20s' },
      ...(hasParts(service) ? handOverOperations : ownOperations),
    ],
  };
};

const ownOperations = ['start', 'stop'].map((name) => ({ name, interval: '0s', timeout: '20s' }));

/** The steps of a hand-over share this limit: src/node/relais/hand_over/steps.py. */
const handOverOperations = ['start', 'stop', 'migrate_to', 'migrate_from'].map((name) => ({
  ...{ name, interval: '0s', timeout: '300s' },
}));

const hasFiles = ({ sync = [] }: Pick<ServiceConfig, 'sync'>): boolean => sync.length > 0;

/** The node attribute that is 1 if the node has all files of the service. The program `hand-over` sets it. */
const filesAttribute = ({ name }: Pick<ServiceConfig, 'name'>): string => `files-complete-${name}`;

/** The same for a mirrored volume. src/node/relais/volume/watch.py sets it. */
export const volumeAttribute = (name: string): string => `volume-complete-${name}`;

/**
 * The further addresses, as the address agent reads them: see src/subjects/address/address.sh. They are in the same resource, so that all move together. Only
 * the first one decides: if another one is not available, the agent tries again every 2 s. As a failure of the resource, that would stop the first one, too.
 */
const moreParameter = ({ moreAddresses }: Pick<ServiceConfig, 'moreAddresses'>): string =>
  moreAddresses.map(({ ip, prefix, nic }) => [ip, prefix, ...(nic === undefined ? [] : [nic])].join('/')).join(' ');

/** @param backends programs without an address, which its sites may need. */
export const addressConstraints = (
  service: ServiceConfig,
  backends: readonly BackendConfig[] = [],
): readonly Constraint[] => {
  const id = addressId(service);
  const { name, prefer } = service;
  const server = serverOf(service);
  // The address moves back only when the returned node has everything that was written during that time.
  const volumes = (service.mirrored ?? []).map((each) => volumeAttribute(each.name));
  const attributes = [...(hasFiles(service) ? [filesAttribute(service)] : []), ...volumes];
  const complete = Object.fromEntries(attributes.map((each) => [each, '1']));
  const home = (answers: Readonly<Record<string, string>>): readonly Constraint[] => {
    if (prefer === undefined) return [];
    const constraint = `${name}-prefers-${prefer}`;
    const needs = { ...answers, ...complete };
    if (Object.keys(needs).length === 0)
      return [location({ id: constraint, rsc: id, node: prefer, score: preferScore })];
    return [ruledLocation(constraint, id, preferScore, { '#uname': prefer, ...needs })];
  };
  if (server !== undefined && runsOnce(server)) {
    return [
      ...home({}),
      colocation({ id: `${serverId(server)}-with-${id}`, rsc: serverId(server), withRsc: id, score: 'INFINITY' }),
      // The address starts first, so that visitors get an error at once while the program still starts, instead of waiting.
      order({ id: `${serverId(server)}-after-${id}`, first: id, thenRsc: serverId(server) }),
    ];
  }
  if (server === undefined) return home({});
  const { used, perhapsUsed } = programsBehind(service, backends);
  const answers = Object.fromEntries([server, ...used].map((each) => [readyAttribute(each), '1']));
  return [
    // A returned node gets the address only when its server answers.
    ...home(answers),
    ruledLocation(`${name}-ip-where-${serverId(server)}-answers`, id, wellScore, answers),
    ...perhapsUsed.map((each) =>
      ruledLocation(`${name}-ip-where-${serverId(each)}-answers`, id, programScore, { [readyAttribute(each)]: '1' }),
    ),
    colocation({ id: `${name}-ip-with-${serverId(server)}`, rsc: id, withRsc: serverClone(server), score: 'INFINITY' }),
    ...stopsLast(id, server, { left: `${name}-ip-leaves-first`, arrived: `${name}-ip-arrives-first` }),
    ...[...used, ...perhapsUsed, ...stacksBehind(service, backends)].flatMap((each) =>
      stopsLast(id, each, {
        left: `${name}-ip-leaves-before-${serverId(each)}`,
        arrived: `${name}-ip-arrives-before-${serverId(each)}`,
      }),
    ),
    ...onceConstraints(service, backends),
  ];
};

const programsBehind = (service: ServiceConfig, backends: readonly BackendConfig[]) => {
  const used = usedBackends(service, backends).filter((each) => !runsOnce(each));
  const perhapsUsed = backendsOfOwnSites(service, backends).filter(
    (backend) => !runsOnce(backend) && !used.some(({ unit }) => unit === backend.unit),
  );
  return { used, perhapsUsed };
};

/** The node attributes that an apply sets to `leaving` before it restarts a program of this address: restart-servers.sh. */
export const leavingAttributes = (service: ServiceConfig, backends: readonly BackendConfig[]): readonly string[] => {
  const server = serverOf(service);
  if (server === undefined || runsOnce(server)) return [];
  const { used, perhapsUsed } = programsBehind(service, backends);
  // A web server is only reloaded.
  return [server, ...used, ...perhapsUsed].filter(({ kind }) => kind.unit === '').map(readyAttribute);
};

/** The server stops after the address has left, and after a live move also after it has arrived. Nothing waits for its start. */
const stopsLast = (
  address: string,
  server: Server,
  ids: { readonly left: string; readonly arrived: string },
): readonly Constraint[] => {
  const stops = {
    ...{ first: address, orderKind: 'Optional', symmetrical: 'false' },
    ...{ thenRsc: serverClone(server), thenAction: 'stop' },
  } as const;
  return [
    order({ id: ids.left, firstAction: 'stop', ...stops }),
    order({ id: ids.arrived, firstAction: 'start', ...stops }),
  ];
};

/** The admin's own configuration of a site may proxy to any program of the file that answers requests. */
const backendsOfOwnSites = ({ server }: ServiceConfig, backends: readonly BackendConfig[]): readonly Server[] =>
  server?.sites.some(({ conf }) => conf !== undefined) === true
    ? serversOfEach(backends.filter(({ server: { expect, ports } }) => expect !== undefined || ports.length > 0))
    : [];

/** @param attributes node attributes that must all have these values. */
export const ruledLocation = (
  id: string,
  rsc: string,
  score: string,
  attributes: Readonly<Record<string, string>>,
): Constraint => {
  const ruleId = xmlId(id, 'rule');
  const conditions = Object.entries(attributes).map(([attribute, value], index): Expression => {
    return {
      kind: 'expression',
      id: xmlId(ruleId, 'expression', String(index + 1)),
      attribute,
      operation: 'eq',
      value,
    };
  });
  return location({ id, rsc, rules: [{ kind: 'rule', id: ruleId, score, booleanOp: 'and', conditions }] });
};

/**
 * The hand-over ends the program, because only it can let the visitors wait first. So Pacemaker's own stop comes after that of the address, and not before
 * it, as a symmetrical order would have it. Pacemaker ignores an optional order after the stop of a live move.
 */
const onceConstraints = (service: ServiceConfig, backends: readonly BackendConfig[]): readonly Constraint[] =>
  serversOfEach(onceBehind(service, backends)).flatMap((server) => {
    const [id, address] = [serverId(server), addressId(service)];
    const after = { first: address, thenRsc: id, symmetrical: 'false' } as const;
    return [
      colocation({ id: `${id}-with-${address}`, rsc: id, withRsc: address, score: 'INFINITY' }),
      order({ ...after, id: `${id}-after-${address}` }),
      order({
        ...after,
        id: `${id}-stops-after-${address}`,
        orderKind: 'Serialize',
        firstAction: 'stop',
        thenAction: 'stop',
      }),
    ];
  });
