/** Finds Pacemaker's schemas on this machine: in the given folder, installed, or copied from a node. */
import { existsSync } from 'node:fs';
import { access, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type Diagnostic, note } from '../diagnostic/diagnostic.ts';
import { schemaFiles } from '../facts/cib.ts';
import type { SchemaFiles } from '../formats/cib/schema/cib-schema.ts';
import { schemaFolder } from '../formats/cib/schema/validate-cib.ts';
import { compareVersions, parsePacemakerVersion, versionText } from '../formats/cib/version/pacemaker-version.ts';
import type { Host } from '../hosts/host.ts';
import type { Observed } from '../plan/observed.ts';
import type { ActionEnvironment } from './action-context.ts';
import { cacheFolder } from './user-folders.ts';

interface SchemasAtHand {
  /** Empty when there are none. */
  readonly files: SchemaFiles;
  /** Their folder; '' when there are none. */
  readonly from: string;
  /** The diagnostic when the given folder has none. */
  readonly missing?: Diagnostic;
}

/** @param folder from `--schemas`; searched alone when given */
export const schemasAtHand = async (context: ActionEnvironment, folder?: string): Promise<SchemasAtHand> => {
  const candidates =
    folder === undefined
      ? [schemaFolder, ...(await keptFolders(keptSchemas(context.env)))]
      : [path.resolve(context.cwd, folder)];
  for (const from of candidates) {
    const files = await readSchemas(from);
    if (files.size > 0) return { files, from };
  }
  return { files: new Map(), from: '', ...(folder !== undefined && { missing: noSchemasIn(folder, context.cwd) }) };
};

const noSchemasIn = (folder: string, cwd: string): Diagnostic =>
  note('cib/schema-missing', {
    message: `${existsSync(path.resolve(cwd, folder)) ? `There are no schemas (*.rng) in ${folder}` : `There is no folder ${folder}`}, so the CIB was not validated.`,
    remedy: `Name the folder with Pacemaker's schemas. The package pacemaker-common installs them in ${schemaFolder}.`,
  });

/** The newest version first. */
const keptFolders = async (home: string): Promise<readonly string[]> => {
  const names = await readdir(home).catch(() => []);
  return names
    .flatMap((name) => {
      const version = parsePacemakerVersion(name);
      return version === undefined ? [] : [{ name, version }];
    })
    .toSorted((one, other) => compareVersions(other.version, one.version))
    .map(({ name }) => path.join(home, name));
};

const readSchemas = async (folder: string): Promise<SchemaFiles> => {
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith('.rng'));
  const texts = await Promise.all(
    names.map(async (name) => [name, await readFile(path.join(folder, name), 'utf8')] as const),
  );
  return new Map(texts);
};

/** Schemas that were copied from nodes, one folder for each version. */
const keptSchemas = (env: ActionEnvironment['env']): string => cacheFolder('schemas', env);

/** Copies the schemas of each version once. Write errors are ignored. @throws HostError when the host is lost */
export const keepSchemas = async (
  observed: Observed,
  hosts: ReadonlyMap<string, Host>,
  { env, signal }: ActionEnvironment,
): Promise<void> => {
  for (const [node, { pacemaker }] of observed) {
    const host = hosts.get(node);
    if (pacemaker?.state !== 'installed' || host === undefined) continue;
    const folder = path.join(keptSchemas(env), versionText(pacemaker.version));
    if (await access(folder).then(...yesOrNo)) continue;
    const files = schemaFiles.read(await host.run(schemaFiles.ask, { signal }));
    if (files.size > 0) await keep(files, folder).catch(() => {});
  }
};

const yesOrNo = [() => true, () => false] as const;

/** Writes all files or none. */
const keep = async (files: ReadonlyMap<string, string>, folder: string): Promise<void> => {
  const draft = `${folder}.${process.pid}.new`;
  await mkdir(draft, { recursive: true });
  try {
    await Promise.all([...files].map(([name, text]) => writeFile(path.join(draft, name), text, { flush: true })));
    await rename(draft, folder);
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
};
