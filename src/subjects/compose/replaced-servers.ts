/** The database and the Redis of a compose.yaml, whose place the servers of the nodes take. */
import path from 'node:path';
import { wordsOf } from './container-options.ts';
import { filesOf } from './mounts.ts';
import type { Reading, ServiceRead } from './reading.ts';
import type { Account, Server } from './stack.ts';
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

/** Returns the variable by which a program logs in as MariaDB's root. */
export const rootLoginOf = ({ environment }: ServiceRead): string | undefined =>
  Object.entries(environment).find(
    ([name, value]) =>
      (/(DB|DATABASE|MYSQL|MARIADB)\w*USER(NAME)?$/i.test(name) && !/ROOT|ADMIN/i.test(name) && value === 'root') ||
      /(mysql|mariadb)[\w+]*:\/\/root[:@]/.test(value),
  )?.[0];

/** The account that the image would have made at its first start. @throws BadText */
export const accountOf = (
  { environment, fields }: ServiceRead,
  engine: Account['engine'],
  reading: Reading,
): Account => {
  const secrets = filesOf('secrets', fields, reading);
  const setting = (...words: readonly string[]): string | undefined =>
    (engine === 'postgresql' ? ['POSTGRES', 'POSTGRESQL'] : ['MARIADB', 'MYSQL'])
      .flatMap((prefix) => words.map((word) => `${prefix}_${word}`))
      .map((name) => environment[name] ?? secrets.get(environment[`${name}_FILE`] ?? '')?.trimEnd())
      .find(Boolean);
  const user = setting('USER', 'USERNAME') ?? (engine === 'postgresql' ? 'postgres' : '');
  const [password, database = engine === 'postgresql' ? user : ''] = [setting('PASSWORD'), setting('DB', 'DATABASE')];
  const needed = engine === 'postgresql' ? 'POSTGRES_PASSWORD' : 'MARIADB_USER, MARIADB_PASSWORD and MARIADB_DATABASE';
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
