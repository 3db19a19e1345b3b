/** Files that programs write arrive on the other nodes before the address does. */
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { volumesFolder } from '../../config/stack-names.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { elsewhere, type Part } from '../hand-over/parts.ts';

export const handOverProgram = '/usr/local/lib/relais/hand-over';
const unit = 'relais-hand-over.service';

/**
 * The unit stops after Pacemaker, which hands the last files over at a shutdown. Rows are on one disk alone while their snapshot waits for the processor, so
 * it goes before the programs that write them. It limits its own share.
 */
const unitText = `# Made by relais: has what programs write arrive on the other nodes before the service's address does. See docs/uploads.md
[Unit]
Description=Takes snapshots of SQLite databases, and knows whether this node has all files
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${handOverProgram} watch
Restart=always
RestartSec=1
CPUWeight=1000

[Install]
WantedBy=multi-user.target
`;

/** The volumes of a stack have their own Syncthing, so they wait for no other stack. */
export const filesParts = ({ services, backends }: ClusterConfig): readonly Part[] => {
  const stackOf = (folder: string): string | undefined =>
    backends.find(({ name, server }) => server.compose !== undefined && volumesFolder(name) === folder)?.name;
  return services.flatMap(({ name: service, sync = [], mirrored = [] }) =>
    [...Map.groupBy(sync, stackOf)].map(([stack, folders]): Part => {
      const step = (verb: string): readonly string[] => [handOverProgram, verb, ...folders];
      const commands = { prepare: step('send'), release: step('leave'), take: step('arrive'), finish: step('left') };
      const name = stack === undefined ? 'files' : `volumes of ${stack}`;
      const marks = folders.map((folder) => `${elsewhere}/files${folder.replaceAll('/', ':')}`);
      // Only the volume knows which folders have moved onto it.
      const after = stack === undefined && mirrored.some(({ bound }) => bound) ? { after: 'volume' } : {};
      return { service, name, role: 'data', stack, commands, marks, ...after };
    }),
  );
};

export const handOverElements = ({ services }: ClusterConfig, { name: node }: NodeConfig): readonly Element[] => {
  const origin = services.find(({ sync = [] }) => sync.length > 0)?.place;
  if (origin === undefined) return [];
  const file = (path: string, content: string, mode: number): FileElement => {
    return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    file(handOverProgram, entryPoint('uploads.hand_over.program'), 0o755),
    file(`/etc/systemd/system/${unit}`, unitText, 0o644),
    { kind: 'unit', node, unit, enabled: true, active: true, origin },
  ];
};
