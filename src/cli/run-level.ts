/** Runs `relais level`: shows what the other nodes lack, asks, and copies it. */

import { lockReached } from '../actions/lock-nodes.ts';
import { hostFault, openHosts } from '../actions/open-hosts.ts';
import { nameFile } from '../command/name-file.ts';
import { type Diagnostic, isFault } from '../diagnostic/diagnostic.ts';
import { filesLeft } from '../extras/level/left-out.ts';
import { levelMember } from '../extras/level/level-node.ts';
import { compareMembers, type Difference, type LevelOptions } from '../extras/level/members.ts';
import { sumOf } from '../extras/twin/copy/room.ts';
import { sizeText } from '../extras/twin/describe-server.ts';
import { firstOf, lacksText } from '../facts/setup/setup.ts';
import { HostError } from '../hosts/host.ts';
import { type Report, stream } from '../progress/progress.ts';
import { untilFailure } from '../progress/run-step.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import { sayLocked } from './say-locked.ts';

export interface LevelFlags extends LevelOptions {
  readonly yes?: true;
  readonly dryRun?: true;
}

export const runLevel = async (file: string, flags: LevelFlags, cliContext: CliContext): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const context = actionContext(cliContext, 'auto');
  const stop = (diagnostics: readonly Diagnostic[]): void => {
    if (cliContext.signal.aborted) cliContext.err('Interrupted. The same command continues.\n');
    else printDiagnostics(diagnostics, cliContext);
    cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  };
  const follow = (work: (report: Report) => Promise<readonly Diagnostic[]>): Promise<readonly Diagnostic[]> =>
    context.follow(stream((report) => untilFailure(() => work(report))));
  await using open = await openHosts(config, context);
  if (open.failures.length > 0) return stop(open.failures.map((error) => hostFault(error, config.nodes)));
  try {
    let all: readonly Difference[] = [];
    const failed = await follow(async (report) => {
      all = await compareMembers(config, open.hosts, flags, context, report);
      return [];
    });
    if (failed.length > 0) return stop(failed);
    const differences = all.filter(({ compared: { lacks, removed } }) => lacks.length + removed.length > 0);
    const source = all[0]?.work.source.name ?? 'this node';
    if (differences.length === 0) {
      const left = all.flatMap(({ work, compared }) => filesLeft(work, compared));
      printDiagnostics(left, cliContext);
      return cliContext.err(
        `${config.cluster}: the other nodes lack nothing ${left.length > 0 ? 'else ' : ''}${flags.only ? 'of this ' : ''}that ${source} has.\n`,
      );
    }
    cliContext.err(differences.map(differenceText).join(''));
    if (flags.dryRun) return cliContext.err('Nothing was changed.\n');
    if (flags.yes !== true && !(cliContext.interactive && (await askYes('Continue?', cliContext)))) {
      cliContext.err(
        `Nothing was changed.${cliContext.interactive ? '' : ' To copy without a question, add --yes.'}\n`,
      );
      return cliContext.exit(cliContext.signal.aborted ? 130 : 1);
    }
    const lock = await lockReached(open.hosts, config, { doing: 'level', waitMs: 0 }, context);
    if (!('release' in lock)) return sayLocked(lock, cliContext);
    const found = await follow(async (report) => {
      const notes: Diagnostic[] = [];
      try {
        for (const { work, server, compared } of differences)
          notes.push(...(await levelMember({ ...work, report }, server, compared)));
      } finally {
        await lock.release();
      }
      return notes;
    });
    if (found.some(isFault)) return stop(found);
    printDiagnostics(found, cliContext);
    const after = 'PHP and the web server use the new settings. Restart other programs that read the copied files.';
    cliContext.err(
      nameFile(`${config.cluster}: copied from ${source}. ${after} To compare again: relais status\n`, file),
    );
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    stop([hostFault(error, config.nodes)]);
  }
};

const differenceText = ({ work: { source, target }, compared }: Difference): string => {
  const { lacks, removed, jobs, bound, open, data, needs } = compared;
  const guarded = jobs.flatMap(({ path, text }) => (text === undefined ? [] : [path]));
  const lines: readonly (readonly [string, readonly string[]])[] = [
    ['gets', lacks.filter(({ differs }) => !differs).map((lack) => lacksText([lack], 1))],
    ['replaces', lacks.filter(({ differs }) => differs).map(({ name }) => name)],
    ['sets aside', removed],
    ['leaves', [...bound, ...open, ...data]],
    [
      'needs',
      [...Map.groupBy(needs, ({ mount }) => mount)].map(([mount, some]) => `${sizeText(sumOf(some))} on ${mount}`),
    ],
  ];
  return [
    `${target.name}, from ${source.name}`,
    ...lines.flatMap(([label, names]) => (names.length === 0 ? [] : `  ${label.padEnd(11)} ${firstOf(names, 30)}`)),
    ...(guarded.length === 0
      ? []
      : [`These jobs get a condition on both nodes, and run only next to the address: ${firstOf(guarded, 30)}`]),
    '',
  ].join('\n');
};
