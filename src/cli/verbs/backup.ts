/** `relais backup`: backups of the database, and what comes back from them. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { StartFlags } from '../../subjects/offsite/single-server/options.ts';
import { answerPrograms } from '../answer-programs.ts';
import type { CliContext } from '../cli-context.ts';
import type { ConfirmFlags } from '../confirm.ts';
import { dryRunHelp } from '../options.ts';
import type { BackupFlags, RestoreFlags } from '../run-backup.ts';
import type { Verb } from '../verb.ts';

const format = 'relais.backup/1';

export const backup: Verb = (program, cliContext) => {
  const parent = program
    .command('backup')
    .summary('make, list, test and restore backups')
    .description(
      'Each node makes a backup of the database every night, and keeps it for 14 days unless the file says otherwise. With backups: in the file, its log and all files go to an off-site store, too.',
    );
  const output = (): Option =>
    new Option('--output <format>', 'output format').choices(['text', 'json']).default('text');
  const file = ['[file]', 'the file; - is standard input', 'relais.yaml'] as const;
  const server = ['--server <destination>', 'a single server, after relais backup start, instead of a file'] as const;
  parent
    .command('now')
    .summary('make a backup now')
    .description(
      'Makes a backup on a node without visitors, if there is one, and sends it to the store. If another backup is running, it waits. Visitors notice nothing.',
    )
    .argument(...file)
    .option(...server)
    .addOption(output())
    .action(async (path: string, flags: BackupFlags) => {
      const { runBackupNow } = await import('../run-backup.ts');
      await answerPrograms({ format, output: flags.output }, cliContext, (heard) => runBackupNow(path, flags, heard));
    });
  parent
    .command('list')
    .summary('list the backups of all nodes, and the moments in the store')
    .argument(...file)
    .option(...server)
    .addOption(output())
    .action(async (path: string, flags: BackupFlags) => {
      const { runBackupList } = await import('../run-backup.ts');
      await answerPrograms({ format, output: flags.output }, cliContext, (heard) => runBackupList(path, flags, heard));
    });
  parent
    .command('restore')
    .summary('restore a database or a table')
    .description(
      'Starts the backup in a second database server and reads it there. Shows the rows, asks, and then replaces the tables on all nodes. The old tables are kept in a separate database.',
    )
    .argument('<what>', 'a database, a table such as shop.orders, or all')
    .argument(...file)
    .option('--from <backup>', 'the beginning of its name, such as 2026-12-22; default: the newest')
    .addOption(
      new Option('--to <time>', 'as it was then, by the clock of the nodes: 14:29, "yesterday 14:29:30", 2h (ago)')
        .argParser(readTime)
        .conflicts('from'),
    )
    .addOption(new Option('--before-drop', 'as it was just before its last DROP or TRUNCATE').conflicts(['from', 'to']))
    .option('--as <database>', 'restore into a new database of this name, and replace nothing')
    .addOption(
      new Option(
        '--engine <name>',
        'with both servers: the one that is meant; default: the one that has the database',
      ).choices(['mariadb', 'postgresql']),
    )
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'do not ask')
    .option(...server)
    .addOption(output())
    .action(async (what: string, path: string, flags: RestoreFlags) => {
      const { runBackupRestore } = await import('../run-backup.ts');
      await answerPrograms({ format, output: flags.output }, cliContext, (heard) =>
        runBackupRestore(what, path, flags, heard),
      );
    });
  addRestoreSite(parent, cliContext);
  parent
    .command('test')
    .summary('restore from the store, and compare with what is in use')
    .description('The node without visitors does this every Sunday. Nothing that is in use is changed.')
    .argument(...file)
    .option(...server)
    .addOption(output())
    .action(async (path: string, flags: BackupFlags) => {
      const { runBackupTest } = await import('../run-backup-store.ts');
      await answerPrograms({ format, output: flags.output }, cliContext, (heard) => runBackupTest(path, flags, heard));
    });
  parent
    .command('key')
    .summary('print the ssh key that a store with sftp:// has to accept')
    .description('Prints a line for .ssh/authorized_keys. The key follows from the password of the backups.')
    .argument(...file)
    .action(async (path: string) => {
      const { runBackupKey } = await import('../run-backup-store.ts');
      await runBackupKey(path, cliContext);
    });
  parent
    .command('check-password')
    .summary('check your copy of the password of the backups')
    .description(
      'Asks for the password as you keep it in another place, and compares it with that of the nodes. Without a terminal, it is read from standard input.',
    )
    .argument('[file]', 'the file', 'relais.yaml')
    .action(async (path: string) => {
      const { runCheckPassword } = await import('../run-backup-store.ts');
      await runCheckPassword(path, cliContext);
    });
  addSingleServer(parent, cliContext);
};

const afterRestore = ['undo', 'continue', 'abandon'] as const;

type SiteFlags = ConfirmFlags & { readonly to?: string } & Partial<Record<(typeof afterRestore)[number], true>>;

const addRestoreSite = (parent: Command, cliContext: CliContext): void => {
  parent
    .command('restore-site')
    .summary('restore the database, files and version of one site')
    .description(
      'Shows what it replaces, asks, and keeps that. The site shows its maintenance page meanwhile; the others keep serving. Needs off-site backups.',
    )
    .argument('<site>', 'its name, as under sites:')
    .argument('[file]', 'the file', 'relais.yaml')
    .option('--to <time>', 'as it was then, by the clock of the nodes: 14:29, "yesterday 14:29:30", 2h (ago)', readTime)
    .option('--undo', 'as it was before its last restore')
    .option('--continue', 'finish an interrupted restore')
    .option('--abandon', 'leave an interrupted restore half done, as after the loss of a node')
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'do not ask')
    .action(async (site: string, path: string, { to, ...flags }: SiteFlags, self: Command) => {
      const [wish, second] = [...(to === undefined ? [] : [{ to }]), ...afterRestore.filter((name) => flags[name])];
      if (wish === undefined || second !== undefined)
        self.error('error: give one of --to, --undo, --continue and --abandon', { exitCode: 2 });
      const { runSiteRestore } = await import('../run-site-restore.ts');
      await runSiteRestore(site, path, wish, flags, cliContext);
    });
};

const addSingleServer = (parent: Command, cliContext: CliContext): void => {
  const server = ['<server>', 'a destination for ssh, such as root@my-server'] as const;
  parent
    .command('start')
    .summary('let a single server send off-site backups')
    .description(
      'For a server without a cluster: finds its sites, programs and database, asks, and sends them every 20 seconds.',
    )
    .argument(...server)
    .requiredOption('--to <store>', 'sftp://USER@HOST/FOLDER or s3://HOST/BUCKET/FOLDER')
    .option('--password-file <file>', 'default: ./backup-password, which is made if it is missing')
    .option('--keep <days>', 'for how many days the store keeps its backups; default: 14', readDays)
    .option('--also <folder...>', 'further folders on the server')
    .option('-y, --yes', 'do not ask')
    .action(async (destination: string, flags: StartFlags) => {
      const { runBackupStart } = await import('../run-backup-server.ts');
      await runBackupStart(destination, flags, cliContext);
    });
  parent
    .command('stop')
    .summary('end the backups of a single server')
    .argument(...server)
    .option('-y, --yes', 'do not ask')
    .action(async (destination: string, flags: Pick<StartFlags, 'yes'>) => {
      const { runBackupStop } = await import('../run-backup-server.ts');
      await runBackupStop(destination, flags, cliContext);
    });
};

const readDays = (text: string): number => {
  if (/^[1-9]\d{0,3}$/.test(text) && Number(text) <= 3650) return Number(text);
  throw new InvalidArgumentError('Enter a number of days from 1 to 3650.');
};

/** The nodes read it, by date(1). That would also accept 1429 or 9 as a time of today. */
const readTime = (text: string): string => {
  const time = /^((yesterday|today|\d{4}-\d\d-\d\d)[ T])?\d\d?:\d\d(:\d\d)?( ?(Z|UTC|[+-]\d\d:\d\d))?$/;
  if (time.test(text) || /^\d{1,5} ?[smhd]$/.test(text)) return text;
  throw new InvalidArgumentError(
    'Enter a time such as 14:29, "yesterday 14:29:30" or "2026-12-22 14:29", or an age: 10m, 2h.',
  );
};
