/** `relais status`: shows the state of the cluster, as its nodes and a visitor see it. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import type { StatusOptions } from '../run-status.ts';
import type { Verb } from '../verb.ts';

export const status: Verb = (program, cliContext) => {
  program
    .command('status')
    .summary('show the state of the cluster and how to fix problems')
    .description(
      'Asks all nodes, and requests each page at its service address. Exits with 0 if the state is GREEN: everything in the file is served and safe. Otherwise exits with 1. Harmless manual changes are shown as notes and stay GREEN.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .addOption(
      new Option(
        '--output <format>',
        'output format; nagios is a plugin for Nagios and Icinga, prometheus prints metrics',
      )
        .choices(['text', 'json', 'nagios', 'prometheus'])
        .default('text'),
    )
    .option('--watch [seconds]', 'refresh every 2 seconds, or as often as given, until Ctrl-C', readSeconds)
    .addOption(
      new Option('--checklist', 'show what is open before going live; exits with 1 if anything is').conflicts('watch'),
    )
    .option(
      '--timeout <seconds>',
      'how long to wait for a node, and three times as long for the answers of an overloaded one',
      readSeconds,
      10,
    )
    .action(async (file: string, options: StatusOptions, verb: Command) => {
      // A monitoring system ends a plugin that takes too long.
      const isFixed =
        verb.getOptionValueSource('timeout') !== 'default' || ['nagios', 'prometheus'].includes(options.output);
      const { runStatus } = await import('../run-status.ts');
      await answerPrograms(
        { format: 'relais.status/1', output: options.output === 'json' ? 'json' : 'text' },
        cliContext,
        (heard) => runStatus(file, { ...options, timeout: isFixed ? options.timeout : undefined }, heard),
      );
    });
};

const readSeconds = (text: string): number => {
  const seconds = Number(text);
  if (!(seconds >= 0.2 && seconds <= 86_400)) throw new InvalidArgumentError('Give seconds, from 0.2 to 86400.');
  return seconds;
};
