/** Finds the password of the backups off the site and the keys for S3, or makes the password where there is none yet. */
import { randomInt } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { type Secret, secret } from '../command/secret.ts';
import type { ClusterConfig, OffsiteConfig, PasswordConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../diagnostic/diagnostic.ts';
import { type FileElement, sha256Of, textOf } from '../plan/element.ts';
import type { Observed } from '../plan/observed.ts';
import { offsiteFolder, passwordOnNode, passwordText, s3KeysOnNode } from '../subjects/offsite/node-files.ts';
import { syncFolderOf } from './sync-folder.ts';

type Read = (password: PasswordConfig) => Promise<PasswordConfig | undefined>;

/** Fills in the secrets that can be read now. */
export const withOffsiteSecrets = async (backups: OffsiteConfig, read: Read): Promise<OffsiteConfig> => {
  const known = async (each: PasswordConfig): Promise<PasswordConfig> => (await read(each)) ?? each;
  const { password, s3 } = backups;
  return {
    ...{ ...backups, password: await known(password) },
    ...(s3 && { s3: { ...s3, id: await known(s3.id), key: await known(s3.key) } }),
  };
};

interface Completed {
  readonly backups: OffsiteConfig;
  readonly diagnostics: readonly Diagnostic[];
}

/** A fault where a node lacks a secret that is unknown, or has another password for the same store. */
export const completeOffsite = async (
  { nodes }: ClusterConfig,
  backups: OffsiteConfig,
  observed: Observed,
): Promise<Completed> => {
  const fileOn = (node: string, path: string) =>
    observed.get(node)?.elements.get(`file ${path}`) as FileElement | undefined;
  const reached = nodes.filter(({ name }) => observed.has(name));
  const isLacking = (path: string): boolean => reached.some(({ name }) => fileOn(name, path) === undefined);
  const holder = reached.find(({ name }) => fileOn(name, passwordOnNode) !== undefined);
  const { password, s3, store, place } = backups;
  const refuse = (code: string, message: string, remedy: string): Completed => ({
    backups,
    diagnostics: [fault(`backups/${code}`, { place, message, remedy })],
  });
  const unknownKey = [s3?.id, s3?.key].find((each) => each !== undefined && each.kind !== 'secret');
  if (unknownKey !== undefined && isLacking(s3KeysOnNode))
    return refuse('no-key', `The key for S3 is unknown: ${whyUnknown(unknownKey)}.`, howToTell(unknownKey));
  const fetch = `The nodes have it: ssh ${holder?.ssh.user ?? 'root'}@${holder?.ssh.host} cat ${passwordOnNode}`;
  if (password.kind === 'secret') {
    const held = holder && fileOn(holder.name, passwordOnNode);
    const isSameStore = textOf(holder && fileOn(holder.name, `${offsiteFolder}/store.json`)).includes(
      `"${store.name}"`,
    );
    return held !== undefined && isSameStore && sha256Of(held.content) !== sha256Of(passwordText(password))
      ? refuse(
          'other-password',
          `The backups in ${store.name} have another password than the one here.`,
          `${fetch}\nA new password needs a new store: ${store.kind === 'arbiter' ? 'backups: arbiter/NAME' : 'name another folder'}`,
        )
      : { backups, diagnostics: [] };
  }
  if (!isLacking(passwordOnNode)) return { backups, diagnostics: [] };
  const unknown = `The password of the backups is unknown: ${whyUnknown(password)}.`;
  if (holder !== undefined) return refuse('no-password', unknown, `${howToTell(password)} ${fetch}`);
  const made = password.kind === 'file' ? await makePasswordFile(password.path) : undefined;
  if (made === undefined || password.kind !== 'file') return refuse('no-password', unknown, howToTell(password));
  return { backups: { ...backups, password: made }, diagnostics: [keepPassword(password.path, store.name)] };
};

/** Without letters that look like others: it may have to be typed from paper. 25 of them are 124 bits. */
const letters = 'abcdefghjkmnpqrstuvwxyz23456789';

/** @returns undefined where the file is there, or can't be written */
export const makePasswordFile = async (path: string): Promise<Secret | undefined> => {
  const group = (): string => Array.from({ length: 5 }, () => letters.charAt(randomInt(letters.length))).join('');
  const text = Array.from({ length: 5 }, group).join('-');
  try {
    await writeFile(path, `${text}\n`, { mode: 0o600, flag: 'wx', flush: true });
  } catch {
    return undefined;
  }
  try {
    await syncFolderOf(path);
  } catch {
    // Nothing uses it yet. If it stayed, the next run would take it without the warning to keep a copy.
    await rm(path, { force: true });
    return undefined;
  }
  return secret(text);
};

export const keepPassword = (path: string, store: string): Diagnostic =>
  warning('backups/new-password', {
    message: `relais has made the password of the backups: ${path}. Without it, nobody can restore them.`,
    remedy: `Keep a copy where no fire reaches it, such as a password manager, with the name of the store: ${store}. Keep the file out of git.`,
  });

export const whyUnknown = (wanted: PasswordConfig): string =>
  wanted.kind === 'file'
    ? `${wanted.path} can’t be read, or is empty`
    : `${wanted.kind === 'env' ? wanted.name : ''} is not set`;

export const howToTell = (wanted: PasswordConfig): string =>
  wanted.kind === 'env' ? `Type: export ${wanted.name}=…` : 'Write the value into this file, and nothing else.';
