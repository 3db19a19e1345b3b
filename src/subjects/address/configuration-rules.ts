/** Rules about addresses of resources, and about the servers behind them. */
import {
  type ConfigurationRule,
  type HeldPrimitive,
  holdsAddress,
  paramOf,
  primitivesIn,
} from '../../config/configuration-rules/configuration-rule.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Primitive } from '../../formats/cib/model/resources.ts';
import { parseIp } from '../../net/ip.ts';

/** Two resources, or a resource and a node, must not have the same address. */
export const addressTwice: ConfigurationRule = ({ configuration, placeOf }, draft) => {
  const holders = new Map<string, string>([
    ...draft.nodes.flatMap(({ name, address }): [string, string][] =>
      address === undefined ? [] : [[address.text, `the node ${name}`]],
    ),
    ...draft.services.flatMap(({ name, addresses }) =>
      addresses.map(({ text }): [string, string] => [text.split('/')[0] ?? '', `the service ${name}`]),
    ),
  ]);
  const found: Diagnostic[] = [];
  for (const { primitive } of primitivesIn(configuration)) {
    const pair = holdsAddress(primitive) ? paramOf(primitive, 'ip') : undefined;
    if (pair?.value === undefined) continue;
    const other = holders.get(pair.value);
    holders.set(pair.value, primitive.id ?? '');
    if (other === undefined) continue;
    found.push(
      warning('pacemaker/address-twice', {
        place: placeOf(pair),
        message: `${primitive.id} and ${other} have the same address ${pair.value}.`,
        remedy: 'Use a different address for each.',
      }),
    );
  }
  return found;
};

/** Parameters with the URL at which agents check their own server. */
const urls = ['statusurl', 'status10url', 'url', 'status_url'];

/** An agent must not check an address that no node and no resource of the cluster has. */
export const addressNobodyHolds: ConfigurationRule = ({ configuration, placeOf }, draft) => {
  const primitives = primitivesIn(configuration).map(({ primitive }) => primitive);
  const ips = primitives.flatMap((primitive) =>
    holdsAddress(primitive) ? (paramOf(primitive, 'ip')?.value ?? []) : [],
  );
  const services = draft.services.flatMap(({ addresses }) => addresses.map(({ text }) => text.split('/')[0] ?? ''));
  const nodes = draft.nodes.flatMap(({ address, links = [] }) => [...(address ? [address] : []), ...links]);
  const held = new Set([...ips, ...services, ...nodes.map(({ text }) => text)].map(canonical));
  return primitives.flatMap((primitive) =>
    urls.flatMap((name) => {
      const pair = paramOf(primitive, name);
      const address = hostOf(pair?.value);
      if (pair === undefined || address === undefined || isLoopback(address) || held.has(canonical(address))) return [];
      return [
        warning('pacemaker/address-nobody-holds', {
          place: placeOf(pair),
          message: `${nameOf(primitive)} checks its server at ${address}, but no node and no resource of this cluster has this address.`,
          remedy: `Use the address of the machine itself: http://127.0.0.1/server-status${ips.length === 0 ? '' : `; or a service address: ${ips.join(', ')}`}.`,
        }),
      ];
    }),
  );
};

const nameOf = ({ id = '' }: Primitive): string => id;

/** Returns the address in a URL. Names are ignored, because they may belong to any machine. */
const hostOf = (url: string | undefined): string | undefined => {
  const host = /^[a-z]+:\/\/(?:[^/@]*@)?(?:\[([^\]/]+)\]|([^/:]+))/i.exec(url ?? '');
  const literal = host?.[1] ?? host?.[2];
  return literal !== undefined && parseIp(literal) !== undefined ? literal : undefined;
};

const isLoopback = (address: string): boolean => parseIp(address)?.range() === 'loopback';

const canonical = (address: string): string => address.toLowerCase();

/** Agents of servers that clients reach through an address. */
const servers =
  /^(apache2?|nginx|httpd|haproxy|tomcat|varnish|squid|lighttpd|vsftpd|named|nfsserver|pgsql|mysql|mariadb)$/;

/** Without a constraint, a server may run on another node than its address. */
export const serverWithoutAddress: ConfigurationRule = ({ configuration, placeOf }, draft) => {
  const all = primitivesIn(configuration);
  const held = all.filter(({ primitive, within }) => holdsAddress(primitive) && runsOnce(within));
  // The address of a service without sites belongs to a server under resources.
  const ofServices = draft.services.flatMap(({ name, sites }) => (sites.length === 0 ? [`${name}-ip`] : []));
  const addresses = [...held.flatMap(({ primitive: { id } }) => id ?? []), ...ofServices];
  const [first] = addresses;
  if (first === undefined) return [];
  const tied = tiedTo([...held.flatMap(idsOf), ...ofServices], configuration);
  return all.flatMap((each) => {
    const { primitive, within } = each;
    if (!servers.test(primitive.type ?? '') || !runsOnce(within) || idsOf(each).some((id) => tied.has(id))) return [];
    const colocation = `colocation: { ${primitive.id}-with-${first}: { rsc: ${primitive.id}, with-rsc: ${first}, score: INFINITY } }`;
    return [
      warning('pacemaker/server-without-address', {
        place: placeOf(primitive),
        message: `No constraint keeps ${primitive.id} on the node with ${addresses.join(' or ')}. Pacemaker may start them on different nodes.`,
        remedy: ofServices.includes(first)
          ? `Keep them together. Add under constraints: ${colocation}`
          : `Put them into a group, with the address first: group: [${first}, ${primitive.id}]. Or add a colocation.`,
      }),
    ];
  });
};

/** An address in a clone would be on every node. On the loopback interface this is intended, as behind a load balancer. */
export const addressEverywhere: ConfigurationRule = ({ configuration, placeOf }) =>
  primitivesIn(configuration).flatMap(({ primitive, within }) => {
    const clone = within.find(({ kind }) => kind === 'clone');
    const isMeant = paramOf(primitive, 'nic')?.value === 'lo' || paramOf(primitive, 'clusterip_hash') !== undefined;
    if (!holdsAddress(primitive) || clone === undefined || isMeant) return [];
    const ip = paramOf(primitive, 'ip')?.value ?? 'its address';
    return [
      warning('pacemaker/address-everywhere', {
        place: placeOf(clone),
        message: `${clone.id} starts ${ip} on every node at the same time, so visitors reach a random node.`,
        remedy: `Remove ${primitive.id} from ${clone.id}. An address must be on only one node.`,
      }),
    ];
  });

/** An address that starts after a promotion may be on another node than the promoted one. Clients then reach a node that accepts no writes. */
export const addressApart: ConfigurationRule = ({ configuration, placeOf }) => {
  const { constraints } = configuration;
  const addresses = primitivesIn(configuration).filter(
    ({ primitive, within }) => holdsAddress(primitive) && runsOnce(within),
  );
  return constraints.flatMap((constraint) => {
    if (constraint.kind !== 'order' || constraint.firstAction !== 'promote') return [];
    const { first = '', thenRsc = '' } = constraint;
    const held = addresses.find((each) => idsOf(each).includes(thenRsc));
    if (held === undefined) return [];
    const isWithPromoted = constraints.some(
      (each) =>
        each.kind === 'colocation' &&
        ((each.withRsc === first && /^(promoted|master)$/i.test(each.withRscRole ?? '')) ||
          each.sets.some(
            ({ role, resources }) =>
              /^(promoted|master)$/i.test(role ?? '') && resources.some(({ id }) => id === first),
          )),
    );
    if (isWithPromoted && tiedTo(idsOf(held), configuration).has(first)) return [];
    const colocation = `colocation: { ${thenRsc}-with-${first}: { rsc: ${thenRsc}, with-rsc: ${first}, with-rsc-role: Promoted, score: INFINITY } }`;
    return [
      warning('pacemaker/address-apart', {
        place: placeOf(constraint),
        message: `${thenRsc} starts after ${first} is promoted, but possibly on another node. Clients then reach a copy that accepts no writes.`,
        remedy: `Keep them on the same node. Add under constraints: ${colocation}`,
      }),
    ];
  });
};

/** A clone runs on every node, so it needs no colocation. */
const runsOnce = (within: HeldPrimitive['within']): boolean =>
  within.every(({ kind }) => kind !== 'clone' && kind !== 'bundle');

/** Returns its own ID and those of its groups and clones. */
const idsOf = ({ primitive, within }: HeldPrimitive): readonly string[] =>
  [primitive, ...within].flatMap(({ id }) => id ?? []);

/** Returns everything that colocations keep with one of them, directly or through others. */
const tiedTo = (ids: readonly string[], { constraints }: Configuration): ReadonlySet<string> => {
  const pairs = constraints.flatMap((constraint): readonly (readonly string[])[] => {
    if (constraint.kind !== 'colocation' || constraint.score?.startsWith('-') === true) return [];
    const { rsc, withRsc, sets } = constraint;
    return [
      [rsc, withRsc, ...sets.flatMap(({ resources }) => resources.map(({ id }) => id))].flatMap((id) => id ?? []),
    ];
  });
  const tied = new Set(ids);
  for (let size = 0; size !== tied.size;) {
    size = tied.size;
    for (const pair of pairs) if (pair.some((id) => tied.has(id))) for (const id of pair) tied.add(id);
  }
  return tied;
};
