/** Finds the line of the file that requires an object of the configuration. */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { serverClone, serverId, serversOf } from '../config/servers.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import type { Item } from '../formats/cib/codec/codec.ts';
import { type CibObject, topObjects } from '../formats/cib/edit/edit-cib.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import type { PlaceOf } from '../formats/cib/version/rewrite.ts';

/** For a top-level object, returns its own line in the file, or the line of its service. */
export const topOrigin = (config: ClusterConfig, object: CibObject): Place =>
  config.pacemaker?.placeOf(object) ??
  serverPlace(config, object) ??
  serviceOf(config, object)?.place ??
  config.services[0]?.place ??
  config.place;

/** Returns the line of the first service that uses a server. */
const serverPlace = (config: ClusterConfig, { id }: CibObject): Place | undefined =>
  serversOf(config).find((server) => id === serverId(server) || id === serverClone(server))?.services[0]?.server?.place;

/** Finds the service with the longest matching name: `web-2-ip` belongs to `web-2`, not to `web`. */
const serviceOf = ({ services }: ClusterConfig, { id }: CibObject) =>
  services
    .filter(({ name }) => id?.startsWith(`${name}-`))
    .toSorted((one, other) => other.name.length - one.name.length)[0];

export interface Origins {
  readonly ofItem: PlaceOf;
  /** Returns the line for an object or value with that ID, or for the cluster property with that name. Undefined if it is not from the file. */
  readonly ofId: (id: string) => Place | undefined;
}

/** @param configuration the desired configuration as it was read, because copies of its objects have only their IDs. */
export const originsOf = (config: ClusterConfig, configuration: Configuration): Origins => {
  const items = new Map<object, Place>();
  const ids = new Map<string, Place>();
  /** An object without its own line has the line of its parent. */
  const walk = (value: unknown, around: Place): void => {
    if (Array.isArray(value)) for (const each of value) walk(each, around);
    if (!isItem(value)) return;
    const place = config.pacemaker?.placeOf(value) ?? around;
    items.set(value, place);
    const { id } = value as { readonly id?: string };
    if (id !== undefined && !isReference(value) && !ids.has(id)) ids.set(id, place);
    for (const [field, held] of Object.entries(value)) {
      if (field !== 'source' && field !== 'others' && field !== 'extra' && field !== 'sections') walk(held, place);
    }
  };
  for (const object of topObjects(configuration)) walk(object, topOrigin(config, object));
  for (const field of ['crmConfig', 'rscDefaults', 'opDefaults', 'nodes'] as const)
    walk(configuration[field], config.place);
  for (const pair of configuration.crmConfig.flatMap(({ pairs }) => pairs)) {
    const place = items.get(pair);
    if (pair.name !== undefined && place !== undefined && !ids.has(pair.name)) ids.set(pair.name, place);
  }
  return { ofItem: (item) => items.get(item), ofId: (id) => ids.get(id) };
};

const isItem = (value: unknown): value is Item => typeof value === 'object' && value !== null && 'kind' in value;

/** Whether its ID is a reference to another object. */
const isReference = ({ kind }: Item): boolean =>
  kind === 'resource-ref' || kind === 'obj-ref' || kind === 'acl-role-ref';
