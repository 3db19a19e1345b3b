/** The folder with relais.yaml on the admin's machine, which may have burnt, too. No file in it is replaced. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, open, rename, rm, utimes } from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { quote } from '../../command/quote.ts';
import type { Secret } from '../../command/secret.ts';
import type { ClusterConfig, OffsiteConfig, PasswordConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { bytesOf } from '../../formats/bytes-as-text.ts';
import { inventoryOf } from '../../subjects/subject-list.ts';
import type { Access } from './restore-program.ts';

/** There while a restore is under way. It has the name by which the store knows the site. */
const markOf = (folder: string): string => path.join(folder, '.relais-restore');

export const fileIn = (folder: string): string => path.join(folder, 'relais.yaml');

export const stateOfFolder = (folder: string, site: string): 'free' | 'begun' | 'taken' => {
  try {
    if (existsSync(markOf(folder)) && readFileSync(markOf(folder), 'utf8') === site) return 'begun';
    return !existsSync(folder) || readdirSync(folder).length === 0 ? 'free' : 'taken';
  } catch {
    return 'taken';
  }
};

export const beginFolder = async (folder: string, site: string, text: string): Promise<void> => {
  await writeNew(folder, markOf(folder), [site], 0o644);
  // It may have the token of a provider.
  await writeNew(folder, fileIn(folder), [text], 0o600);
};

export const endFolder = (folder: string): Promise<void> => rm(markOf(folder), { force: true });

/** Writes the small files that relais.yaml names, and the secrets of the store. */
export const writeOwnFiles = async (
  folder: string,
  config: ClusterConfig,
  texts: Readonly<Record<string, string>>,
  access: Access,
): Promise<void> => {
  for (const { file, text, mode } of ownFilesOf(config, texts)) await writeNew(folder, file, [bytesOf(text)], mode);
  for (const [source, value] of secretsOf(config.backups, access))
    if (source.kind === 'file') await writeNew(folder, source.path, [`${value.reveal().trim()}\n`], 0o600);
};

const ownFilesOf = (config: ClusterConfig, texts: Readonly<Record<string, string>>) =>
  inventoryOf(config).inputs.flatMap(({ position, path: file, namesOthers }) =>
    Object.entries(texts).flatMap(([each, text]) => {
      // Any file that another one names may have passwords.
      const mode = namesOthers || /\/(environment|key|eab|htpasswd)$/.test(position) ? 0o600 : 0o644;
      if (each === position) return { file, text, mode };
      if (!namesOthers || !each.startsWith(`${position}/`)) return [];
      return { file: path.resolve(path.dirname(file), each.slice(position.length + 1)), text, mode };
    }),
  );

/**
 * Finds files that the apply will need, and that a restore can't write: earlier versions did not send a stack's files, and nothing is written outside of the
 * folder. It writes the texts of the latter below `restored/`.
 */
export const findMissingFiles = async (
  folder: string,
  config: ClusterConfig,
  texts: Readonly<Record<string, string>>,
): Promise<readonly Diagnostic[]> => {
  const again = 'Then run the same command again.';
  const lost = inventoryOf(config)
    .inputs.filter(({ position, path: file }) => texts[position] === undefined && !existsSync(file))
    .map(({ path: file, namesOthers }) =>
      fault('restore/file-missing', {
        message: `The backup does not have ${visible(file)}.`,
        remedy: `Put your copy there${namesOthers ? ', with the files that it reads, such as .env' : ''}. ${again}`,
      }),
    );
  const outside = ownFilesOf(config, texts).filter(({ file }) => !isInside(folder, file) && !existsSync(file));
  const copyOf = (file: string): string => path.join(folder, 'restored', file);
  for (const { file, text, mode } of outside) await writeNew(folder, copyOf(file), [bytesOf(text)], mode);
  return [
    ...lost,
    ...outside.map(({ file }) =>
      fault('restore/file-outside', {
        message: `The site needs ${visible(file)}, and relais writes nothing outside of ${folder}.`,
        remedy: `Type: install -D -m 600 ${quote(copyOf(file))} ${quote(file)}\n${again}`,
      }),
    ),
  ];
};

/** The secrets of the store that relais.yaml takes from the environment. */
export const variablesFor = ({ backups }: ClusterConfig, access: Access): Readonly<Record<string, string>> =>
  Object.fromEntries(
    secretsOf(backups, access).flatMap(([source, value]) =>
      source.kind === 'env' ? [[source.name, value.reveal()]] : [],
    ),
  );

const secretsOf = (backups: OffsiteConfig | undefined, { password, s3 }: Access) =>
  [
    [backups?.password, password],
    [backups?.s3?.id, s3?.id],
    [backups?.s3?.key, s3?.key],
  ].flatMap(([source, value]): (readonly [PasswordConfig, Secret])[] =>
    source !== undefined && value?.kind === 'secret' ? [[source, value]] : [],
  );

const headSchema = z.object({ path: z.string(), bytes: z.int().min(0), mode: z.number(), at: z.number() });

/** @param packed for each file a line of JSON, and its bytes. @throws Error if it is cut off, or has a path that leaves `root` */
export const writeContent = async (root: string, packed: AsyncIterable<Uint8Array>): Promise<void> => {
  const chunks = packed[Symbol.asyncIterator]();
  let rest: Buffer = Buffer.alloc(0);
  const readMore = async (): Promise<boolean> => {
    const next = await chunks.next();
    if (!next.done) rest = Buffer.concat([rest, next.value]);
    return !next.done;
  };
  async function* take(bytes: number): AsyncGenerator<Buffer> {
    for (let left = bytes; left > 0;) {
      if (rest.length === 0 && !(await readMore())) throw new Error('The files are cut off.');
      const part = rest.subarray(0, left);
      [left, rest] = [left - part.length, rest.subarray(part.length)];
      yield part;
    }
  }
  try {
    for (;;) {
      while (!rest.includes('\n') && rest.length < 100_000 && (await readMore()));
      if (rest.length === 0) return;
      const end = rest.indexOf('\n');
      if (end < 0) throw new Error('The files are cut off.');
      const head = headSchema.parse(JSON.parse(rest.subarray(0, end).toString()));
      rest = rest.subarray(end + 1);
      const [file, parts] = [path.join(root, head.path), take(head.bytes)];
      if (!isInside(root, file)) throw new Error(`${JSON.stringify(head.path)} is not a file of a site.`);
      if (await writeNew(root, file, parts, head.mode & 0o100 ? 0o755 : 0o644)) await utimes(file, head.at, head.at);
      else for await (const _ of parts);
    }
  } finally {
    await chunks.return?.();
  }
};

export const isInside = (folder: string, file: string): boolean =>
  path.resolve(file).startsWith(path.join(path.resolve(folder), path.sep));

/** Whole, or not at all. @returns false where it is there already, or outside of the folder, as the admin may have it by now */
const writeNew = async (
  folder: string,
  file: string,
  parts: Iterable<string | Buffer> | AsyncIterable<Buffer>,
  mode: number,
): Promise<boolean> => {
  if (!isInside(folder, file) || existsSync(file)) return false;
  await mkdir(path.dirname(file), { recursive: true });
  const temporary = path.join(path.dirname(file), '.relais-restore.new');
  await rm(temporary, { force: true });
  {
    await using handle = await open(temporary, 'wx', mode);
    await handle.chmod(mode);
    for await (const part of parts) await handle.writeFile(part);
    // A file that is there is never written again, also if a power cut has emptied it.
    await handle.sync();
  }
  await rename(temporary, file);
  return true;
};
