/** Chooses the node that `relais level` copies from, and compares the others with it. */

import type { ActionContext } from '../../actions/action-context.ts';
import { openHost } from '../../actions/open-hosts.ts';
import { fileWord } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { appliedRecord } from '../../facts/last-apply.ts';
import type { Host } from '../../hosts/host.ts';
import type { Report } from '../../progress/progress.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { interfaces } from '../../work/status/queries/node.ts';
import { askServer } from '../twin/look-at-server.ts';
import type { RunningServer } from '../twin/server.ts';
import { type Compared, compareSetups } from './level-node.ts';
import type { Levelling, OpenNode } from './levelling.ts';

export interface LevelOptions {
  readonly from?: string | undefined;
  readonly only?: readonly string[] | undefined;
}

export interface Difference {
  readonly work: Levelling;
  readonly server: RunningServer;
  readonly compared: Compared;
}

/** @returns one for each other node. @throws StepFailed, HostError */
export const compareMembers = async (
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  { from, only = [] }: LevelOptions,
  context: ActionContext,
  report: Report,
): Promise<readonly Difference[]> => {
  const { signal } = context;
  const nodes = config.nodes.flatMap((node) => [hosts.get(node.name) ?? []].flat().map((host) => ({ ...node, host })));
  const source = await chooseSource(config, nodes, from, signal);
  const server = await askServer(source.host, signal);
  const differences: Difference[] = [];
  for (const target of nodes.filter((node) => node !== source)) {
    const logInAgain = () => openHost(target.name, target.ssh, context, { signal, connectTimeoutMs: 15_000 });
    const work = { config, source, target, only, isNew: false, logInAgain, report, signal };
    const compared = await compareSetups(work, server);
    if (compared.source.debian !== compared.target.debian) throw new StepFailed(otherRelease(work));
    differences.push({ work, server, compared });
  }
  return differences;
};

const chooseSource = async (
  { services, file }: ClusterConfig,
  nodes: readonly OpenNode[],
  from: string | undefined,
  signal: AbortSignal,
): Promise<OpenNode> => {
  const serving: OpenNode[] = [];
  for (const node of nodes) {
    const [applied, addresses] = await Promise.all([
      node.host.run(appliedRecord.ask, { signal }),
      node.host.run(interfaces.ask, { signal }),
    ]);
    if (appliedRecord.read(applied) === '') throw new StepFailed(notApplied(node.name, file));
    if (interfaces.read(addresses)?.addresses.includes(services[0]?.address.ip ?? '')) serving.push(node);
  }
  const [source, ...more] = from === undefined ? serving : nodes.filter(({ name }) => name === from);
  if (source !== undefined && more.length === 0) return source;
  throw new StepFailed(
    fault('level/which-node', {
      message: from === undefined ? 'It is not clear which node serves.' : `${file} has no node ${from}.`,
      remedy: `Name the node that has the right state: ${nodes.map(({ name }) => `--from ${name}`).join(' or ')}`,
    }),
  );
};

const notApplied = (host: string, file: string): Diagnostic =>
  fault('level/not-applied', {
    host,
    message: `${host} is not a node of the cluster yet.`,
    remedy: `Add it first. A new machine then gets everything from the node that serves: relais apply${fileWord(file)}`,
  });

const otherRelease = ({ source, target, config }: Levelling): Diagnostic =>
  fault('level/releases-differ', {
    host: target.name,
    message: `${source.name} and ${target.name} have different releases of Debian, so their settings do not fit each other.`,
    remedy: `Finish the upgrade first. The command is in: relais status${fileWord(config.file)}`,
  });
