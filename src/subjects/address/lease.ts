/** Without fencing, nothing else stops a node that hangs. So its kernel silences the addresses when their lease ends: docs/decisions/address.md. */
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { valueAt } from '../../config/yaml-path.ts';
import type { LeaseSettings } from '../../contracts/lease.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { programFiles } from '../programs.ts';

export const leaseUnit = 'relais-lease.service';

export const hasLease = ({ fencing, nodes, services }: ClusterConfig): boolean =>
  fencing.kind === 'none' && nodes.length > 1 && services.length > 0;

/**
 * Longer than the token and the time between two renewals, so that a node loses its lease only by a stall that also costs its membership. The others take
 * over after token and consensus at the earliest, and with an arbiter 500 ms later.
 */
export const leaseMs = ({ failover, pacemaker }: ClusterConfig): number => {
  const inForce = (key: string, ofProfile: number): number =>
    Number(valueAt(pacemaker?.corosync?.whole, ['totem', key])) || ofProfile;
  const [tokenMs, consensusMs] = [inForce('token', failover.tokenMs), inForce('consensus', failover.consensusMs)];
  return Math.round(Math.max(1000, tokenMs) + Math.max(250, consensusMs / 2));
};

const unitText = `# Made by relais: without this program and quorum, the kernel drops all packets of the service addresses.
[Unit]
Description=Renews the lease of the service addresses
Before=corosync.service pacemaker.service
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStart=/usr/local/lib/relais/lease
Restart=always
WatchdogSec=5
WatchdogSignal=SIGKILL
# If it is killed, the lease runs on. If it is stopped or can't run, the addresses have to work without one.
ExecStopPost=-/bin/sh -c 'case $$SERVICE_RESULT in success | exit-code) \\
  for family in inet netdev; do nft delete table $$family relais_lease 2>/dev/null; done ;; esac; \\
  [ $$SERVICE_RESULT != exit-code ] || sleep 10'
# As Corosync: a busy machine must not lose its lease.
Nice=-20
CPUWeight=10000
OOMScoreAdjust=-1000

[Install]
WantedBy=multi-user.target
`;

export const leaseElements = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  if (!hasLease(config)) return [];
  const about = { node: node.name, origin: config.fencing.place };
  const file = (path: string, content: string): FileElement => {
    return { ...about, kind: 'file', path, content, mode: 0o644, owner: 'root:root', of: 'systemd' };
  };
  const settings: LeaseSettings = { leaseMs: leaseMs(config) };
  return [
    // First, because a running program starts again as soon as its own file changes.
    file('/etc/relais/lease.json', `${JSON.stringify(settings)}\n`),
    ...programFiles(config, node, { lease: entryPoint('address.service') }),
    file(`/etc/systemd/system/${leaseUnit}`, unitText),
    { ...about, kind: 'unit', unit: leaseUnit, enabled: true, active: true },
  ];
};
