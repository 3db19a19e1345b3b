/** Writes a first relais.yaml with its folders and configurations: all files or none. */
import { spawnSync } from 'node:child_process';
import { chmod, constants, copyFile, link, mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { NewFile } from '../config/new-file.ts';
import { printJsonSchema } from '../config/schema-at.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { syncFolderOf } from './sync-folder.ts';
import type { TakenOver } from './take-over-sites.ts';

interface FirstFile {
  readonly text: string;
  /** A site without its folder gets one with a first page. */
  readonly sites: NewFile['sites'];
  readonly beside: TakenOver['beside'];
  readonly whenThere: 'refuse' | 'replace';
}

/** @param file absolute. @returns sentences about the other created files, or why nothing was written */
export const writeFirstFile = async (
  file: string,
  { text, sites, beside, whenThere }: FirstFile,
): Promise<readonly string[] | Diagnostic> => {
  const folder = path.dirname(file);
  const staged = path.join(folder, `.relais-init.${process.pid}`);
  const made: string[] = [];
  let isInPlace = false;
  try {
    for (const { name } of beside)
      if (await isThere(path.join(folder, name))) return alreadyThere(path.join(folder, name));
    if (whenThere === 'refuse' && (await isThere(file))) return alreadyThere(file);
    await mkdir(staged);
    for (const { name, content } of beside) await put(path.join(staged, name), content);
    await writeFile(path.join(staged, 'relais.yaml'), text, { flush: true });
    for (const { name } of beside) {
      await rename(path.join(staged, name), path.join(folder, name));
      made.push(name);
    }
    const draft = path.join(staged, 'relais.yaml');
    // A link fails when the file exists, a rename replaces it. Both are atomic.
    await (whenThere === 'replace' ? rename(draft, file) : link(draft, file).catch(copyInstead(draft, file)));
    isInPlace = true;
    await syncFolderOf(file);
  } catch (error) {
    for (const name of isInPlace ? [] : made) await rm(path.join(folder, name), { recursive: true, force: true });
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return alreadyThere(file);
    return fault('init/not-written', {
      message: `${file} can’t be written (${code ?? String(error)}).`,
      remedy: 'Choose a file in a folder that you can write to: -o FILE.',
    });
  } finally {
    await rm(staged, { recursive: true, force: true });
  }
  const isSchemaWritten = (await writeSchemaBeside(file, printJsonSchema())) === 'written';
  const roots = sites.flatMap((site) => ('root' in site ? [{ name: site.name, root: site.root }] : []));
  const pages: string[] = [];
  for (const { name, root } of roots)
    if (await makeSiteFolder(path.resolve(folder, root), name)) pages.push(`Created ${root} with a first page.`);
  return [
    ...made.map((name) => `Copied ${name}.`),
    ...(isSchemaWritten ? ['Wrote relais.schema.json, which editors use to check and complete the file.'] : []),
    ...pages,
  ];
};

const isThere = async (file: string): Promise<boolean> => (await stat(file).catch(() => undefined)) !== undefined;

const alreadyThere = (file: string): Diagnostic =>
  fault('init/file-there', {
    message: `${file} already exists.`,
    remedy: 'Choose another file with -o FILE, or replace relais.yaml with --force.',
  });

/** @param content a file's text, or a folder as tar.gz */
const put = async (to: string, content: string | Uint8Array): Promise<void> => {
  if (typeof content === 'string') return await writeFile(to, content, { flush: true });
  await mkdir(to);
  const { status, stderr } = spawnSync('tar', ['-xz', '--no-same-owner', '-C', to], { input: content });
  if (status !== 0) throw new Error(`tar: ${String(stderr).trim().slice(0, 200)}`);
  // The folder has the mode from the node, which may allow only its owner.
  await chmod(to, 0o755);
  // One syncfs(2) for all its files, where the system has it.
  spawnSync('sync', ['-f', to]);
};

/** Some file systems do not support links. */
const copyInstead = (draft: string, file: string) => async (error: NodeJS.ErrnoException) => {
  if (!['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'].includes(error.code ?? '')) throw error;
  await copyFile(draft, file, constants.COPYFILE_EXCL);
};

/** Writes the schema for editors next to the file. Keeps a file of another program with this name. */
export const writeSchemaBeside = async (file: string, schema: string): Promise<'written' | 'left alone'> => {
  const beside = path.join(path.dirname(file), 'relais.schema.json');
  const before = await readFile(beside, 'utf8').catch(() => '');
  if (before !== '' && !before.includes('"title": "relais.yaml"')) return 'left alone';
  await writeFile(beside, schema);
  return 'written';
};

/** Creates a missing site folder with a first page. @returns whether it was created */
const makeSiteFolder = async (folder: string, siteName: string): Promise<boolean> => {
  if (await stat(folder).catch(() => undefined)) return false;
  await mkdir(folder, { recursive: true });
  const page = path.join(folder, 'index.html');
  await writeFile(page, firstPage(siteName));
  // The web server must be able to read it, whatever the umask.
  await chmod(page, 0o644);
  return true;
};

const firstPage = (siteName: string): string => `<!doctype html>
<html lang="en">
  <meta charset="utf-8">
  <title>${siteName}</title>
  <h1>${siteName}</h1>
  <p>This page is kept up by a cluster.</p>
</html>
`;
