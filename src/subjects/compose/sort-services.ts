/** Sorts the services of a compose.yaml: containers, servers that relais replaces, and what can't be kept twice. */

import { nearest } from '../../diagnostic/nearest.ts';
import { databaseLine } from '../database-engines.ts';
import { imageOf } from './build.ts';
import type { ComposeConfig } from './compose-schema.ts';
import { wordsOf } from './container-options.ts';
import { environmentOf } from './environment.ts';
import { fieldsOf, listOf, pairsOf, scalar } from './fields.ts';
import { roleOf } from './images.ts';
import { unknownInService } from './known-keys.ts';
import { volumesOf, withinOuter } from './mounts.ts';
import type { ComposeFile } from './read-compose.ts';
import { type Reading, type ServiceRead, within } from './reading.ts';
import { hasRedisPassword } from './replaced-servers.ts';
import type { Account } from './stack.ts';
import { BadText } from './variables.ts';

export const leaveOut = (service: string): string => `To run without it, write under compose: without: [${service}]`;

export const readServices = (reading: Reading): readonly ServiceRead[] => {
  const { wishes, compose, disk } = reading;
  const links = [...compose.services.values()].flatMap((fields) =>
    listOf(fields.links).filter((each) => typeof each === 'string'),
  );
  const services = [...compose.services]
    .filter(([name]) => !wishes.without.includes(name))
    .flatMap(([name, fields]) =>
      within(reading, name, (): ServiceRead => {
        const image = imageOf(name, fields, reading);
        const names = [
          ...[name, fields.container_name, fields.hostname].map(scalar),
          ...Object.values(fieldsOf(fields.networks)).flatMap((each) => listOf(fieldsOf(each).aliases).map(scalar)),
          ...pairsOf(links, /:/).flatMap(([target, alias = '']) => (target === name ? [alias] : [])),
        ].filter(Boolean);
        if (!names.every((each) => /^[A-Za-z0-9][\w.-]{0,200}$/.test(each)))
          throw new BadText(
            'has a name that no host can have',
            'Use letters, digits, - and _ in its name, container_name, hostname and aliases.',
          );
        const [environment, volumes] = [environmentOf(fields, compose, disk), volumesOf(name, compose, wishes)];
        const command = [...wordsOf(fields.entrypoint), ...wordsOf(fields.command)].join(' ');
        const folders = volumes
          .filter(({ key, isReadOnly }) => !isReadOnly && wishes.volumes[key] !== 'no')
          .map(({ to }) => to);
        return {
          ...image,
          name,
          fields,
          names: [...new Set(names)],
          environment,
          volumes,
          role: roleOf({ reference: image.reference, command, environment, folders }),
        };
      }),
    );
  const ofPrograms = services.flatMap(({ role, volumes }) => (role === undefined ? volumes : []));
  return withNetworkNames(services, compose).flatMap((each) =>
    each.role !== undefined
      ? each
      : within(reading, each.name, () => ({
          ...each,
          volumes: each.volumes.map((volume) => withinOuter(volume, ofPrograms, wishes, reading)),
        })),
  );
};

/** Docker also knows a container as NAME.NETWORK. It gets those of these names that a variable has. */
const withNetworkNames = (services: readonly ServiceRead[], { top, lookUp }: ComposeFile): readonly ServiceRead[] => {
  const used = new Set(
    services.flatMap(({ environment }) => Object.values(environment).flatMap((value) => value.split(/[^\w.-]+/))),
  );
  const networks = ['default', ...Object.keys(fieldsOf(top.networks))].map((key) => {
    const { name, external } = fieldsOf(fieldsOf(top.networks)[key]);
    return typeof name === 'string' ? name : external ? key : `${lookUp('COMPOSE_PROJECT_NAME')}_${key}`;
  });
  return services.map((service) => {
    const long = service.names.flatMap((name) => networks.map((network) => `${name}.${network}`));
    return { ...service, names: [...new Set([...service.names, ...long.filter((name) => used.has(name))])] };
  });
};

export const isReplaced = ({ name, role }: ServiceRead, { keep }: ComposeConfig): boolean =>
  role !== undefined && !('why' in role) && !keep.includes(name);

/** It stays a container, and its data are on the stack's mirrored volume. */
export const isOwnServer = ({ name, role }: ServiceRead, { keep }: ComposeConfig): boolean =>
  role?.kind === 'other database' && !keep.includes(name);

export const titles = { postgresql: 'PostgreSQL', mariadb: 'MariaDB', valkey: 'Valkey' } as const;

export interface Offered {
  readonly engines: readonly Account['engine'][];
  readonly hasValkey: boolean;
  /** What the cluster lacks for a mirrored volume, and the remedy. */
  readonly noMirror?: { readonly why: string; readonly remedy: string } | undefined;
}

const dataKeyOf = ({ name, volumes }: ServiceRead): string =>
  volumes.find(({ isReadOnly }) => !isReadOnly)?.key ?? `${name}:/FOLDER`;

/** Refuses what would lose data. */
export const checkServices = (services: readonly ServiceRead[], offered: Offered, reading: Reading): void => {
  const { wishes, compose, refuse } = reading;
  const seen = new Set<string>();
  for (const service of services) {
    const { name, role, fields, volumes } = service;
    const place = compose.placeOf('services', name);
    const asCache = `If its data may be lost at each move or failover, write under compose: keep: [${name}]`;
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
    } else if (role?.kind === 'other database') {
      // Many programs run without their search index, and none without its database.
      const isNeeded =
        !/search index/.test(role.why) &&
        services.some((each) => Object.hasOwn(fieldsOf(each.fields.depends_on), name));
      const others = isNeeded ? [asCache] : [asCache, leaveOut(name)];
      const { noMirror } = offered;
      if (noMirror !== undefined)
        refuse(
          'not-twice',
          `The service ${name} ${role.why}. Its data need a mirrored volume, ${noMirror.why}.`,
          [noMirror.remedy, ...others].join('\n'),
          place,
        );
      else if (volumes.every(({ key, isReadOnly }) => isReadOnly || /^(no|copy)$/.test(wishes.volumes[key] ?? '')))
        refuse(
          'server-not-kept',
          `The service ${name} ${role.why}, and no volume with sync has its data.`,
          [`Name the folder with its data. Write under volumes: ${dataKeyOf(service)}: sync`, ...others].join('\n'),
          place,
        );
    } else if (role !== undefined) {
      const [field, isThere] =
        role.kind === 'valkey'
          ? ['valkey: yes', offered.hasValkey || wishes.front !== undefined]
          : [databaseLine([...offered.engines, role.kind]), offered.engines.some((each) => each === role.kind)];
      const kind = role.kind === 'valkey' ? 'Redis' : 'database';
      if (seen.has(kind))
        refuse(
          'second-database',
          `The service ${name} is a second ${kind}, and a stack gets only one.`,
          asCache,
          place,
        );
      else if (!isThere)
        refuse(
          'needs-database',
          `The service ${name} of compose.yaml would lose its data at a takeover.`,
          `Let ${titles[role.kind as 'valkey']} of the nodes take its place. Write next to ${wishes.front === undefined ? 'compose' : 'address'}: ${field}`,
        );
      else if (
        role.kind === 'valkey' &&
        wishes.front === undefined &&
        within(reading, name, () => hasRedisPassword(service, reading))[0]
      )
        refuse(
          'redis-password',
          `The service ${name} has a password, and Valkey of the nodes has none.`,
          `Take it out of this service and of the programs' settings: no other machine reaches Valkey.\n${asCache}`,
          place,
        );
      seen.add(kind);
    }
    if (isReplaced(service, wishes)) continue;
    // An image that is there needs nothing of build.
    for (const { keys, known } of unknownInService(fields.image === undefined ? fields : { ...fields, build: null })) {
      const meant = nearest(keys.at(-1) ?? '', known);
      refuse(
        'unknown-key',
        `The service ${name} has ${keys.join('.')}, which relais does not know.`,
        meant === undefined
          ? `If the program works without it, remove it.\n${leaveOut(name)}`
          : `Did you mean ${meant}?`,
        compose.placeOf('services', name, ...keys),
      );
    }
  }
};
