/** Completes `backups:` with its defaults. */
import type { ArbiterConfig, OffsiteConfig, PasswordConfig } from '../../config/cluster-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { PasswordSource } from '../fencing/fencing-schema.ts';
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
  if (content === undefined) return undefined;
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
