/** Sorts the services of a compose.yaml: containers, servers that relais replaces, and what can't be kept twice. */
import type { Place } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import type { ComposeConfig } from './compose-schema.ts';
import { knownKeys, unknownKeys } from './container-options.ts';
import { pinnedImage, type Role, roleOf } from './images.ts';
import { secretsOf, type Volume, volumesOf } from './mounts.ts';
import {
  type ComposeFile,
  type Disk,
  environmentOf,
  type Fields,
  fieldsOf,
  listOf,
  pairsOf,
  scalar,
} from './read-compose.ts';
import type { Account, PinnedImage } from './stack.ts';
import { BadText } from './variables.ts';

export interface Reading {
  /** The name of the service in relais.yaml. */
  readonly name: string;
  readonly wishes: ComposeConfig;
  readonly compose: ComposeFile;
  readonly disk: Disk;
  /** Gets a fault. Default place: `compose:` in relais.yaml. */
  readonly refuse: (code: string, message: string, remedy: string, place?: Place) => void;
}

export interface ServiceRead extends PinnedImage {
  readonly name: string;
  readonly fields: Fields;
  /** All names by which the others know it. */
  readonly names: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly volumes: readonly Volume[];
  /** Absent for a program. */
  readonly role: Role | undefined;
}

/** Turns BadText into a fault of this service. */
export const within = <T>({ refuse, compose }: Reading, service: string, read: () => T): readonly T[] => {
  try {
    return [read()];
  } catch (error) {
    if (!(error instanceof BadText)) throw error;
    refuse(
      'bad-value',
      `The service ${service} ${error.message}.`,
      'Correct it. A $NAME that .env does not have is empty.',
      compose.placeOf('services', service),
    );
    return [];
  }
};

export const leaveOut = (service: string): string => `To run without it, write under compose: without: [${service}]`;

export const readServices = (reading: Reading): readonly ServiceRead[] => {
  const { wishes, compose, disk, refuse } = reading;
  const links = [...compose.services.values()].flatMap((fields) =>
    listOf(fields.links).filter((each) => typeof each === 'string'),
  );
  return [...compose.services]
    .filter(([name]) => !wishes.without.includes(name))
    .flatMap(([name, fields]) => {
      if (fields.image === undefined) {
        const remedy = `Build the image on one node, with podman build or docker build, and name it there: image: localhost/${name.toLowerCase()}:1`;
        refuse(
          'no-image',
          `The service ${name} has no image. relais does not build one.`,
          remedy,
          compose.placeOf('services', name),
        );
        return [];
      }
      return within(reading, name, (): ServiceRead => {
        const image = pinnedImage(reading.name, scalar(fields.image), wishes.pulled);
        const names = [
          ...[name, fields.container_name, fields.hostname].map(scalar),
          ...Object.values(fieldsOf(fields.networks)).flatMap((each) => listOf(fieldsOf(each).aliases).map(scalar)),
          ...pairsOf(links, /:/).flatMap(([target, alias = '']) => (target === name ? [alias] : [])),
        ].filter(Boolean);
        if (!names.every((each) => /^[A-Za-z0-9][\w.-]{0,200}$/.test(each)))
          throw new BadText('has a name that no host can have');
        const [environment, volumes] = [environmentOf(fields, compose, disk), volumesOf(name, fields, wishes)];
        return {
          ...image,
          name,
          fields,
          names: [...new Set(names)],
          environment,
          volumes,
          role: roleOf(image.reference),
        };
      });
    });
};

export const isReplaced = ({ name, role }: ServiceRead, { keep }: ComposeConfig): boolean =>
  role !== undefined && !('why' in role) && !keep.includes(name);

export const titles = { postgresql: 'PostgreSQL', mariadb: 'MariaDB', valkey: 'Valkey' } as const;

export interface Offered {
  readonly database: Account['engine'] | undefined;
  readonly hasValkey: boolean;
}

/** Refuses what would lose data. */
export const checkServices = (services: readonly ServiceRead[], offered: Offered, reading: Reading): void => {
  const { wishes, compose, refuse } = reading;
  const seen = new Set<string>();
  for (const service of services) {
    const { name, role, fields, volumes } = service;
    const place = compose.placeOf('services', name);
    const asCache = `If its data may be lost at a takeover, write under compose: keep: [${name}]`;
    if (role?.kind === 'impossible')
      refuse('not-twice', `The service ${name} ${role.why}.`, 'Run this program on one machine, with backups.', place);
    else if (role !== undefined && wishes.keep.includes(name)) {
      const copied = volumes.find(({ key }) => wishes.volumes[key] === 'sync');
      if (copied !== undefined)
        refuse(
          'database-copied',
          `${copied.key} belongs to ${name}, and a copy of a running database would be corrupt.`,
          `Write ${copied.key}: no`,
        );
    } else if (role?.kind === 'other database')
      refuse('not-twice', `The service ${name} ${role.why}.`, `${asCache}\n${leaveOut(name)}`, place);
    else if (role !== undefined) {
      const [field, isThere] =
        role.kind === 'valkey'
          ? ['valkey: yes', offered.hasValkey]
          : [`database: ${role.kind}`, offered.database === role.kind];
      const kind = role.kind === 'valkey' ? 'Redis' : 'database';
      if (seen.has(kind))
        refuse('second-database', `The service ${name} is a second ${kind}, and relais has only one.`, asCache, place);
      else if (!isThere)
        refuse(
          'needs-database',
          `The service ${name} of compose.yaml would lose its data at a takeover.`,
          `Let ${titles[role.kind as 'valkey']} of the nodes take its place. Write next to compose: ${field}`,
        );
      else if (role.kind === 'valkey' && /requirepass/.test(JSON.stringify(fields.command ?? '')))
        refuse(
          'redis-password',
          `The service ${name} has a password, and Valkey of the nodes has none.`,
          `Take it out of this service and of the programs' settings: no other machine reaches Valkey.\n${asCache}`,
          place,
        );
      seen.add(kind);
    }
    if (isReplaced(service, wishes)) continue;
    for (const key of unknownKeys(fields)) {
      const meant = nearest(key, knownKeys);
      refuse(
        'unknown-key',
        `The service ${name} has ${key}, which relais does not know.`,
        meant === undefined ? `Remove it.\n${leaveOut(name)}` : `Did you mean ${meant}?`,
        compose.placeOf('services', name, key),
      );
    }
  }
};

/** The account that the image would have made at its first start. @throws BadText */
export const accountOf = (
  { environment, fields }: ServiceRead,
  engine: Account['engine'],
  reading: Reading,
): Account => {
  const secrets = secretsOf(fields, reading);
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
