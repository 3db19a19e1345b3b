/** Brings one machine to the next release, from whatever phase it is in: see machine.sh. */

import { setTimeout as pause } from 'node:timers/promises';
import { inDowntime } from '../../actions/planned-work/downtime.ts';
import { leaveNode, resumeNode } from '../../actions/planned-work/leave-node.ts';
import { awaitMember, rebootMachine } from '../../actions/planned-work/reboot-node.ts';
import { hostOf, lookAgain } from '../../actions/planned-work/work-step.ts';
import { type Command, script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { runPaths } from '../../command/run-paths.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { fault, note } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { databaseState, secondDatabaseState } from '../../subjects/database/database-fact.ts';
import { databasesIn } from '../../subjects/database/database-status.ts';
import { enginesOf, type UsedEngine } from '../../subjects/database-engines.ts';
import { unitsOf } from '../../subjects/subject-list.ts';
import { ownSettings } from './look-at-machine.ts';
import { notSound, runStepOfStage, type Stage, stateOf, untilSound } from './release-work.ts';
import { notePages, tryPages } from './try-servers.ts';

const body = [
  ownSettings,
  programText(import.meta.url, './carry-over.sh'),
  programText(import.meta.url, './machine.sh'),
].join('\n');

const onMachine = ({ config, release }: Stage, { name }: Host, verb: 'begin' | 'follow' | 'join' | 'end'): Command => {
  const used = enginesOf(config);
  const role = name === arbiterHost ? 'arbiter' : 'node';
  // The arbiter's own units keep voting. Those of the packages must not start next to them.
  const held =
    role === 'arbiter'
      ? used.flatMap(({ units }) => units.slice(1))
      : [...unitsOf(config, 'serves'), ...used.flatMap(({ watchUnit, units }) => [watchUnit, ...units.slice(0, 1)])];
  const values = [
    ...Object.entries(release).flatMap(([key, [from, to]]) => [`${key}=${from}`, `new_${key}=${to}`]),
    ...[
      `engines=${quote(used.map((engine) => engine.name).join(' '))}`,
      `role=${role}`,
      `held=${quote(held.join(' '))}`,
    ],
  ];
  const text = `${values.join('\n')}\n${body}`;
  return withTimeout(script(text, verb, ...(verb === 'begin' ? [text] : [])), 6 * 3_600_000);
};

const run = (stage: Stage, host: Host, verb: 'begin' | 'join' | 'end', title: string): Promise<string> =>
  runStepOfStage(stage, host, title, onMachine(stage, host, verb), {
    code: 'release/step-failed',
    message: `relais could not ${title}.`,
  });

const cleanUp = async (stage: Stage, host: Host, title: string): Promise<void> => {
  const files = (await run(stage, host, 'end', title)).split('\n').filter(Boolean);
  if (files.length === 0) return;
  const message = `${host.name} keeps its changed configuration files. The versions of the new packages are in ${visible(files.join(', '))}.`;
  const remedy = 'Compare each with your file next to it, and copy the settings that you want.';
  stage.context.notice([note('release/files-kept', { host: host.name, message, remedy })]);
};

/** Ends with a machine that runs the new release. */
const installAndBoot = async (host: Host, address: string, stage: Stage): Promise<void> => {
  const { name } = host;
  const { release, context, again } = stage;
  context.leaves?.(
    `${name} is on its way to Debian ${release.debian[1]}, and apt may still run there. To continue: ${again}`,
  );
  const { underWay } = await stateOf(host);
  if (underWay === undefined || underWay.phase === 'packages')
    await run(stage, host, 'begin', name === arbiterHost ? 'prepare the arbiter' : `stop the cluster on ${name}`);
  await runStepOfStage(
    stage,
    host,
    `install Debian ${release.debian[1]} on ${name}`,
    onMachine(stage, host, 'follow'),
    {
      code: 'release/packages-failed',
      message: `apt could not finish on ${name}. No visitor comes there, and no other machine was changed after it.`,
      first: `Fix what it reports; all its output is in ${runPaths.release}.log on ${name}.`,
      onlyWatches: true,
    },
  );
  if ((await stateOf(host)).underWay?.phase === 'boot') await rebootMachine(host, address, stage, context);
};

export const upgradeArbiter = async (host: Host, stage: Stage): Promise<void> => {
  const hasBegun = (await stateOf(host)).underWay !== undefined;
  if (!hasBegun) await untilSound(stage);
  await installAndBoot(host, stage.config.arbiter?.address ?? '', stage);
  await cleanUp(stage, host, 'clean up on the arbiter');
};

/** Moves the visitors away from a node of the old release. One that could not rejoin the cluster has none. */
export const emptyNode = async (node: string, stage: Stage): Promise<void> => {
  const before = await untilSound(stage, [node]);
  if (before.nodes.some(({ name, state }) => name === node && state === 'online'))
    await inDowntime(node, stage, () => leaveNode(node, 'forever', { ...stage, before }, stage.context));
};

export const upgradeNode = (node: string, stage: Stage): Promise<void> =>
  inDowntime(node, stage, async () => {
    const host = hostOf(stage, node);
    const { config, context } = stage;
    if ((await stateOf(host)).underWay === undefined) {
      await notePages(node, stage);
      await mustBeSpare(node, stage);
    }
    await installAndBoot(host, config.nodes.find(({ name }) => name === node)?.address ?? '', stage);
    if ((await stateOf(host)).underWay?.phase === 'trial') {
      for (const engine of enginesOf(config)) await untilDatabaseIsThere(engine, host, stage);
      await tryPages(node, stage);
    }
    await run(stage, host, 'join', `start the cluster on ${node}`);
    await awaitMember(node, stage, context);
    await resumeNode(node, { ...stage, before: { ...stage.before, viewOf: node } });
    await cleanUp(stage, host, `clean up on ${node}`);
  });

/** The last look before a node is stopped: all others are healthy, and have all services. */
const mustBeSpare = async (node: string, stage: Stage): Promise<void> => {
  const status = await untilSound(stage, [node]);
  const writes = databasesIn(status).some(({ writesOn }) => writesOn === node);
  if (status.services.some(({ carriers }) => carriers.includes(node)) || writes)
    throw new StepFailed(notSound(`${node} still has visitors.`, stage.again));
};

/**
 * MariaDB 11.8 sends a file by another name than 10.11 looks for, so an old node that restarts would never get what it has missed. The added line
 * counts only for that: a full copy would delete its data and then fail, and a node that gets Debian 12 again needs the old name from it. The
 * upgrade of the package replaces the changed program.
 */
const acceptNewDonor = script(
  `grep -qs mariadb_backup_galera_info "$1" || sed -i "/^ *if . .checkf -eq 1 .; then$/i $2" "$1"`,
  '/usr/bin/wsrep_sst_mariabackup',
  '[ ! -r "$dir/$IST_FILE" ] || cp "$dir/mariadb_backup_galera_info" "$MAGIC_FILE" 2>/dev/null || : # relais',
);

/** After a start, without a copy under way. */
const patienceMs = 300_000;

const untilDatabaseIsThere = async (engine: UsedEngine, host: Host, stage: Stage): Promise<void> => {
  const id = `${host.name}/database${engine.suffix ?? ''}`;
  const fact = engine.suffix === undefined ? databaseState : secondDatabaseState;
  await runStep(stage.report, { id, title: `wait until ${engine.title} on ${host.name} has all data` }, async () => {
    for (let sinceMs = performance.now(); ; await pause(2000, undefined, { signal: stage.context.signal })) {
      const { state = 'starting' } = fact.read(await host.run(fact.ask)) ?? {};
      if (state === 'ready' || state === 'standby') return;
      stage.report({ kind: 'line', id, text: `it is ${state}` });
      if (state === 'copying' || state === 'behind') sinceMs = performance.now();
      if (performance.now() - sinceMs < patienceMs) continue;
      const { headline } = await lookAgain(stage);
      const message = `${engine.title} on ${host.name} is ${state}, and does not get the data. ${headline}`;
      const remedy = `Start all other machines. To see why, type on ${host.name}: journalctl -u ${engine.units[0]} -n 50\nThen: ${stage.again}`;
      throw new StepFailed(fault('release/database-not-there', { host: host.name, message, remedy }));
    }
  });
  if (engine.name !== 'mariadb') return;
  for (const other of stage.hosts.values())
    await other.run(acceptNewDonor).catch((error: unknown) => {
      // A node that is off gets a full copy after its own upgrade.
      if (!(error instanceof HostError)) throw error;
    });
};
