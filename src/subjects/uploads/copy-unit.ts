/** Returns what every node with copied folders needs: the unit that runs Syncthing for a user, timers, and firewall openings. */

import { entryPoint } from '../../command/node-package.ts';
import { programText } from '../../command/program-text.ts';
import { runPaths } from '../../command/run-paths.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { ReplicatedFolder } from '../../contracts/uploads.ts';
import type { Element, Opening } from '../../plan/element.ts';
import { type ControllerContent, withoutContent } from '../service-kind.ts';
import {
  addressesOf,
  asOwnerProgram,
  configurationFile,
  configurationFolder,
  copiedFolders,
  copyPeers,
  copyPorts,
  copyProgramFile,
  copyUnit,
  flushUnit,
} from './copied-folder.ts';
import type { CopiedFolder } from './copied-folders-element.ts';

/** curl reads the state of Syncthing. */
export const copyPackages = (config: ClusterConfig): readonly string[] =>
  copiedFolders(config).length === 0 ? [] : ['syncthing', 'curl'];

export const copyElements = (
  config: ClusterConfig,
  { name: node }: NodeConfig,
  content: ControllerContent = withoutContent,
): readonly Element[] => {
  const folders = copiedFolders(config, content);
  const origin = config.services.find(({ sync = [] }) => sync.length > 0)?.place;
  if (origin === undefined) return [];
  const file = (path: string, text: string, mode = 0o644): Element => {
    return { kind: 'file', node, path, content: text, mode, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    file(copyProgramFile, entryPoint('uploads.program'), 0o755),
    file(`${configurationFolder}/folders.json`, `${JSON.stringify(settingsOf(config, folders), undefined, 2)}\n`),
    file('/etc/systemd/system/relais-files@.service', unitText(config)),
    file('/etc/systemd/system/relais-files-flush@.service', flushService),
    ...(folders.some(({ keepsOwners }) => keepsOwners)
      ? [file(asOwnerProgram, programText(import.meta.url, './as-owner.sh'), 0o755)]
      : []),
    ...folders.flatMap(ownersFiles).map(([path, text]) => file(path, text)),
    file('/etc/systemd/system/relais-files-watch.service', watchService),
    file('/etc/systemd/system/relais-files-watch.timer', watchTimer),
    { kind: 'unit', node, unit: 'relais-files-watch.timer', enabled: true, active: true, origin },
    { kind: 'copied-folders', node, origin, folders, peers: copyPeers(config), unit: unitText(config) },
  ];
};

/** Only for the addresses of the other nodes. */
export const copyOpenings = (config: ClusterConfig, node: NodeConfig): readonly Opening[] => {
  const folders = copiedFolders(config);
  const from = config.nodes.filter(({ name }) => name !== node.name).flatMap(addressesOf);
  return folders.length === 0 || from.length === 0 ? [] : [{ protocol: 'tcp', ports: copyPorts(folders), from }];
};

/** For `ExecStart=` of a unit whose instance is the user. docs/decisions/copied-files.md says how these survive power cuts. */
const filesCommand = (verb: 'start' | 'flush'): string => `${copyProgramFile} ${verb} ${configurationFile('%i')}`;

/**
 * The program `start` examines the folders after a boot, and then becomes Syncthing. The copies in /run show what is running.
 * It stops after Pacemaker, which sends the last files. There is no RequiresMountsFor=, because the unit would never start if a disk is mounted late. The
 * marker in the folder protects against a missing disk. Syncthing 2 does not know --no-default-folder, and fails for it; all releases read the variable.
 * The kernel allows few watched folders on a small machine. For any beyond that, Syncthing would look for changes once an hour (FAQ, "inotify limit").
 */
const watches = '/proc/sys/fs/inotify/max_user_watches';
const allowWatches = `-+/bin/sh -c '[ "$$(cat ${watches})" -ge 1048576 ] || echo 1048576 >${watches}'`;

/** @param asUser in front of each command that reads the folders */
const copyCommands = (asUser: string): string => `ExecStartPre=${allowWatches}
ExecStartPre=/usr/bin/mkdir -p /var/lib/relais-files/%i/databases
ExecStartPre=/usr/bin/install -m 600 /etc/relais/files/%i.xml ${runPaths.files}/%i/started.xml
ExecStartPre=/usr/bin/install -m 600 /etc/systemd/system/relais-files@.service ${runPaths.files}/%i/started.service
ExecStartPre=${asUser}${copyProgramFile} guard
ExecStartPre=-${asUser}/usr/local/lib/relais/databases ignore
ExecStart=${asUser}${filesCommand('start')}`;

/**
 * What is not replicated yet is lost in a power cut. By default, all instances of a template together get the CPU share of one service. A slice at the
 * top gets as much as all services together, so even a first copy leaves these half of the processor. It needs no file: systemd.slice(5).
 */
const slice = 'replication.slice';

const unitText = ({
  nodes,
}: ClusterConfig): string => `# Made by relais: copies the folders that %i owns to the other nodes. See docs/uploads.md
[Unit]
Description=Copies the folders of %i to the other nodes
After=network-online.target relais-files-flush@%i.service
Before=pacemaker.service
Wants=network-online.target relais-files-flush@%i.service
StartLimitIntervalSec=0

[Service]
User=%i
Slice=${slice}
StateDirectory=relais-files/%i
StateDirectoryMode=0700
RuntimeDirectory=relais-files/%i
RuntimeDirectoryMode=0700
Environment=HOME=/var/lib/relais-files/%i STNOUPGRADE=1 STNODEFAULTFOLDER=1
${copyCommands('')}
Restart=always
RestartSec=5
SuccessExitStatus=3 4
NoNewPrivileges=yes
CapabilityBoundingSet=
ProtectSystem=full
PrivateTmp=yes
IPAddressDeny=any
IPAddressAllow=localhost ${[...new Set(nodes.flatMap(addressesOf))].join(' ')}
MemoryHigh=512M

[Install]
WantedBy=multi-user.target
`;

/** It is not enabled: it starts and ends with the copies of its user, and continues while Syncthing restarts. */
const flushService = `# Made by relais: writes new files in the folders of %i to the disk at once. See docs/uploads.md
[Unit]
Description=Writes new files in the copied folders of %i to the disk
StopWhenUnneeded=yes
StartLimitIntervalSec=0

[Service]
User=%i
Slice=${slice}
StateDirectory=relais-files/%i
StateDirectoryMode=0700
ExecStartPre=${allowWatches}
ExecStart=${filesCommand('flush')}
Restart=always
RestartSec=1
NoNewPrivileges=yes
CapabilityBoundingSet=
ProtectSystem=full
IPAddressDeny=any
`;

/** With `!`, systemd leaves the change of the user to the command, and keeps all other limits. */
const asOwner = `!${asOwnerProgram} %i `;

const ownersDropIn = (
  commands: string,
): string => `# Made by relais: the files of this stack have several owners. See docs/containers.md
[Service]
CapabilityBoundingSet=CAP_SYS_ADMIN CAP_SETUID CAP_SETGID CAP_SETFCAP CAP_FOWNER CAP_DAC_OVERRIDE
ExecStart=
${commands}
`;

/** Each process sees the folder that was there at its start. So both units restart together, as after a late mount. */
const ownersFiles = ({ path, program, keepsOwners }: CopiedFolder): readonly (readonly [string, string])[] =>
  keepsOwners && 'user' in program
    ? [
        [`${configurationFolder}/${program.user}.owners`, `${path}\n`],
        [dropInOf(copyUnit(program.user)), ownersDropIn(`ExecStartPre=\n${copyCommands(asOwner)}`)],
        [
          dropInOf(flushUnit(program.user)),
          ownersDropIn(`ExecStart=${asOwner}${filesCommand('flush')}\n\n[Unit]\nPartOf=${copyUnit('%i')}`),
        ],
      ]
    : [];

const dropInOf = (unit: string): string => `/etc/systemd/system/${unit}.d/relais-owners.conf`;

const settingsOf = ({ services }: ClusterConfig, folders: readonly CopiedFolder[]): readonly ReplicatedFolder[] =>
  services.flatMap(({ name: service, address, sync = [] }) =>
    folders
      .filter(({ path }) => sync.includes(path))
      .map(({ path, except = [] }) => ({ path, service, address: address.ip, except })),
  );

const watchService = `[Unit]
Description=Looks after the copies of folders, and tells people what is wrong with them

[Service]
Type=oneshot
ExecStart=${copyProgramFile} watch
TimeoutStartSec=120
Nice=10
IOSchedulingClass=idle
LogLevelMax=notice
`;

const watchTimer = `[Unit]
Description=Looks after the copies of folders, every half minute

[Timer]
OnCalendar=*:*:0/30
AccuracySec=1s

[Install]
WantedBy=timers.target
`;
