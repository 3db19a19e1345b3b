/** Finds services and sites that were added to the file or removed from it since the last apply. */

import { addressId } from '../../config/address-id.ts';
import { paramOf } from '../../config/configuration-rules/configuration-rule.ts';
import type { Primitive } from '../../formats/cib/model/resources.ts';
import { primitivesOf } from '../../plan/impact/parts.ts';
import { appliedConfiguration } from '../../plan/record/applied.ts';
import { addressResource } from '../../subjects/address/address-resource.ts';
import type { Observed } from './observed.ts';

export interface Unapplied {
  /** Names of services whose address is missing or different in the cluster. */
  readonly services: ReadonlySet<string>;
  /** Server names of sites that no node has, including those of such services. */
  readonly sites: ReadonlySet<string>;
  /** Ids of applied primitives that are no longer in the file. */
  readonly gone: ReadonlySet<string>;
  /** Server names of applied sites that are no longer in the file. */
  readonly goneSites: ReadonlySet<string>;
}

const nothing: Unapplied = { services: new Set(), sites: new Set(), gone: new Set(), goneSites: new Set() };

/** Returns nothing before the first finished apply, and while one is running. @param wanted ids of the primitives in the file */
export const unapplied = ({ config, answers }: Observed, wanted: ReadonlySet<string>): Unapplied => {
  const reached = [...answers.values()].flatMap((answer) => (answer.kind === 'reached' ? [answer] : []));
  const records = reached.flatMap(({ applied }) => (applied === undefined || applied.cib === '' ? [] : [applied]));
  if (records.length === 0 || reached.some(({ lastApply }) => lastApply?.underWay === 'yes')) return nothing;
  /** Addresses by the id of their primitive. */
  const addresses = new Map(
    // The records of the nodes are usually equal.
    [...new Map(records.map((record) => [record.cib, record])).values()].flatMap((record) =>
      [...primitivesOf(appliedConfiguration(record)?.resources ?? [])].map(
        ([id, primitive]) => [id, addressesIn(primitive)] as const,
      ),
    ),
  );
  const services = config.services.filter((service) => {
    const [wantedAddress] = primitivesOf([addressResource(service)]).values();
    return wantedAddress === undefined || addresses.get(addressId(service)) !== addressesIn(wantedAddress);
  });
  const known = new Set(records.flatMap(({ elements }) => Object.keys(elements)).flatMap(siteOf));
  const named = new Set(
    config.services.flatMap((service) => (service.server?.sites ?? []).map(({ serverName }) => serverName)),
  );
  const sites = config.services
    .flatMap((service) => (service.server?.sites ?? []).map(({ serverName }) => ({ service, serverName })))
    .filter(({ service, serverName }) => services.includes(service) || !known.has(serverName));
  return {
    services: new Set(services.map(({ name }) => name)),
    sites: new Set(sites.map(({ serverName }) => serverName)),
    gone: new Set([...addresses.keys()].filter((id) => !wanted.has(id))),
    goneSites: new Set([...known].filter((name) => !named.has(name))),
  };
};

/** Also for agents of others, which have other parameters. */
const addressesIn = (primitive: Primitive): string =>
  [paramOf(primitive, 'ip')?.value, paramOf(primitive, 'more')?.value ?? ''].join(' ');

/** The server name of an element that is a site's virtual host. */
const siteOf = (element: string): readonly string[] => {
  const name = /^file \/etc\/[^/]+\/sites-available\/relais-([^~]+)\.conf$/.exec(element)?.[1];
  return name === undefined ? [] : [name];
};
