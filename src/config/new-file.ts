/** Prints a first relais.yaml: short, with comments about what a beginner may want to add next. */

import { stringify } from 'yaml';
import { type Diagnostic, isFault } from '../diagnostic/diagnostic.ts';
import { parseIp } from '../net/ip.ts';
import { isPrivateName } from '../subjects/tls/rules.ts';
import { splitBrainComment } from './accept.ts';
import { isDoorWord } from './door.ts';
import { readConfig } from './read-config.ts';
import { packageOfProgram } from './runtime-packages.ts';
import { defaultAccount } from './site-names.ts';
import { backupsComment, notifyLine } from './upkeep-lines.ts';

export interface NewFile {
  readonly cluster: string;
  /** At least one. The file keeps their order. */
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  /** The address of the arbiter. */
  readonly arbiter?: string;
  /** Default: `none`. Devices need passwords, so admins add them to the file themselves. */
  readonly fencing?: 'none' | 'watchdog';
  readonly failover: string;
  /** Who gets alerts, as the admin has answered. */
  readonly notify?: string | undefined;
  /** With its prefix: 192.0.2.10/24. For nodes in two places, the name to delegate, or `nodes`. */
  readonly address: string;
  readonly prefer?: string;
  /** The web server. Default: Apache. */
  readonly server?: 'apache' | 'nginx';
  /** Empty: only the address moves. */
  readonly sites: readonly NewSite[];
  /** With a name it is created for the PHP sites, which need a package to reach it. Without one a node has databases already. */
  readonly database?: { readonly engine: 'mariadb' | 'postgresql'; readonly name?: string };
  /** Folders on the nodes into which the sites' programs write. */
  readonly sync?: readonly string[];
  /** Debian packages that the sites need. */
  readonly packages?: readonly string[];
  /** Default: `by name`. Private names get certificates of the cluster's own authority, others those of Let's Encrypt. */
  readonly tls?: 'by name' | 'none';
  /** The lines of the service for compose files. */
  readonly composeLines?: readonly string[];
  /** The systemd unit of the program behind a site. */
  readonly unit?: string;
  /** Instead of `unit`: the folder of the program on this machine, and the command that starts it on the nodes. */
  readonly program?: { readonly folder: string; readonly command: string };
}

/** A web site: a folder, a program behind the server, an existing virtual host, or containers. */
export type NewSite = {
  readonly name: string;
  readonly aliases?: readonly string[];
  /** Configuration on a node that served it before. */
  readonly replaces?: readonly string[];
} & (
  | { readonly root: string; readonly public?: string; readonly php?: 'yes' }
  | { readonly proxy: string }
  | { readonly conf: string }
  | { readonly compose: string; readonly composeLines?: readonly string[]; readonly inOneLine?: string | undefined }
);

export const printNewFile = (file: NewFile): string => {
  const { cluster, nodes, arbiter, failover, address, prefer, sites } = file;
  return [
    '# yaml-language-server: $schema=./relais.schema.json',
    '# `relais check` finds mistakes, `relais plan` shows what would change, and `relais apply` changes it.',
    `cluster: ${plain(cluster)}`,
    `nodes: { ${nodes.map((node) => `${inFlow(node.name)}: ${inFlow(node.address)}`).join(', ')} } # with a second network between them: NAME: { address: ONE, links: [ONE, TWO] }`,
    arbiter === undefined
      ? '# arbiter: ADDRESS # any third Debian machine. Without it, both nodes may serve at once when they lose their connection'
      : `arbiter: ${plain(arbiter)} # the third vote: decides which node continues when the nodes lose their connection`,
    ...(arbiter === undefined && nodes.length === 2 ? [splitBrainComment] : []),
    file.fencing === 'watchdog'
      ? 'fencing: watchdog # a node that hangs or has lost the others resets itself. Safer is a BMC that cuts its power: { NAME: { ipmi: ADDRESS, … }, … }'
      : 'fencing: none # no node can switch off another one that hangs. With BMCs it can: { NAME: { ipmi: ADDRESS, … }, … }',
    failover === 'balanced'
      ? '# failover: patient # for busy machines or a slow network: waits longer before it takes over'
      : `failover: ${plain(failover)}`,
    notifyLine(file.notify),
    backupsComment(arbiter),
    'services:',
    '  web:',
    `    ${isDoorWord(address) ? doorLine(address) : `address: ${plain(address)} # moves to another node when one fails; several: [192.0.2.10/24, "2001:db8::10/64"]`}`,
    prefer === undefined
      ? '    # prefer: NAME # after a failure, the address moves back to this node. Without this line, it stays where it is'
      : `    prefer: ${plain(prefer)} # after a failure, the address moves back to this node`,
    ...tlsLines(file),
    ...databaseLines(file),
    ...syncLines(file),
    ...(file.composeLines ?? []).map((line) => `    ${line}`),
    ...(sites.length === 0 ? [] : [`    ${file.server ?? 'apache'}:`, ...packageLines(file), '      sites:']),
    ...sites.flatMap((site) => [...siteLines(site), ...ownLines(site, file)]),
    ...programLines(file),
    '',
  ].join('\n');
};

/** @param word the name to delegate, or `nodes` */
export const doorLine = (word: string): string =>
  word === 'nodes'
    ? 'address: nodes # visitors come to either node, through your load balancer: docs/two-places.md'
    : `address: { name: ${JSON.stringify(word).replace(/^"([\w.-]+)"$/, '$1')} } # always points to the node that serves. \`relais check\` tests the DNS records`;

const runsPhp = (site: NewSite): boolean => 'php' in site && site.php === 'yes';

const ownLines = (site: NewSite, { sites, database }: NewFile): readonly string[] => {
  const [first, second] = sites.filter(runsPhp);
  const name =
    database?.name &&
    second &&
    runsPhp(site) &&
    (site === first ? database.name : defaultAccount(site.name).replaceAll('-', '_'));
  return [
    ...(name
      ? [`          database: ${plain(name)} # PHP logs in at localhost as getenv('USER'), without a password`]
      : []),
    ...(site === sites[0] && sites.length > 1 && site.replaces?.length ? [`          ${defaultSiteLine}`] : []),
  ];
};

/** For the first of the sites that a server has already. */
export const defaultSiteLine = 'default: yes # it answers for unknown names, too. Without this line, they get HTTP 404';

const databaseLines = (file: NewFile): readonly string[] => {
  const { database, nodes, arbiter, sites } = file;
  if (database === undefined)
    return sites.some(runsPhp)
      ? [
          '    # database: { engine: mariadb, names: [shop] } # needs an arbiter, and `packages: [php-mysql]` above `sites:`',
        ]
      : [];
  const { engine, name } = database;
  if (name !== undefined && sites.filter(runsPhp).length > 1)
    return [`    database: ${engine} # each site names its database below`];
  if (name !== undefined)
    return [
      `    database: { engine: ${engine}, names: [${plain(name)}] } # PHP logs in at localhost as getenv('USER'), without a password`,
    ];
  // Two votes are not enough for a database.
  return nodes.length < 3 && arbiter === undefined
    ? [`    # database: ${engine} # copies the data of the database to every node. It needs an arbiter`]
    : [`    database: ${engine} # its data are replicated to every node`];
};

const syncLines = ({ sync = [], sites }: NewFile): readonly string[] => {
  if (sync.length > 0)
    return [`    sync: [${sync.map(plain).join(', ')}] # what the sites write is replicated to every node`];
  return sites.some(runsPhp) ? ['    # sync: [/var/www/uploads] # replicates what a site writes: docs/uploads.md'] : [];
};

const packageLines = ({ database, packages = [] }: NewFile): readonly string[] => {
  const driver = database?.engine === 'mariadb' ? 'php-mysql' : 'php-pgsql';
  const all = [...new Set([...packages, ...(database?.name === undefined ? [] : [driver])])];
  return all.length === 0 ? [] : [`      packages: [${all.map(plain).join(', ')}]`];
};

/** The admin's own virtual hosts have their own certificates. */
const tlsLines = ({ sites, tls, address, nodes }: NewFile): readonly string[] => {
  const names = sites.flatMap((site) => ('conf' in site ? [] : [site.name, ...(site.aliases ?? [])]));
  if (names.length === 0) return [];
  if (tls === 'none')
    return ['    # tls: own # HTTPS with certificates of the cluster. With certificates of Let’s Encrypt: auto'];
  return names.some(isPrivateName) || !isPublic(isDoorWord(address) ? (nodes[0]?.address ?? '') : address)
    ? ['    tls: own # HTTPS with certificates of the cluster: `relais ca` prints the one that browsers must trust']
    : ['    tls: auto # HTTPS with certificates of Let’s Encrypt, which must reach the sites on TCP port 80'];
};

/** Let's Encrypt can only reach public addresses. */
const isPublic = (address: string): boolean => !privateRanges.has(parseIp(address.replace(/\/.*$/, ''))?.range() ?? '');

const privateRanges = new Set(['private', 'uniqueLocal', 'linkLocal', 'loopback', 'carrierGradeNat']);

const siteLines = (site: NewSite): readonly string[] =>
  'compose' in site && site.inOneLine !== undefined && !site.aliases?.length && !site.replaces?.length
    ? [`        ${plain(site.name)}: ${site.inOneLine}`]
    : siteBlock(site);

const siteBlock = ({ name, aliases = [], replaces = [], ...site }: NewSite): readonly string[] => [
  `        ${plain(name)}:`,
  ...('composeLines' in site && site.composeLines !== undefined
    ? site.composeLines.map((line) => `          ${line}`)
    : Object.entries(site).map(([way, value]) => `          ${way}: ${plain(String(value))}`)),
  ...(aliases.length === 0 ? [] : [`          aliases: [${aliases.map(plain).join(', ')}]`]),
  ...(replaces.length === 0
    ? []
    : [`          replaces: [${replaces.map(plain).join(', ')}] # disabled in the moment in which the site begins`]),
];

const programLines = ({ unit, program, sites }: NewFile): readonly string[] => {
  if (unit === undefined && program === undefined) return [];
  const proxy = sites.flatMap((site) => ('proxy' in site ? [site.proxy] : []))[0];
  return [
    '  app: # runs on every node. If it does not answer on one, visitors are sent to another one',
    ...(program === undefined ? [`    unit: ${plain(unit ?? '')}`] : broughtLines(program)),
    ...(proxy === undefined ? [] : [`    expect: ${plain(proxy)}`]),
  ];
};

const broughtLines = ({ folder, command }: NonNullable<NewFile['program']>): readonly string[] => {
  const needed = packageOfProgram(command.split(' ')[0] ?? '');
  return [
    '    unit:',
    '      name: app',
    `      file: ./${programUnit}`,
    `      folder: ${plain(folder)} # on the nodes: /srv/relais/app/current`,
    needed === undefined ? '      # packages: [NAME] # Debian packages that it needs' : `      packages: [${needed}]`,
  ];
};

/** The unit file of the program, written next to relais.yaml. */
export const programUnit = 'app.service';

/** In a unit file, a percent sign begins a specifier: systemd.service(5). */
export const printProgramUnit = (command: string): string => `[Unit]
Description=the program behind the web site
After=network.target

[Service]
WorkingDirectory=/srv/relais/app/current
ExecStart=${command.replaceAll('%', '%%')}
# systemd creates a user for the program. It can write only to /var/lib/app.
DynamicUser=yes
StateDirectory=app
`;

/** Returns a YAML scalar, quoted only if necessary. */
const plain = (text: string): string => stringify(text, { lineWidth: 0 }).trimEnd();

/** The same between braces, where a comma needs quotes, too. */
const inFlow = (text: string): string => (/^[\w.:-]+$/.test(text) ? plain(text) : JSON.stringify(text));

/** Used until the real answers are known. These addresses are for documentation only (RFC 5737), so they match no real one. */
const standIns: NewFile = {
  cluster: 'cluster',
  nodes: [
    { name: 'stand-in', address: '192.0.2.253' },
    { name: 'another', address: '192.0.2.252' },
  ],
  failover: 'balanced',
  address: '192.0.2.254/24',
  sites: [],
};

/** Returns what `relais check` would report for a file with these parts, without places. */
export const faultsOfParts = (parts: Partial<NewFile>): Diagnostic[] =>
  readConfig(printNewFile({ ...standIns, ...parts }), 'relais.yaml')
    .diagnostics.filter(isFault)
    .map(({ place: _place, ...rest }) => rest);
