/** Caches the metadata of resource agents on this machine, so that nodes need not send it again. */

import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { isAskable } from '../facts/agents.ts';
import { MAX_METADATA_LENGTH, parseAgentMetadata } from '../formats/agent-metadata/agent-metadata.ts';
import { agentsNamed } from '../formats/agent-metadata/agent-use.ts';
import type { AgentLibrary, AgentsSeen, HeardMetadata } from '../plan/agents/agents-seen.ts';
import { type AgentCheckInput, checkAgents } from '../plan/agents/check-agents.ts';
import { wantedConfiguration } from '../plan/desired.ts';
import { expand } from '../subjects/expand.ts';
import type { ActionEnvironment } from './action-context.ts';
import { cacheFolder } from './user-folders.ts';

export interface KnownAgents {
  /** The agents in the file that can print metadata. */
  readonly agents: readonly string[];
  /** Known metadata, which the nodes need not send again. */
  readonly library: AgentLibrary;
  /** Metadata from the file's nodes, in its order; then from other clusters for the remaining agents. */
  readonly heard: readonly AgentsSeen[];
  /** Checks the file against the metadata that was just read, or against earlier metadata where there was no answer. */
  readonly check: (
    now: NodesSeen,
    about?: Partial<Pick<AgentCheckInput, 'equipped' | 'live'>>,
  ) => readonly Diagnostic[];
  readonly remember: (now: NodesSeen) => Promise<void>;
}

/** Reads the cache, without contact to a node. */
export const knownAgents = async (config: ClusterConfig, env: ActionEnvironment['env']): Promise<KnownAgents> => {
  const configuration = wantedConfiguration(config, expand(config));
  const agents = agentsNamed(configuration).filter(isAskable);
  const store = agents.length === 0 ? emptyStore : await readStore(config.cluster, env);
  const library = libraryOf(config, store);
  const earlier = seenEarlier(config, library, store);
  const missing = agents.filter((agent) => ![...earlier.values()].some((node) => node.has(agent)));
  const elsewhere = missing.length === 0 ? new Map() : fromOthers(missing, await readStores(env));
  return {
    agents,
    library,
    heard: [...earlier.values(), elsewhere],
    check: (now, about = {}) =>
      checkAgents({
        configuration,
        placeOf: config.pacemaker?.placeOf ?? (() => undefined),
        unstated: config.pacemaker?.unstated ?? new Set(),
        seen: together(config, now, earlier),
        equipped: new Set(),
        elsewhere: (agent) => elsewhere.get(agent)?.metadata,
        ...about,
      }),
    remember: async (now) => {
      const next = storeOf(config, together(config, now, earlier));
      if (agents.length > 0 && JSON.stringify(next) !== JSON.stringify(store))
        await writeStore(config.cluster, next, env);
    },
  };
};

/** The key is the name of the node. */
export type NodesSeen = ReadonlyMap<string, AgentsSeen>;

/** The stored answers of these nodes only. A node with another address is another machine. */
const nodesOf = (
  config: ClusterConfig,
  { nodes }: AgentStore,
): readonly (readonly [string, AgentStore['nodes'][string]])[] =>
  config.nodes.flatMap(({ name, address }) => {
    const node = Object.hasOwn(nodes, name) ? nodes[name] : undefined;
    return node?.address === address ? [[name, node] as const] : [];
  });

/** Omits unreadable texts, so that they are requested again. */
const libraryOf = (config: ClusterConfig, store: AgentStore): AgentLibrary => {
  const library = new Map<string, Map<string, HeardMetadata>>();
  for (const [, node] of nodesOf(config, store)) {
    for (const [agent, digest] of Object.entries(node.agents)) {
      const versions = library.get(agent) ?? new Map<string, HeardMetadata>();
      const heard = versions.get(digest) ?? heardIn(store, agent, digest);
      if (heard !== undefined) library.set(agent, versions.set(digest, heard));
    }
  }
  return library;
};

const heardIn = ({ texts }: AgentStore, agent: string, digest: string): HeardMetadata | undefined => {
  const text = (Object.hasOwn(texts, agent) ? texts[agent] : undefined)?.[digest]?.text;
  const metadata = text === undefined ? undefined : parseAgentMetadata(text).metadata;
  return text === undefined || metadata === undefined ? undefined : { kind: 'metadata', digest, text, metadata };
};

/** The stored metadata by node. */
const seenEarlier = (config: ClusterConfig, library: AgentLibrary, store: AgentStore): NodesSeen =>
  new Map(
    nodesOf(config, store).map(([name, { agents }]) => [
      name,
      new Map(
        Object.entries(agents).flatMap(([agent, digest]) => {
          const heard = library.get(agent)?.get(digest);
          return heard === undefined ? [] : [[agent, heard] as const];
        }),
      ),
    ]),
  );

/** One version of each agent from other clusters. */
const fromOthers = (agents: readonly string[], stores: readonly AgentStore[]): ReadonlyMap<string, HeardMetadata> =>
  new Map(
    agents.flatMap((agent) => {
      const all = stores.flatMap((store) =>
        Object.keys((Object.hasOwn(store.texts, agent) ? store.texts[agent] : undefined) ?? {}).map(
          (digest) => [store, digest] as const,
        ),
      );
      const [heard] = all.flatMap(([store, digest]) => heardIn(store, agent, digest) ?? []);
      return heard === undefined ? [] : [[agent, heard] as const];
    }),
  );

/** Combines new and earlier answers: nodes and agents without a new answer keep the earlier one. */
const together = (config: ClusterConfig, now: NodesSeen, earlier: NodesSeen): NodesSeen =>
  new Map(
    config.nodes.map(({ name }) => [
      name,
      new Map([
        ...(earlier.get(name) ?? []),
        ...[...(now.get(name) ?? [])].filter(([, { kind }]) => kind !== 'silent'),
      ]),
    ]),
  );

/** Drops texts that no node uses any more. */
const storeOf = (config: ClusterConfig, seen: NodesSeen): AgentStore => {
  const texts: Record<string, Record<string, { sha256: string; text: string }>> = {};
  const nodes = config.nodes.flatMap(({ name, address }) => {
    const heard = [...(seen.get(name) ?? [])].flatMap(([agent, one]) =>
      one.kind === 'metadata' ? [[agent, one] as const] : [],
    );
    for (const [agent, { digest, text }] of heard) {
      texts[agent] = { ...texts[agent], [digest]: { sha256: sumOf(text), text } };
    }
    const agents = Object.fromEntries(heard.map(([agent, { digest }]) => [agent, digest]));
    return heard.length === 0 ? [] : [[name, { address, agents }] as const];
  });
  return { format: 'relais.agents/1', nodes: Object.fromEntries(nodes), texts };
};

const storeSchema = z.object({
  format: z.literal('relais.agents/1'),
  /** The key is the name of the node. */
  nodes: z.record(z.string(), z.object({ address: z.string(), agents: z.record(z.string(), z.string()) })),
  /** Text and its checksum, by agent and then by digest of the agent's files. */
  texts: z.record(
    z.string(),
    z.record(z.string(), z.object({ sha256: z.string(), text: z.string().max(MAX_METADATA_LENGTH) })),
  ),
});

/**
 * Stored metadata of agents, one file for each cluster. It contains node names and public metadata, but no parameter values and so
 * no secrets. It can be deleted at any time: relais then reads the metadata again.
 */
type AgentStore = Readonly<z.output<typeof storeSchema>>;

const emptyStore: AgentStore = { format: 'relais.agents/1', nodes: {}, texts: {} };

const folderOf = (env: ActionEnvironment['env']): string => cacheFolder('agents', env);

/** Makes a file name that can't point outside the folder. */
const fileOf = (cluster: string, env: ActionEnvironment['env']): string =>
  join(folderOf(env), `${cluster.replaceAll(/[^\w.-]/g, '_').replace(/^\.+/, '_')}.json`);

const readStore = (cluster: string, env: ActionEnvironment['env']): Promise<AgentStore> =>
  readWhole(fileOf(cluster, env));

/** Reads the stores of all clusters. */
const readStores = async (env: ActionEnvironment['env']): Promise<readonly AgentStore[]> => {
  const names = await readdir(folderOf(env)).catch((): string[] => []);
  return await Promise.all(
    names.filter((name) => name.endsWith('.json')).map((name) => readWhole(join(folderOf(env), name))),
  );
};

/** relais never writes a larger file. */
const mostBytes = 64 << 20;

const readWhole = async (path: string): Promise<AgentStore> => {
  try {
    const bytes = await readFile(path);
    return bytes.length > mostBytes ? emptyStore : whole(storeSchema.parse(JSON.parse(bytes.toString())));
  } catch {
    return emptyStore;
  }
};

/** Drops texts that were changed since they were written. */
const whole = ({ texts, ...store }: AgentStore): AgentStore => ({
  ...store,
  texts: Object.fromEntries(
    Object.entries(texts).map(([agent, versions]) => [
      agent,
      Object.fromEntries(Object.entries(versions).filter(([, { sha256, text }]) => sha256 === sumOf(text))),
    ]),
  ),
});

const sumOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Replaces the file atomically. Errors are ignored, because this is only a cache. */
const writeStore = async (cluster: string, store: AgentStore, env: ActionEnvironment['env']): Promise<void> => {
  const path = fileOf(cluster, env);
  const fresh = `${path}.${process.pid}.new`;
  try {
    await mkdir(folderOf(env), { recursive: true, mode: 0o700 });
    await writeFile(fresh, `${JSON.stringify(store)}\n`, { mode: 0o600 });
    await rename(fresh, path);
  } catch {
    await rm(fresh, { force: true }).catch(() => {});
  }
};
