/**
 * Files that programs write arrive on the other nodes before the address does. The address agent calls hand-over.pl before an address leaves a node, after
 * it has left, and before it arrives: so a move by relais, by an admin with crm or pcs, and a shutdown have the same order.
 */
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { holdVisitors, isHereText } from '../address/hold-visitors.ts';

export const handOverProgram = '/usr/local/lib/relais/hand-over';
const listFile = '/etc/relais/hand-over';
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

export const handOverPackages = ({ services }: Pick<ClusterConfig, 'services'>): readonly string[] =>
  services.some(({ sync = [] }) => sync.length > 0) ? ['perl'] : [];

export const handOverElements = ({ services }: ClusterConfig, { name: node }: NodeConfig): readonly Element[] => {
  const synced = services.filter(({ sync = [] }) => sync.length > 0);
  const origin = synced[0]?.place;
  if (origin === undefined) return [];
  const file = (path: string, content: string, mode: number): FileElement => {
    return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  };
  const lines = synced.flatMap(({ name, address, sync = [] }) =>
    sync.map((folder) => `${name} ${address.ip} ${folder}\n`),
  );
  const program = [
    programText(import.meta.url, './hand-over.pl'),
    isHereText,
    holdVisitors,
    programText(import.meta.url, './hand-over-ready.pl'),
  ].join('\n');
  return [
    file(handOverProgram, program, 0o755),
    file(listFile, lines.join(''), 0o644),
    file(`/etc/systemd/system/${unit}`, unitText, 0o644),
    { kind: 'unit', node, unit, enabled: true, active: true, origin },
  ];
};
