/** The database's part of `relais recover`: a node continues with what it has, or the one with the newest data is found where the arbiter has lost that note. */
import * as z from 'zod';
import { command, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { arbiterHost } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { databasesIn, enginesOf, type UsedEngine } from '../subjects/database-engines.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import type { ActionEnvironment } from './action-context.ts';
import { openHost, openHosts } from './open-hosts.ts';

const limitMs = 600_000;

/** Undefined where the arbiter has it, or is not asked. `unprepared`: an apply has to set the arbiter up first. */
export type LostVote = 'lost' | 'unprepared' | undefined;

const withVote = (config: ClusterConfig): UsedEngine | undefined =>
  enginesOf(config).find(({ lostVote }) => lostVote !== undefined);

/** Only asked while no node accepts writes. */
export const askForLostVote = async (
  status: Pick<ClusterStatus, 'database' | 'secondDatabase'>,
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<LostVote> => {
  const engine = withVote(config);
  const [ask, database] = [
    engine?.lostVote?.ask(config),
    databasesIn(status).find((each) => each.engine === engine?.name),
  ];
  if (ask === undefined || database === undefined || database.writesOn !== undefined) return undefined;
  return await onArbiter(config, context, async (arbiter) => {
    const said = (await arbiter.run(ask, { signal: context.signal })).stdout.trim();
    return said === 'lost' || said === 'unprepared' ? said : undefined;
  });
};

/** Undefined where the arbiter can't be reached. */
const onArbiter = async <T>(
  { arbiter }: ClusterConfig,
  context: ActionEnvironment,
  work: (host: Host) => Promise<T>,
): Promise<T | undefined> => {
  if (arbiter?.ssh === undefined) return undefined;
  try {
    const host = await openHost(arbiterHost, arbiter.ssh, context, { connectTimeoutMs: 3000 });
    try {
      return await work(host);
    } finally {
      await host.close();
    }
  } catch (error) {
    if (error instanceof HostError) return undefined;
    throw error;
  }
};

/** The remaining node begins a new history. A lost node that comes back after all gets a copy of it, and its own data are kept beside. */
export const goOnWithData = async (
  engine: UsedEngine,
  host: Host,
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<readonly Diagnostic[]> => {
  const forget = engine.forgetGroup?.(config);
  // The node continues without the arbiter's vote, too.
  if (forget !== undefined) await onArbiter(config, context, (arbiter) => arbiter.run(withTimeout(forget, 30_000)));
  return await beginAlone(host, engine);
};

const beginAlone = async (host: Host, engine: UsedEngine): Promise<readonly Diagnostic[]> => {
  const { exitCode, stderr } = await host.run(withTimeout(command(engine.program, 'alone'), limitMs));
  return exitCode === 0 ? [] : [notStarted(host.name, engine, stderr)];
};

const notStarted = (host: string, { units }: UsedEngine, said: string): Diagnostic =>
  fault('recover/database', {
    host,
    message: `The database on ${host} did not start alone.`,
    remedy: `See why on ${host}: journalctl -u ${units[0]} -n 30`,
    detail: said.trim().slice(-500),
  });

const positionSchema = z.object({ timeline: z.number(), write: z.number() });

interface Position extends z.output<typeof positionSchema> {
  readonly node: string;
}

/** The node whose data go furthest has every acknowledged write. */
export const newestOf = (positions: readonly Position[]): Position | undefined =>
  positions.toSorted((one, other) => other.timeline - one.timeline || other.write - one.write)[0];

/** Finds the node with the newest data among those that can be reached, and has it begin with a new vote of the arbiter. The others follow it. */
export const beginVoteAgain = async (
  config: ClusterConfig,
  context: ActionEnvironment,
  onNewest: (node: string) => void,
): Promise<readonly Diagnostic[]> => {
  const engine = withVote(config);
  const begin = engine?.lostVote?.begin(config);
  if (engine === undefined || begin === undefined) return [];
  await using open = await openHosts(config, context);
  const run = (host: Host, verb: string) => host.run(withTimeout(command(engine.program, verb), limitMs));
  const positions: Position[] = [];
  for (const [node, host] of open.hosts) {
    const { exitCode, stdout, stderr } = await run(host, 'position');
    if (exitCode !== 0) return [noPosition(node, stderr)];
    positions.push({ node, ...positionSchema.parse(JSON.parse(stdout)) });
  }
  const newest = newestOf(positions);
  const first = open.hosts.get(newest?.node ?? '');
  if (newest === undefined || first === undefined) return [];
  onNewest(newest.node);
  const others = [...open.hosts.values()].filter((host) => host !== first);
  await Promise.all(others.map((host) => run(host, 'stand-aside')));
  const begun = await onArbiter(config, context, (arbiter) => arbiter.run(begin));
  const faults = begun?.exitCode === 0 ? await beginAlone(first, engine) : [notBegun(begun?.stderr ?? '')];
  await Promise.all(others.map((host) => run(host, 'follow')));
  return faults;
};

const noPosition = (host: string, said: string): Diagnostic =>
  fault('recover/position', {
    host,
    message: `The age of the database’s data on ${host} can’t be read. Nothing was changed.`,
    remedy: `Check the disk of ${host}. If the machine is lost for good, switch it off, and run the same command again.`,
    detail: said.trim().slice(-500),
  });

const notBegun = (said: string): Diagnostic =>
  fault('recover/arbiter', {
    message: 'The arbiter’s vote on the database did not start.',
    remedy: 'Run relais apply, then the same command again.',
    detail: said.trim().slice(-500),
  });
