/** Makes the stack that runs on the nodes from a compose.yaml and the lines of relais.yaml about it, or finds why there is none. */

import path from 'node:path';
import { secret } from '../../command/secret.ts';
import { folderOf, volumeNumber, volumesFolder } from '../../config/stack-names.ts';
import { type Diagnostic, eachOnce, fault, type Place } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { withAccount } from './account.ts';
import { builtMark } from './build.ts';
import { checkAnswers, checkProject, checkWhole } from './check-stack.ts';
import { type Claimant, clashesWith } from './clashes.ts';
import type { ComposeConfig } from './compose-schema.ts';
import { allPorts, optionsOf, portsOf, portText, wordsOf } from './container-options.ts';
import type { Disk } from './disk.ts';
import { type Fields, fieldsOf, listOf, scalar } from './fields.ts';
import { packagesFor } from './first-start.ts';
import { filesOf, mountOf } from './mounts.ts';
import { checkRedirect } from './own-proxy.ts';
import { readCompose } from './read-compose.ts';
import { type Reading, type ServiceRead, within } from './reading.ts';
import { replaceServers } from './replace-servers.ts';
import { withServerVersion } from './replaced-servers.ts';
import { checkServices, isOwnServer, isReplaced, type Offered, readServices } from './sort-services.ts';
import { notingSources } from './sources.ts';
import type { Claim, Container, Mount, Stack, StackDefinition } from './stack.ts';
import { findRisks } from './stack-risks.ts';
import { behindFront, pageOf } from './visited-port.ts';
import { type Owners, ownersOf, writes } from './volume-owner.ts';

export interface StackOptions extends Offered {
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
  /** The stacks before it in relais.yaml. */
  readonly earlier: readonly Claimant[];
  /** Those that relais.yaml alone shows. */
  readonly faults?: readonly Diagnostic[];
  /** `accept:` at the top level of relais.yaml. */
  readonly accepted?: readonly string[] | undefined;
  readonly place: Place | undefined;
}

export const makeStack = (asked: StackOptions, given: Disk): Stack => {
  const { name, wishes, shown, addresses, place } = asked;
  const { disk, sources } = notingSources(given, name, wishes.file);
  const compose = readCompose(wishes.file, shown, place, disk);
  if ('code' in compose)
    return {
      definition: secret(''),
      sources: sources(),
      containers: [],
      images: [],
      serviceOfPin: new Map(),
      builds: new Map(),
      packages: [],
      ports: [],
      claims: [],
      lines: [],
      diagnostics: [compose],
    };
  const diagnostics: Diagnostic[] = [];
  const refuse: Reading['refuse'] = (code, message, remedy, at = place) =>
    diagnostics.push(
      fault(`compose/${code}`, {
        place: at,
        message,
        remedy,
      }),
    );
  const reading: Reading = { name, wishes, compose, disk, refuse, accepted: asked.accepted };
  const services = readServices(reading);
  checkServices(services, asked, reading);
  const replaced = services.filter((each) => isReplaced(each, wishes));
  const ownServers = asked.noMirror === undefined ? services.filter((each) => isOwnServer(each, wishes)) : [];
  const written = services.filter(
    (each) =>
      !replaced.includes(each) &&
      (each.role === undefined || wishes.keep.includes(each.name) || ownServers.includes(each)),
  );
  const { account, database, valkey, servers, ...ofServers } = replaceServers(replaced, written, reading);
  const programs = written.map((each) => withAccount(withServerVersion(each, replaced), account));
  checkAnswers(programs, replaced, reading);
  checkProject(programs, replaced, reading);
  const [hasServer, hasVolumes] = [ownServers.length > 0, Object.values(wishes.volumes).includes('sync')];
  const isWanted =
    hasVolumes && asked.noMirror === undefined && !asked.accepted?.includes(`asynchronous-files:${name}`);
  const isMirrored = hasServer || isWanted;
  const owners: Owners = hasServer ? { demoted: [] } : ownersOf(programs, wishes);
  const { owner, keepsOwners } = owners;
  const texts = new Map<string, string>();
  const made = programs.flatMap((each) =>
    within(reading, each.name, () => containerOf(each, programs, owners, texts, reading)),
  );
  const { front } = wishes;
  const opened = made.map((each) => ({
    ...each,
    ports: each.ports.map((port) => (asked.opened.includes(portText(port)) ? { ...port, ip: '' } : port)),
  }));
  // After a fault, the container with the port may be missing.
  const { containers, lines, notes } =
    front === undefined || diagnostics.length > 0
      ? { containers: opened, lines: [], notes: [] }
      : behindFront(opened, front, reading);
  const ports = containers.flatMap((each) => each.ports);
  if (diagnostics.length === 0) checkRedirect(programs, containers, reading);
  if (diagnostics.length === 0) checkWhole(containers, asked.taken, reading);
  const claims = [
    ...(front === undefined
      ? [...new Set(ports.map(portText))].map((port): Claim => ({ kind: 'port', name: port }))
      : [...new Set([front.port, front.portOfName])].map(
          (port): Claim => ({ kind: 'inner port', name: String(port) }),
        )),
    ...(front?.further ?? []).map(({ port }): Claim => ({ kind: 'port', name: port })),
    ...ofServers.claims,
  ];
  diagnostics.push(...clashesWith(asked.earlier, { name, claims }, place));
  const risks = findRisks({ programs, replaced, containers, account, place }, reading);
  const page = asked.page ?? pageOf(ports);
  const definition: StackDefinition = {
    ...{ format: 1, addresses, owner, page, account, database, containers, files: Object.fromEntries(texts) },
    ...(front && { site: front.site }),
    ...(wishes.overlap && { overlap: true }),
    ...(wishes.trial === 'live' && { isTriedLive: true }),
    ...((keepsOwners || hasServer) && { keepsOwners: true }),
    ...(isMirrored && { volumeNumber: volumeNumber(name) }),
    servers,
  };
  return {
    ...{ definition: secret(`${JSON.stringify(definition, undefined, 1)}\n`), owner, keepsOwners, page, valkey },
    sources: sources(
      Object.fromEntries(
        programs.flatMap((each) =>
          each.builtFrom === undefined ? [] : [[builtMark(each.name), `${each.builtFrom}\n`]],
        ),
      ),
    ),
    serviceOfPin: new Map(containers.map((each) => [each.pin, each.name])),
    builds: new Map(programs.flatMap(({ pin, build }) => (build === undefined ? [] : [[pin, build]]))),
    packages: packagesFor(database),
    hasServer,
    containers: containers.map((each) => `${name}-${each.name}`),
    images: [...new Map(containers.map(({ pin, reference }) => [pin, { pin, reference }])).values()],
    ports: ports.filter(({ ip }) => ip === '').map(portText),
    claims,
    ...{ isMirrored, isCopied: hasVolumes && !isMirrored },
    ownServers: new Map(
      ownServers.map((each) => [
        each.name,
        each.volumes.flatMap(({ key, below = '', isReadOnly }) =>
          isReadOnly || wishes.volumes[key] !== 'sync' ? [] : `/${folderOf(key, wishes)}/${below}`.replace(/\/$/, ''),
        ),
      ]),
    ),
    awaitsServers: programs.some((each) => awaitsOthersThan(programs, each)),
    lines: [
      ...ofServers.lines,
      ...containers.map((each) => `${each.name}: ${each.reference}, on the node with the address`),
      ...lines,
      ...Object.entries(wishes.volumes).map(([key, answer]) =>
        answer === 'sync'
          ? isMirrored
            ? `${key}: on the mirrored volume, as ${volumesFolder(name)}/${folderOf(key, wishes)}`
            : `${key}: replicated between the nodes${keepsOwners ? ' with the owners of its files' : ''}, as ${volumesFolder(name)}/${folderOf(key, wishes)}${exceptText(key, wishes)}`
          : `${key}: ${answer === 'no' ? 'not replicated' : 'copied by each apply'}`,
      ),
    ],
    diagnostics: eachOnce([...diagnostics, ...(asked.faults ?? []), ...notes, ...risks]).map(inVisibleText),
  };
};

const exceptText = (key: string, { volumeOptions }: ComposeConfig): string => {
  const except = volumeOptions?.[key]?.except;
  return except === undefined ? '' : `, except ${except.join(', ')}`;
};

const inVisibleText = (found: Diagnostic): Diagnostic => ({
  ...found,
  message: visible(found.message),
  remedy: found.remedy.split('\n').map(visible).join('\n'),
});

const conditions: Readonly<Record<string, Container['after'][string]>> = {
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

const awaitsOthersThan = (programs: readonly ServiceRead[], { fields }: ServiceRead): boolean =>
  Object.entries(fieldsOf(fields.depends_on)).some(
    ([other, how]) => fieldsOf(how).condition === 'service_healthy' && programs.every(({ name }) => name !== other),
  );

/** @param texts gets the files that it needs. @throws BadText */
const containerOf = (
  service: ServiceRead,
  programs: readonly ServiceRead[],
  { owner, demoted }: Owners,
  texts: Map<string, string>,
  reading: Reading,
): Container => {
  const { name, names, fields, pin, reference, environment, volumes } = service;
  const { wishes } = reading;
  const secrets = [
    ...filesOf('secrets', fields, reading, 'bytes'),
    ...filesOf('configs', fields, reading, 'bytes'),
  ].map(([to, text], at): Mount => {
    const from = path.join('secrets', `${name}-${at}`);
    texts.set(from, text);
    return { kind: 'file', from, to, isReadOnly: true };
  });
  const needs = Object.entries(fieldsOf(fields.depends_on));
  const inMemory = listOf(fields.volumes)
    .map(fieldsOf)
    .filter(({ type }) => type === 'tmpfs');
  return {
    ...{
      name,
      names,
      pin,
      reference,
      environment,
      command: wordsOf(fields.command),
      ports: portsOf(fields, wishes.front && allPorts),
    },
    options: [
      ...optionsOf(fields),
      ...inMemory.map(({ target, tmpfs }) => `--tmpfs=${scalar(target)}${sizeOf(tmpfs)}`),
      ...(demoted.includes(name) ? [`--user=${owner}:${owner}`] : []),
    ],
    mounts: [...volumes.flatMap((each) => mountOf(each, wishes, { ...reading, texts })), ...secrets],
    after: Object.fromEntries(
      needs
        .filter(([other]) => programs.some((each) => each.name === other))
        .map(([other, how]) => [other, conditions[scalar(fieldsOf(how).condition)] ?? 'started']),
    ),
    restarts: restartsAlways(fields) ? 'always' : 'after a failure',
    ...(writes(service, wishes) && { writes: true }),
  };
};

const sizeOf = (tmpfs: unknown): string => {
  const [, count, unit = ''] = /^(\d+) ?([kmg])?b?$/i.exec(scalar(fieldsOf(tmpfs).size)) ?? [];
  return count === undefined ? '' : `:size=${count}${unit.toLowerCase()}`;
};

const restartsAlways = ({ restart, deploy }: Fields): boolean => {
  const { restart_policy: policy } = fieldsOf(deploy);
  return policy === undefined
    ? ['always', 'unless-stopped'].includes(scalar(restart).toLowerCase())
    : ['any', 'always', 'unless-stopped'].includes(scalar(fieldsOf(policy).condition ?? 'any'));
};
