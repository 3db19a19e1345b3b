/** Keeps the deleted and replaced files of mirrored volumes, for `relais files`. See docs/decisions/backups.md */
import { entryPoint } from '../../command/node-package.ts';
import { runPaths } from '../../command/run-paths.ts';
import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import type { BoundFolder, MirroredFolder } from '../../config/volume-config.ts';
import type { VersionsSettings } from '../../contracts/volume-versions.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import { versionsProgram } from '../program-data/deleted-files.ts';
import { programFiles } from '../programs.ts';
import type { Subject } from '../subject.ts';
import { volumeUnit } from '../volume/names.ts';

export const volumeVersions: Subject = {
  name: 'volume-versions',
  title: '[deleted files of a volume](uploads.md#bring-back-deleted-files)',
  elements: (config, node) => {
    const own = mirroredFoldersOf(config).flatMap((each) => elementsOf(each, node.name));
    const programs = { 'volume-versions': entryPoint('volume.versions.commands') };
    return own.length === 0 ? [] : [...programFiles(config, node, programs), ...own];
  },
  inventory: (config) => ({
    ...emptyInventory,
    units: assistants(
      ...mirroredFoldersOf(config).flatMap(({ name }) => [unitOf(name, 'timer'), unitOf(name, 'service')]),
    ),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  // The subject freshness reports a copy that is late.
  status: 'nothing',
};

/** No name of a volume has a dot. */
const unitOf = (name: string, kind: 'service' | 'timer'): string => `relais-volume-${name}.versions.${kind}`;

const elementsOf = (mirrored: MirroredFolder, node: string): readonly Element[] => {
  const { name, keepDays = 30, except = [], serverFolders = [], bound, place: origin } = mirrored;
  const file = (path: string, content: string): FileElement => {
    return { kind: 'file', node, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin };
  };
  const settings: VersionsSettings = bound ? settingsOf(bound) : { keepDays, except: [...except, ...serverFolders] };
  return [
    file(`/etc/relais/volume-versions/${name}.json`, `${JSON.stringify(settings, undefined, 2)}\n`),
    file(`/etc/systemd/system/${unitOf(name, 'service')}`, serviceText(name)),
    file(`/etc/systemd/system/${unitOf(name, 'timer')}`, timerText(name)),
    { kind: 'unit', node, unit: unitOf(name, 'timer'), enabled: true, active: true, origin },
  ];
};

/** The two folders at the top have files on their way onto the volume, and off it. */
const settingsOf = (bound: readonly BoundFolder[]): VersionsSettings => ({
  keepDays: Math.max(...bound.map(({ keepDays = 30 }) => keepDays)),
  keepDaysIn: Object.fromEntries(bound.map(({ path, keepDays = 30 }) => [path, keepDays])),
  except: [
    ...['/.arriving', '/.leaving'],
    ...bound.flatMap(({ path, except }) => except.map((name) => path + (name.startsWith('/') ? name : `/**/${name}`))),
  ],
});

/** It stops before the volume's unit, which can't detach a disk that has a snapshot. */
const serviceText = (name: string): string => `# Made by relais: see docs/backups.md
[Unit]
Description=Keeps the deleted and replaced files of the volume ${name}
After=${volumeUnit(name)}
StopPropagatedFrom=${volumeUnit(name)}
StartLimitIntervalSec=0

[Service]
Type=exec
# Only after a write, which changes the volume's state, and once a day for the versions that expire.
ExecCondition=/bin/sh -c 'cd ${runPaths.volumes}/${name} && [ -e state ] && ! find versions-seen -newer state -mtime 0 2>/dev/null | grep -q .'
ExecStart=${versionsProgram} keep ${name}
SyslogLevel=warning
LogLevelMax=notice
Nice=15
CPUWeight=30
IOSchedulingPriority=7
`;

const timerText = (name: string): string => `# Made by relais: see docs/backups.md
[Unit]
Description=Keeps the deleted and replaced files of the volume ${name}, every minute

[Timer]
OnCalendar=minutely
AccuracySec=5s

[Install]
WantedBy=timers.target
`;
