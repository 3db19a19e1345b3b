/** Brings a cluster to the next release of Debian while it serves: the arbiter, one node after the other, and PostgreSQL last. */

import { setTimeout as pause } from 'node:timers/promises';
import type { ActionContext } from '../../actions/action-context.ts';
import { machinesOf } from '../../actions/open-arbiter.ts';
import { hostsOnDemand } from '../../actions/open-hosts.ts';
import { pageAsker } from '../../actions/page-asker.ts';
import { resumeNode } from '../../actions/planned-work/leave-node.ts';
import { type Unserved, unservedSince } from '../../actions/planned-work/unserved.ts';
import { askBehindPassword, type VisitorsSaw, watchVisitors } from '../../actions/planned-work/watch-visitors.ts';
import { hostOf, lookAgain, outcomeOf, type WorkOutcome } from '../../actions/planned-work/work-step.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { stream } from '../../progress/progress.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import type { Verdict } from '../../work/status/cluster-status.ts';
import { whyUnhealthy } from '../../work/status/take-away.ts';
import { awaitSshd } from './await-sshd.ts';
import { download } from './look-at-machine.ts';
import { differencesOf, type ReleaseOptions, type ReleasePlan } from './predict-release.ts';
import { inStage, type ReleaseWork, type Stage, stateOf, untilSound } from './release-work.ts';
import { backUp, upgradeDatabase } from './upgrade-database.ts';
import { emptyNode, upgradeArbiter, upgradeNode } from './upgrade-machine.ts';

export interface ReleaseResult extends Omit<WorkOutcome, 'outcome'> {
  /** `stopped`: the admin has declined before the last node. */
  readonly outcome: WorkOutcome['outcome'] | 'stopped';
  /** The machines that this run has finished, and `PostgreSQL`. */
  readonly upgraded: readonly string[];
  readonly visitors: readonly VisitorsSaw[];
  readonly unserved?: Unserved;
  readonly databasePauseMs?: number;
  readonly verdict: Verdict;
  readonly headline: string;
  readonly elapsedMs: number;
}

interface Options extends ReleaseOptions {
  readonly waitMs: number;
  /** Called where the way back ends: the visitors are on the new release, and this node is the last one with the old one. */
  readonly mayGiveUp?: ((node: string) => Promise<boolean>) | undefined;
}

export const carryOutRelease = async (
  config: ClusterConfig,
  plan: ReleasePlan,
  wishes: Options,
  context: ActionContext,
): Promise<ReleaseResult> => {
  const began = performance.now();
  const all = { ...config, nodes: machinesOf(config) };
  await using open = hostsOnDemand(all, context);
  const hosts = new Map([...open.hosts].filter(([name]) => name !== arbiterHost));
  const askPage = context.askPage ?? pageAsker();
  const asVisitor = askBehindPassword({ config, hosts, askPage });
  const visitors = await watchVisitors(config, { everyMs: 500, askPage: asVisitor, answerMs: 60_000 });
  let databasePauseMs: number | undefined;
  // The longest one, since they are minutes apart.
  const onDatabasePause = (ms: number): number => (databasePauseMs = Math.max(databasePauseMs ?? 0, ms));
  const work: ReleaseWork = { ...wishes, config, hosts, askPage, context, onDatabasePause };
  const upgraded: string[] = [];
  let isStopped = false;
  const ended = await outcomeOf(
    async () => {
      isStopped = !(await upgradeAll(plan, open.hosts, work, wishes, upgraded));
    },
    all,
    context,
  );
  context.leaves?.(undefined);
  const saw = await visitors.end();
  const left = ended.outcome === 'done' && !isStopped ? await differencesOf(config, '', context) : [];
  const { verdict, headline, nodes } = await lookAgain(work);
  return {
    outcome: isStopped ? 'stopped' : ended.outcome,
    diagnostics: [...ended.diagnostics, ...left.map((each) => ({ ...each, severity: 'warning' as const }))],
    ...{ upgraded, visitors: saw, verdict, headline, elapsedMs: Math.round(performance.now() - began) },
    ...(databasePauseMs === undefined ? {} : { databasePauseMs }),
    ...(await unservedSince(began, hosts, { nodes })),
  };
};

/** @param upgraded gets each machine that is done. @returns false when the admin has stopped it */
const upgradeAll = async (
  { machines, isFirstRun, hasDatabaseStep }: ReleasePlan,
  hosts: ReadonlyMap<string, Host>,
  work: ReleaseWork,
  { mayGiveUp }: Options,
  upgraded: string[],
): Promise<boolean> => {
  const { follow, signal } = work.context;
  for (const { machine } of machines.filter(({ seen }) => seen === undefined))
    await follow(stream((report) => awaitSshd(() => stateOf(hostOf({ hosts }, machine)), report, signal)));
  const fresh = machines.flatMap(({ seen }) => seen ?? []);
  for (const { machine, seen } of machines) {
    if (seen !== undefined && seen === fresh[0])
      await inStage(work, async (stage) => {
        await runStep(
          stage.report,
          { id: 'download', title: `download Debian ${work.release.debian[1]}` },
          async () => {
            await Promise.all(
              fresh.map((each) => download(hostOf({ hosts }, each.name), each, work.release, work.context.signal)),
            );
          },
        );
        if (isFirstRun) await backUp(stage);
      });
    if (machine === arbiterHost) await inStage(work, (stage) => upgradeArbiter(hostOf({ hosts }, machine), stage));
    else {
      if (seen !== undefined && !(await leave(machine, work, mayGiveUp))) return false;
      await inStage(work, (stage) => upgradeNode(machine, stage));
    }
    upgraded.push(machine);
  }
  await inStage(work, async (stage) => {
    // Machines that were off at the look are still to come.
    const states = await Promise.all([...work.hosts.values()].map(stateOf));
    if (hasDatabaseStep && states.every(({ debian }) => debian === work.release.debian[1])) {
      await upgradeDatabase(stage);
      upgraded.push('PostgreSQL');
    } else await untilSound(stage);
  });
  return true;
};

/** Errors that only real visitors cause need some time to show. */
const provenMs = 20_000;

/** Moves the visitors away from a node. @returns false when the admin keeps it as the way back */
const leave = async (node: string, work: ReleaseWork, mayGiveUp: Options['mayGiveUp']): Promise<boolean> => {
  const { config, release, context } = work;
  const others = await Promise.all([...work.hosts.values()].filter(({ name }) => name !== node).map(stateOf));
  const isLast = others.every(({ debian }) => debian === release.debian[1]);
  const isMember = ({ before }: Stage): boolean =>
    before.nodes.some(({ name, state }) => name === node && (state === 'online' || state === 'standby'));
  // With `prefer`, the services would return at once.
  const isPreferred = config.services.some(({ prefer }) => prefer === node);
  let isAsked = false;
  await inStage(work, async (stage) => {
    await emptyNode(node, stage);
    if (!isLast || !isMember(stage)) return;
    // It can take over again while the new release proves itself, and while the admin thinks.
    if (!isPreferred) await resumeNode(node, stage);
    await runStep(
      stage.report,
      { id: 'prove', title: `let Debian ${release.debian[1]} serve for ${provenMs / 1000} s` },
      () => pause(provenMs, undefined, { signal: context.signal }),
    );
    await mustHaveStayed(node, stage);
    isAsked = mayGiveUp !== undefined;
  });
  if (isAsked && !(await mayGiveUp?.(node))) {
    await inStage(work, (stage) => resumeNode(node, stage));
    return false;
  }
  if (isLast) await inStage(work, (stage) => emptyNode(node, stage));
  return true;
};

/** Pacemaker brings the visitors back to the old release if a page fails on the new one. */
const mustHaveStayed = async (node: string, stage: Stage): Promise<void> => {
  const status = await lookAgain(stage);
  const back = status.services.find(({ carriers }) => carriers.includes(node));
  const why = back === undefined ? whyUnhealthy(status, [node]) : `${back.name} has returned to ${node}.`;
  if (why === undefined) return;
  await resumeNode(node, stage);
  throw new StepFailed(
    fault('release/not-proven', {
      message: `Debian ${stage.release.debian[1]} did not serve well, so ${node} keeps Debian ${stage.release.debian[0]}. ${why}`,
      remedy: `To see the reason: relais status, and relais why\nThen: ${stage.again}`,
    }),
  );
};
