/** Mirrored volumes: DRBD under ext4, and answers that wait for both nodes. See docs/decisions/volumes.md */
import { script } from '../../command/command.ts';
import { entryPoint } from '../../command/node-package.ts';
import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { mirroredFoldersOf, volumesOf } from '../../config/mirrored-folders.ts';
import { volumeNumber, volumeProgram } from '../../config/stack-names.ts';
import type { VolumeSettings } from '../../contracts/volume.ts';
import type { Element, FileElement, Opening } from '../../plan/element.ts';
import { programScore, ruledLocation, volumeAttribute } from '../address/address-resource.ts';
import { behind } from '../current/findings.ts';
import { keysFolder, storePort } from '../current/names.ts';
import type { Part } from '../hand-over/parts.ts';
import { assistants, emptyInventory, type Folder, type Inventory } from '../lifecycle.ts';
import { programFiles } from '../programs.ts';
import type { Kept, Subject } from '../subject.ts';
import { beforeMove } from './before-move.ts';
import { boundChanges, boundElements, boundFoldersKind } from './bound-folders.ts';
import { volumesFit } from './checks.ts';
import { settingsFile, volumePackages, volumesHome, volumeUnit } from './names.ts';
import { firstRound, movesOntoVolumes, refusesRollback } from './onto-volume.ts';
import { copiedLater } from './risks.ts';
import { standalone } from './standalone.ts';
import { status } from './status.ts';
import { volumeKind } from './volume-kind.ts';

const overruledCopies: Kept = {
  patterns: [`${volumesHome}/*/data.kept-*.img`],
  code: 'status/volume-kept',
  what: 'its copy of a volume from before relais recover, with data that the other node lacks',
  remedy: (path) => `mount -o loop ${path} /mnt`,
};

const hiddenFiles: Kept = {
  patterns: ['/srv/volumes/*.before-volume-*', `${volumesHome}/*/before-volume-*`],
  code: 'status/files-kept',
  what: 'files that were in a plain folder before its volume was mounted',
  remedy: (path) => `find ${path} ! -type d -ls`,
  isNote: true,
};

export const volume: Subject = {
  name: 'volume',
  title: '[mirrored volumes](volumes.md)',
  risks: copiedLater,
  kinds: [volumeKind, boundFoldersKind],
  firstRound,
  changes: (compared) => [...movesOntoVolumes(compared), ...boundChanges(compared)],
  refusesRollback,
  packages: (config) => (volumesOf(config).length === 0 ? [] : volumePackages),
  elements: (config, node, content) => [...elementsOf(config, node), ...boundElements(config, node.name, content)],
  openings: (config, node) => openingsOf(config, node),
  // A bonus, so that the other sites of the address go on where no node has the volume.
  constraints: (config) =>
    mirroredFoldersOf(config).map(({ name, service }) =>
      ruledLocation(`${service.name}-ip-where-volume-${name}-is-complete`, addressId(service), programScore, {
        [volumeAttribute(name)]: '1',
      }),
    ),
  checks: [volumesFit],
  kept: [overruledCopies, hiddenFiles],
  inventory: (config) => inventoryOf(config),
  beforeMove,
  recovery: {
    code: behind,
    choose: (config) =>
      mirroredFoldersOf(config).map(({ name }) => script('exec "$1" recover "$2"', volumeProgram, name)),
  },
  newKeys: 'nothing',
  standalone,
  status,
};

const tunnelPort = 21_994;

/** Link-local (RFC 3927), so that no network of the admin has them. */
const tunnelEnd = (end: number): string => `169.254.220.${end}`;

/** By name, so that the order in the file does not count. */
const endOf = ({ nodes }: ClusterConfig, { name }: NodeConfig): number =>
  1 + nodes.filter((each) => each.name < name).length;

const otherThan = ({ nodes }: ClusterConfig, node: NodeConfig): NodeConfig =>
  nodes.find(({ name }) => name !== node.name) ?? node;

/** It stops after Pacemaker, which has released the volume by then, and before the tunnel, through which it takes leave. */
const unitText = (name: string): string => `# Made by relais: see docs/volumes.md
[Unit]
Description=Mirrors the volume ${name}, and holds answers until their writes are on both nodes
After=network-online.target corosync.service relais-tunnel-volumes.service
Wants=network-online.target
Before=pacemaker.service
RequiresMountsFor=${volumesHome}
StartLimitIntervalSec=0

[Service]
ExecStart=${volumeProgram} watch ${name}
KillMode=mixed
# When it is removed, it first copies its folders back.
TimeoutStopSec=1h
Restart=always
RestartSec=0.2
SyslogIdentifier=relais-volume
# Each answer of its programs waits for it.
Nice=-10
CPUWeight=1000
OOMScoreAdjust=-1000

[Install]
WantedBy=multi-user.target
`;

/** For relais-ports.service. DRBD's own password would not do: drbdadm passes it on a command line. */
const tunnelRules = `# Made by relais: no account and no container can pose as the other node's DRBD.
add chain inet relais_ports to_tunnel { type filter hook output priority 10; }
add rule inet relais_ports to_tunnel ip daddr ${tunnelEnd(0)}/30 meta skuid != 0 reject
add chain inet relais_ports into_tunnel { type filter hook prerouting priority 10; }
add rule inet relais_ports into_tunnel ip daddr ${tunnelEnd(0)}/30 iifname != { lo, relais1 } drop
`;

const elementsOf = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const [folders, other, end] = [volumesOf(config), otherThan(config, node), endOf(config, node)];
  const [first] = folders;
  if (first === undefined) return [];
  const file = (path: string, content: string, origin = first.place): FileElement => {
    return { kind: 'file', node: node.name, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    ...programFiles(config, node, { volume: entryPoint('volume.commands') }),
    file('/etc/relais/ports/volumes.nft', tunnelRules),
    ...folders.flatMap(({ name, folder, bound, hasHomes, service, place: origin }): readonly Element[] => {
      const settings: VolumeSettings = {
        ...{ node: node.name, peer: other.name, folder, address: service.address.ip, number: volumeNumber(name) },
        ...(bound && {
          folders: bound.map(({ path, except, isCopied }) => ({ path, except, isCopied })),
          moreAddresses: service.moreAddresses.map(({ ip }) => ip),
          hasWebServer: (service.server?.sites ?? []).length > 0,
        }),
        // They come after the first round, which decides whose files count.
        ...(hasHomes &&
          !bound?.some(({ isCopied }) => isCopied) && {
            homesExcept: config.mayDiffer?.filter((each) => each.startsWith('/')) ?? [],
          }),
        tunnel: { end, ends: [tunnelEnd(end), tunnelEnd(3 - end)], other: other.address, port: tunnelPort },
        keys: keysFolder(config),
        arbiter: { address: config.arbiter?.address ?? '', port: storePort(config) },
        lossMs: config.failover.tokenMs + config.failover.consensusMs,
      };
      return [
        file(settingsFile(name), `${JSON.stringify(settings, undefined, 2)}\n`, origin),
        file(`/etc/systemd/system/${volumeUnit(name)}`, unitText(name), origin),
        { kind: 'unit', node: node.name, unit: volumeUnit(name), enabled: true, active: true, origin },
        ...(bound?.map(({ path }) => ({ folder: path, isBound: true as const })) ?? [{ folder }]).map(
          (each): Element => ({ kind: 'volume', node: node.name, name, origin, ...each }),
        ),
      ];
    }),
  ];
};

const openingsOf = (config: ClusterConfig, node: NodeConfig): readonly Opening[] => {
  const from = [tunnelEnd(3 - endOf(config, node))];
  const ofDrbd = volumesOf(config).map(
    ({ name }): Opening => ({ protocol: 'tcp', ports: String(volumeNumber(name)), from }),
  );
  if (ofDrbd.length === 0) return [];
  return [{ protocol: 'udp', ports: String(tunnelPort), from: [otherThan(config, node).address] }, ...ofDrbd];
};

const inventoryOf = (config: ClusterConfig): Inventory => {
  const folders = volumesOf(config);
  return {
    ...emptyInventory,
    data: mirroredFoldersOf(config).flatMap(({ name, folder, except, bound }) =>
      (
        bound?.flatMap((each) => (each.isCopied ? [] : { path: each.path, except: each.except, volume: name })) ?? [
          { path: folder, except },
        ]
      ).map((each): Folder => ({ what: 'the volumes', kind: 'mirrored', ...each })),
    ),
    units: assistants(...folders.map(({ name }) => volumeUnit(name))),
    logs: folders.map(({ name }) => ({ of: `${name}:volume`, units: [volumeUnit(name)], identifiers: [], files: [] })),
    parts: folders.map(({ name, bound, service }): Part => {
      const step = (verb: string): readonly string[] => [volumeProgram, verb, name];
      const commands = { release: step('release'), take: step('take'), finish: step(bound ? 'finish' : 'release') };
      const own = bound ? { name: 'volume' } : { name: `volume of ${name}`, stack: name };
      return { service: service.name, role: 'data', commands, ...own };
    }),
  };
};
