/** Runs `relais upgrade --release` and `--database`: shows what changes, asks, upgrades, and prints the result. */
import { visitorsText } from '../actions/planned-work/work-text.ts';
import { nameFile } from '../command/name-file.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { fault, isFault } from '../diagnostic/diagnostic.ts';
import { predictRelease, type ReleaseOptions, type ReleasePlan } from '../extras/release/predict-release.ts';
import { carryOutRelease, type ReleaseResult } from '../extras/release/upgrade-release.ts';
import { type ReleaseStep, releaseSteps, stepTo } from '../facts/releases.ts';
import { usedEngine } from '../subjects/database-engines.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { elapsed, sayInterrupted } from './phrases.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import type { UpgradeOptions } from './run-upgrade.ts';

export const runRelease = async (file: string, options: UpgradeOptions, cliContext: CliContext): Promise<void> => {
  const wishes = wishesOf(options);
  if (wishes === undefined) {
    const known = releaseSteps.map(
      ({ debian: [from, to] }) => `It knows the way from Debian ${from}: relais upgrade --release ${to}`,
    );
    const message = `relais does not know an upgrade to Debian ${options.release}.`;
    printDiagnostics(
      [
        fault('release/unknown', {
          message,
          remedy: [...known, 'A later release of Debian needs a later relais.'].join('\n'),
        }),
      ],
      cliContext,
    );
    return cliContext.exit(2);
  }
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const print = (value: object): void =>
    cliContext.out(
      `${JSON.stringify({ format: 'relais.upgrade/1', release: wishes.release.debian[1], ...value }, undefined, 2)}\n`,
    );
  const context = actionContext(cliContext, 'auto');
  const plan = await predictRelease(config, wishes, context);
  if (plan === undefined) return sayInterrupted(cliContext);
  const isEmpty = plan.machines.length === 0 && !plan.hasDatabaseStep;
  const text = isEmpty ? '' : planText(plan, config, wishes.release);
  (options.plan && options.output === 'text' ? cliContext.out : cliContext.err)(text);
  printDiagnostics(
    plan.diagnostics.map((each) => ({ ...each, remedy: nameFile(each.remedy, file) })),
    cliContext,
  );
  if (plan.diagnostics.some(isFault)) return cliContext.exit(1);
  if (isEmpty || options.plan) {
    const machines = plan.machines.map(({ machine, changes }) => ({ machine, changes }));
    if (options.output === 'json')
      print({ outcome: isEmpty ? 'unchanged' : 'planned', machines, database: plan.hasDatabaseStep });
    else if (isEmpty) cliContext.err(`${config.cluster}: ${nothingText(wishes)}\n`);
    return;
  }
  if (!options.yes && !(await mayBegin(cliContext))) return;
  const mayGiveUp = options.yes
    ? undefined
    : (node: string) => askYes(lastQuestion(node, config, wishes.release), cliContext);
  const result = await carryOutRelease(
    config,
    plan,
    { ...wishes, waitMs: (options.wait ?? 0) * 1000, mayGiveUp },
    context,
  );
  printDiagnostics(
    result.diagnostics.map((each) => ({ ...each, remedy: nameFile(each.remedy, file) })),
    cliContext,
  );
  if (options.output === 'json') print(result);
  else cliContext.err(`${config.cluster}: ${nameFile(resultText(result, wishes), file)}\n`);
  cliContext.exit(result.outcome === 'done' ? 0 : cliContext.signal.aborted ? 130 : 1);
};

const wishesOf = ({ release: to, database, keepArbiter, without = [] }: UpgradeOptions): ReleaseOptions | undefined => {
  const release = to === undefined ? releaseSteps.at(-1) : stepTo(to);
  const again = [
    database ? 'relais upgrade --database' : `relais upgrade --release ${to}`,
    ...(keepArbiter ? ['--keep-arbiter'] : []),
    ...(without.length > 0 ? [`--without ${without.join(',')}`] : []),
  ].join(' ');
  return release && { release, part: database ? 'database' : keepArbiter ? 'nodes' : 'all', without, again };
};

const nothingText = ({ part, release }: ReleaseOptions): string =>
  part === 'database'
    ? `there is no PostgreSQL ${release.postgresql[0]} to upgrade.`
    : `all nodes have Debian ${release.debian[1]}.`;

const planText = ({ machines, hasDatabaseStep }: ReleasePlan, config: ClusterConfig, release: ReleaseStep): string => {
  const { debian, mariadb, postgresql } = release;
  const width = Math.max(...machines.map(({ machine }) => machine.length));
  const names = machines.map(({ machine }) => machine).join(', ');
  const hasNodes = machines.some(({ machine }) => config.nodes.some(({ name }) => name === machine));
  return [
    ...(machines.length === 0
      ? []
      : [`From Debian ${debian[0]} to ${debian[1]}: ${names}. Each takes 3 to 10 minutes, while the others serve.`]),
    ...machines.flatMap(({ machine, changes }) =>
      changes.map((line, at) => `    ${(at === 0 ? machine : '').padEnd(width)}  ${line}`),
    ),
    ...(hasNodes
      ? [
          'Visitors wait for some seconds when their site moves. While one of two nodes is away, the other has no spare.',
        ]
      : []),
    ...(hasNodes && usedEngine(config, 'mariadb') !== undefined
      ? [`MariaDB ${mariadb[0]} and ${mariadb[1]} share the data for some minutes: change no tables until the end.`]
      : []),
    ...(hasDatabaseStep
      ? [
          `PostgreSQL goes from ${postgresql[0]} to ${postgresql[1]}${hasNodes ? ' at the end' : ''}: visitors wait for about 15 s.`,
        ]
      : []),
    '',
  ].join('\n');
};

const mayBegin = async (cliContext: CliContext): Promise<boolean> => {
  if (!cliContext.interactive) {
    const message = 'Nothing was changed: there is no terminal to ask for confirmation.';
    printDiagnostics(
      [fault('work/not-confirmed', { message, remedy: 'To answer all questions with yes, add --yes.' })],
      cliContext,
    );
    cliContext.exit(2);
    return false;
  }
  if (await askYes('Begin?', cliContext)) return true;
  cliContext.err('Nothing was changed.\n');
  cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  return false;
};

const lastQuestion = (node: string, { services }: ClusterConfig, { debian: [from, to] }: ReleaseStep): string =>
  [
    `Debian ${to} serves the visitors now: try your sites. ${node} is the last node with Debian ${from}.`,
    ...(services.some(({ prefer }) => prefer === node)
      ? [`If you say no, the visitors return to Debian ${from}, because the file prefers ${node}.`]
      : []),
    `From here on there is no way back, except a backup. Upgrade ${node}?`,
  ].join('\n');

const resultText = (result: ReleaseResult, { again, part, release }: ReleaseOptions): string => {
  const { outcome, upgraded, headline, elapsedMs, verdict } = result;
  const [names, time] = [upgraded.join(', '), elapsed(elapsedMs)];
  const seen = `${visitorsText(result)}${headline}`;
  if (outcome !== 'done')
    return `stopped after ${time}${names === '' ? '' : `, with ${names} upgraded`}. ${seen} To continue: ${again}`;
  const isWhole = verdict === 'green' && part !== 'database';
  return `${names} upgraded in ${time}.${isWhole ? ` All nodes have Debian ${release.debian[1]}.` : ''} ${seen}`;
};
