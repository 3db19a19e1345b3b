/** The database and the Redis of a compose.yaml, whose place the servers of the nodes take. */

import path from 'node:path';
import { secret } from '../../command/secret.ts';
import type { Front } from './compose-schema.ts';
import { wordsOf } from './container-options.ts';
import { filesOf } from './mounts.ts';
import type { Reading, ServiceRead } from './reading.ts';
import type { OwnValkey, Server } from './stack.ts';
import { BadText, interpolate } from './variables.ts';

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

/** The one that MariaDB's image gives to its database. @throws BadText */
export const collationOf = (service: ServiceRead, reading: Reading): string | undefined =>
  [...settingsOf(service, reading).matchAll(/(?:^[ \t]*|--)collation[-_]server[ \t=]+["']?(\w+)/gm)]
    .at(-1)?.[1]
    ?.toLowerCase();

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
    throw new BadText('has accounts, and a Valkey of relais has only a password', 'Use requirepass');
  const found = valkeySettings.flatMap((name) => {
    const [, ...forms] =
      new RegExp(
        `(?:^[ \\t]*|--)${name}[ \\t]+(?:"((?:\\$\\([^)]*\\)|[^"])*)"|'([^']*)'|(?!--)(\\$\\([^)]*\\)|\\S+))`,
        'm',
      ).exec(text) ?? [];
    const written = forms.find((each) => each !== undefined);
    const value = written === undefined ? undefined : asInShell(name, written, service, reading);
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
      ...{ host, port: stackValkeyPort, linkPort: 26_000 + number },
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

/** Puts in variables and secrets, as a shell in the container would. Without a shell, only a whole value is a variable. @throws BadText */
const asInShell = (name: string, written: string, { environment, fields }: ServiceRead, reading: Reading): string => {
  const words = [...wordsOf(fields.entrypoint), ...wordsOf(fields.command)];
  const script = words.find((_, at) => /^-[a-z]*c$/.test(words[at - 1] ?? '')) ?? '';
  if (!script.includes(written) || script.includes(`'${written}'`))
    return environment[/^\$\{?(\w+)\}?$/.exec(written)?.[1] ?? ''] ?? written;
  const expand = (text: string): string => interpolate(text, (variable) => environment[variable]);
  if (!/\$\(|`/.test(written)) return expand(written);
  const file = /^\$\((?:cat\s|<)\s*"?([^\s"()`]+)"?\)$/.exec(written)?.[1];
  const text = file === undefined ? undefined : filesOf('secrets', fields, reading).get(expand(file));
  if (text === undefined)
    throw new BadText(`gets ${name} from a command, which relais does not run`, 'Write the value, or a variable');
  return text.replace(/\n+$/, '');
};

/** Not 6379, because the rules for the Valkey of the nodes hold up that port. */
export const stackValkeyPort = 6378;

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
