/** Refuses a stack that would not work, or would lose data. */

import { nearest } from '../../diagnostic/nearest.ts';
import { rootLoginOf } from './account.ts';
import { isBuiltFrom } from './build.ts';
import type { ComposeConfig } from './compose-schema.ts';
import { portText } from './container-options.ts';
import { fieldsOf } from './fields.ts';
import { scriptsFolder } from './first-start.ts';
import { unknownAtTop } from './known-keys.ts';
import { isEngineSocket, needsAnswer } from './mounts.ts';
import { type Reading, type ServiceRead, within } from './reading.ts';
import { leaveOut } from './sort-services.ts';
import type { Container } from './stack.ts';

const addVolumes = ({ volumes }: ComposeConfig, answers: Iterable<readonly [string, string]>): string => {
  const pairs = [...answers].map(([key, answer]) => `${key}: ${answer}`);
  if (Object.keys(volumes).length === 0) return `Write under compose: volumes: { ${pairs.join(', ')} }`;
  return pairs.map((pair) => `Add to volumes: ${pair}`).join('\n');
};

/** Each volume has an answer, and each line of relais.yaml names something. */
export const checkAnswers = (
  programs: readonly ServiceRead[],
  replaced: readonly ServiceRead[],
  reading: Reading,
): void => {
  const { wishes, compose, refuse } = reading;
  const isOpen = ({ key }: { readonly key: string }): boolean => !Object.hasOwn(wishes.volumes, key);
  // A server under `keep:` is a cache.
  const open = programs.flatMap(({ name, volumes, role }) =>
    within(reading, name, () =>
      volumes.filter((each) => isOpen(each) && !isEngineSocket(each) && needsAnswer(each, reading)),
    )
      .flat()
      .map(({ key }) => [key, role !== undefined && wishes.keep.includes(name) ? 'no' : 'sync'] as const),
  );
  const answers = new Map(open);
  for (const key of [...answers.keys()]) {
    const built = programs.find(
      ({ fields, volumes }) => volumes.some((each) => each.key === key) && isBuiltFrom(fields, key, compose.folder),
    );
    if (built === undefined) continue;
    answers.delete(key);
    refuse(
      'sources-as-volume',
      `The service ${built.name} gets the folder ${key} from which it is built. On the nodes, an empty folder would hide its program.`,
      `Use the settings for production, without that volume.\nIf it only reads that folder: ${addVolumes(wishes, [[key, 'copy']])}`,
      compose.placeOf('services', built.name, 'volumes'),
    );
  }
  const keys = [...answers.keys()];
  if (keys.length > 0)
    refuse(
      'volume-without-answer',
      `relais does not know whether visitors need what is in ${keys.join(', ')}.`,
      `${addVolumes(wishes, answers)}\n${[...answers.values()].includes('sync') ? 'sync replicates it to the other node. Write no for a cache.' : 'The files of a running database can’t be copied.'}`,
    );
  for (const { name, reference, volumes } of programs)
    for (const { key } of volumes.filter((each) => isEngineSocket(each) && wishes.volumes[each.key] !== 'no'))
      refuse(
        'docker-socket',
        `The service ${name} controls Docker by ${key}, but the cluster starts and stops the containers.`,
        // With the image of another service, it is a part of the program, such as its worker.
        programs.some((other) => other.name !== name && other.reference === reference)
          ? `It may do its other work without Docker. ${addVolumes(wishes, [[key, 'no']])}`
          : `${leaveOut(name)}\nIf it has other work, it may do that without Docker. ${addVolumes(wishes, [[key, 'no']])}`,
        compose.placeOf('services', name, 'volumes'),
      );
  for (const { name, volumes } of replaced.filter(({ role }) => role?.kind === 'mariadb'))
    for (const { key } of volumes.filter((each) => each.to.startsWith(scriptsFolder) && isOpen(each)))
      refuse(
        'database-script',
        `The service ${name} runs ${key} at its first start, and relais does not.`,
        `Run it by hand on the node with the address: mariadb DATABASE <FILE. In place of USER@'%', write USER@localhost, USER@'127.0.0.1'\n${addVolumes(wishes, [[key, 'no']])}`,
        compose.placeOf('services', name, 'volumes'),
      );
  if (wishes.extensions.length > 0 && !replaced.some(({ role }) => role?.kind === 'postgresql'))
    refuse('no-such-service', 'extensions: is for PostgreSQL, and compose.yaml has none.', 'Remove that line.');
  const named = [...wishes.without, ...wishes.keep, ...Object.keys(wishes.writesAs)];
  for (const name of named.filter((each) => !compose.services.has(each)))
    refuse(
      'no-such-service',
      `compose.yaml has no service ${name}.`,
      `Use one of these: ${[...compose.services.keys()].join(', ')}`,
    );
};

/** Finds what Docker gives a project, and the nodes do not. */
export const checkProject = (
  programs: readonly ServiceRead[],
  replaced: readonly ServiceRead[],
  reading: Reading,
): void => {
  const { compose, refuse } = reading;
  for (const { keys, known } of unknownAtTop(compose.top)) {
    const meant = nearest(keys.at(-1) ?? '', known);
    const remedy = meant === undefined ? 'If the programs work without it, remove it.' : `Did you mean ${meant}?`;
    refuse(
      'unknown-key',
      `compose.yaml has ${keys.join('.')}, which relais does not know.`,
      remedy,
      compose.placeOf(...keys),
    );
  }
  for (const key of new Set(programs.flatMap(({ volumes }) => volumes.map((each) => each.key)))) {
    const { driver = 'local', driver_opts: options } = fieldsOf(fieldsOf(compose.top.volumes)[key]);
    if (driver !== 'local' || /^(nfs|cifs|smb|ceph|gluster)/.test(String(fieldsOf(options).type)))
      refuse(
        'volume-elsewhere',
        `The volume ${key} is on another server, and relais would give the containers an empty folder instead.`,
        `Mount it on each node, and write that path in its place: /mnt/${key}. Then add to volumes: /mnt/${key}: no`,
        compose.placeOf('volumes', key),
      );
  }
  const hasMariadb = replaced.some(({ role }) => role?.kind === 'mariadb');
  for (const program of programs) {
    const { name, reference, volumes } = program;
    const variable = hasMariadb ? rootLoginOf(program) : undefined;
    if (variable !== undefined)
      refuse(
        'root-login',
        `The service ${name} logs in to the database as root, by ${variable}. Containers get only the account of MARIADB_USER.`,
        'Give it that user and its password.',
        compose.placeOf('services', name, 'environment'),
      );
    if (/\/(traefik|nginx-proxy|caddy-docker-proxy)[:@]/.test(reference) && volumes.some(isEngineSocket))
      refuse(
        'routes-from-docker',
        `The service ${name} gets its routes from Docker, which it can't ask here, so no visitor would get a page.`,
        `Give it the routes in a file, and remove Docker's socket from its volumes.\n${leaveOut(name)}`,
        compose.placeOf('services', name, 'volumes'),
      );
  }
  checkFixedAddresses([...programs, ...replaced], reading);
};

/** Each container gets another address. That is harmless unless one is named. */
const checkFixedAddresses = (services: readonly ServiceRead[], { compose, refuse }: Reading): void => {
  const texts = services.map(({ environment, fields }) =>
    JSON.stringify([environment, fields.command, fields.dns, fields.extra_hosts]),
  );
  const named = new Set(texts.flatMap((text) => text.match(/\d+(\.\d+){3}(?![\d/])/g) ?? []));
  for (const { name, fields } of services)
    for (const { ipv4_address: ip } of Object.values(fieldsOf(fields.networks)).map(fieldsOf))
      if (typeof ip === 'string' && named.has(ip))
        refuse(
          'fixed-address',
          `Containers look for ${name} at ${ip}, but it gets another address on the nodes.`,
          `Write ${name} in their settings instead of ${ip}.`,
          compose.placeOf('services', name, 'networks'),
        );
};

export const checkWhole = (
  containers: readonly Container[],
  taken: ReadonlyMap<string, string>,
  { wishes, refuse }: Reading,
): void => {
  const ports = containers.flatMap((each) => each.ports);
  for (const { name, ports: own } of containers)
    for (const port of own.filter((each) => taken.has(portText(each))))
      refuse(
        'port-taken',
        `${name} publishes port ${portText(port)}, on which ${taken.get(portText(port))} listens on every node.`,
        `Publish another one in compose.yaml: ports: ["${8000 + (port.published % 1000)}:${port.target}"]`,
      );
  if (wishes.front === undefined && !ports.some(({ ip }) => ip === ''))
    refuse(
      'no-port',
      `No service of compose.yaml publishes a port for visitors${ports.length > 0 ? ', only for 127.0.0.1' : ''}.`,
      ports[0] === undefined
        ? 'Add one to the service that they use: ports: ["80:8080"]'
        : `To open it, write next to compose: ports: [${portText(ports[0])}]`,
    );
  let waiting = containers;
  for (let count = -1; count !== waiting.length;) {
    count = waiting.length;
    waiting = waiting.filter(({ after }, _, all) => all.some(({ name }) => Object.hasOwn(after, name)));
  }
  if (waiting.length > 0)
    refuse('circle', `${waiting.map(({ name }) => name).join(', ')} wait for each other.`, 'Remove one depends_on.');
};
