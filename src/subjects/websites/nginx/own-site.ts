/** Adds relais's lines to the admin's own nginx configuration of a site. */

import { phpQueueOf, phpSocketOf, sharedSockets } from '../../../config/site-accounts.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { type Block, blocksNamed, isBlock, readBlocks, type Statement } from '../../../formats/nginx-blocks.ts';
import { type Mark, nginxBehind } from '../../current/marks.ts';
import type { Form } from '../../plain-server.ts';
import { type Limited, nginxCount, nginxLimit } from '../../visitors/servers.ts';

/** Every server block reads this file first. */
export const serverFile = (form: Form): string => `/etc/nginx/${form}/server.conf`;

/** The default of nginx is 1 MB. This is the limit of Apache 2.4.53 and later. */
export const largestBody = 'client_max_body_size 1g;';

/** The variable with the path of a request for a hidden file. For all other requests, it is the path of no file. */
export const hiddenPath = (form: Form): string => `$${form}_hidden`;

/** Refuses the file, if it is in the folder of this block. */
export const refuseHidden = (form: Form): string => `if (-e $document_root${hiddenPath(form)}) { return 404; }`;

/** The same for a server block. Other requests test an empty path, for which the kernel searches no folder. */
export const refuseHiddenInServer = (form: Form): readonly string[] => {
  const [path, file] = [hiddenPath(form), `${hiddenPath(form)}_file`];
  return [
    `set ${file} "";`,
    `if (${path} != "/.none") { set ${file} $document_root${path}; }`,
    `if (-e ${file}) { return 404; }`,
  ];
};

/** Needs no file test, where only files answer. Behind an alias, the file could not be looked for. */
export const refuseHiddenPath = (form: Form): string => `if (${hiddenPath(form)} != "/.none") { return 404; }`;

/** Where nothing runs PHP, visitors must not get its source. */
const phpIsHidden = (form: Form): string => `if ($uri ~ "\\.ph(p|tml)$") { set ${hiddenPath(form)} $uri; }`;

/**
 * Adds them to the line of the opening brace, so that nginx reports the line numbers of the admin's file. They must come before the admin's lines,
 * because a redirect of the whole server would answer first.
 * @param marksOf returns the marks with which a server block refuses visitors
 */
export const ownSiteConf = (
  text: string,
  site: OwnSite,
  form: Form = 'relais',
  marksOf: (hasProgram: boolean) => readonly Mark[] = () => [],
): string =>
  blocksNamed('server', readBlocks(text))
    .flatMap((server) => [
      ...forAnyServer(server, form, nginxBehind(marksOf(runsPrograms(server)))),
      ...(form === 'relais' ? forCluster(server, site) : []),
      ...(site.user === undefined || site.isAlone || text.includes('disable_symlinks')
        ? []
        : [{ at: server.start, text: ownLinksOnly }]),
    ])
    .toSorted((one, other) => other.at - one.at)
    .reduce((done, { at, text: added }) => `${done.slice(0, at)} ${added}${done.slice(at)}`, text)
    .replaceAll(sharedSockets, (socket) => (site.user === undefined ? socket : phpSocketOf(site)))
    .replaceAll(ownLog, (line, more) =>
      form !== 'relais' || line.includes('if=') ? line : `${line}${more ? '' : usualFormat}${withoutHealthChecks}`,
    );

/** With the words after its path. */
const ownLog = /^[ \t]*access_log[ \t]+(?!off\b)[^\s;"'#]+((?:[ \t]+[^\s;"'#]+)*)(?=[ \t]*;)/gm;

/** A condition needs a format before it. The quotes tell this one from the admin's. */
const [usualFormat, withoutHealthChecks] = [' "combined"', ' if=$relais_logged'];

type OwnSite = Limited & Pick<SiteConfig, 'user' | 'isAlone'>;

/** nginx can read the files of all sites. */
const ownLinksOnly = 'disable_symlinks if_not_owner from=$document_root;';

interface Insertion {
  readonly at: number;
  readonly text: string;
}

const forAnyServer = (server: Block, form: Form, behind: readonly string[]): readonly Insertion[] => [
  {
    at: server.start,
    text: [
      `include ${serverFile(form)};`,
      ...(setsBodySize(server) ? [] : [largestBody]),
      ...(isFolderAlone(server) ? [phpIsHidden(form)] : []),
      ...(rootOf(server) === 'named' ? [refuseHidden(form)] : []),
      ...behind,
    ].join(' '),
  },
  // The lines of the block (set) may define its folder.
  ...(rootOf(server) === 'defined later' && server.end !== undefined
    ? [{ at: server.end, text: refuseHidden(form) }]
    : []),
  ...blocksWith('root', server)
    .filter(isLocation)
    .map(({ start }) => ({ at: start, text: refuseHidden(form) })),
  ...blocksWith('alias', server).map(({ start }) => ({ at: start, text: refuseHiddenPath(form) })),
];

const forCluster = (server: Block, site: OwnSite): readonly Insertion[] => [
  // A location with its own headers ignores those of the server block.
  ...blocksWith('add_header', server).map((block) => ({ at: block.start, text: `include ${headerFile};` })),
  ...blocksWith('access_log', { ...server, statements: [server] })
    .filter(logsRequests)
    .map(({ start }) => ({ at: start, text: nginxCount })),
  ...blocksWith('fastcgi_pass', server)
    .filter((block) => isLocation(block) && usesDebiansPool(block))
    .flatMap(({ start }) => nginxLimit(site, phpQueueOf(site)).map((line) => ({ at: start, text: line }))),
];

/** Returns the admin's original text. */
export const asBrought = (text: string): string =>
  [phpIsHidden('relais'), refuseHidden('relais'), refuseHiddenPath('relais'), nginxCount, ownLinksOnly].reduce(
    (written, added) => written.replaceAll(` ${added}`, ''),
    text
      .replaceAll(`${usualFormat}${withoutHealthChecks}`, '')
      .replaceAll(withoutHealthChecks, '')
      .replaceAll(/\/run\/site-php\/[\w.-]+\.sock/g, '/run/php/php-fpm.sock')
      .replaceAll(
        / (include \/etc\/nginx\/relais\/(server|header)\.conf|client_max_body_size 1g);| if \(-e \$relais_(queue-php[\w.-]*|behind\/[\w.-]+)\) \{[^}]*\}/g,
        '',
      ),
  );

/** The header with the name of the node, for locations with their own headers. */
export const headerFile = '/etc/nginx/relais/header.conf';

const nameOf = ({ words }: Statement): string => words[0] ?? '';

/** `access_log off` ends all logs of its block. */
const logsRequests = ({ statements }: Block): boolean =>
  !statements.some(({ words }) => words[0] === 'access_log' && words[1] === 'off');

/** Only the queue of that pool is watched. */
const usesDebiansPool = ({ statements }: Block): boolean =>
  statements.some(
    ({ words: [name, to = ''] }) =>
      name === 'fastcgi_pass' && /^unix:(\/var)?\/run\/php\/php[\d.]*-fpm\.sock$/.test(to),
  );

/** nginx rejects it twice in one block. */
const setsBodySize = ({ statements }: Block): boolean =>
  statements.some(
    (each) =>
      nameOf(each) === 'client_max_body_size' ||
      (nameOf(each) === 'include' && !/fastcgi|letsencrypt|mime\.types|proxy_params/.test(each.words[1] ?? '')),
  );

/** Whether it sends no request to a program, with fastcgi_pass, proxy_pass, or in a file that it includes. */
const isFolderAlone = (server: Block): boolean =>
  blocksWith('root', { ...server, statements: [server] }).length > 0 && !runsPrograms(server);

const runsPrograms = ({ statements }: Block): boolean =>
  statements.some(
    (each) =>
      /_pass$/.test(nameOf(each)) ||
      (nameOf(each) === 'include' && !/letsencrypt|mime\.types/.test(each.words[1] ?? '')) ||
      (isBlock(each) && runsPrograms(each)),
  );

/** Returns the blocks, at any depth, that have this directive themselves. */
const blocksWith = (directive: string, { statements }: Block): readonly Block[] =>
  statements
    .filter(isBlock)
    .flatMap((block) => [
      ...(block.statements.some((each) => nameOf(each) === directive) ? [block] : []),
      ...blocksWith(directive, block),
    ]);

const rootOf = ({ statements }: Block): 'named' | 'defined later' | undefined => {
  const root = statements.find((each) => nameOf(each) === 'root')?.words[1];
  return root === undefined ? undefined : root.includes('$') ? 'defined later' : 'named';
};

/** nginx allows no `if` in another one. */
const isLocation = (block: Block): boolean => nameOf(block) === 'location';
