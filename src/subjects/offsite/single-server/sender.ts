/** The packages, files and commands with which a server that is in no cluster sends backups. */
import { type Command, command, script, withTimeout } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import type { OffsiteConfig } from '../../../config/cluster-config.ts';
import type { SentFolder } from '../../../contracts/offsite.ts';
import type { Host } from '../../../hosts/host.ts';
import { backupFiles, backupTimer } from '../../database/backups/backups.ts';
import { usual } from '../../database/backups/backups-schema.ts';
import type { UsedEngine } from '../../database/engine.ts';
import { logSettings } from '../../database/mariadb/configuration.ts';
import {
  accessFiles,
  type NodeFile,
  offsiteFolder,
  offsitePackages,
  offsiteProgram,
  offsiteUnit,
  senderFiles,
  siteFolder,
  walUnit,
} from '../node-files.ts';
import { makeSiteId } from '../offsite.ts';
import { sendNow } from '../offsite-commands.ts';

export type BackupOptions = Omit<OffsiteConfig, 'place'>;

export interface Sender {
  readonly packages: readonly string[];
  readonly files: readonly NodeFile[];
}

/** @param name of the machine */
export const senderOf = (
  name: string,
  options: BackupOptions,
  folders: readonly SentFolder[],
  engines: readonly UsedEngine[],
): Sender => ({
  packages: [
    ...offsitePackages(options),
    ...new Set(
      engines.flatMap(({ name, backups }) => [
        'perl',
        ...backups.packages,
        ...(name === 'mariadb' ? ['mariadb-backup'] : []),
      ]),
    ),
  ],
  files: [
    ...accessFiles(options),
    ...senderFiles({
      ...{ cluster: name, node: name, nodes: [name], addresses: [], servicesWithFiles: [], folders },
      ...{ keepDays: options.keepDays, engine: engines[0]?.name, backupsFolder: engines[0] && usual.folder },
      secondEngine: engines[1]?.name,
    }),
    // The store has the earlier ones.
    ...engines.flatMap((engine) => backupFiles(engine, { ...usual, keep: 2 }, 'a single server')),
  ],
});

interface StartCommand {
  readonly title: string;
  readonly command: Command;
  readonly whenLost?: 'finish';
}

/** For a server that has the files. Each can be repeated. The database is touched only after the store has accepted the server. @throws HostError */
export const startCommands = async (host: Host, engines: readonly UsedEngine[]): Promise<readonly StartCommand[]> => {
  const hasName = (await host.read(`${siteFolder}/id`)) !== undefined;
  const first = engines.flatMap((engine) => [backupTimer(engine), ...(engine.name === 'postgresql' ? [walUnit] : [])]);
  return [
    ...(hasName ? [] : [{ title: 'name this server for the store', command: makeSiteId }]),
    {
      title: 'check that the store accepts backups',
      command: withTimeout(command(offsiteProgram, 'connect', 'first'), 20 * minutesMs),
    },
    ...engines.map(keepLog),
    { title: 'start the timer', command: script(enable, ...first) },
    { title: 'send the first backup', command: sendNow },
    { title: 'send changes from now on', command: script(enable, offsiteUnit) },
  ];
};

const keepLog = ({ name, title }: UsedEngine): StartCommand => ({
  title: `let ${title} keep its log`,
  command: withTimeout(script(prepareDatabase, name, mariadbSettings), 30 * minutesMs),
  whenLost: 'finish',
});

const minutesMs = 60_000;

/** Triggers and functions have to work as they did without a log. */
const mariadbSettings = `# Made by relais backup start.
[mariadbd]
binlog_format=ROW
log_bin_trust_function_creators=1
${logSettings}`;

const prepareDatabase = programText(import.meta.url, './prepare-database.sh');

const enable =
  'systemctl daemon-reload && for unit; do systemctl --quiet enable --now "$unit" || exit; done && sync -f /etc';

export const stopBackups = withTimeout(
  script(programText(import.meta.url, './stop-backups.sh'), offsiteFolder),
  10 * minutesMs,
);
