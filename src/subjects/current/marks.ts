/** A node that may lack acknowledged data has a mark for them. Its web server then refuses the sites that need these data. See docs/decisions/arbiter.md. */

import { runPaths } from '../../command/run-paths.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import type { Served } from '../../config/served.ts';
import { runsProgram, type SiteConfig } from '../../config/site-config.ts';
import { servesUploads } from '../hand-over/gates.ts';
import { isVisitor } from '../visitors/servers.ts';

export const marksFolder = runPaths.behind;

/** `files` also stands for sessions, Valkey and the record of jobs. The watcher of each database writes its own, and so does a service's volume. */
export type Mark = 'files' | 'upgrade' | 'mariadb' | 'postgresql' | `volume-${string}`;

/** Only a site with its own account is known to use no other database than its own. */
const marksOfPrograms = (service: Served, site: SiteConfig): readonly Mark[] => {
  const [{ databases = [] }, { user, databaseEngine }] = [service, site];
  return [
    ...marksOfFiles(service, site),
    'upgrade',
    ...(user !== undefined && databaseEngine !== undefined ? [databaseEngine] : databases.map(({ engine }) => engine)),
  ];
};

/** A stack has its own volume, and does not wait for that of its service. */
const marksOfFiles = ({ mirrored = [] }: Served, { stack }: SiteConfig): readonly Mark[] => [
  'files',
  ...mirrored.flatMap(({ name, bound }) => (bound && stack === undefined ? (`volume-${name}` as const) : [])),
];

/** The admin's own configuration, and whether it sends requests to a program. */
interface OwnConf {
  readonly text: string;
  readonly hasProgram: boolean;
}

/** Returns the marks with which no request of a site is answered. */
export const marksOf = (service: Served, site: SiteConfig, own?: OwnConf): readonly Mark[] => {
  if ((site.redirect ?? site.maintenance) !== undefined) return [];
  if (runsProgram(site) || own?.hasProgram === true) return marksOfPrograms(service, site);
  const hasFiles =
    servesUploads(service, site) || writtenFoldersOf(service).some((folder) => own?.text.includes(folder));
  return hasFiles ? marksOfFiles(service, site) : [];
};

const page =
  '<!DOCTYPE html><html lang=en><title>Please try again later</title><h1>Please try again later</h1><p>This site is not available right now. If you sent a form, it was not saved.</p></html>';

const headers = ['Retry-After 10', 'Cache-Control no-store'];

/** The count of visitors tells this 503 from the admin's own. The value of a gate stays. */
const countedHeader = 'Relais-Queue behind';

// ---- nginx ----
/** For the block `http`. Health checks pass, so that no server is restarted, and no address moves. */
export const nginxMarksMap = `map $relais_logged $relais_behind { 1 ${marksFolder}; default /dev/null; }\n`;

/** For every server block. */
export const nginxBehindLocation = (headerFile: string): string =>
  `location = /.relais-behind { internal; types { } default_type text/html; include ${headerFile}; ${[...headers, countedHeader].map((header) => `add_header ${header} always;`).join(' ')} return 503 "${page}"; }`;

export const nginxBehind = (marks: readonly Mark[]): readonly string[] =>
  marks.map((mark) => `if (-e $relais_behind/${mark}) { rewrite ^ /.relais-behind last; }`);

// ---- Apache ----
const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `    ${line}`);

/** Apache runs PHP in any site. There, a Redirect would make mod_dir show index.html instead of index.php. */
export const apacheBehind = (service: Served, site: SiteConfig, own?: OwnConf): readonly string[] => {
  if ((site.redirect ?? site.maintenance) !== undefined) return [];
  const refuse = (marks: readonly Mark[], how: readonly string[]): readonly string[] => {
    const conditions = [
      `(${marks.map((mark) => `-f '${marksFolder}/${mark}'`).join(' || ')})`,
      isVisitor(site),
      '%{REQUEST_URI} !~ m#^/[.]well-known/acme-challenge/#',
      ...(own === undefined ? [] : [isNamed(site)]),
    ];
    const answer = [
      ...how,
      `ErrorDocument 503 "${page}"`,
      ...headers.map((header) => `Header always set ${header}`),
      `Header always setifempty ${countedHeader}`,
    ];
    return marks.length === 0 ? [] : [`<If "${conditions.join(' && ')}">`, ...indented(answer), '</If>'];
  };
  const [ofAll, ofPhp] = [marksOf(service, site, own), marksOfPrograms(service, site)];
  const noPhp = [`SetHandler "proxy:unix:${marksFolder}/nobody|fcgi://behind"`, 'LogLevel proxy:crit proxy_fcgi:crit'];
  const php = refuse(
    ofPhp.filter((mark) => !ofAll.includes(mark)),
    noPhp,
  );
  return [
    '# This node may lack data that visitors have stored.',
    ...refuse(ofAll, ['Redirect 503']),
    ...(php.length === 0 ? [] : [String.raw`<FilesMatch "\.ph(?:p|tml)$">`, ...indented(php), '</FilesMatch>']),
  ];
};

/** The admin's own virtual host stays as it is, so these lines are outside of it. */
const isNamed = ({ serverName, aliases }: SiteConfig): string =>
  `(${[serverName, ...aliases].map((name) => `%{SERVER_NAME} -strcmatch '${name}'`).join(' || ')})`;
