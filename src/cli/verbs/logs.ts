/** `relais logs`: shows the logs of a service from all nodes, in one order. */
import { InvalidArgumentError, Option } from 'commander';
import type { Logs } from '../../actions/logs/logs.ts';
import type { LogEntry } from '../../actions/logs/node-log.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { answerPrograms } from '../answer-programs.ts';
import { readSince } from '../read-since.ts';
import type { Verb } from '../verb.ts';

interface Options {
  readonly output: 'text' | 'json';
  readonly lines: number;
  /** Milliseconds since 1970. */
  readonly since?: number;
  readonly follow?: true;
}

const format = 'relais.logs/1';

const mostLines = 2000;

export const logs: Verb = (program, cliContext) => {
  program
    .command('logs')
    .summary('show the logs of a service from all nodes, in one order')
    .description(
      'Shows the newest entries of all nodes, the oldest first: the journal of the service’s programs, jobs and workers, and the error logs of its web server. Times are in UTC, from the nodes’ clocks.',
    )
    .argument(
      '[service]',
      'name of a service or a stack, or SERVICE:NAME for one job, worker or container; default: all',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .option('-n, --lines <number>', `how many entries, at most ${mostLines}`, readLines, 100)
    .option('--since <time>', 'only newer entries: 10m, 2h, 3d, 07:00, "2026-12-24 07:00"', (text) =>
      readSince(text, Date.now()),
    )
    .option('-f, --follow', 'keep showing new entries, until Ctrl-C')
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async (first: string | undefined, second: string, { output, lines, since, follow }: Options) => {
      // `relais logs other.yaml` names a file, as with other verbs.
      const [named, file] = /\.ya?ml$|^-$/.test(first ?? '') ? [undefined, first ?? second] : [first, second];
      await answerPrograms({ format, output }, cliContext, async (heard) => {
        const [{ loadConfig }, { noSuchLog, readLogs }, { printDiagnostics }] = await Promise.all([
          import('../load-config.ts'),
          import('../../actions/logs/logs.ts'),
          import('../print-diagnostics.ts'),
        ]);
        const config = await loadConfig(file, heard);
        if (config === undefined) return;
        const width = Math.max(...config.nodes.map(({ name }) => name.length));
        let isFirst = true;
        const show = ({ entries, diagnostics }: Logs): void => {
          const hasFailed = diagnostics.some(isFault);
          if (output === 'text') heard.out(entries.map((entry) => entryText(entry, width)).join(''));
          else if (!hasFailed && (isFirst || entries.length + diagnostics.length > 0))
            heard.out(`${JSON.stringify({ format, entries, diagnostics }, undefined, follow ? 0 : 2)}\n`);
          if (isFirst && !hasFailed && entries.length === 0) heard.err('No entries.\n');
          isFirst = false;
          // After the entries, where people look.
          printDiagnostics(diagnostics, heard);
          if (hasFailed) heard.exit(diagnostics.some(({ code }) => code === noSuchLog) ? 2 : 1);
        };
        await readLogs(config, { named, lines, sinceMs: since, follow }, heard, show);
        if (heard.signal.aborted) heard.exit(130);
      });
    });
};

const readLines = (text: string): number => {
  if (!/^[1-9]\d*$/.test(text) || Number(text) > mostLines)
    throw new InvalidArgumentError(`Enter a number from 1 to ${mostLines}.`);
  return Number(text);
};

/** Further lines of an entry are indented, so that no program can make them look like entries. */
const entryText = ({ at, node, source, text }: LogEntry, width: number): string =>
  `${at.slice(0, 10)} ${at.slice(11, 23)}  ${node.padEnd(width)}  ${source}: ${text.replaceAll('\n', '\n    ')}\n`;
