/** The database's part of `relais recover`: the remaining node with the newest data continues, and the others follow it. */
import { command, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { arbiterHost } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { databasesIn } from '../subjects/database/database-status.ts';
import { enginesOf, type UsedEngine } from '../subjects/database-engines.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import type { ActionEnvironment } from './action-context.ts';
import { findNewest } from './newest-data.ts';
import { openHost } from './open-hosts.ts';

const limitMs = 600_000;

/** Undefined where the arbiter has it, or is not asked. `unprepared`: an apply has to set the arbiter up first. */
export type LostVote = 'lost' | 'unprepared' | undefined;

/** Only asked while no node accepts writes. */
export const askForLostVote = async (
  status: Pick<ClusterStatus, 'database' | 'secondDatabase'>,
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<LostVote> => {
  const engine = enginesOf(config).find(({ lostVote }) => lostVote !== undefined);
  const [ask, database] = [
    engine?.lostVote?.ask(config),
    databasesIn(status).find((each) => each.engine === engine?.name),
  ];
  if (ask === undefined || database === undefined || database.writesOn !== undefined) return undefined;
  return await onArbiter(config, context, async (arbiter) => {
    const output = (await arbiter.run(ask, { signal: context.signal })).stdout.trim();
    return output === 'lost' || output === 'unprepared' ? output : undefined;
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

interface Remaining {
  /** All nodes that are not confirmed to be off. */
  readonly hosts: readonly Host[];
  readonly vote?: LostVote;
  /** Called before the change, if there was a choice. */
  readonly onNewest: (node: string, engine: string) => void;
}

/** A lost node that comes back after all gets a copy, and its former data are set aside. */
export const continueDatabase = async (
  engine: UsedEngine,
  { hosts, vote, onNewest }: Remaining,
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<readonly Diagnostic[]> => {
  const newest = await findNewest(engine, hosts);
  if (newest.kind !== 'found') return newest.kind === 'unknown' ? [newest.fault] : [];
  const others = hosts.filter((host) => host !== newest.host);
  if (others.length > 0) onNewest(newest.host.name, engine.title);
  const beginVote = vote === undefined ? undefined : engine.lostVote?.begin(config);
  if (beginVote === undefined) {
    const forget = engine.forgetGroup?.(config);
    // The node continues without the arbiter's vote, too.
    if (forget !== undefined) await onArbiter(config, context, (arbiter) => arbiter.run(withTimeout(forget, 30_000)));
    return await beginAlone(newest.host, engine);
  }
  const onOthers = (verb: string) =>
    Promise.all(others.map((host) => host.run(withTimeout(command(engine.program, verb), limitMs))));
  await onOthers('stand-aside');
  const begun = await onArbiter(config, context, (arbiter) => arbiter.run(beginVote));
  const faults = begun?.exitCode === 0 ? await beginAlone(newest.host, engine) : [notBegun(begun?.stderr ?? '')];
  await onOthers('follow');
  return faults;
};

const beginAlone = async (host: Host, engine: UsedEngine): Promise<readonly Diagnostic[]> => {
  const { exitCode, stderr } = await host.run(withTimeout(command(engine.program, 'alone'), limitMs));
  return exitCode === 0 ? [] : [notStarted(host.name, engine, stderr)];
};

const notStarted = (host: string, { units }: UsedEngine, output: string): Diagnostic =>
  fault('recover/database', {
    host,
    message: `The database on ${host} did not start alone.`,
    remedy: `See why on ${host}: journalctl -u ${units[0]} -n 30`,
    detail: output.trim().slice(-500),
  });

const notBegun = (output: string): Diagnostic =>
  fault('recover/arbiter', {
    message: 'The arbiter’s vote on the database did not start.',
    remedy: 'Run relais apply, then the same command again.',
    detail: output.trim().slice(-500),
  });
