/** Finds the resources of each service, also of services that are no longer in the file. */

import { addressId, isAddressAgent } from '../../config/address-id.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { runsOnce, serverId, serverOf } from '../../config/servers.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Clone, Primitive, Resource } from '../../formats/cib/model/resources.ts';

export interface ServiceParts {
  readonly name: string;
  /** The ID of the address resource. */
  readonly address: string;
  /** Its present IP addresses. Empty if it does not exist. */
  readonly ipsBefore: readonly string[];
  readonly ipsAfter: readonly string[];
  /** IDs of the primitives of its server, if relais manages one. */
  readonly serving: readonly string[];
  readonly inFile: 'yes' | 'no';
}

export const serviceParts = (
  config: ClusterConfig,
  live: Configuration | undefined,
  next: Configuration,
  owned: ReadonlySet<string>,
): readonly ServiceParts[] => {
  const before = primitivesOf(live?.resources ?? []);
  const after = primitivesOf(next.resources);
  const parts = (name: string, inFile: 'yes' | 'no'): ServiceParts => {
    const address = addressId({ name });
    return {
      name,
      address,
      ipsBefore: ipsOf(before.get(address)),
      ipsAfter: ipsOf(after.get(address)),
      serving: [...servingOf(address, inFile === 'yes' ? next : live), ...besideAddress(config, name)],
      inFile,
    };
  };
  const known = config.services.map(({ name }) => name);
  const gone = [...before.keys()]
    .filter((id) => owned.has(id) && isAddressAgent(before.get(id)?.type) && id.endsWith(suffix))
    .map((id) => id.slice(0, -suffix.length))
    .filter((name) => !known.includes(name));
  return [...known.map((name) => parts(name, 'yes')), ...gone.map((name) => parts(name, 'no'))];
};

const suffix = addressId({ name: '' });

/** Reads the parameters of the address agent: see src/subjects/address/address.sh. */
const ipsOf = (primitive: Primitive | undefined): readonly string[] => {
  const pairs = primitive?.instanceAttributes.flatMap((set) => set.pairs) ?? [];
  const param = (name: string): string => pairs.find((pair) => pair.name === name)?.value ?? '';
  return [param('ip'), ...param('more').split(' ')].flatMap((each) => each.split('/')[0] || []);
};

/** Returns the primitives that the address is colocated with. It runs only where they run. */
const servingOf = (address: string, configuration: Configuration | undefined): readonly string[] => {
  const partners = new Set(
    (configuration?.constraints ?? []).flatMap((each) =>
      each.kind === 'colocation' && each.rsc === address && each.withRsc !== undefined ? [each.withRsc] : [],
    ),
  );
  return (configuration?.resources ?? [])
    .filter(({ id }) => id !== undefined && partners.has(id))
    .flatMap((resource) => [...primitivesOf([resource]).keys()]);
};

/** A program with `once: yes` follows the address, so its colocation is reversed. */
const besideAddress = ({ services }: ClusterConfig, name: string): readonly string[] =>
  services
    .filter((service) => service.name === name)
    .flatMap((service) => serverOf(service) ?? [])
    .filter(runsOnce)
    .map(serverId);

/** Returns all primitives by ID, also those in groups, clones and bundles. */
export const primitivesOf = (resources: readonly Resource[]): ReadonlyMap<string, Primitive> =>
  new Map(resources.flatMap(primitivesIn).flatMap((each) => (each.id === undefined ? [] : [[each.id, each] as const])));

const primitivesIn = (resource: Resource): readonly Primitive[] => {
  switch (resource.kind) {
    case 'primitive':
      return [resource];
    case 'template':
      return [];
    case 'bundle':
      return resource.member === undefined ? [] : [resource.member];
    default:
      return resource.members.flatMap(primitivesIn);
  }
};

/** Returns the IDs of primitives in promotable clones. */
export const promotableIn = ({ resources }: Configuration): ReadonlySet<string> =>
  new Set(
    resources.flatMap((resource) =>
      resource.kind === 'clone' && isPromotable(resource) ? [...primitivesOf(resource.members).keys()] : [],
    ),
  );

const isPromotable = ({ element, metaAttributes }: Clone): boolean =>
  element === 'master' ||
  metaAttributes.some(({ pairs }) => pairs.some(({ name, value }) => name === 'promotable' && value === 'true'));
