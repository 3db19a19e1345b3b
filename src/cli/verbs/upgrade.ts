/** `relais upgrade`: upgrades Debian's packages on all nodes, one after the other. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import { dryRunHelp, readSeconds } from '../options.ts';
import type { UpgradeOptions } from '../run-upgrade.ts';
import type { Verb } from '../verb.ts';

export const upgrade: Verb = (program, cliContext) => {
  program
    .command('upgrade')
    .summary("upgrade Debian's packages on all nodes, one after the other")
    .description(
      'Makes a restore point. Then takes one node at a time: standby, upgrade, reboot if needed. Starts with the next node only when the cluster is healthy. Stops at the first problem; run it again to continue.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .addOption(new Option('--dry-run', dryRunHelp).implies({ plan: true }))
    .option('--plan', 'the same as --dry-run')
    .option('--release <number>', 'go to the next release of Debian, such as 13: arbiter, nodes and database')
    .addOption(
      new Option('--database', 'only upgrade PostgreSQL to the version of the new release').conflicts('release'),
    )
    .addOption(
      new Option('--undo', 'go back to the packages and data from before the last upgrade').conflicts([
        'release',
        'database',
      ]),
    )
    .option('--keep-arbiter', 'leave the arbiter as it is')
    .option('--without <packages>', 'with --release: these may be removed; commas between them', readNames)
    .option('--wait <seconds>', 'how long to wait for another admin’s apply to end', readSeconds)
    .option(
      '-y, --yes',
      'do not ask before a short interruption of a service, a maintenance page, or before the next release',
    )
    .action(async (file: string, options: UpgradeOptions, command: Command) => {
      if (options.release === undefined && options.without !== undefined)
        command.error('error: --without needs --release', { exitCode: 2 });
      const run = options.undo
        ? (await import('../run-undo-upgrade.ts')).runUndoUpgrade
        : options.release === undefined && options.database === undefined
          ? (await import('../run-upgrade.ts')).runUpgrade
          : (await import('../run-release.ts')).runRelease;
      await answerPrograms({ format: 'relais.upgrade/1', output: options.output }, cliContext, (heard) =>
        run(file, options, heard),
      );
    });
};

const readNames = (text: string, before: readonly string[] = []): readonly string[] => {
  if (!/^[a-z0-9][a-z0-9+.,-]*$/.test(text))
    throw new InvalidArgumentError('Give names of packages: php8.2-imap,php-imap');
  return [...before, ...text.split(',').filter(Boolean)];
};
