/**
 * The ssh key with which nodes log in to the store. It follows from the password of the backups, so that the password alone is enough on new machines.
 * This is a stored format: another way to derive it would lock every cluster out of its store.
 */
import { createPrivateKey, createPublicKey, scryptSync } from 'node:crypto';
import { type Secret, secret } from '../../command/secret.ts';
import type { Store } from './store-address.ts';

export interface StoreKey {
  readonly privateKey: Secret;
  /** A line for authorized_keys. */
  readonly publicKey: string;
}

/** Each node's elements need the key, and scrypt is slow on purpose. */
const known = new WeakMap<Secret, Map<string, StoreKey>>();

export const storeKey = (password: Secret, store: Store): StoreKey => {
  // On an arbiter, the key tells which cluster logs in.
  const salt = `relais store key 1 ${store.kind === 'arbiter' ? store.cluster : ''}`;
  const keys = known.get(password) ?? new Map<string, StoreKey>();
  const key = keys.get(salt) ?? keyOf(scryptSync(password.reveal().trim(), salt, 32));
  known.set(password, keys.set(salt, key));
  return key;
};

/** PKCS #8 of Ed25519 up to the seed: RFC 8410. */
const beforeSeed = Buffer.from('302e020100300506032b657004220420', 'hex');

/** OpenSSH's PROTOCOL.key. Debian 12 reads no other format of Ed25519. */
const keyOf = (seed: Buffer): StoreKey => {
  const pair = createPrivateKey({ key: Buffer.concat([beforeSeed, seed]), format: 'der', type: 'pkcs8' });
  const point = createPublicKey(pair).export({ format: 'der', type: 'spki' }).subarray(-32);
  const open = fields('ssh-ed25519', point);
  const closed = Buffer.concat([number(0), number(0), open, fields(Buffer.concat([seed, point]), '')]);
  const padding = Buffer.from([1, 2, 3, 4, 5, 6, 7].slice(0, (8 - (closed.length % 8)) % 8));
  const whole = Buffer.concat([
    ...[Buffer.from('openssh-key-v1\0'), fields('none', 'none', ''), number(1)],
    fields(open, Buffer.concat([closed, padding])),
  ]);
  const lines = whole.toString('base64').replace(/.{1,70}/g, '$&\n');
  const label = 'OPENSSH PRIVATE KEY';
  return {
    privateKey: secret(`-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`),
    publicKey: `ssh-ed25519 ${open.toString('base64')} relais-backups`,
  };
};

const number = (value: number): Buffer => Buffer.from(value.toString(16).padStart(8, '0'), 'hex');

const fields = (...values: readonly (string | Buffer)[]): Buffer =>
  Buffer.concat(values.flatMap((value) => [number(Buffer.byteLength(value)), Buffer.from(value)]));
