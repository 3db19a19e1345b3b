/** Replaces the secrets in a configuration by digests, so that changes of them are still visible. */
import { createHash } from 'node:crypto';
import type { Secret } from '../../command/secret.ts';
import { withoutSource } from '../../formats/cib/cib-xml.ts';
import type { FromXml } from '../../formats/cib/objects/tables.ts';
import { isSecretValue } from '../../formats/cib/secret-names.ts';

/** Also removes the source text of objects, because it contains the secrets. */
export const redact = <T extends FromXml>(object: T): T => hideSecrets(withoutSource(object), digestOf) as T;

/** Replaces each secret in any data by the result of `hide`: wrapped secrets, and those in parts of a CIB. */
export const hideSecrets = (value: unknown, hide: (secret: string) => string): unknown => {
  if (Array.isArray(value)) return value.map((each) => hideSecrets(each, hide));
  if (typeof value !== 'object' || value === null) return value;
  if ('reveal' in value) return hide((value as Secret).reveal());
  const { kind, name, value: held } = value as { kind?: unknown; name?: unknown; value?: unknown };
  if (kind === 'nvpair' && typeof name === 'string' && typeof held === 'string' && isSecretValue(name, held)) {
    return { ...value, value: hide(held) };
  }
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, hideSecrets(inner, hide)]));
};

/** A secret that is already a digest stays the same. */
const digestOf = (secret: string): string =>
  /^sha256:[0-9a-f]{64}$/.test(secret) ? secret : `sha256:${createHash('sha256').update(secret).digest('hex')}`;
