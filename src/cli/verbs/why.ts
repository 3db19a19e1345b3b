/** `relais why`: explains the last moves of the services, or what happened in one minute. */

import { InvalidArgumentError, Option } from 'commander';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { partTimeLines } from '../../work/hand-over-times.ts';
import type { Move } from '../../work/story.ts';
import { printParts } from '../../work/takeover-parts.ts';
import { answerPrograms } from '../answer-programs.ts';
import type { CliContext } from '../cli-context.ts';
import { readSince } from '../read-since.ts';
import type { Verb } from '../verb.ts';

interface Options {
  readonly output: 'text' | 'json';
  readonly all?: true;
  /** In ms since 1970. */
  readonly at?: number;
}

export const why: Verb = (program, cliContext) => {
  program
    .command('why')
    .summary('explain why services moved, or were slow')
    .description(
      'Reads the journals of all nodes and explains the last moves of a service, newest first: cause, decision and actions with their times. Times are from the nodes’ clocks. With --at, it shows one minute of the last week instead: findings, slowest paths, locks, slow queries, load, memory, and what relais did.',
    )
    .argument('[service]', 'name of the service; default: all')
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .option('--all', 'all of the last 30 days, not only the last three')
    .addOption(
      new Option(
        '--at <time>',
        'a minute, in UTC unless it has an offset: 08:50, 08:50+01:00, "2026-12-24 08:50", 10m (ago)',
      )
        .argParser(readMinute)
        .conflicts('all'),
    )
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async (first: string | undefined, second: string, { output, all, at }: Options, command) => {
      // `relais why other.yaml` names a file, as with other verbs.
      const [service, file] = /\.ya?ml$|^-$/.test(first ?? '') ? [undefined, first ?? second] : [first, second];
      if (at !== undefined) {
        if (service !== undefined)
          command.error(`error: --at shows whole nodes. Leave out the service ${visible(service)}.`);
        return await answerPrograms({ format: 'relais.why-at/1', output }, cliContext, (heard) =>
          printMinute(file, at, output, heard),
        );
      }
      await answerPrograms({ format: 'relais.why/1', output }, cliContext, async (heard) => {
        const [{ loadConfig }, { tellWhy }, { printDiagnostics }] = await Promise.all([
          import('../load-config.ts'),
          import('../../actions/why.ts'),
          import('../print-diagnostics.ts'),
        ]);
        const config = await loadConfig(file, heard);
        if (config === undefined) return;
        const { moves, diagnostics } = await tellWhy(config, service, heard, all && Number.POSITIVE_INFINITY);
        if (diagnostics.length > 0) printDiagnostics(diagnostics, heard);
        if (diagnostics.some(isFault)) heard.exit(diagnostics.some(({ code }) => code === 'why/no-service') ? 2 : 1);
        else
          heard.out(
            output === 'json'
              ? `${JSON.stringify({ format: 'relais.why/1', moves, diagnostics }, undefined, 2)}\n`
              : movesText(moves),
          );
      });
    });
};

const readMinute = (text: string): number => {
  const nowMs = Date.now();
  const atMs = readSince(text, nowMs);
  const now = `It is ${dayOf(nowMs)} ${timeOf(nowMs).slice(0, 5)} UTC now.`;
  if (atMs > nowMs)
    throw new InvalidArgumentError(`That is in the future. ${now} For a local time, add its offset: 08:50+01:00`);
  if (atMs < nowMs - 7 * 86_400_000 - 60_000)
    throw new InvalidArgumentError(`The nodes keep one week. ${now} For older moves, type: relais why --all`);
  return atMs;
};

const printMinute = async (
  file: string,
  atMs: number,
  output: Options['output'],
  cliContext: CliContext,
): Promise<void> => {
  const [{ loadConfig }, { lookBack }, { lookBackText }, { printDiagnostics }] = await Promise.all([
    import('../load-config.ts'),
    import('../../actions/look-back/look-back.ts'),
    import('../../actions/look-back/look-back-text.ts'),
    import('../print-diagnostics.ts'),
  ]);
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const found = await lookBack(config, atMs, cliContext);
  if (found.diagnostics.length > 0) printDiagnostics(found.diagnostics, cliContext);
  if (found.diagnostics.some(isFault)) cliContext.exit(1);
  else cliContext.out(output === 'json' ? `${JSON.stringify(found, undefined, 2)}\n` : lookBackText(found));
};

/** Prints each move, then its cause and events, one line each. */
const movesText = (moves: readonly Move[]): string => {
  if (moves.length === 0) return 'No service has moved since the journals of the nodes begin.\n';
  return moves.map(moveText).join('\n');
};

const moveText = ({ title, atMs, cause, took, handOver = [], lines }: Move): string => {
  const width = Math.max(...lines.map(({ by }) => by.length));
  return [
    `${title}, ${dayOf(atMs)} at ${timeOf(atMs).slice(0, 8)} UTC`,
    ...(cause === undefined ? [] : [`  ${cause}.`]),
    ...(took.length === 0 ? [] : [`  From its last sign of life ${printParts(took)}.`]),
    ...lines.map((line) => `  ${timeOf(line.atMs)}  ${line.by.padEnd(width)}  ${line.says}`),
    ...partTimeLines(handOver).map((line) => `  ${line}`),
    '',
  ].join('\n');
};

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

const timeOf = (ms: number): string => new Date(ms).toISOString().slice(11, 22);
