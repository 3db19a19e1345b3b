/** Completes `backups:` with its defaults. */

import type { Risk } from '../../config/accept.ts';
import type { ArbiterConfig, ClusterConfig, OffsiteConfig, PasswordConfig } from '../../config/cluster-config.ts';
import type { PasswordSource } from '../../config/schema/password-source.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { OffsiteContent } from './offsite-schema.ts';
import { arbiterStore, nameOnArbiter, readStore } from './store-address.ts';

export const passwordName = 'backup-password';

export const usualKeepDays = 14;

interface Around {
  readonly cluster: string;
  readonly arbiter: ArbiterConfig | undefined;
  readonly place: Place;
  readonly secretOf: (source: PasswordSource) => PasswordConfig;
}

/** Undefined, too, where the store is an arbiter that the file lacks: a rule reports that. */
export const makeOffsite = (
  content: OffsiteContent | undefined,
  { cluster, arbiter, place, secretOf }: Around,
): OffsiteConfig | undefined => {
  if (content === undefined || content === 'none') return undefined;
  const long = typeof content === 'string' ? { to: content } : content;
  const name = nameOnArbiter(long.to, cluster);
  const store =
    name === undefined ? readStore(long.to) : arbiter && arbiterStore(arbiter.address, name, arbiter.ssh?.port);
  if (typeof store !== 'object') return undefined;
  const s3 = {
    id: secretOf(long['access-key'] ?? { env: 'AWS_ACCESS_KEY_ID' }),
    key: secretOf(long['secret-key'] ?? { env: 'AWS_SECRET_ACCESS_KEY' }),
    region: long.region,
  };
  return {
    ...{ store, place, ...(store.kind === 's3' && { s3 }) },
    password: secretOf(long.password ?? { file: `./${passwordName}` }),
    keepDays: long.keep ?? usualKeepDays,
    also: long.also ?? [],
  };
};

type Stored = Pick<ClusterConfig, 'services' | 'arbiter'>;

/** Returns the first line with data that only the nodes have. Sites and settings are in the admin's folder. */
const placeOfData = ({ services }: Stored): Place | undefined =>
  services.flatMap(
    ({ databases, sync = [], syncEntries, mirrored, valkey, place }) =>
      databases?.[0]?.place ??
      mirrored?.[0]?.place ??
      (sync.length > 0 ? (syncEntries?.[0]?.place ?? place) : valkey) ??
      [],
  )[0];

/** The store gets the nightly backups of a database. */
const withoutNights = ({ services }: Stored) =>
  services.flatMap(({ databases = [] }) => databases).find(({ backups }) => backups === undefined);

/** For a file without `backups:`. */
export const defaultStore = (config: Stored): 'arbiter' | undefined =>
  placeOfData(config) !== undefined && config.arbiter?.ssh !== undefined && withoutNights(config) === undefined
    ? 'arbiter'
    : undefined;

export const noBackups = (config: ClusterConfig): readonly Risk[] => {
  const place = placeOfData(config);
  if (place === undefined || config.backups !== undefined || config.hasNoBackups) return [];
  const nights = withoutNights(config);
  const store = 'Name a store at the top level of the file: backups: sftp://USER@HOST/FOLDER';
  const cure = nights
    ? 'Remove backups: no from the database.'
    : config.arbiter
      ? store
      : `${store}\nOr name any third Debian machine, which gets them: arbiter: ADDRESS`;
  return [
    {
      ...{ code: 'risk/no-backups', place: nights?.place ?? place },
      message:
        'These data would be in no backup outside of the nodes. Replication is none: a deletion reaches all nodes at once.',
      remedy: `${cure}\nIf you back them up in another way, write at the top level: backups: none`,
    },
  ];
};
