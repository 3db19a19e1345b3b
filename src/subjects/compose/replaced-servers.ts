/** The database and the Redis of a compose.yaml, whose place the servers of the nodes take. */

import path from 'node:path';
import { secret } from '../../command/secret.ts';
import type { Front } from './compose-schema.ts';
import { wordsOf } from './container-options.ts';
import { filesOf } from './mounts.ts';
import type { Reading, ServiceRead } from './reading.ts';
import type { Account, OwnValkey, Server } from './stack.ts';
import { BadText } from './variables.ts';

export const serverPorts = { postgresql: 5432, mariadb: 3306, valkey: 6379 } as const;

export type ServerKind = keyof typeof serverPorts;

/** Its command, and the files of settings that it gets from this machine. @throws BadText */
const settingsOf = ({ fields, volumes }: ServiceRead, reading: Reading): string => {
  const { compose, disk } = reading;
  const own = volumes.filter(({ key, to }) => key.startsWith('.') && /\.co?nf$/.test(to));
  return [
    wordsOf(fields.command).join(' '),
    ...own.map(({ key }) => disk.textOf(path.resolve(compose.folder, key)) ?? ''),
    ...filesOf('configs', fields, reading).values(),
  ]
    .join('\n')
    .replaceAll(/^\s*#.*/gm, '');
};

/** The containers find it at the port that the file gives it. @throws BadText */
export const serverOf = (service: ServiceRead, kind: ServerKind, reading: Reading): Server => {
  const { PGPORT, MYSQL_TCP_PORT, REDIS_PORT_NUMBER } = service.environment;
  const option = kind === 'postgresql' ? /(?:^|\s)(?:-p ?|(?:--)?port ?= ?)(\d+)\b/m : /(?:^|--)port[= ]+(\d+)\b/m;
  const written = option.exec(settingsOf(service, reading))?.[1];
  const inside = Number(written ?? { postgresql: PGPORT, mariadb: MYSQL_TCP_PORT, valkey: REDIS_PORT_NUMBER }[kind]);
  const port = serverPorts[kind];
  return { port, names: service.names, ...(inside > 0 && inside < 65_536 && inside !== port && { inside }) };
};

/** Only the images of Bitnami read that variable themselves. @throws BadText */
export const hasRedisPassword = (service: ServiceRead, reading: Reading): boolean =>
  /requirepass|aclfile/.test(settingsOf(service, reading)) ||
  (service.reference.includes('bitnami') &&
    Boolean(service.environment.REDIS_PASSWORD ?? service.environment.VALKEY_PASSWORD));

/** Those that mean the same for a server whose data are copied. */
const valkeySettings = ['requirepass', 'maxmemory', 'maxmemory-policy', 'notify-keyspace-events'];

/** The Valkey of a stack behind a site. Its addresses follow from a port that no other stack has. @throws BadText */
export const ownValkeyOf = (
  service: ServiceRead,
  { portOfName }: Front,
  reading: Reading,
): { readonly valkey: OwnValkey; readonly server: Server } => {
  const { environment, reference } = service;
  const [text, number] = [settingsOf(service, reading), portOfName - 61_000];
  if (/aclfile|(^|--)user /m.test(text))
    throw new BadText('has accounts, and a Valkey of relais has only a password. Use requirepass');
  const found = valkeySettings.flatMap((name) => {
    const [, ...forms] =
      new RegExp(`(?:^[ \\t]*|--)${name}[ \\t]+(?:"([^"]*)"|'([^']*)'|(?!--)(\\S+))`, 'm').exec(text) ?? [];
    // A shell in the container would put in the variable.
    const value = forms
      .find((each) => each !== undefined)
      ?.replace(/^\$\{?(\w+)\}?$/, (whole, variable: string) => environment[variable] ?? whole);
    if (value?.startsWith('$('))
      throw new BadText(`gets ${name} from a command, which relais does not run. Write the value, or a variable`);
    return value ? [[name, value] as const] : [];
  });
  const ofBitnami = reference.includes('bitnami')
    ? environment.REDIS_PASSWORD || environment.VALKEY_PASSWORD
    : undefined;
  const settings = new Map([...(ofBitnami ? [['requirepass', ofBitnami] as const] : []), ...found]);
  const quoted = (value: string): string => `"${Buffer.from(value).toString('hex').replaceAll(/../g, '\\x$&')}"`;
  const host = `127.3.${Math.floor(number / 250)}.${1 + (number % 250)}`;
  const password = settings.get('requirepass');
  return {
    valkey: {
      ...{ host, linkPort: 26_000 + number },
      settings: secret(
        [...settings].map(([name, value]) => `${name} ${/^[\w-]+$/.test(value) ? value : quoted(value)}\n`).join(''),
      ),
    },
    server: {
      ...{
        names: service.names,
        host,
        port: stackValkeyPort,
        inside: serverOf(service, 'valkey', reading).inside ?? serverPorts.valkey,
      },
      ...(password && { password }),
    },
  };
};

/** Not 6379, because the rules for the Valkey of the nodes hold up that port. */
export const stackValkeyPort = 6378;

/** Returns the variable or the option by which a program logs in as MariaDB's root. */
export const rootLoginOf = ({ environment, fields }: ServiceRead): string | undefined =>
  Object.entries(environment).find(
    ([name, value]) =>
      (/(DB|DATABASE|MYSQL|MARIADB)\w*USER(NAME)?$/i.test(name) && !/ROOT|ADMIN/i.test(name) && value === 'root') ||
      /(mysql|mariadb)[\w+]*:\/\/root[:@]/.test(value),
  )?.[0] ??
  /--(db|database|mysql|mariadb)[\w-]*-user(name)?[= ]root\b/.exec(
    JSON.stringify([fields.entrypoint, fields.command]),
  )?.[0];

/**
 * Doctrine writes its SQL for the server that `serverVersion` in the URL names. With a version of MySQL, its migrations
 * stop on MariaDB: “The metadata storage is not up to date”. The nodes have at least the version that it gets here.
 */
export const withServerVersion = (program: ServiceRead, replaced: readonly ServiceRead[]): ServiceRead => {
  const hosts = replaced.flatMap(({ role, names }) => (role?.kind === 'mariadb' ? names : []));
  const corrected = (value: string): string =>
    hosts.includes(/^(?:pdo[-_])?mysql\w?:\/\/.*@([\w.-]+)/.exec(value)?.[1] ?? '')
      ? value.replace(/(?<=[?&]serverVersion=)[\d.]+(?=&|$)/, '10.11.0-MariaDB')
      : value;
  const variables = Object.entries(program.environment).map(([name, value]) => [name, corrected(value)]);
  return { ...program, environment: Object.fromEntries(variables) };
};

/** With `trust`, the image accepts any password. So the one that all programs send can be that of the account. */
const passwordOf = (programs: readonly ServiceRead[]): string | undefined => {
  const [password, ...others] = new Set(
    programs
      .flatMap(({ environment }) => Object.entries(environment))
      .flatMap(([name, value]) => (/^(DB|DATABASE|POSTGRES|PG)_?PASS(WORD)?$/.test(name) ? [value] : [])),
  );
  return password && others.length === 0 ? password : undefined;
};

/** The account that the image would have made at its first start. @throws BadText */
export const accountOf = (
  { environment, fields }: ServiceRead,
  engine: Account['engine'],
  programs: readonly ServiceRead[],
  reading: Reading,
): Account => {
  const secrets = filesOf('secrets', fields, reading);
  const setting = (...words: readonly string[]): string | undefined =>
    (engine === 'postgresql' ? ['POSTGRES', 'POSTGRESQL'] : ['MARIADB', 'MYSQL'])
      .flatMap((prefix) => words.map((word) => `${prefix}_${word}`))
      .map((name) => environment[name] ?? secrets.get(environment[`${name}_FILE`] ?? '')?.trimEnd())
      .find(Boolean);
  const user = setting('USER', 'USERNAME') ?? (engine === 'postgresql' ? 'postgres' : '');
  const isTrusting = setting('HOST_AUTH_METHOD') === 'trust';
  const password = setting('PASSWORD') ?? (isTrusting ? passwordOf(programs) : undefined);
  const database = setting('DB', 'DATABASE') ?? (engine === 'postgresql' ? user : '');
  if (isTrusting && password === undefined)
    throw new BadText(
      'accepts logins without a password, and PostgreSQL of the nodes does not. Give it POSTGRES_PASSWORD, and the programs the same. If they read it from DB_PASS or DB_PASSWORD, that is enough',
    );
  const prefix = Object.keys(environment).some((name) => name.startsWith('MYSQL_')) ? 'MYSQL' : 'MARIADB';
  const needed =
    engine === 'postgresql' ? 'POSTGRES_PASSWORD' : `${prefix}_USER, ${prefix}_PASSWORD and ${prefix}_DATABASE`;
  if (password === undefined || user === '' || database === '' || (engine === 'mariadb' && /^(root|mysql)$/.test(user)))
    throw new BadText(`names no account with a password. Give it ${needed}, and the programs the same`);
  if (
    ![user, database].every((each) => /^\w[\w.-]{0,62}$/.test(each)) ||
    /^(relais|mysql$|sys$|template[01]$)/.test(database) ||
    /^relais/.test(user)
  )
    throw new BadText(
      `has the user “${user}” and the database “${database}”. Use other names, of letters, digits, - and _`,
    );
  return { engine, user, password, database };
};
