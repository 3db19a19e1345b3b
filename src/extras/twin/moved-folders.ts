/** Decides which folders both machines keep the same all the time, and which ones are copied once. */
import { whyNotCopied } from '../../subjects/uploads/folder-rules.ts';
import { foldersOfPeople, hasLogins, isAdmin, mailSpool } from './homes.ts';
import type { User } from './look/accounts.ts';
import type { DataFolder } from './look/data.ts';
import { sortStacks } from './moved-stacks.ts';
import type { RunningServer } from './server.ts';

export interface SyncedFolder extends DataFolder {
  /** Names in it that each machine makes for itself. */
  readonly except: readonly string[];
}

export interface MovedFolders {
  /** Programs write into them: `sync:`. */
  readonly synced: readonly SyncedFolder[];
  /** Programs and pages that only people change. */
  readonly copied: readonly DataFolder[];
}

export const movedFolders = (server: RunningServer): MovedFolders => {
  const served = [...servedFolders(server), ...homeFoldersOfPools(server)];
  const ofStacks = foldersOfStacks(server);
  const folders = server.folders.folders.filter(
    ({ path }) =>
      isNeeded(path, served) && !ofRelais.test(path) && !ofStacks.some((each) => `${path}/`.startsWith(`${each}/`)),
  );
  const synced = outermost([
    ...folders.filter((folder) => isWrittenByProgram(folder, server) || isWrittenByRoot(folder, server)),
    ...foldersOfClients(server, folders),
    ...foldersOfPeople(server, [...workFolders(server), ...ofStacks]).filter(({ path }) => isCopiable(path)),
  ]);
  const isIn = ({ path }: DataFolder, all: readonly DataFolder[]): boolean =>
    all.some((outer) => path === outer.path || path.startsWith(`${outer.path}/`));
  const copied = folders.filter(
    (folder) => !isIn(folder, synced) && !folder.path.startsWith('/var/lib/') && folder.path !== mailSpool,
  );
  return {
    synced: synced.map((folder) => ({ ...folder, except: isOfPython(folder, server) ? ['__pycache__'] : [] })),
    copied: outermost(copied),
  };
};

/** `relais adopt` copies these. */
export const foldersOfStacks = (server: RunningServer): readonly string[] =>
  sortStacks(server).moved.flatMap(({ written }) => written);

/** An apply brings these. */
const ofRelais = /^\/(srv|usr\/local\/lib)\/relais(\/|$)/;

/** Python writes its own form of each program next to it. */
const isOfPython = ({ owner }: DataFolder, { units }: RunningServer): boolean =>
  units.added.some(
    ({ user, command }) => user === owner && /python|gunicorn|uwsgi|uvicorn|hypercorn|daphne|celery/.test(command),
  );

/** A home has much more than the programs and sites in it. */
const isNeeded = (path: string, served: readonly string[]): boolean =>
  /^\/(home\/[^/]+|root)$/.test(path)
    ? served.includes(path)
    : !/^\/(home|root)\//.test(path) || served.some((each) => `${each}/`.startsWith(`${path}/`));

export const foldersOfSites = ({ web }: RunningServer): readonly string[] =>
  web.sites.flatMap(({ serves }) =>
    serves.kind === 'folder' ? [serves.folder] : serves.kind === 'own' ? serves.folders : [],
  );

/** Folders of sites and programs. */
const servedFolders = (server: RunningServer): readonly string[] => [
  ...foldersOfSites(server),
  ...server.units.added
    .flatMap(({ folder, command }) => [folder, command.split(' ')[0] ?? ''])
    .filter((path) => path !== ''),
];

const isOfPool = (owner: string, { php }: RunningServer): boolean =>
  php.some(({ pools }) => pools.some(({ user }) => user === owner));

/** Such a site often has its data next to its pages. */
const homeFoldersOfPools = (server: RunningServer): readonly string[] => {
  const work = workFolders(server);
  return server.folders.folders.flatMap(({ path, owner }) =>
    /^\/home\/[^/]+\//.test(path) && isOfPool(owner, server) && !work.includes(path) ? [path] : [],
  );
};

/** Each machine has its own logs, sockets and temporary files. But PHP and the web server do not start without their folders. */
export const workFolders = ({ php, web }: RunningServer): readonly string[] => [
  ...php.flatMap((each) => each.workFolders),
  ...web.sites
    .flatMap(({ text }) => [
      ...text.matchAll(/^[ \t]*(?:access_log|error_log|CustomLog|ErrorLog)[ \t]+"?([^\s";]+)\//gim),
    ])
    .map(([, folder = '']) => folder.replace(/^\$\{APACHE_LOG_DIR\}/, '/var/log/apache2')),
];

/** The pools' own folders for sessions that neither `sync:` nor the copy of Debian's folder includes. */
export const unreplicatedSessions = (server: RunningServer): readonly string[] => {
  const replicated = ['/var/lib/php/sessions', ...movedFolders(server).synced.map(({ path }) => path)];
  return sessionFolders(server).filter((folder) => !replicated.some((top) => `${folder}/`.startsWith(`${top}/`)));
};

export const sessionFolders = ({ php }: RunningServer): readonly string[] =>
  php.flatMap(({ pools }) => pools.map(({ sessions }) => sessions).filter(Boolean));

/** People who are logged in have processes, too. A server with logins starts one as the owner only when a client comes. */
const isWrittenByProgram = ({ path, owner, isWritten, files }: DataFolder, server: RunningServer): boolean => {
  const user = server.accounts.users.find(({ name }) => name === owner);
  if (user === undefined || user.id === 0 || path.startsWith('/usr/') || whyNotCopied(path) !== undefined) return false;
  const isOfService = server.units.added.some((unit) => unit.user === owner) || isOfPool(owner, server);
  if (isWritten && (user.id < 1000 || isOfService || user.login === 'none')) return true;
  const isUnused = files === 0 && user.id < 1000 && path.startsWith('/var/lib/');
  return hasLogins(server) && !isAdmin(user, server) && !isUnused && !path.startsWith('/home/') && isCopiable(path);
};

const isOfRoot = ({ user }: { readonly user: string }): boolean => ['', 'root', '0'].includes(user);

/** The admin's own services that run as root. */
const unitsOfRoot = ({ units }: RunningServer): RunningServer['units']['added'] =>
  units.added.filter((unit) => unit.name.endsWith('.service') && isOfRoot(unit) && !unit.configuresNetwork);

/**
 * root may write anywhere, and the age of a file does not show whether it will. So where the admin runs a program as root, each folder for data counts
 * that nothing else explains. A unit has to lead to the others, or they have an SQLite database of root.
 */
const isWrittenByRoot = (folder: DataFolder, server: RunningServer): boolean => {
  const { path, owner } = folder;
  if (owner !== 'root' || /^\/(opt|var\/www|home\/[^/]+)$/.test(path) || !isCopiable(path)) return false;
  const has = (inner: string): boolean => `${inner}/`.startsWith(`${path}/`);
  const name = path.slice(path.lastIndexOf('/') + 1);
  const running = unitsOfRoot(server).filter(({ isRunning }) => isRunning);
  const isNamed = running.some(
    (unit) =>
      [unit.folder, ...unit.command.split(/[\s="']+/), ...(unit.writes ?? [])].some(has) ||
      unit.name === `${name}.service`,
  );
  if (isNamed) return true;
  if (path.startsWith('/var/lib/')) return isStateOfRoot(folder, server);
  if (running.length > 0 && server.folders.sqlite.some((each) => each.owner === 'root' && has(each.file))) return true;
  const isExplained =
    [...servedFolders(server), ...foldersOfStacks(server), ...server.folders.ofDatabases].some(has) ||
    hasOtherOwners(folder, server);
  return (running.length > 0 || hasLogins(server)) && /^\/(srv|data|apps?)(\/|$)/.test(path) && !isExplained;
};

const hasOtherOwners = ({ path }: DataFolder, { folders }: RunningServer): boolean =>
  folders.folders.some((each) => each.owner !== 'root' && each.path.startsWith(`${path}/`));

/** A package's folder is about its machine, such as `cloud` of cloud-init, unless its server has clients. */
const isStateOfRoot = ({ path }: DataFolder, server: RunningServer): boolean => {
  const [name = '', ...inner] = path.split('/').slice(3);
  if (inner.length > 0 || /^(relais|before-copy)/.test(name)) return false;
  const isIts = (packageName: string): boolean => packageName.includes(name.toLowerCase());
  if ([...server.logins.servers.map((each) => each.package), ...server.logins.listeners].some(isIts)) return true;
  if (server.logins.packaged.includes(path) || server.packages.installed.some(isIts)) return false;
  return unitsOfRoot(server).length > 0 || server.jobs.some((job) => job.package === undefined && isOfRoot(job));
};

/** Accounts such as `git`, into which programs log in by a key, and not people. */
export const accountsForClients = ({ accounts }: RunningServer): readonly User[] =>
  accounts.users.filter(
    ({ id, login, shell, home }) =>
      login === 'key' && id > 0 && (id < 1000 || !/\/(ba|da|z|k|mk|c|tc|fi)?sh$/.test(shell)) && isCopiable(home),
  );

const isCopiable = (path: string): boolean => /^(\/\w[\w.-]*)+$/.test(path) && whyNotCopied(path) === undefined;

/** No program runs as their owner until a client comes. A home has the keys, even if it has nothing else. */
const foldersOfClients = (server: RunningServer, needed: readonly DataFolder[]): readonly DataFolder[] =>
  accountsForClients(server).flatMap(({ name: owner, groupId, home: path, homeMode: mode }) => {
    const group = server.accounts.groups.find(({ id }) => id === groupId)?.name ?? owner;
    const empty = { path, owner, group, mode, files: 0, bytes: 0, newest: '', isWritten: true };
    const home = server.folders.folders.find((each) => each.path === path) ?? empty;
    return [home, ...needed.filter((each) => each.owner === owner && isCopiable(each.path))];
  });

const outermost = (folders: readonly DataFolder[]): readonly DataFolder[] =>
  [...new Map(folders.map((each) => [each.path, each])).values()].filter(
    ({ path }) => !folders.some((other) => path !== other.path && path.startsWith(`${other.path}/`)),
  );
