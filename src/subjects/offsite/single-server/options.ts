/** Reads the options of `relais backup start`. */
import path from 'node:path';
import { type Secret, secret } from '../../../command/secret.ts';
import { type Diagnostic, fault } from '../../../diagnostic/diagnostic.ts';
import type { Host } from '../../../hosts/host.ts';
import { printableLine } from '../../../hosts/printable.ts';
import { passwordName, usualKeepDays } from '../make-offsite.ts';
import { passwordOnNode } from '../node-files.ts';
import { whyNotBackedUp } from '../offsite-schema.ts';
import { readStore, type Store } from '../store-address.ts';
import { storeKey } from '../store-key.ts';
import type { BackupOptions } from './sender.ts';
import { readSettings } from './settings.ts';

export interface StartFlags {
  readonly to: string;
  readonly passwordFile?: string;
  readonly keep?: number;
  readonly also?: readonly string[];
  readonly yes?: true;
}

export const readFlags = ({ to, also = [] }: StartFlags): Store | Diagnostic => {
  const store = readStore(to);
  const odd = also.find((each) => whyNotBackedUp(each) !== undefined);
  if (odd !== undefined) {
    const message = `${printableLine(odd)} ${whyNotBackedUp(odd)}.`;
    return fault('config/bad-backup-also', { message, remedy: 'Name a folder on the server: --also /home/shop' });
  }
  if (typeof store !== 'string' && store.kind !== 'arbiter') return store;
  return fault('config/bad-store', {
    message: `The store ${typeof store === 'string' ? store : 'is an arbiter, which only a cluster has'}.`,
    remedy: 'Write --to sftp://USER@HOST/FOLDER, or --to s3://HOST/BUCKET/FOLDER.',
  });
};

interface Surroundings {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** @param held the one that the server has for this store, or '' */
  readonly readPassword: (file: string, held: string) => Promise<Secret | undefined>;
}

/** Options that are not given again stay as the server has them. */
export const readOptions = async (
  store: Store,
  flags: StartFlags,
  host: Host,
  { env, cwd, readPassword }: Surroundings,
): Promise<BackupOptions | Diagnostic> => {
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: key, AWS_DEFAULT_REGION: region } = env;
  const s3 = store.kind === 's3' && id && key ? { id: secret(id), key: secret(key), region } : undefined;
  if (store.kind === 's3' && s3 === undefined) {
    const remedy = 'Type: export AWS_ACCESS_KEY_ID=… AWS_SECRET_ACCESS_KEY=…';
    return fault('backups/no-key', { message: 'The key for S3 is unknown.', remedy });
  }
  const before = await readSettings(host);
  const held = before?.store === store.name ? new TextDecoder().decode(await host.read(passwordOnNode)).trim() : '';
  const file = path.resolve(cwd, flags.passwordFile ?? passwordName);
  const password = await readPassword(file, held);
  if (password === undefined) {
    return fault('backups/no-password', {
      message: `${file} does not have the password of these backups.`,
      remedy: held === '' ? 'Write one into it, or name another file.' : `The server has it in ${passwordOnNode}.`,
    });
  }
  return {
    ...{ store, password, ...(s3 && { s3 }) },
    keepDays: flags.keep ?? before?.keepDays ?? usualKeepDays,
    also: flags.also ?? before?.folders.flatMap((each) => (each.kind === 'also' ? [each.path] : [])) ?? [],
  };
};

/** `relais backup key` needs a relais.yaml. */
export const withKey = (found: Diagnostic, { store, password }: BackupOptions): Diagnostic =>
  found.detail?.includes('relais backup key') && password.kind === 'secret' && store.kind === 'sftp'
    ? fault('backups/key-refused', {
        message: `${store.host} does not accept the key of this server for the user ${store.user}.`,
        remedy: `Add it there, and run the same command again: echo 'restrict ${storeKey(password, store).publicKey}' | ssh -p ${store.port} ${store.user}@${store.host} 'umask 077; mkdir -p .ssh && cat >>.ssh/authorized_keys'`,
      })
    : found;
