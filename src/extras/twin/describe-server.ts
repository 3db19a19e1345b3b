/** Describes a running server for people. */

import type { VirtualHost } from '../../formats/virtual-hosts.ts';
import { printableLine } from '../../hosts/printable.ts';
import { ownFiles } from './own-files.ts';
import type { RunningServer } from './server.ts';

interface Section {
  readonly title: string;
  /** Each line has columns, which are aligned. */
  readonly lines: readonly (readonly string[])[];
}

/** Longer lists end with how many more there are. `--output json` has all. */
const mostLines = 15;

export const describeServer = (server: RunningServer): string => {
  const { machine } = server;
  const [root] = machine.disks.filter(({ mount }) => mount === '/');
  const head = [
    machine.system,
    `${machine.processors} ${machine.processors === 1 ? 'processor' : 'processors'}`,
    `${sizeText(machine.memoryBytes)} memory`,
    ...(root === undefined ? [] : [`${sizeText(root.freeBytes)} of ${sizeText(root.sizeBytes)} free on /`]),
    machine.addresses.map(({ address }) => address.replace(/\/\d+$/, '')).join(', '),
  ];
  const sections = [
    ...[
      webSites(server),
      phpVersions(server),
      certificates(server),
      databases(server),
      folders(server),
      sqlite(server),
    ],
    ...[addedUnits(server), cronJobs(server), mail(server), containers(server), ports(server), firewall(server)],
    ...[accounts(server), chosenPackages(server), ownConfiguration(server)],
  ].filter(({ lines }) => lines.length > 0);
  return [`${printableLine(machine.name)}: ${printableLine(head.join(', '))}`, ...sections.map(sectionText), '']
    .join('\n\n')
    .trimEnd();
};

const sectionText = ({ title, lines }: Section): string => {
  const shown = lines.slice(0, mostLines).map((columns) => columns.map((each) => printableLine(each, 110)));
  const widths = (shown[0] ?? []).map((_, at) => Math.max(...shown.map((columns) => columns[at]?.length ?? 0)));
  const more = lines.length - shown.length;
  return [
    printableLine(title),
    ...shown.map((columns) => `  ${columns.map((each, at) => each.padEnd(widths[at] ?? 0)).join('  ')}`.trimEnd()),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ].join('\n');
};

const webSites = ({ web }: RunningServer): Section => ({
  title: `Web sites${web.servers.length === 0 ? '' : ` (${web.servers.map(({ name, version, isRunning }) => `${name} ${version}${isRunning ? '' : ', not running'}`).join('; ')})`}`,
  lines: web.sites.map(({ names, serves, certificate, file }) => [
    names.join(' ') || 'all other names',
    whatIsServed(serves),
    certificate === undefined ? 'http' : 'https',
    file,
  ]),
});

const whatIsServed = (serves: VirtualHost['serves']): string => {
  if (serves.kind === 'folder') return serves.folder;
  if (serves.kind === 'program') return serves.url;
  return serves.kind === 'own' ? serves.folders.join(', ') || 'its own rules' : 'redirects';
};

/** They come with php-common, or with every Debian package of PHP. */
const usualModules =
  /^(calendar|ctype|exif|ffi|fileinfo|ftp|gettext|iconv|opcache|pdo|phar|posix|readline|shmop|sockets|sysvmsg|sysvsem|sysvshm|tokenizer)$/;

const phpVersions = ({ php }: RunningServer): Section => ({
  title: 'PHP',
  lines: php.map(({ version, runsAs, modules, settings }) => [
    version,
    runsAs.map((way) => (way === 'apache2' ? 'inside Apache' : way === 'fpm' ? 'php-fpm' : way)).join(', ') ||
      'only on the command line',
    modules.filter((name) => !usualModules.test(name)).join(' '),
    settings
      .filter(({ runsAs: way }) => way !== 'cli')
      .map(({ name, value }) => `${name}=${value}`)
      .join(' '),
  ]),
});

const certificates = (server: RunningServer): Section => ({
  title: 'Certificates',
  lines: server.certificates.map(({ file, names, issuer, expires, renewal }) => [
    names.join(' ') || file,
    issuer,
    expires === undefined ? 'can’t be read' : `until ${expires.slice(0, 10)}`,
    renewal === undefined
      ? 'nothing renews it'
      : `renewed by ${renewal.tool}${renewal.isScheduled ? '' : ', which is not scheduled'}`,
  ]),
});

const databases = (server: RunningServer): Section => ({
  title: 'Databases',
  lines: server.databases.map(({ engine, version, isRunning, databases: each }) => [
    `${titles[engine] ?? engine} ${version}`.trim(),
    isRunning ? each.map(({ name, bytes }) => `${name} (${sizeText(bytes)})`).join(', ') : 'not running',
  ]),
});

export const titles: Readonly<Record<string, string>> = {
  ...{
    mariadb: 'MariaDB',
    mysql: 'MySQL',
    postgresql: 'PostgreSQL',
    redis: 'Redis',
    valkey: 'Valkey',
    mongodb: 'MongoDB',
  },
  ...{ memcached: 'Memcached', rabbitmq: 'RabbitMQ', elasticsearch: 'Elasticsearch', opensearch: 'OpenSearch' },
  ...{ influxdb: 'InfluxDB', clickhouse: 'ClickHouse', openldap: 'OpenLDAP', couchdb: 'CouchDB' },
};

const folders = ({ folders: { folders: all, isComplete, mounts } }: RunningServer): Section => ({
  title: `Folders with programs and data${isComplete ? '' : ' (there are more files than could be counted in 20 seconds)'}`,
  lines: [
    ...all
      .filter(({ path, files, isWritten }) => files > 0 || (isWritten && !path.startsWith('/home/')))
      .map(({ path, owner, files, bytes, newest }) => [
        path,
        `of ${owner}`,
        sizeText(bytes),
        `${files} ${files === 1 ? 'file' : 'files'}`,
        files === 0 ? '' : `changed ${newest.slice(0, 10)}`,
      ]),
    ...mounts.map(({ folder, type, source }) => [folder, type, source]),
  ],
});

const sqlite = ({ folders: { sqlite: all } }: RunningServer): Section => ({
  title: 'SQLite databases',
  lines: all.map(({ file, owner, bytes }) => [file, `of ${owner}`, sizeText(bytes)]),
});

const addedUnits = ({ units: { added, dropIns } }: RunningServer): Section => ({
  title: 'Services and timers that people added (systemd)',
  lines: [
    ...added.map(({ name, isRunning, user, command, when }) => [
      name,
      isRunning ? 'running' : 'not running',
      user === '' ? '' : `as ${user}`,
      when.join(', ') || command,
    ]),
    ...dropIns.map((file) => [file]),
  ],
});

const cronJobs = (server: RunningServer): Section => {
  const own = server.jobs.filter((job) => job.package === undefined);
  return { title: 'Cron jobs that people added', lines: own.map(({ when, user, command }) => [when, user, command]) };
};

const mail = ({ mail: { servers, settings, mailboxes } }: RunningServer): Section => ({
  title: 'Mail',
  lines: [
    ...servers.map(({ name, isRunning }) => [name, isRunning ? 'running' : 'not running']),
    ...settings.map(({ name, value }) => [name, value]),
    ...mailboxes.map(({ file, bytes }) => [file, sizeText(bytes)]),
  ],
});

const containers = (server: RunningServer): Section => ({
  title: 'Containers',
  lines: server.containers.map(({ name, image, state, engine }) => [name, image, state, engine]),
});

const ports = ({ sockets }: RunningServer): Section => {
  const byProcess = Map.groupBy(sockets, ({ process }) => process?.name ?? 'unknown');
  const isLocal = (address: string): boolean => /^(127\.|::1$)/.test(address);
  const text = (each: (typeof sockets)[number]): string => `${each.protocol} ${each.port}`;
  return {
    title: 'Listening programs',
    lines: [...byProcess].map(([name, all]) => {
      const open = new Set(all.filter(({ address }) => !isLocal(address)).map(text));
      const local = new Set(all.map(text).filter((each) => !open.has(each)));
      return [name, [...open, ...[...local].map((each) => `${each} (only for this machine)`)].join(', ')];
    }),
  };
};

const firewall = (server: RunningServer): Section => ({
  title: 'Firewall',
  lines:
    server.firewall.kind === 'none'
      ? [['none']]
      : [[server.firewall.kind], ...server.firewall.rules.map((rule) => [rule])],
});

const accounts = ({ accounts: { users } }: RunningServer): Section => ({
  title: 'People and programs with an account',
  lines: users
    .filter(({ id, login }) => (id >= 1000 && id < 60_000) || login !== 'none')
    .map(({ name, id, home, login }) => [name, String(id), home, login === 'none' ? 'no login' : `login by ${login}`]),
});

const chosenPackages = ({ packages: { chosen, held, foreignSources } }: RunningServer): Section => ({
  title: 'Packages that somebody chose',
  lines: [
    ...inLines(chosen).map((line) => [line]),
    ...held.map((name) => [`${name} is on hold`]),
    ...foreignSources.map(({ uri }) => [`from ${uri}`]),
  ],
});

const inLines = (words: readonly string[]): readonly string[] => {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < 100) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
};

const ownConfiguration = (server: RunningServer): Section => ({
  title: 'Configuration that people changed or added',
  lines: ownFiles(server).map((file) => [file]),
});

export const sizeText = (bytes: number): string => {
  if (bytes >= 1e9) return `${(bytes / 1e9).toFixed(1)} GB`;
  return bytes >= 1e6 ? `${Math.round(bytes / 1e6)} MB` : `${Math.ceil(bytes / 1e3)} kB`;
};
