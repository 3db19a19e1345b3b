/** `relais rollback`: undoes the last apply, or all applies since an earlier one. */
import { Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import {
  allowHelp,
  confirmTimeoutHelp,
  dryRunHelp,
  readAllow,
  readConfirmTimeout,
  readSeconds,
  verboseHelp,
} from '../options.ts';
import type { RollbackOptions } from '../run-rollback.ts';
import type { Verb } from '../verb.ts';

export const rollback: Verb = (program, cliContext) => {
  program
    .command('rollback')
    .summary('undo the last apply, on the nodes and in the CIB')
    .description(
      'Shows the changes and asks first. Changes that others made elsewhere since then stay. Packages stay installed.',
    )
    .argument('[which]', 'undo everything since this apply: its number in "relais history" (default: 1) or its id')
    .argument('[file]', 'the file (default: relais.yaml); - is standard input')
    .addOption(
      new Option('--output <format>', 'output format; ndjson prints events as they happen, json the result')
        .choices(['text', 'plain', 'ndjson', 'json'])
        .default('text'),
    )
    .option('--wait <seconds>', 'how long to wait for another admin’s apply to end', readSeconds)
    .option('--confirm-timeout <seconds>', confirmTimeoutHelp, readConfirmTimeout)
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'do not ask')
    .option('--allow <what>', allowHelp, readAllow)
    .option('--verbose', verboseHelp)
    .action(async (which: string | undefined, file: string | undefined, options: RollbackOptions) => {
      const { runRollback } = await import('../run-rollback.ts');
      await answerPrograms({ format: 'relais.rollback/1', output: options.output }, cliContext, (heard) =>
        runRollback(
          [which, file].filter((word) => word !== undefined),
          options,
          heard,
        ),
      );
    });
};
