/** Reads the compose files that a relais.yaml names. Their faults wait in each stack for the commands that need it: `status` does not. */

import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { quote } from '../command/quote.ts';
import { addressesOf, type ClusterConfig, type ServerConfig, type ServiceConfig } from '../config/cluster-config.ts';
import { whyNoMirror, withMirroredFolders } from '../config/mirrored-folders.ts';
import { portsOf, serversOf } from '../config/servers.ts';
import { bytesOf, escapeBytes } from '../formats/bytes-as-text.ts';
import type { Claimant } from '../subjects/compose/clashes.ts';
import type { Disk } from '../subjects/compose/disk.ts';
import { checkFurtherPorts } from '../subjects/compose/further-ports.ts';
import { makeStack, type StackOptions } from '../subjects/compose/make-stack.ts';
import type { Stack } from '../subjects/compose/stack.ts';
import { BadText } from '../subjects/compose/variables.ts';
import { readBuildFolder } from './read-build-folder.ts';

const mostBytes = 1 << 20;

const statOf = (file: string) => {
  try {
    return statSync(file);
  } catch {
    return undefined;
  }
};

const bytesIn = (file: string): Buffer => {
  try {
    return readFileSync(file);
  } catch {
    throw new BadText(
      `needs ${file}, which can't be read`,
      `Let your user read it. To see its owner and mode: ls -l ${quote(file)}`,
    );
  }
};

export const disk: Disk = {
  textOf: (file, or) => {
    const stats = statOf(file);
    if (stats?.isFile() !== true) return undefined;
    if (stats.size > mostBytes)
      throw new BadText(
        `needs ${file}, which is larger than 1 MiB`,
        'Put large files into the image, or into a volume with “sync”.',
      );
    const bytes = bytesIn(file);
    if (isUtf8(bytes)) return new TextDecoder().decode(bytes);
    if (or === 'bytes') return escapeBytes(bytes);
    const line =
      1 +
      escapeBytes(bytes)
        .split('\n')
        .findIndex((each) => !isUtf8(bytesOf(each)));
    throw new BadText(
      `needs ${file}, which is not UTF-8 in line ${line}`,
      'Save it with the encoding UTF-8, in your editor.',
    );
  },
  hasContent: (folder) => statOf(folder)?.isDirectory() === true && readdirSync(folder).length > 0,
  filesIn: (folder) =>
    statOf(folder)?.isDirectory() === true
      ? readdirSync(folder, { recursive: true, encoding: 'utf8' })
          .filter((file) => statOf(path.join(folder, file))?.isFile())
          .toSorted()
      : undefined,
};

/** Finds each password that is read from a file, wherever relais.yaml has it. */
const secretFilesIn = (part: unknown): readonly string[] => {
  if (typeof part !== 'object' || part === null) return [];
  if ('kind' in part && part.kind === 'file' && 'path' in part) return [String(part.path)];
  return [...(part instanceof Map ? part.values() : Object.values(part))].flatMap(secretFilesIn);
};

export const withStacks = (config: ClusterConfig, cwd: string): ClusterConfig => {
  const around: Around = { config, cwd, taken: portsOfSites(config), secrets: secretFilesIn(config), earlier: [] };
  return withMirroredFolders({
    ...config,
    services: config.services.map((service) =>
      service.server?.compose === undefined
        ? service
        : { ...service, server: withStack(service.name, service.server, service, around) },
    ),
    backends: config.backends.map((backend) => {
      const service = config.services.find(({ name }) => name === backend.server.compose?.front?.service);
      return service === undefined
        ? backend
        : { ...backend, server: withStack(backend.name, backend.server, service, around) };
    }),
  });
};

interface Around {
  readonly config: ClusterConfig;
  readonly cwd: string;
  readonly taken: ReadonlyMap<string, string>;
  /** No image gets these files. */
  readonly secrets: readonly string[];
  /** Each stack adds itself. */
  readonly earlier: Claimant[];
}

const portsOfSites = (config: ClusterConfig): ReadonlyMap<string, string> =>
  new Map(
    serversOf(config)
      .filter(({ services }) => services.some(({ server }) => server?.sites.length))
      .flatMap((server) => portsOf(server).map((port) => [port, server.kind.title] as const)),
  );

/** @param service the one whose address, database and Valkey the stack uses */
const withStack = (
  name: string,
  server: ServerConfig,
  service: ServiceConfig,
  { config, cwd, taken, secrets, earlier }: Around,
): ServerConfig => {
  const { compose: wishes, place, expect, ports } = server;
  if (wishes === undefined) return server;
  const { front } = wishes;
  const site = service.server?.sites.find(({ stack }) => stack === name);
  const page = front === undefined ? expect?.url : `http://127.0.0.1:${front.port}${site?.expect?.path ?? '/'}`;
  const stack = readStack(secrets, {
    ...{ name, wishes, place, shown: path.relative(cwd, wishes.file), page, opened: ports, accepted: config.accept },
    ...{
      engines: (service.databases ?? []).map(({ engine }) => engine),
      hasValkey: service.valkey !== undefined,
      noMirror: whyNoMirror(config),
      taken,
    },
    earlier: [...earlier],
    faults: checkFurtherPorts(config, service, name),
    addresses: addressesOf(service).map(({ ip }) => ip),
  });
  earlier.push({ name, claims: stack.claims });
  const withIt = { ...server, compose: { ...wishes, stack } };
  if (front !== undefined) return withIt;
  const checked = expect ?? (stack.page === undefined ? undefined : { url: stack.page });
  return { ...withIt, expect: checked, ports: ports.length > 0 ? ports : stack.ports };
};

/** The folders of `build:` may be large, so they are read only by commands that need the images. */
const readStack = (secrets: readonly string[], asked: StackOptions): Stack => {
  const quick = makeStack(asked, disk);
  if (quick.builds.size === 0) return quick;
  let read: Stack | undefined;
  const buildFolder: Disk['buildFolder'] = (folder, ignored) => readBuildFolder(folder, ignored, secrets);
  const whole = (): Stack => (read ??= makeStack(asked, { ...disk, buildFolder }));
  const parts = ['definition', 'sources', 'images', 'serviceOfPin', 'builds', 'diagnostics'] as const;
  return Object.defineProperties(quick, Object.fromEntries(parts.map((part) => [part, { get: () => whole()[part] }])));
};
