/** The parts of a project that decide what runs, as relais reads them and as `docker compose config --format json` prints them. */
import path from 'node:path';
import { portsOf, wordsOf } from '../../src/subjects/compose/container-options.ts';
import type { Disk } from '../../src/subjects/compose/disk.ts';
import { environmentOf } from '../../src/subjects/compose/environment.ts';
import { fieldsOf, listOf } from '../../src/subjects/compose/fields.ts';
import { volumesOf } from '../../src/subjects/compose/mounts.ts';
import { readCompose } from '../../src/subjects/compose/read-compose.ts';
import type { Project } from './projects.ts';

export const readByRelais = (project: Project, folder: string): unknown => {
  const disk: Disk = {
    textOf: (file) => project[path.relative(folder, file)],
    ...{ filesIn: () => undefined, hasContent: () => false },
  };
  const compose = readCompose(path.join(folder, 'compose.yaml'), 'compose.yaml', undefined, disk);
  if ('code' in compose) return compose.message;
  const sourceOf = (key: string): string =>
    key.includes(':') ? '' : key.startsWith('.') ? path.resolve(folder, key) : key;
  return Object.fromEntries(
    [...compose.services].map(([name, fields]) => [
      name,
      {
        ...{ image: fields.image, user: fields.user, command: wordsOf(fields.command) },
        ...{ rights: listOf(fields.cap_add).toSorted(), dns: listOf(fields.dns).toSorted() },
        environment: environmentOf(fields, compose, disk),
        ports: portsOf(fields)
          .map(({ ip, published, target, protocol }) => `${ip}:${published}:${target}/${protocol}`)
          .toSorted(),
        volumes: volumesOf(name, compose, { volumes: {} })
          .map(({ key, below = '', to, isReadOnly }) => `${sourceOf(key)} ${below} ${to} ${isReadOnly}`)
          .toSorted(),
      },
    ]),
  );
};

/** Compose doubles each `$` when it prints. */
export const readByCompose = (json: string): unknown =>
  Object.fromEntries(
    Object.entries(fieldsOf(JSON.parse(json.replaceAll('$$', '$')).services)).map(([name, service]) => {
      const { image, user, command, cap_add, dns, environment, ports, volumes } = fieldsOf(service);
      const published = listOf(ports)
        .map(fieldsOf)
        .filter((port) => port.published !== undefined)
        .map(
          ({ host_ip: ip = '', ...port }) =>
            `${ip === '::' ? '' : ip}:${port.published}:${port.target}/${port.protocol ?? 'tcp'}`,
        );
      return [
        name,
        {
          ...{ image, user, command: listOf(command), rights: listOf(cap_add).toSorted(), dns: listOf(dns).toSorted() },
          environment: Object.fromEntries(Object.entries(fieldsOf(environment)).filter(([, value]) => value !== null)),
          ports: [...new Set(published)].toSorted(),
          volumes: listOf(volumes)
            .map(fieldsOf)
            .map(
              ({ source = '', volume, target, read_only = false }) =>
                `${source} ${fieldsOf(volume).subpath ?? ''} ${target} ${read_only}`,
            )
            .toSorted(),
        },
      ];
    }),
  );
