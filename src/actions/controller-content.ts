/** Reads the folders and files on this machine that a relais.yaml names: sites, programs, certificates and own configurations. */

import { createReadStream } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { secret } from '../command/secret.ts';
import type { ClusterConfig, ServerConfig } from '../config/cluster-config.ts';
import { kindNamed } from '../config/servers.ts';
import type { SiteConfig } from '../config/site-config.ts';
import { type Diagnostic, fault, isFault, note, type Place } from '../diagnostic/diagnostic.ts';
import { rememberSource } from '../diagnostic/source-texts.ts';
import { type ControllerFile, type ListedFolder, listFolder, type NamedBy } from '../hosts/controller-files.ts';
import { type ControllerFolder, readFolder } from '../hosts/folder-content.ts';
import { boundAddresses } from '../subjects/address/bound-address.ts';
import { type ControllerContent, type ServiceKind, withoutContent } from '../subjects/service-kind.ts';
import { serviceKinds } from '../subjects/service-kinds.ts';
import { ownFileFaults } from '../subjects/websites/own-configurations.ts';
import type { ActionEnvironment } from './action-context.ts';
import { checkOwnCertificate } from './own-certificate.ts';
import { sharedLogins } from './shared-login.ts';
import { unknownContainers } from './stacks-of-service.ts';

export interface ReadContent {
  /** The key is the path in the configuration. */
  readonly folders: ReadonlyMap<string, ControllerFolder>;
  readonly content: ControllerContent;
  readonly diagnostics: readonly Diagnostic[];
}

/** Reads every folder and file once, for all nodes. */
export const readControllerContent = async (
  config: ClusterConfig,
  { cwd }: Pick<ActionEnvironment, 'cwd'>,
  versions?: ReadonlyMap<string, string>,
): Promise<ReadContent> => {
  const namedBy = await describeFolders(config, cwd);
  const [folders, texts] = await Promise.all([
    readAll(foldersOf(config), (root, place) =>
      readFolder(root, namedBy(root, place)).then((folder) => ({
        ...folder,
        digest: versions?.get(root) ?? folder.digest,
      })),
    ),
    readAll(filesOf(config), readText),
  ]);
  const content: ControllerContent = {
    ...(await contentOf(folders, texts)),
    digestOf: (folder) => read(folders, folder).digest,
  };
  return { folders, content, diagnostics: await faultsIn(config, folders, texts, content) };
};

/** Finds the same faults without reading the files of sites, so that a check is quick. */
export const checkControllerContent = async (
  config: ClusterConfig,
  { cwd }: Pick<ActionEnvironment, 'cwd'>,
): Promise<Pick<ReadContent, 'content' | 'diagnostics'>> => {
  const namedBy = await describeFolders(config, cwd);
  const [folders, texts] = await Promise.all([
    readAll(foldersOf(config), (root, place) => listFolder(root, namedBy(root, place))),
    readAll(filesOf(config), readText),
  ]);
  const content = await contentOf(folders, texts);
  return { content, diagnostics: await faultsIn(config, folders, texts, content) };
};

const describeFolders = async (config: ClusterConfig, cwd: string) => {
  const file = path.resolve(cwd, config.file);
  const programs = new Map(programsOf(config));
  const [ofSite, ofProgram] = await namedFor(config);
  const shown = shownFolders(config);
  return (root: string, place: Place): NamedBy =>
    programs.has(root) ? { file, place, ...ofProgram } : { file, place, ...ofSite, shown: shown.get(root) };
};

/** Names files that must not be copied with a site's or program's folder, such as keys. A program may read its own unit and environment. */
const namedFor = async (config: ClusterConfig): Promise<readonly [Held, Held]> => {
  const real = async (files: readonly string[]): Promise<ReadonlySet<string>> =>
    new Set(await Promise.all([...new Set(files)].map((file) => realpath(file).catch(() => file))));
  const { pacemaker: _, ...named } = config;
  const ofPrograms = new Set(serversIn(config).flatMap(({ files }) => [files?.unit, files?.environment]));
  // Visitors see these pages anyway.
  const shown = new Set(sitesOf(config).flatMap(({ busyPage, maintenance }) => [busyPage, maintenance?.page]));
  const all = absolutePathsIn(named).filter((file) => !shown.has(file));
  return [
    { holds: 'site', named: await real(all) },
    { holds: 'program', named: await real(all.filter((file) => !ofPrograms.has(file))) },
  ];
};

type Held = Pick<NamedBy, 'holds' | 'named'>;

/** Searches every field, so that new fields need no line here. Skips the folders of sites, which are a Map. */
const absolutePathsIn = (value: unknown): readonly string[] => {
  if (typeof value === 'string') return value.startsWith('/') ? [value] : [];
  if (Array.isArray(value)) return value.flatMap(absolutePathsIn);
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(absolutePathsIn) : [];
};

const contentOf = async (
  folders: ReadonlyMap<string, ListedFolder>,
  texts: ReadonlyMap<string, ReadFile>,
): Promise<ControllerContent> => {
  const rules = new Map(
    await Promise.all([...folders].map(async ([root, { files }]) => [root, await accessRules(files)] as const)),
  );
  const accessRulesOf = (folder: string, only?: string): string =>
    (rules.get(folder) ?? []).flatMap(({ below, text }) => (below === (only ?? below) ? text : [])).join('\n');
  return { ...withoutContent, ...textsOf(texts), accessRulesOf };
};

const textsOf = (texts: ReadonlyMap<string, ReadFile>): Pick<ControllerContent, 'textOf' | 'secretOf'> => ({
  textOf: (name) => read(texts, name).text,
  secretOf: (name) => secret(read(texts, name).text),
});

const faultsIn = async (
  config: ClusterConfig,
  folders: ReadonlyMap<string, ListedFolder>,
  texts: ReadonlyMap<string, ReadFile>,
  content: ControllerContent,
): Promise<readonly Diagnostic[]> => {
  const found = [...folders.values(), ...texts.values()].flatMap(({ diagnostics }) => diagnostics);
  const unreadable = new Set([...texts.values()].flatMap(({ diagnostics }) => diagnostics.map(({ place }) => place)));
  return [
    ...found,
    ...[...config.services, ...config.backends].flatMap(({ server }) => server?.compose?.stack?.diagnostics ?? []),
    ...unknownContainers(config),
    ...unfitContent(config, folders, content),
    ...(await sharedLogins(config, folders)),
    ...boundAddresses(config, content.textOf),
    // An unreadable file already has a diagnostic.
    ...ownFileFaults(config, content).filter(({ place }) => !unreadable.has(place)),
    ...(found.some(isFault) ? [] : config.services.flatMap((service) => checkOwnCertificate(service, content))),
  ];
};

/** A file that was not read is a bug in relais. */
const read = <T>(all: ReadonlyMap<string, T>, name: string): T => {
  const one = all.get(name);
  if (one === undefined) throw new Error(`${name} was not read.`);
  return one;
};

const readAll = async <T>(
  places: ReadonlyMap<string, Place>,
  readOne: (name: string, place: Place) => Promise<T>,
): Promise<ReadonlyMap<string, T>> =>
  new Map(await Promise.all([...places].map(async ([name, place]) => [name, await readOne(name, place)] as const)));

const sitesOf = ({ services }: ClusterConfig): readonly SiteConfig[] =>
  services.flatMap(({ server }) => server?.sites ?? []);

/** Each folder once, with the first line that names it. */
const foldersOf = (config: ClusterConfig): ReadonlyMap<string, Place> =>
  firstPlaces([
    ...programsOf(config),
    ...sitesOf(config).flatMap(({ roots, place }) => [...roots.values()].map((root) => [root, place] as const)),
  ]);

/** The part of each site's folder that visitors see, for sites with `public`. Another site may show the same folder as a whole. */
const shownFolders = (config: ClusterConfig): ReadonlyMap<string, string | undefined> => {
  const named = sitesOf(config).flatMap((site) => [...site.roots.values()].map((root) => [root, site.public] as const));
  return new Map(named.toSorted(([, one], [, other]) => Number(one === undefined) - Number(other === undefined)));
};

/** Folders of programs, with their lines. */
const programsOf = (config: ClusterConfig): readonly (readonly [string, Place])[] =>
  serversIn(config).flatMap(({ files, place }) =>
    files?.folder === undefined ? [] : [[files.folder, place] as const],
  );

const serversIn = ({ services, backends }: ClusterConfig): readonly ServerConfig[] =>
  [...services, ...backends].flatMap(({ server }) => server ?? []);

const filesOf = (config: ClusterConfig): ReadonlyMap<string, Place> =>
  firstPlaces([
    ...config.services.flatMap(({ tls }) =>
      [tls?.cert, tls?.key, tls?.ca, tls?.eab?.key].flatMap((name) =>
        name === undefined || tls === undefined ? [] : [[name, tls.place] as const],
      ),
    ),
    ...serversIn(config).flatMap(({ conf, files, place }) =>
      [conf, files?.unit, files?.environment].flatMap((name) => (name === undefined ? [] : [[name, place] as const])),
    ),
    ...sitesOf(config).flatMap(({ conf, busyPage, basicAuth, maintenance, place, filePlaces }) =>
      [conf, busyPage, basicAuth?.file, maintenance?.page].flatMap((name) =>
        name === undefined ? [] : [[name, filePlaces?.get(name) ?? place] as const],
      ),
    ),
  ]);

const firstPlaces = (named: readonly (readonly [string, Place])[]): ReadonlyMap<string, Place> =>
  new Map(named.toReversed());

interface ReadFile {
  readonly text: string;
  readonly diagnostics: readonly Diagnostic[];
}

const accessRules = (files: readonly ControllerFile[]) => {
  const named = files.filter((file) => path.basename(file.path) === '.htaccess' && file.sizeBytes <= mostBytes);
  return Promise.all(
    named.map(async (file) => ({
      below: path.dirname(file.path),
      text: await readFile(file.real, 'utf8').catch(() => ''),
    })),
  );
};

/** Far more than any server's configuration. */
const mostBytes = 1 << 20;

const readText = async (name: string, place: Place): Promise<ReadFile> => {
  const bytes = await buffer(createReadStream(name, { end: mostBytes })).catch((error: Error) => error);
  const refuse = (code: string, message: string, remedy: string): ReadFile => ({
    text: '',
    diagnostics: [fault(`site/${code}`, { place, message, remedy })],
  });
  if (bytes instanceof Error) {
    return refuse(
      'no-file',
      `${name} can't be read: ${bytes.message}.`,
      'Correct the path, or the permissions of the file.',
    );
  }
  if (bytes.length > mostBytes) return refuse('no-text', `${name} is larger than 1 MiB.`, 'Use a text file.');
  const text = bytes.toString('utf8');
  // Diagnostics may quote only server configurations: keys and environments can hold secrets.
  if (/\.(conf|cfg|service)$/.test(name)) rememberSource(name, text);
  return text.includes('\0') || text.includes('\ufffd')
    ? refuse('no-text', `${name} is not a UTF-8 text file.`, 'Use a text file, or save it as UTF-8.')
    : { text, diagnostics: [] };
};

/** Finds files that the chosen server would treat wrongly, such as PHP source. @param folders by path, as in the configuration */
const unfitContent = (
  { services }: ClusterConfig,
  folders: ReadonlyMap<string, ListedFolder>,
  { accessRulesOf }: ControllerContent,
): readonly Diagnostic[] =>
  services.flatMap(({ server }) => {
    const kind = server && kindNamed(server.kind);
    return (server?.sites ?? []).flatMap((site): readonly Diagnostic[] => {
      const files = [...new Set(site.roots.values())].flatMap((root) => folders.get(root)?.files ?? []);
      const shown = site.public === undefined ? '' : `${site.public}/`;
      const source = files.find((each) => each.path.startsWith(shown) && /\.(php|phtml|inc)$/i.test(each.path))?.path;
      const access = files.find((each) => path.basename(each.path) === '.htaccess')?.path;
      return [
        ...(source === undefined || site.php === true
          ? []
          : [
              fault('site/php-source', {
                place: site.place,
                message: `${site.serverName} would show the source code of ${source} to every visitor, because PHP is off.`,
                remedy: 'To run it, write php: yes next to root. Otherwise remove these files from the folder.',
              }),
            ]),
        ...(access === undefined || kind?.readsHtaccess === true
          ? []
          : [
              unreadRules(
                site,
                access,
                kind,
                forbids.test([...site.roots.values()].map((root) => accessRulesOf(root)).join('\n')),
              ),
            ]),
      ];
    });
  });

/** Directives that keep visitors out: mod_authz_core, mod_access_compat, mod_auth_*, and rewriting to "forbidden" or "gone". */
const forbids =
  /^\s*(require\s+(?!all\s+granted)|deny\s+from|authtype\s+(?!none)|authuserfile|rewriterule\s.*\[(.*,\s*)?(f|forbidden|g|gone)\s*[\],]|redirect(match)?\s+(gone|403|404|410)\s)/im;

const unreadRules = (
  { serverName, conf, place }: SiteConfig,
  file: string,
  kind: ServiceKind | undefined,
  isForbidding: boolean,
): Diagnostic => {
  const title = kind?.title ?? 'The server';
  const other = serviceKinds.find(({ readsHtaccess }) => readsHtaccess)?.name;
  // An admin's own configuration says itself what is forbidden.
  return isForbidding && conf === undefined
    ? fault('site/htaccess-forbids', {
        place,
        message: `${title} does not read ${file}: visitors of ${serverName} would see files that it protects.`,
        remedy: `Serve the site with ${other}:. Or write the rules into your own configuration: conf. Or remove ${file}, if every visitor may see the whole folder.`,
      })
    : note('site/htaccess', {
        place,
        message: `${title} does not read ${file}: its rules have no effect.`,
        remedy: `Serve the site with ${other}:, or write the same rules into your own configuration: conf.`,
      });
};
