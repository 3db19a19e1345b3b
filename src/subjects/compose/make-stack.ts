/** Makes the stack that runs on the nodes from a compose.yaml and the lines of relais.yaml about it, or finds why there is none. */
import path from 'node:path';
import { secret } from '../../command/secret.ts';
import { type Diagnostic, eachOnce, fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { type ComposeConfig, volumesFolder } from './compose-schema.ts';
import { optionsOf, portsOf, wordsOf } from './container-options.ts';
import { folderOf, isEngineSocket, mountOf, needsAnswer, secretsOf } from './mounts.ts';
import { type Disk, fieldsOf, listOf, readCompose, scalar } from './read-compose.ts';
import {
  accountOf,
  checkServices,
  isReplaced,
  leaveOut,
  type Offered,
  type Reading,
  readServices,
  type ServiceRead,
  titles,
  within,
} from './sort-services.ts';
import { notingSources } from './sources.ts';
import type { Container, Mount, Port, Stack, StackDefinition } from './stack.ts';
import { ownerOf, writerOf, writes } from './volume-owner.ts';

export interface StackWishes extends Offered {
  readonly name: string;
  readonly wishes: ComposeConfig;
  /** The path of compose.yaml in messages. */
  readonly shown: string;
  readonly addresses: readonly string[];
  /** `expect:` of the service. */
  readonly page: string | undefined;
  /** `ports:` of the service. They are opened for visitors, also where compose.yaml has them for 127.0.0.1. */
  readonly opened: readonly string[];
  /** The ports of the web servers in relais.yaml, which listen on every node, each with the server's name. */
  readonly taken: ReadonlyMap<string, string>;
  readonly place: Place | undefined;
}

const serverPorts = { postgresql: 5432, mariadb: 3306, valkey: 6379 } as const;

export const makeStack = (asked: StackWishes, given: Disk): Stack => {
  const { name, wishes, shown, addresses, place } = asked;
  const { disk, sources } = notingSources(given, name, wishes.file);
  const compose = readCompose(wishes.file, shown, place, disk);
  if ('code' in compose)
    return { definition: secret(''), sources: sources(), images: [], ports: [], lines: [], diagnostics: [compose] };
  const diagnostics: Diagnostic[] = [];
  const refuse: Reading['refuse'] = (code, message, remedy, at = place) =>
    diagnostics.push(fault(`compose/${code}`, { place: at, message: visible(message), remedy }));
  const reading: Reading = { name, wishes, compose, disk, refuse };
  const services = readServices(reading);
  checkServices(services, asked, reading);
  const replaced = services.filter((each) => isReplaced(each, wishes));
  const programs = services.filter(
    (each) => !replaced.includes(each) && (each.role === undefined || wishes.keep.includes(each.name)),
  );
  checkAnswers(programs, replaced, reading);
  const owner = ownerOf(programs, reading);
  const texts = new Map<string, string>();
  const made = programs.flatMap((each) =>
    within(reading, each.name, () => containerOf(each, programs, owner, texts, reading)),
  );
  const containers = made.map((each) => ({
    ...each,
    ports: each.ports.map((port) => (asked.opened.includes(portText(port)) ? { ...port, ip: '' } : port)),
  }));
  const servers = replaced.map((each) => ({ ...each, kind: each.role?.kind as keyof typeof serverPorts }));
  const [account] = servers.flatMap(({ kind, ...each }) =>
    kind === 'valkey' ? [] : within(reading, each.name, () => accountOf(each, kind, reading)),
  );
  const ports = containers.flatMap((each) => each.ports);
  if (diagnostics.length === 0) checkWhole(containers, ports, asked, reading);
  const page = asked.page ?? pageOf(ports);
  const definition: StackDefinition = {
    ...{ format: 1, addresses, owner, page, account, containers, files: Object.fromEntries(texts) },
    servers: servers.map(({ kind, names }) => ({ port: serverPorts[kind], names })),
  };
  return {
    ...{ definition: secret(`${JSON.stringify(definition, undefined, 1)}\n`), owner, page },
    sources: sources(),
    images: [...new Map(containers.map(({ pin, reference }) => [pin, { pin, reference }])).values()],
    ports: ports.filter(({ ip }) => ip === '').map(portText),
    lines: [
      ...servers.map((each) => `${each.name}: ${titles[each.kind]} of the nodes takes its place`),
      ...containers.map((each) => `${each.name}: ${each.reference}, on the node with the address`),
      ...Object.entries(wishes.volumes).map(([key, answer]) =>
        answer === 'sync'
          ? `${key}: copied between the nodes, as ${volumesFolder(name)}/${folderOf(key)}`
          : `${key}: ${answer === 'no' ? 'not copied' : 'copied by each apply'}`,
      ),
    ],
    diagnostics: eachOnce([
      ...diagnostics,
      ...notCopied(reading, place),
      ...(account?.user === 'postgres' ? [asSuperuser(place)] : []),
    ]),
  };
};

const portText = ({ published, protocol }: Port): string => `${published}${protocol === 'udp' ? '/udp' : ''}`;

/** Data never go from the controller to the nodes: they would replace newer ones. */
const notCopied = ({ name, wishes, compose, disk }: Reading, place: Place | undefined): readonly Diagnostic[] =>
  Object.entries(wishes.volumes)
    .filter(
      ([key, answer]) => answer === 'sync' && key.startsWith('.') && disk.hasContent(path.resolve(compose.folder, key)),
    )
    .map(([key]) =>
      warning('compose/not-copied', {
        place,
        message: `${key} has files on this machine, and relais does not copy them to the nodes.`,
        remedy: `If they are settings, write ${key}: copy. If they are data, put them into ${volumesFolder(name)}/${folderOf(key)} on the node with the address, and rename the folder here.`,
      }),
    );

const asSuperuser = (place: Place | undefined): Diagnostic =>
  warning('compose/superuser', {
    place,
    message: 'The containers log in as postgres, who may read and change every database, and files of the node.',
    remedy: 'Give the database service another POSTGRES_USER, and the programs the same.',
  });

const addVolumes = ({ volumes }: ComposeConfig, keys: readonly string[], answer: string): string => {
  const pairs = keys.map((key) => `${key}: ${answer}`).join(', ');
  return Object.keys(volumes).length > 0 ? `Add to volumes: ${pairs}` : `Write under compose: volumes: { ${pairs} }`;
};

/** Each volume has an answer, and each line of relais.yaml names something. */
const checkAnswers = (programs: readonly ServiceRead[], replaced: readonly ServiceRead[], reading: Reading): void => {
  const { wishes, compose, refuse } = reading;
  const isOpen = ({ key }: { readonly key: string }): boolean => !Object.hasOwn(wishes.volumes, key);
  const open = programs.flatMap(({ name, volumes }) =>
    within(reading, name, () =>
      volumes.filter((each) => isOpen(each) && !isEngineSocket(each) && needsAnswer(each, reading)),
    ).flat(),
  );
  const keys = [...new Set(open.map(({ key }) => key))];
  if (keys.length > 0)
    refuse(
      'volume-without-answer',
      `relais does not know whether visitors need what is in ${keys.join(', ')}.`,
      `${addVolumes(wishes, keys, 'sync')}\nsync copies it to the other node. Write no for a cache.`,
    );
  for (const { name, volumes } of programs)
    for (const { key } of volumes.filter((each) => isEngineSocket(each) && wishes.volumes[each.key] !== 'no'))
      refuse(
        'docker-socket',
        `The service ${name} controls Docker by ${key}, but the cluster starts and stops the containers.`,
        `It may work without that. ${addVolumes(wishes, [key], 'no')}\n${leaveOut(name)}`,
        compose.placeOf('services', name, 'volumes'),
      );
  for (const { name, volumes } of replaced)
    for (const { key } of volumes.filter((each) => each.to.startsWith('/docker-entrypoint-initdb.d') && isOpen(each)))
      refuse(
        'database-script',
        `The service ${name} runs ${key} at its first start, and relais does not.`,
        `Do by hand what it does: docs/containers.md\n${addVolumes(wishes, [key], 'no')}`,
        compose.placeOf('services', name, 'volumes'),
      );
  const named = [...wishes.without, ...wishes.keep, ...Object.keys(wishes.writesAs)];
  for (const name of named.filter((each) => !compose.services.has(each)))
    refuse(
      'no-such-service',
      `compose.yaml has no service ${name}.`,
      `Use one of these: ${[...compose.services.keys()].join(', ')}`,
    );
  const all = [...new Set(programs.flatMap(({ volumes }) => volumes.map(({ key }) => key)))];
  for (const [first, second] of Map.groupBy(all, folderOf).values())
    if (second !== undefined)
      refuse('volumes-alike', `${first} and ${second} would be the same folder on the nodes.`, 'Rename one of them.');
  if (compose.top.include !== undefined)
    refuse(
      'unknown-key',
      'compose.yaml has include, which relais does not know.',
      'Make one file of it: docker compose config',
      compose.placeOf('include'),
    );
};

const conditions: Readonly<Record<string, Container['after'][string]>> = {
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

/** @param texts gets the files that it needs. @throws BadText */
const containerOf = (
  service: ServiceRead,
  programs: readonly ServiceRead[],
  owner: number | undefined,
  texts: Map<string, string>,
  reading: Reading,
): Container => {
  const { name, names, fields, pin, reference, environment, volumes } = service;
  const { wishes } = reading;
  const secrets = [...secretsOf(fields, reading)].map(([to, text], at): Mount => {
    const from = path.join('secrets', `${name}-${at}`);
    texts.set(from, text);
    return { kind: 'file', from, to, isReadOnly: true };
  });
  const needs = Array.isArray(fields.depends_on)
    ? listOf(fields.depends_on).map((each) => [scalar(each), {}] as const)
    : Object.entries(fieldsOf(fields.depends_on));
  const inMemory = listOf(fields.volumes)
    .map(fieldsOf)
    .filter(({ type }) => type === 'tmpfs');
  const isDemoted = writes(service, wishes) && writerOf(service, wishes) === 'root';
  return {
    ...{ name, names, pin, reference, environment, command: wordsOf(fields.command), ports: portsOf(fields) },
    options: [
      ...optionsOf(fields),
      ...inMemory.map(({ target }) => `--tmpfs=${scalar(target)}`),
      ...(isDemoted ? [`--user=${owner}:${owner}`] : []),
    ],
    mounts: [...volumes.flatMap((each) => mountOf(each, wishes.volumes[each.key], { ...reading, texts })), ...secrets],
    after: Object.fromEntries(
      needs
        .filter(([other]) => programs.some((each) => each.name === other))
        .map(([other, how]) => [other, conditions[scalar(fieldsOf(how).condition)] ?? 'started']),
    ),
    restarts: ['always', 'unless-stopped'].includes(scalar(fields.restart)) ? 'always' : 'after a failure',
    ...(writes(service, wishes) && { writes: true }),
  };
};

const checkWhole = (
  containers: readonly Container[],
  ports: readonly Port[],
  { taken }: StackWishes,
  { refuse }: Reading,
): void => {
  for (const { name, ports: own } of containers)
    for (const port of own.filter((each) => taken.has(portText(each))))
      refuse(
        'port-taken',
        `${name} publishes port ${portText(port)}, on which ${taken.get(portText(port))} listens on every node.`,
        `Publish another one in compose.yaml: ports: ["${8000 + (port.published % 1000)}:${port.target}"]`,
      );
  if (!ports.some(({ ip }) => ip === ''))
    refuse(
      'no-port',
      `No service of compose.yaml publishes a port for visitors${ports.length > 0 ? ', only for 127.0.0.1' : ''}.`,
      ports[0] === undefined
        ? 'Add one to the service that they use: ports: ["80:8080"]'
        : `To open it, write next to compose: ports: [${portText(ports[0])}]`,
    );
  let waiting = containers;
  for (let count = -1; count !== waiting.length; ) {
    count = waiting.length;
    waiting = waiting.filter(({ after }, _, all) => all.some(({ name }) => Object.hasOwn(after, name)));
  }
  if (waiting.length > 0)
    refuse('circle', `${waiting.map(({ name }) => name).join(', ')} wait for each other.`, 'Remove one depends_on.');
};

/** Ports of ssh, mail and DNS have no page. */
const pageOf = (ports: readonly Port[]): string | undefined => {
  const pages = ports.filter(
    ({ protocol, target }) => protocol === 'tcp' && ![22, 2222, 25, 53, 110, 143, 465, 587, 993].includes(target),
  );
  const isSecured = ({ target }: Port): boolean => target % 1000 === 443;
  const port = pages.find((each) => !isSecured(each)) ?? pages[0];
  return port && `${isSecured(port) ? 'https' : 'http'}://127.0.0.1:${port.published}/`;
};
