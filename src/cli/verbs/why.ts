/** `relais why`: explains the last moves of the services. */

import { Option } from 'commander';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { partTimeLines } from '../../work/hand-over-times.ts';
import type { Move } from '../../work/story.ts';
import { printParts } from '../../work/takeover-parts.ts';
import { answerPrograms } from '../answer-programs.ts';
import type { Verb } from '../verb.ts';

interface Options {
  readonly output: 'text' | 'json';
  readonly all?: true;
}

export const why: Verb = (program, cliContext) => {
  program
    .command('why')
    .summary('explain why services moved')
    .description(
      'Reads the journals of all nodes and explains the last moves of a service, newest first: cause, decision and actions with their times. Times are from the nodes’ clocks.',
    )
    .argument('[service]', 'name of the service; default: all')
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .option('--all', 'all of the last 30 days, not only the last three')
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async (first: string | undefined, second: string, { output, all }: Options) => {
      // `relais why other.yaml` names a file, as with other verbs.
      const [service, file] = /\.ya?ml$|^-$/.test(first ?? '') ? [undefined, first ?? second] : [first, second];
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
