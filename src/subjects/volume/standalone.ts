/** After `relais leave`, the kept node has each volume as a plain folder. src/node/relais/volume/dissolve.py does the work. */
import { type Command, command } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import type { MirroredFolder } from '../../config/volume-config.ts';
import { stacksOf } from '../compose/compose.ts';
import { leaveCommand, type Standalone } from '../lifecycle.ts';
import { volumesHome } from './names.ts';

const namesOf = (config: ClusterConfig): readonly string[] => mirroredFoldersOf(config).map(({ name }) => name);

const pathsOf = ({ folder, bound }: MirroredFolder): readonly string[] => bound?.map(({ path }) => path) ?? [folder];

const dissolve = (verb: string, config: ClusterConfig, timeoutMs = 600_000): Command =>
  leaveCommand(`volumes ${verb}`, command(...sentProgram('volume.dissolve'), verb, ...namesOf(config)), timeoutMs);

const withVolumes = (verb: string, timeoutMs?: number) => (config: ClusterConfig) =>
  namesOf(config).length === 0 ? [] : [dissolve(verb, config, timeoutMs)];

export const standalone: Standalone = {
  summary: 'plain folders with the same data. Each stack restarts once, and its visitors wait',
  // The applied text does not show which stack has one. So these are the words of `sync:`, and `check` asks the node.
  parts: (config) =>
    mirroredFoldersOf(config)
      .flatMap(pathsOf)
      .map((path) => `the copies of ${path}`),
  stays: (config) =>
    mirroredFoldersOf(config).map(
      (each) =>
        `${pathsOf(each).join(', ')}, as a plain folder. Its image stays in ${volumesHome}/${each.name}.left-DATE`,
    ),
  check: (config) =>
    stacksOf(config).length + namesOf(config).length === 0 ? undefined : dissolve('check', config, 60_000),
  step: (config) =>
    namesOf(config).length === 0
      ? undefined
      : {
          id: 'volumes',
          title: 'note that the copies of the volumes are complete',
          commands: [dissolve('prepare', config)],
          noticed: `a wait for ${namesOf(config).join(' and ')}, while the last files are copied, and its programs start again`,
        },
  // Only the unit of the plain server starts a stack without its volume.
  afterFiles: withVolumes('keep', 48 * 3_600_000),
  onOthers: withVolumes('abandon'),
  onRemoved: withVolumes('abandon'),
};
