/** Checks that the web server can use the folders and sockets in an admin's own configuration of a site, because relais does not copy them. */

import type { Check, CheckedNode, CheckInput } from '../../../checks/check.ts';
import { type Command, command } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { writtenFoldersOf } from '../../../config/mirrored-folders.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { textOf } from '../../../plan/element.ts';
import { createFolder } from '../../../plan/servers/refused-configuration.ts';
import type { ConfiguredKind } from '../../service-kind.ts';
import { configuredKinds } from '../../service-kinds.ts';
import { hasPackages, packagesOf } from './servers.ts';

export const siteFolders: Check = {
  id: 'site-folders',
  title: 'the web server can use the folders and sockets of your configurations',
  run: async ({ config, desired, nodes, options }) => {
    const found = await Promise.all(
      nodes.map(async (checked) => {
        const paths = pathsOn(checked, { config, desired });
        return paths.length === 0 ? [] : await askNode(checked, paths, config, options);
      }),
    );
    return [...Map.groupBy(found.flat(), ({ code, about }) => `${code} ${about}`).values()].flatMap((same) =>
      same[0] === undefined ? [] : [same[0].say(same.map(({ node }) => node))],
    );
  },
};

interface ServedPath {
  readonly site: SiteConfig;
  readonly kind: ConfiguredKind;
  readonly path: string;
  /** `pages`: the folder has all pages of the site. `some pages`: perhaps only some. */
  readonly holds: 'pages' | 'some pages' | 'socket' | 'logs';
  /** The whole configuration of the site. */
  readonly text: string;
  /** The line that names a socket, or a log. */
  readonly line?: number;
}

const pathsOn = (
  { node }: CheckedNode,
  { config, desired }: Pick<CheckInput, 'config' | 'desired'>,
): readonly ServedPath[] =>
  config.services.flatMap((service) => {
    const { server } = service;
    const kind = configuredKinds.find(({ name }) => name === server?.kind);
    const readSite = kind?.configuration.readSite;
    if (server === undefined || kind === undefined || readSite === undefined) return [];
    return server.sites.flatMap((site): readonly ServedPath[] => {
      if (site.conf === undefined) return [];
      const file = [...(desired?.nodes.get(node.name)?.values() ?? [])].find(
        (each) => each.kind === 'file' && each.source !== undefined && each.source === site.conf,
      );
      const text = textOf(file);
      const { serves } = readSite(text);
      const folders =
        serves.kind === 'folder'
          ? [{ path: serves.folder, holds: 'pages' as const }]
          : serves.kind === 'own'
            ? serves.folders.map((path) => ({ path, holds: 'some pages' as const }))
            : [];
      // relais creates and fills these folders itself.
      const isBrought = (path: string): boolean =>
        [...writtenFoldersOf(service), '/srv/relais'].some((each) => `${path}/`.startsWith(`${each}/`));
      return [
        ...folders.filter(({ path }) => path.startsWith('/') && !isBrought(path)),
        ...socketsIn(text),
        ...logsIn(text),
      ].map((each) => ({ ...each, site, kind, text }));
    });
  });

const socketsIn = (text: string): readonly Pick<ServedPath, 'path' | 'holds' | 'line'>[] =>
  text.split('\n').flatMap((line, at) =>
    [...line.replace(/(^|\s)#.*$/, '').matchAll(/\bunix:(\/[\w./@+-]+)/g)].map(([, path = '']) => ({
      ...{ path, line: at + 1 },
      holds: 'socket' as const,
    })),
  );

/** The servers do not create the folders of their logs and caches. */
const logsIn = (text: string): readonly Pick<ServedPath, 'path' | 'holds' | 'line'>[] =>
  text.split('\n').flatMap((line, at) => {
    const path = /^\s*(?:\w+_log|\w+Log|\w+_cache_path)\s+"?(\/(?!dev\/)[^\s"';$]+)/i.exec(line)?.[1];
    const folder = path?.replace(/\/[^/]*\/?$/, '') ?? '';
    return folder === '' ? [] : [{ path: folder, line: at + 1, holds: 'logs' as const }];
  });

interface Found {
  readonly node: string;
  readonly code: string;
  readonly about: string;
  readonly say: (nodes: readonly string[]) => Diagnostic;
}

const askNode = async (
  checked: CheckedNode,
  paths: readonly ServedPath[],
  config: ClusterConfig,
  options: CheckInput['options'],
): Promise<readonly Found[]> => {
  const { exitCode, stdout, stderr } = await checked.host.run(findPaths(paths.map(({ path }) => path)), options);
  const answers = stdout.trimEnd().split('\n');
  const node = checked.node.name;
  if (exitCode !== 0 || answers.length !== paths.length + 1) {
    const about = visible(stderr.trim().slice(0, 200));
    return [{ node, code: unknown, about, say: (nodes) => notFoundOut(about, nodes, paths[0]?.site.place) }];
  }
  // Missing paths, and PHP, may still come with a package.
  const isComplete = await hasPackages(checked, [...packagesOf(config), ...phpPackages(config)], options);
  const isPhpRun = answers.at(-1) === 'php runs' || bringsPhp(config);
  return paths.flatMap((served, at): readonly Found[] => {
    const [, state = '', detail = ''] = /^(\S+) ?(.*)$/.exec(answers[at] ?? '') ?? [];
    const about = `${served.site.serverName} ${served.path} ${detail}`;
    const finding =
      state === 'missing' && served.holds === 'socket'
        ? missingSocket(served, config, checked, isComplete)
        : state === 'missing' && isComplete
          ? served.holds === 'logs'
            ? missingLogs(served)
            : missingFolder(served)
          : state === 'closed' && served.holds !== 'logs'
            ? closedPath(served, visible(detail))
            : state === 'php' && served.holds.endsWith('pages') && !isRun(served, isPhpRun)
              ? phpNotRun(served, visible(detail))
              : undefined;
    return finding === undefined ? [] : [{ node, code: state, about, say: finding }];
  });
};

const findPaths = (paths: readonly string[]): Command => ({
  ...command('perl', '-e', programText(import.meta.url, './served-paths.pl'), '--', ...paths),
  name: 'served-paths',
});

const unknown = 'check/site-paths-unknown';

const notFoundOut = (why: string, nodes: readonly string[], place: Place | undefined): Diagnostic =>
  warning(unknown, {
    message: `relais could not find out whether the web server can use the folders of your configurations on ${nodes.join(' and ')}${why === '' ? '' : `: ${why}`}.`,
    remedy: 'Solve the other problems of this node first, then check again.',
    host: nodes[0],
    place,
  });

const phpPackages = ({ services }: ClusterConfig): readonly string[] =>
  services.some(({ server }) => server?.sites.some(({ php }) => php === true)) ? ['php-fpm'] : [];

/** Whether an apply installs php-fpm, and starts it. */
const bringsFpm = (config: ClusterConfig): boolean =>
  phpPackages(config).length > 0 || packagesOf(config).some((name) => /^php[\d.]*-fpm$/.test(name));

/** `php` brings libapache2-mod-php. */
const bringsPhp = (config: ClusterConfig): boolean =>
  phpPackages(config).length > 0 ||
  packagesOf(config).some((name) => /^(libapache2-mod-)?php[\d.]*(-fpm)?$/.test(name));

/** nginx runs nothing without a line for it. Apache has modules that run PHP for all sites. */
const isRun = ({ kind, text }: ServedPath, isPhpRun: boolean): boolean =>
  /^[^#]*(_pass|(Set|Add)Handler|AddType|ProxyPass\w*)\s/im.test(text) ||
  (kind.name === 'apache' ? isPhpRun : /^\s*include\s/m.test(text));

const missingFolder =
  ({ site, path, holds }: ServedPath) =>
  (nodes: readonly string[]): Diagnostic => {
    const where = nodes.join(' and ');
    const about = {
      host: nodes[0],
      place: site.place,
      remedy: `Copy the folder there. Or let relais copy the pages: write root: ./${site.serverName} instead of conf`,
    };
    return holds === 'pages'
      ? fault('check/no-site-folder', {
          message: `${site.serverName} serves ${path}, which does not exist on ${where}. Visitors would get error 404.`,
          ...about,
        })
      : warning('check/site-folder-missing', {
          message: `The configuration of ${site.serverName} names the folder ${path}, which does not exist on ${where}.`,
          ...about,
        });
  };

const missingLogs =
  ({ site, path, line }: ServedPath) =>
  (nodes: readonly string[]): Diagnostic =>
    fault('check/no-log-folder', {
      message: `The configuration of ${site.serverName} writes into ${path}, which does not exist on ${nodes.join(' and ')}. The server would not start.`,
      remedy: createFolder(path),
      host: nodes[0],
      place: placeOf({ site, ...(line === undefined ? {} : { line }) }),
    });

const closedPath =
  ({ site, path, holds, ...socket }: ServedPath, closed: string) =>
  (nodes: readonly string[]): Diagnostic =>
    fault('check/site-folder-closed', {
      message: `${site.serverName} uses ${path}, but the web server (www-data) may not ${closed === path && holds === 'socket' ? 'connect to it' : `enter ${closed}`} on ${nodes.join(' and ')}. Visitors would get errors.`,
      remedy:
        closed === path && holds === 'socket'
          ? `Let the program create the socket for the group www-data (UMask=0007 and Group=www-data in its unit).`
          : `Let it pass. Type on ${nodes.join(' and ')}: chmod o+x ${closed}`,
      host: nodes[0],
      place: placeOf({ site, ...socket }),
    });

const phpNotRun =
  ({ site, path, kind }: ServedPath, file: string) =>
  (nodes: readonly string[]): Diagnostic =>
    fault('check/php-not-run', {
      message: `${site.serverName} serves ${path}, and nothing on ${nodes.join(' and ')} runs its PHP, such as ${file}. Visitors would get errors instead of these pages.`,
      remedy:
        kind.name === 'apache'
          ? 'Let relais install PHP for Apache. Add next to sites: packages: [libapache2-mod-php]'
          : 'Write php: yes next to conf, and into the server block: location ~ \\.php(/|$) { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php-fpm.sock; }',
      host: nodes[0],
      place: site.place,
    });

const placeOf = ({ site, line }: Pick<ServedPath, 'site' | 'line'>): Place =>
  line === undefined || site.conf === undefined ? site.place : { file: site.conf, line, column: 1 };

/** Every php-fpm of Debian also answers at this socket, whatever its version is. */
const phpSocket = '/run/php/php-fpm.sock';

/** The version of PHP in each release of Debian. */
const phpVersions: Readonly<Record<string, string>> = { 12: '8.2', 13: '8.4' };

/** Returns nothing for a socket that an apply adds: with PHP, or with a program that relais starts. */
const missingSocket = (
  { site, path, line }: ServedPath,
  config: ClusterConfig,
  { facts }: CheckedNode,
  isComplete: boolean,
): Found['say'] | undefined => {
  const php = /\/php([\d.]*)-?fpm[^/]*\.sock$/.exec(path);
  const version = php?.[1] ?? '';
  const isComing =
    php === null
      ? !isComplete || [...config.services, ...config.backends].some(({ server }) => server?.kind === 'unit')
      : bringsFpm(config) &&
        ['', phpVersions[facts.osRelease.versionId]].concat(packagesOf(config).map(versionOfPackage)).includes(version);
  if (isComing || path.startsWith('/run/site-php/')) return undefined;
  return (nodes) =>
    fault('check/no-socket', {
      message: `${site.serverName} leads to ${path}, which does not exist on ${nodes.join(' and ')}. Visitors would get error 502 or 503.`,
      remedy:
        php === null
          ? `Start the program that creates it on ${nodes.join(' and ')}. To let relais keep it running, add a service for its unit: app: { unit: NAME }`
          : [
              ...(version === '' ? [] : [`Write ${phpSocket} instead: it exists with every version of PHP.`]),
              ...(bringsFpm(config) ? [] : ['Let relais install PHP. Write next to conf: php: yes']),
            ].join(' '),
      host: nodes[0],
      place: placeOf({ site, ...(line === undefined ? {} : { line }) }),
    });
};

const versionOfPackage = (name: string): string => /^php([\d.]+)-fpm$/.exec(name)?.[1] ?? '';
