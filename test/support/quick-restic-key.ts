/**
 * restic makes a key that takes half a second of a processor to open. Nodes open it many times a minute, which is a tenth of all that
 * two processors have for a lab. This gives the same password a key that opens at once: "Keys, Encryption and MAC" in restic's design.rst.
 */
import { createCipheriv, createHash, randomBytes, scryptSync } from 'node:crypto';

interface KeyFile {
  readonly N: number;
  readonly r: number;
  readonly p: number;
  readonly salt: string;
  readonly data: string;
}

/** @returns the text of the new file, and its name */
export const quickKey = (keyFile: string, password: string): { readonly name: string; readonly text: string } => {
  const slow = JSON.parse(keyFile) as KeyFile;
  const sealed = Buffer.from(slow.data, 'base64');
  const masterKey = crypt(derive(password, slow), sealed.subarray(0, 16), sealed.subarray(16, -16));
  const quick = { ...slow, N: 16, r: 1, p: 1 };
  const [key, nonce] = [derive(password, quick), randomBytes(16)];
  const encrypted = crypt(key, nonce, masterKey);
  const data = Buffer.concat([nonce, encrypted, poly1305Aes(key, nonce, encrypted)]).toString('base64');
  const text = JSON.stringify({ ...quick, data });
  return { name: createHash('sha256').update(text).digest('hex'), text };
};

const derive = (password: string, { N, r, p, salt }: KeyFile): Buffer =>
  scryptSync(password, Buffer.from(salt, 'base64'), 64, { N, r, p, maxmem: 2 ** 28 });

const crypt = (key: Buffer, nonce: Buffer, bytes: Buffer): Buffer =>
  createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(bytes);

const littleEndian = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes.toReversed()).toString('hex')}`);

const poly1305Aes = (key: Buffer, nonce: Buffer, message: Buffer): Buffer => {
  const r = littleEndian(key.subarray(48)) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;
  let sum = 0n;
  for (let at = 0; at < message.length; at += 16)
    sum = ((sum + littleEndian(Uint8Array.of(...message.subarray(at, at + 16), 1))) * r) % (2n ** 130n - 5n);
  sum += littleEndian(createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce));
  return Buffer.from(BigInt.asUintN(128, sum).toString(16).padStart(32, '0'), 'hex').reverse();
};
