/** Finds what a stack gets from its own database container, and not from the server of the nodes. */
import path from 'node:path';
import { note, warning } from '../../diagnostic/diagnostic.ts';
import { unlessAccepted } from './accepted.ts';
import { fieldsOf, scalar } from './fields.ts';
import { readInitdb, scriptsFolder, scriptsOf } from './first-start.ts';
import { isDatabaseImage } from './images.ts';
import { type Find, type Reading, type ServiceRead, within } from './reading.ts';
import { collationOf } from './replaced-servers.ts';
import type { Account } from './stack.ts';

export const databaseDifferences: Find = (sorted, reading) => {
  const replaced = sorted.replaced.filter(({ role }) => role?.kind !== 'valkey');
  return [initdbOptions, serverSettings, otherLogins, firstStart].flatMap((find) =>
    find({ ...sorted, replaced }, reading),
  );
};

// ---- Settings ----
const initdbOptions: Find = ({ replaced }, reading) =>
  replaced.flatMap(({ name, environment }) => {
    const others = within(reading, name, () => readInitdb(environment).others).flat();
    if (others.length === 0) return [];
    return warning('compose/database-locale', {
      place: reading.compose.placeOf('services', name, 'environment'),
      message: `${others.join(' ')} in POSTGRES_INITDB_ARGS of ${name} does not count: the server of the nodes is there already.`,
      remedy: 'If the program needs it, set it for its database: ALTER DATABASE … SET',
    });
  });

const serverSettings: Find = ({ replaced, account }, reading) =>
  replaced.flatMap((service) => {
    const { name, role, fields, volumes } = service;
    const hasOptions = /["\s]-/.test(JSON.stringify(fields.command ?? ''));
    const files = volumes.filter(({ to }) => /\.co?nf$|^\/etc\/(mysql|postgresql)\b/.test(to)).map(({ key }) => key);
    if (!hasOptions && files.length === 0) return [];
    const [collation] = within(reading, name, () => collationOf(service, reading));
    const remedies = [
      role?.kind === 'postgresql'
        ? 'If the program needs them, type on a node: patronictl -c /etc/patroni/config.yml edit-config'
        : 'If the program needs them, write them under [mysqld] into /etc/mysql/mariadb.conf.d/80-own.cnf, on each node.',
      ...(collation === undefined || account === undefined
        ? []
        : [
            `${account.collation ? 'A new database gets the collation. For one that exists' : 'For the collation'}, type on the node with the address: mariadb ${account.database} -e 'ALTER DATABASE COLLATE ${collation}'`,
          ]),
    ];
    return note('compose/database-command', {
      place: reading.compose.placeOf('services', name, hasOptions ? 'command' : 'volumes'),
      message: `The settings in ${[...(hasOptions ? ['the command'] : []), ...files].join(' and ')} of ${name} do not count: the server of the nodes takes its place.`,
      remedy: remedies.join('\n'),
    });
  });

// ---- Logins ----
const clients = { postgresql: 'runuser -u postgres -- psql', mariadb: 'mariadb' } as const;

interface Lack {
  readonly key: string;
  readonly message: string;
  readonly remedy: string;
}

const otherLogins: Find = ({ programs, replaced: [database], account }, reading) => {
  if (database === undefined || account === undefined) return [];
  const scripts = scriptsText(database, reading);
  return programs.flatMap((program) =>
    [...rootPassword(program, database, account), ...otherUsers(program, database, account, scripts)].flatMap(
      ({ key, ...words }) =>
        unlessAccepted(reading, 'database-login', program.name, {
          ...{ ...words, severity: 'warning', otherwise: 'After that, or if it does not log in so' },
          place: reading.compose.placeOf('services', program.name, key),
        }),
    ),
  );
};

/** An env_file that the program shares with the database has that password, too, and shows nothing. */
const rootPassword = (
  { name, environment, fields }: ServiceRead,
  database: ServiceRead,
  account: Account,
): readonly Lack[] => {
  const password = database.environment.MARIADB_ROOT_PASSWORD || database.environment.MYSQL_ROOT_PASSWORD;
  const isShared = (each: string): boolean =>
    Object.hasOwn(database.environment, each) && !Object.hasOwn(fieldsOf(fields.environment), each);
  const variable = Object.keys(environment).find(
    (each) => /ROOT/i.test(each) && environment[each] === password && !isShared(each),
  );
  if (variable === undefined || account.engine !== 'mariadb') return [];
  return [
    {
      key: 'environment',
      message: `${name} gets the password of MariaDB’s root in ${variable}, but containers can log in only as ${account.user}.`,
      remedy: `Set the program to use an existing database. For each further one, type into mariadb on the node with the address: CREATE DATABASE NAME; GRANT ALL ON NAME.* TO ${bothHosts(account.user)};`,
    },
  ];
};

/** Containers come from 127.0.0.1, which MariaDB may know by either name. */
const bothHosts = (user: string, more = ''): string => `'${user}'@'localhost'${more}, '${user}'@'127.0.0.1'${more}`;

const otherUsers = (
  { name, environment }: ServiceRead,
  { names }: ServiceRead,
  account: Account,
  scripts: string,
): readonly Lack[] =>
  Object.entries(environment).flatMap(([variable, value]) => {
    const [, user, host = '', database = account.database] =
      /^[\w+:-]+\/\/([\w.-]+)(?::[^@]*)?@([\w.-]+)(?::\d+)?(?:\/([\w.-]+))?/.exec(value) ?? [];
    if (user === undefined || !names.includes(host) || [account.user, 'root'].includes(user)) return [];
    if (scripts.split(/[^\w.-]+/).includes(user)) return [];
    const isOwn = database === account.database;
    const statements =
      account.engine === 'postgresql'
        ? `CREATE USER "${user}" PASSWORD 'PASSWORD'; ${isOwn ? `GRANT "${account.user}" TO "${user}"` : `CREATE DATABASE "${database}" OWNER "${user}"`};`
        : `CREATE DATABASE IF NOT EXISTS \`${database}\`; GRANT ALL ON \`${database}\`.* TO ${bothHosts(user, " IDENTIFIED BY 'PASSWORD'")};`;
    return {
      key: 'environment',
      message: `${name} logs in to ${host} as ${user}, by ${variable}. relais makes only ${account.user}, who can't create accounts.`,
      remedy:
        user === 'postgres'
          ? `Write ${account.user} and its password into ${variable}.`
          : `On the node with the address, start ${clients[account.engine]}, and type with its password: ${statements}`,
    };
  });

// ---- The first start ----
/** Their faults are reported where the database is set up. */
const scriptsText = (service: ServiceRead, reading: Reading): string =>
  service.role?.kind !== 'postgresql'
    ? ''
    : within({ ...reading, refuse: () => {} }, service.name, () => scriptsOf(service, reading))
        .flat()
        .map(({ text }) => text)
        .join('\n');

/** Only warnings: a database that exists needs none of this. */
const firstStart: Find = ({ replaced }, reading) =>
  replaced.flatMap((service) =>
    within(reading, service.name, () => [...ofImage(service, reading), ...ofOtherFiles(service, reading)])
      .flat()
      .flatMap(({ key, ...words }) =>
        unlessAccepted(reading, 'first-start', service.name, {
          ...{ ...words, severity: 'warning', otherwise: 'After that, or if the database is complete' },
          place: reading.compose.placeOf('services', service.name, key),
        }),
      ),
  );

const asVolume = ({ name, role }: ServiceRead): string =>
  role?.kind === 'postgresql'
    ? `Before the first apply, add each script to the volumes of ${name}: ./FILE.sql:${scriptsFolder}/FILE.sql`
    : 'Run its scripts by hand: docs/containers.md#the-parts-of-the-file';

/** @throws BadText */
const ofImage = (service: ServiceRead, { compose, disk }: Reading): readonly Lack[] => {
  if (service.fields.build == null) return isDatabaseImage(service.reference) ? [] : [ofOtherImage(service)];
  const { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline } = fieldsOf(service.fields.build);
  const recipe = scalar(inline ?? disk.textOf(path.resolve(compose.folder, scalar(context), scalar(dockerfile))));
  if (!/^[ \t]*(COPY|ADD|RUN)\s/im.test(recipe)) return [];
  const hasScripts = recipe.includes(scriptsFolder);
  return [
    {
      key: 'build',
      message: `The image of ${service.name} is not used, so ${hasScripts ? `nobody runs its scripts in ${scriptsFolder}` : 'the server of the nodes lacks what its Dockerfile adds'}.`,
      remedy: hasScripts
        ? asVolume(service)
        : 'If that is an extension, write its Debian package under packages: in relais.yaml.',
    },
  ];
};

const ofOtherImage = ({ name }: ServiceRead): Lack => ({
  key: 'image',
  message: `The image of ${name} is not used, so the server of the nodes lacks what it adds to the official one.`,
  remedy: 'If that is an extension or a dictionary, write its Debian package under packages: in relais.yaml.',
});

const ofOtherFiles = (service: ServiceRead, reading: Reading): readonly Lack[] => {
  const { name, fields, volumes } = service;
  // The image runs them in /, so a path may lack its first slash.
  const paths = scriptsText(service, reading)
    .split(/[^\w./-]+/)
    .filter((word) => word.includes('/'))
    .map((word) => `${path.posix.resolve('/', word)}/`);
  return [
    ...volumes
      .filter(({ to }) => !to.startsWith(scriptsFolder) && paths.some((each) => each.startsWith(`${to}/`)))
      .map(({ key, to }) => ({
        key: 'volumes',
        message: `A script of ${name} reads ${to}, but it runs on the node, without ${key}. The first apply would stop there.`,
        remedy: `If the script only loads the .sql files of that folder, mount these in its place: ${key}:${scriptsFolder}. They run in the order of their names.`,
      })),
    ...['configs', 'secrets']
      .filter((key) => JSON.stringify(fields[key] ?? '').includes(scriptsFolder))
      .map((key) => ({
        key,
        message: `Nobody runs the scripts that ${name} gets by ${key}.`,
        remedy: asVolume(service),
      })),
  ];
};
