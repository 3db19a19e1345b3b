/** Brings PostgreSQL to the version of the new release, when all nodes have that release: see src/node/relais/postgresql/upgrade/. */

import { backedUpIn } from '../../actions/backed-up.ts';
import { backUpNow, failed } from '../../actions/backup.ts';
import { inDowntime } from '../../actions/planned-work/downtime.ts';
import { leaveNode, resumeNode } from '../../actions/planned-work/leave-node.ts';
import { hostOf } from '../../actions/planned-work/work-step.ts';
import { command, withTimeout } from '../../command/command.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { databasesIn } from '../../subjects/database/database-status.ts';
import { usedEngine } from '../../subjects/database-engines.ts';
import { notSound, runStepOfStage, type Stage, stateOf, untilSound } from './release-work.ts';

/** Does nothing where the file has `backups: no`. @throws StepFailed when it fails */
export const backUp = async ({ config, context, report }: Stage): Promise<void> => {
  const backedUp = backedUpIn(config);
  if (backedUp.databases.length === 0) return;
  await runStep(report, { id: 'backup', title: 'make a backup of the database' }, async () => {
    const made = await backUpNow(backedUp, context, () => {});
    const [first] = made.diagnostics.filter(isFault);
    if (failed(made) && first !== undefined) throw new StepFailed(first);
  });
};

export const upgradeDatabase = (stage: Stage): Promise<void> =>
  inDowntime(undefined, stage, async () => {
    const [, version] = stage.release.postgresql;
    const states = await Promise.all(
      [...stage.hosts].map(async ([node, host]) => ({ node, ...(await stateOf(host)) })),
    );
    const begun = states.find(({ isDatabaseUnderWay }) => isDatabaseUnderWay)?.node;
    const leader =
      states.find(({ postgresql }) => postgresql === version) === undefined ? await switchLeader(begun, stage) : begun;
    stage.context.leaves?.(`PostgreSQL ${version} runs on one node only. To continue: ${stage.again}`);
    for (const { node } of states.filter((each) => each.node !== leader)) {
      await run(
        stage,
        node,
        'upgrade-follow',
        `copy the database to ${node}`,
        `${node} has no copy of PostgreSQL ${version} yet.`,
      );
      await resumeNode(node, stage);
    }
    if (leader === undefined) return;
    await run(
      stage,
      leader,
      'upgrade-finish',
      'build the indexes of text again',
      `PostgreSQL ${version} serves, but not all indexes were built again.`,
    );
    await untilSound(stage);
    // Backups and log of the old version do not continue in the new one.
    await backUp(stage);
  });

const run = (stage: Stage, node: string, verb: string, title: string, message: string): Promise<string> => {
  const program = usedEngine(stage.config, 'postgresql')?.program ?? 'false';
  const asked = withTimeout(command(program, verb, stage.release.postgresql[1]), 48 * 3_600_000);
  return runStepOfStage(stage, hostOf(stage, node), title, asked, { code: 'release/database-failed', message });
};

/** @param begun the node on which an earlier run began. @returns the node that has the new version now */
const switchLeader = async (begun: string | undefined, stage: Stage): Promise<string> => {
  const { config, context, release, again } = stage;
  const [old, version] = release.postgresql;
  // An earlier run may have stopped the other nodes. They catch up first, so that each is a way back.
  if (begun !== undefined) await goBack(begun, stage);
  const leader = databasesIn(await untilSound(stage)).find(({ engine }) => engine === 'postgresql')?.writesOn;
  if (leader === undefined) throw new StepFailed(notSound('No node accepts writes.', again));
  const others = config.nodes.map(({ name }) => name).filter((name) => name !== leader);
  const stays = `PostgreSQL ${old} keeps running, with all data.`;
  await backUp(stage);
  for (const node of others)
    await run(
      stage,
      node,
      'upgrade-room',
      `check the disk of ${node}`,
      `${node} is not ready for PostgreSQL ${version}. ${stays}`,
    );
  await run(
    stage,
    leader,
    'upgrade-check',
    `check that PostgreSQL ${version} accepts the data`,
    `PostgreSQL ${version} does not accept the data. ${stays}`,
  );
  context.leaves?.(`PostgreSQL may run on ${leader} only. To continue: ${again}`);
  try {
    for (const node of others) {
      await leaveNode(
        node,
        'forever',
        {
          ...stage,
          before: await untilSound(
            stage,
            others.filter((each) => each !== node),
          ),
        },
        context,
      );
      await run(stage, node, 'upgrade-aside', `stop PostgreSQL on ${node}`, stays);
    }
    const printed = await run(
      stage,
      leader,
      'upgrade',
      `change to PostgreSQL ${version} on ${leader}, while visitors wait`,
      `The change to PostgreSQL ${version} failed.`,
    );
    stage.onDatabasePause(Number(/^no writes for ([\d.]+) s$/m.exec(printed)?.[1] ?? 0) * 1000);
    return leader;
  } catch (error) {
    if (error instanceof StepFailed && (await stateOf(hostOf(stage, leader))).postgresql === old)
      await goBack(leader, stage);
    throw error;
  }
};

/** The leader refuses this once it has changed to the new version. */
const goBack = async (leader: string, stage: Stage): Promise<void> => {
  const message = `PostgreSQL ${stage.release.postgresql[0]} does not run on all nodes.`;
  for (const node of [leader, ...[...stage.hosts.keys()].filter((each) => each !== leader)]) {
    await run(stage, node, 'upgrade-undo', `start PostgreSQL ${stage.release.postgresql[0]} on ${node}`, message);
    if (node !== leader) await resumeNode(node, stage);
  }
};
