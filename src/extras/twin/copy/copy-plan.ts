/** Decides what the second machine gets from a running server: accounts, packages, configuration, programs and pages. */

import { accountComment } from '../../../config/site-names.ts';
import { guardFile } from '../../../facts/setup/job-conditions.ts';
import { isSwitch, ofMachine, ofNode, ofRelaisInEtc } from '../../../facts/setup/of-machine.ts';
import { isForEachMachine } from '../../../facts/setup/setup.ts';
import { hasLogins, isHome } from '../homes.ts';
import { foldersOfStacks, movedFolders, sessionFolders, workFolders } from '../moved-folders.ts';
import { type MovedSites, movedSites } from '../moved-sites.ts';
import { ownFiles } from '../own-files.ts';
import type { RunningServer } from '../server.ts';

export interface CopyPlan {
  /** Lines for make-accounts.sh. */
  readonly accounts: readonly string[];
  readonly packages: readonly string[];
  /** Files and folders, by their paths. */
  readonly paths: readonly string[];
  /** Parts of them that an apply brings. */
  readonly without: readonly string[];
  /** Folders that are made without their content. */
  readonly empty: readonly string[];
  /** Paths that can't be copied, because of the characters in them. */
  readonly odd: readonly string[];
  /** Links that enable sites and modules. */
  readonly switches: readonly string[];
  /** Units that start at boot. Those of packages begin with `?`: settle.sh. */
  readonly units: readonly string[];
  /** Files with cron jobs of people. */
  readonly jobFiles: readonly string[];
  /** Services that timers of people start. */
  readonly timedServices: readonly string[];
  readonly sites: MovedSites | undefined;
}

export const copyPlan = (running: RunningServer, second: RunningServer, service: string): CopyPlan => {
  const server = withoutNetwork(running);
  const sites = movedSites(server, service);
  const folders = movedFolders(server);
  const jobFiles = [...new Set(server.jobs.flatMap((job) => (job.package === undefined ? [job.file] : [])))];
  const keepsCertificates = server.certificates.some(({ file }) => file.startsWith('/etc/letsencrypt/'));
  // Nothing else brings these files before their volume is in use: subjects/volume/folders-of-root.ts
  const { unmerged = [], other = [] } = Object.groupBy(folders.synced, ({ owner, path }) =>
    owner === 'root' || (isHome(path) && hasLogins(server)) ? 'unmerged' : 'other',
  );
  const paths = [
    ...[...ownFiles(server), ...links(server), ...[...folders.copied, ...unmerged].map(({ path }) => path)],
    ...keysOfAccounts(server, second),
    ...(keepsCertificates ? ['/etc/letsencrypt'] : []),
    ...server.web.sites.flatMap(({ text }) => certificateFiles(text)),
    ...server.packages.foreignSources.map(({ file }) => file),
    ...placeAndTime,
  ];
  const isSeparate = (path: string): boolean =>
    jobFiles.includes(path) || (sites?.sites.some(({ files }) => files.includes(path)) ?? false);
  const there = new Set(second.packages.installed);
  return {
    accounts: accountLines(server),
    packages: server.packages.installed.filter((name) => !there.has(name) && !isForEachMachine(name)),
    paths: [...new Set(paths.filter((path) => isPlain(path) && !isSeparate(path)))].toSorted(),
    empty: [...new Set([...workFolders(server), ...sessionFolders(server)])].filter(isPlain),
    odd: paths.filter((path) => !isPlain(path)),
    without: [
      ...other.map(({ path }) => path),
      ...server.folders.ofDatabases,
      ...foldersOfStacks(server),
      ...ofRelais,
    ].filter(isPlain),
    switches: server.configuration.links.map(({ file }) => file).filter(isSwitch),
    units: [
      ...server.units.added.flatMap(({ name, isEnabled }) => (isEnabled ? [name] : [])),
      ...unitsOfPackages(server),
    ],
    jobFiles,
    timedServices: timedServices(server),
    sites,
  };
};

/** A unit that sets addresses would take the second machine off the network. */
export const withoutNetwork = (server: RunningServer): RunningServer => {
  const { added } = server.units;
  const names = new Set(added.flatMap(({ name, configuresNetwork }) => (configuresNetwork ? [name] : [])));
  const stays = ({ name, starts = '' }: (typeof added)[number]): boolean => names.has(name) || names.has(starts);
  const files = new Set(added.flatMap((unit) => (stays(unit) ? [unit.file] : [])));
  const { configuration } = server;
  return {
    ...server,
    units: { ...server.units, added: added.filter((unit) => !stays(unit)) },
    configuration: { ...configuration, added: configuration.added.filter(({ file }) => !files.has(file)) },
  };
};

/** Rows of a database are sorted by the rules of a language, and programs enter times as the machine has them. */
const placeAndTime = ['/etc/locale.gen', '/etc/localtime', '/etc/timezone'];

const ofRelais = ['/srv/relais', '/usr/local/lib/relais', guardFile];

/** Some packages leave it to the admin to enable theirs. */
const unitsOfPackages = ({ configuration, units }: RunningServer): readonly string[] =>
  configuration.links.flatMap(({ file }) => {
    const [, name] = /^\/etc\/systemd\/system\/[^/]+\.target\.wants\/([\w:.@-]+\.(?:service|socket))$/.exec(file) ?? [];
    return name === undefined || units.added.some((each) => each.name === name) ? [] : `?${name}`;
  });

/** Without those that also run all the time. */
export const timedServices = ({ units: { added } }: RunningServer): readonly string[] => {
  const lasting = new Set(added.flatMap(({ name, isEnabled }) => (isEnabled ? [name] : [])));
  const started = added.flatMap(({ starts, isRunning, isEnabled }) => (isRunning || isEnabled ? (starts ?? []) : []));
  return [...new Set(started)].filter((name) => !lasting.has(name) && /^[\w:.@-]+\.service$/.test(name));
};

/** A certificate that somebody bought, and its key. */
const certificateFiles = (conf: string): readonly string[] =>
  [
    ...conf.matchAll(
      /^\s*(?:ssl_(?:trusted_)?certificate(?:_key)?|ssl_dhparam|SSL(?:Certificate|CertificateKey|CertificateChain|CACertificate)File)\s+"?(\/[^\s";]+)/gim,
    ),
  ]
    .map(([, file = '']) => file)
    .filter((file) => !file.startsWith('/etc/letsencrypt/') && !ofRelaisInEtc.test(file));

/** Paths travel as lines. */
const isPlain = (path: string): boolean => /^\/[^\p{Cc}\uFFFD]+$/u.test(path) && !path.includes('/../');

/** Who can log in to the second machine already keeps the keys there. */
const keysOfAccounts = ({ accounts }: RunningServer, second: RunningServer): readonly string[] => {
  const hasKey = new Set(second.accounts.users.flatMap(({ name, login }) => (login === 'key' ? name : [])));
  return accounts.users.flatMap(({ name, login, home }) =>
    login === 'key' && home.startsWith('/home/') && !hasKey.has(name) ? `${home}/.ssh` : [],
  );
};

/** Such as enabled modules and sites. Units are enabled by systemctl. */
const links = ({ configuration }: RunningServer): readonly string[] =>
  configuration.links
    .map(({ file }) => file)
    .filter((file) => !file.startsWith('/etc/systemd/') && !ofNode.test(file) && !ofMachine.test(file));

const isName = (name: string): boolean => /^[A-Za-z_][\w.-]*\$?$/.test(name);

/** People, and programs that own something here. Debian has the same numbers below 100 everywhere. */
export const accountLines = (server: RunningServer): readonly string[] => {
  const { users, groups } = server.accounts;
  const { copied, synced } = movedFolders(server);
  const owners = new Set([
    ...[...copied, ...synced].map(({ owner }) => owner),
    ...server.units.added.map(({ user }) => user),
    ...server.jobs.flatMap((job) => (job.package === undefined ? [job.user] : [])),
    ...server.php.flatMap(({ pools }) => pools.map(({ user }) => user)),
  ]);
  const needed = users.filter(
    ({ name, id, home, shell, isOfSite }) =>
      (isOfSite || (id < 60_000 && (id >= 1000 || (id >= 100 && owners.has(name))))) &&
      isName(name) &&
      [home, shell].every((path) => /^\/[\w./+-]*$/.test(path)),
  );
  const names = new Set(needed.map(({ name }) => name));
  const groupNames = new Set([...copied, ...synced].map(({ group }) => group));
  const neededGroups = groups.filter(
    ({ name, id }) =>
      isName(name) &&
      id >= 100 &&
      id !== 65_534 &&
      (needed.some(({ groupId }) => groupId === id) || (id < 60_000 && groupNames.has(name))),
  );
  const groupOf = (id: number): string => groups.find((each) => each.id === id)?.name ?? 'nogroup';
  return [
    ...neededGroups.map(({ name, id }) => `group:${name}:${id}`),
    ...needed.map(
      ({ name, id, groupId, home, shell, homeMode, isOfSite }) =>
        `user:${name}:${id}:${groupOf(groupId)}:${home}:${shell}:${/^0[0-7]{3}$/.test(homeMode) ? homeMode : '0755'}${isOfSite ? `:${accountComment}` : ''}`,
    ),
    // A web server reads the folders of a group that it is in.
    ...groups.flatMap(({ name, members }) =>
      isName(name)
        ? members
            .filter(
              (member) => isName(member) && (names.has(member) || neededGroups.some((each) => each.name === name)),
            )
            .map((member) => `member:${member}:${name}`)
        : [],
    ),
  ];
};
