/** Where the record of current nodes is kept, and which files need one. */
import { createHash } from 'node:crypto';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { phpPlace } from '../sessions/php-place.ts';
import { stackValkeysOf } from '../valkey/of-stacks.ts';

type Named = Pick<ClusterConfig, 'cluster'>;

export const currentProgram = '/usr/local/lib/relais/current';
export const currentUnit = 'relais-current.service';

export const keysFolder = ({ cluster }: Named): string => `/etc/relais/current/${cluster}`;
export const storeUnit = ({ cluster }: Named): string => `relais-current-${cluster}.service`;

/** An arbiter may serve several clusters. The Valkeys of stacks have the ports below these. */
export const storePort = ({ cluster }: Named): number =>
  31_000 + (createHash('sha256').update(cluster).digest().readUInt16BE() % 1000);

/** Undefined if a node can't be behind in anything but a database. */
export const placeOf = (config: ClusterConfig): Place | undefined => {
  if (config.nodes.length < 2) return undefined;
  const service = config.services.find(
    ({ sync = [], mirrored = [], jobs = [], valkey }) =>
      sync.length + mirrored.length + jobs.length > 0 || valkey !== undefined,
  );
  return service?.place ?? phpPlace(config) ?? stackValkeysOf(config)[0]?.place;
};

/** Undefined if the nodes keep the record among themselves. */
export const storeAddress = (config: ClusterConfig): string | undefined =>
  placeOf(config) === undefined || config.arbiter?.ssh === undefined ? undefined : config.arbiter.address;
