/** Reads the compose files that a relais.yaml names. Their faults wait in each stack for the commands that need it: `status` does not. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { ClusterConfig, ServiceConfig } from '../config/cluster-config.ts';
import { portsOf, serversOf } from '../config/servers.ts';
import type { Claimant } from '../subjects/compose/clashes.ts';
import type { Disk } from '../subjects/compose/disk.ts';
import { makeStack } from '../subjects/compose/make-stack.ts';
import { BadText } from '../subjects/compose/variables.ts';

const mostBytes = 1 << 20;

const statOf = (file: string) => {
  try {
    return statSync(file);
  } catch {
    return undefined;
  }
};

export const disk: Disk = {
  textOf: (file) => {
    const stats = statOf(file);
    if (stats?.isFile() !== true) return undefined;
    if (stats.size > mostBytes) throw new BadText(`needs ${file}, which is larger than 1 MiB`);
    try {
      return new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(file));
    } catch {
      throw new BadText(`needs ${file}, which can't be read as a text in UTF-8`);
    }
  },
  hasContent: (folder) => statOf(folder)?.isDirectory() === true && readdirSync(folder).length > 0,
  filesIn: (folder) =>
    statOf(folder)?.isDirectory() === true
      ? readdirSync(folder, { recursive: true, encoding: 'utf8' })
          .filter((file) => statOf(path.join(folder, file))?.isFile())
          .toSorted()
      : undefined,
};

export const withStacks = (config: ClusterConfig, cwd: string): ClusterConfig => {
  const earlier: Claimant[] = [];
  return {
    ...config,
    services: config.services.map((service) => withStack(service, portsOfSites(config), cwd, earlier)),
  };
};

const portsOfSites = (config: ClusterConfig): ReadonlyMap<string, string> =>
  new Map(
    serversOf(config)
      .filter(({ services }) => services.some(({ server }) => server?.sites.length))
      .flatMap((server) => portsOf(server).map((port) => [port, server.kind.title] as const)),
  );

/** @param earlier gets this stack, too */
const withStack = (
  service: ServiceConfig,
  taken: ReadonlyMap<string, string>,
  cwd: string,
  earlier: Claimant[],
): ServiceConfig => {
  const { name, server, database, valkey, address, moreAddresses } = service;
  if (server?.compose === undefined) return service;
  const { compose: wishes, place, expect, ports } = server;
  const stack = makeStack(
    {
      ...{ name, wishes, place, shown: path.relative(cwd, wishes.file), page: expect?.url, opened: ports },
      ...{ database: database?.engine, hasValkey: valkey !== undefined, taken, earlier },
      addresses: [address, ...moreAddresses].map(({ ip }) => ip),
    },
    disk,
  );
  earlier.push({ name, claims: stack.claims });
  const page = expect ?? (stack.page === undefined ? undefined : { url: stack.page });
  return {
    ...service,
    server: { ...server, compose: { ...wishes, stack }, expect: page, ports: ports.length > 0 ? ports : stack.ports },
  };
};
