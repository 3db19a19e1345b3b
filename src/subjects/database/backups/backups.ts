/** Nightly backups of a database: every node makes one, one after the other. */
import { command } from '../../../command/command.ts';
import { entryPoint } from '../../../command/node-package.ts';
import { programText } from '../../../command/program-text.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { NightlySettings } from '../../../contracts/nightly.ts';
import type { Element, FileElement } from '../../../plan/element.ts';
import { enginesOf } from '../../database-engines.ts';
import { assistants, emptyInventory, leaveCommand, type Standalone } from '../../lifecycle.ts';
import { plainText } from '../../plain-server.ts';
import type { Subject } from '../../subject.ts';
import type { UsedEngine } from '../engine.ts';
import type { Named } from '../names.ts';
import { backupsProgram } from './backups-fact.ts';
import type { BackupSettings } from './backups-schema.ts';
import { status } from './status.ts';
import { backupsOf, folderOf } from './wanted-backups.ts';

const foldersOf = (config: ClusterConfig): readonly string[] => [backupsOf(config)?.settings.folder ?? []].flat();

const backedUp = (config: ClusterConfig): readonly UsedEngine[] =>
  backupsOf(config) === undefined ? [] : enginesOf(config);

const standalone: Standalone = {
  summary: 'they continue, as plain SQL',
  parts: (config) => foldersOf(config).map((folder) => `backups in ${folder}`),
  stays: (config) => foldersOf(config).map((folder) => `nightly backups in ${folder}, as plain SQL`),
  files: (config) => {
    const { settings } = backupsOf(config) ?? {};
    if (settings === undefined) return [];
    return enginesOf(config).flatMap((engine) => {
      const { suffix = '' } = engine;
      const program = `/usr/local/lib/site/backups${suffix}`;
      return [
        plainText(program, programText(import.meta.url, './dump-databases.sh'), 0o755),
        plainText(`/etc/site/backups${suffix}`, settingsText(engine, settings)),
        plainText(`/etc/systemd/system/site-backup${suffix}.service`, serviceText(program, '')),
        plainText(`/etc/systemd/system/site-backup${suffix}.timer`, timerAt([settings.at])),
      ];
    });
  },
  // The backups of the cluster have another form, which only relais restores with one command.
  afterFiles: (config) =>
    backedUp(config).map(({ suffix = '' }) =>
      leaveCommand(
        `first backup${suffix}`,
        command('systemctl', 'start', '--no-block', `site-backup${suffix}.service`),
      ),
    ),
};

export const backups: Subject = {
  name: 'backups',
  title: '[nightly backups](backups.md)',
  packages: (config) => backedUp(config).flatMap((engine) => engine.backups.packages),
  elements: (config, { name: node }) => {
    const wanted = backupsOf(config);
    if (wanted === undefined) return [];
    const { settings, origin } = wanted;
    return enginesOf(config).flatMap((engine): readonly Element[] => [
      ...backupFiles(engine, settings, 'a node').map(
        (file): FileElement => ({ kind: 'file', node, ...file, owner: 'root:root', of: 'systemd', origin }),
      ),
      { kind: 'unit', node, unit: backupTimer(engine), enabled: true, active: true, origin },
    ]);
  },
  inventory: (config) => ({
    ...emptyInventory,
    units: assistants(...backedUp(config).map(({ suffix = '' }) => `relais-backup${suffix}.*`)),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone,
  status,
};

export const backupTimer = ({ suffix = '' }: Named): string => `relais-backup${suffix}.timer`;

export const backupFiles = (
  engine: UsedEngine,
  settings: BackupSettings,
  machine: 'a node' | 'a single server',
): readonly Pick<FileElement, 'path' | 'content' | 'mode'>[] => {
  const [{ suffix = '' }, program] = [engine, backupsProgram(engine)];
  const nightly: NightlySettings = {
    engine: engine.name,
    keep: settings.keep,
    at: settings.at,
    folder: folderOf(settings.folder, engine),
    isSingle: machine === 'a single server',
  };
  return [
    // Before the program, which refuses to work without it.
    { path: `/etc/relais/backups${suffix}.json`, content: `${JSON.stringify(nightly, undefined, 2)}\n`, mode: 0o644 },
    { path: program, content: entryPoint('nightly.verbs'), mode: 0o755 },
    { path: `/usr/local/lib/relais/backup-database${suffix}`, content: engine.backups.copyProgram, mode: 0o755 },
    {
      path: `/etc/systemd/system/relais-backup${suffix}.service`,
      content: serviceText(program, ', when no other node makes one'),
      mode: 0o644,
    },
    {
      path: `/etc/systemd/system/${backupTimer(engine)}`,
      content: timerAt([settings.at, anHourAfter(settings.at)]),
      mode: 0o644,
    },
  ];
};

/** For dump-databases.sh, on a server that relais has left. */
const settingsText = (engine: UsedEngine, { keep, at, folder }: BackupSettings): string =>
  `engine ${engine.name}\nkeep ${keep}\nat ${at}\nfolder ${folderOf(folder, engine)}\n`;

/** One that failed is tried again: the disk may have room by then, or the database be ready. */
const serviceText = (program: string, when: string): string => `[Unit]
Description=Makes the nightly backup of the database${when}
After=time-sync.target

[Service]
Type=oneshot
ExecStart=${program} nightly
Restart=on-failure
RestartSec=15min
Nice=15
CPUWeight=30
IOSchedulingClass=idle
`;

/**
 * Persistent: a night without power is made up for at the next boot. systemd leaves out a time that the change to summer time skips, so a node has a second one an
 * hour later: it finds that night's backup made, or makes it. The plain server's program would make two.
 */
const timerAt = (times: readonly string[]): string => `[Unit]
Description=Makes the backup of the database every night

[Timer]
${times.map((time) => `OnCalendar=*-*-* ${time}:00`).join('\n')}
AccuracySec=1s
Persistent=true

[Install]
WantedBy=timers.target
`;

const anHourAfter = (time: string): string =>
  `${String((Number(time.slice(0, 2)) + 1) % 24).padStart(2, '0')}${time.slice(2)}`;
