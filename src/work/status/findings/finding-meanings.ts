/** Explains each code of a finding about the cluster and its nodes, and what to do. docs/findings.md prints these with those of the subjects. */
import type { Meanings } from '../../../subjects/status-part.ts';

export const clusterMeanings: Meanings = {
  Nodes: [
    ['status/not-reached status/slow', 'ssh does not reach a node, or gets no answer in time', '`relais check`'],
    ['status/no-node-reached', 'no node answers', 'check your network, then `relais check`'],
    ['status/not-answered', 'a query failed on a node, so its state is not fully known', '`relais status` again'],
    ['status/node-offline status/node-unknown', 'a node is not in the cluster', 'check its power and cables'],
    ['status/node-pending status/node-stopping', 'a node is joining or leaving the cluster', 'wait some seconds'],
    ['status/node-standby status/node-maintenance', 'an admin took the node out of service', '`relais resume NODE`'],
    [
      'status/node-missed-apply',
      'a node was down during an apply, and serves nothing until its update',
      '`relais apply`',
    ],
    ['status/upgrade-cut-off', 'an upgrade was interrupted', '`relais upgrade`'],
    ['status/disk-full status/disk-scarce', 'a disk is full, or almost full', 'delete files; `df -h` shows the disk'],
    [
      'status/no-inodes status/inodes-scarce',
      'a disk has no inodes for more files, or only a few',
      'delete small files',
    ],
    ['status/clock', 'the clocks of two machines differ by more than 5 s', 'run the command in the message'],
    ['status/not-at-boot', 'the cluster does not start when the node boots', '`relais apply`'],
    [
      'status/unknown-node',
      'the cluster has a node that is not in the file',
      '`relais apply --allow stop:NODE` removes it',
    ],
    ['status/unknown-member', 'Corosync expects the vote of a node that is not in the file', '`relais apply`'],
  ],
  Cluster: [
    ['status/no-cluster', 'Corosync or Pacemaker runs on no node', '`relais apply`'],
    ['status/no-quorum', 'too few nodes are left, so the services stop', 'see [No quorum](trouble.md#no-quorum)'],
    [
      'status/split-brain status/apart',
      'the nodes have no contact with each other',
      'repair the connection between them',
    ],
    ['status/not-a-member', 'two nodes run separate clusters', '`relais apply`'],
    ['status/link-down', 'one of several links between the nodes is down', 'check its cable'],
    ['status/maintenance', 'Pacemaker changes nothing, even after a failure', '`relais maintenance off`'],
  ],
  Services: [
    ['status/no-link', 'the network interface for visitors has no link', 'check its cable and switch port'],
    ['status/sites-differ', 'the nodes have different versions of a site', '`relais apply`'],
  ],
  Resources: [
    ['status/failed-action', 'a start, stop or check failed', 'nothing if it runs again; otherwise `relais recover`'],
    [
      'status/failed status/failed-for-good',
      'a resource failed, and stays down',
      'fix the cause, then `relais recover`',
    ],
    ['status/blocked', 'a resource could not be stopped', 'stop it by hand, then `relais recover`'],
    ['status/stopped status/disabled', 'a resource runs on no node', '`relais apply`'],
    [
      'status/at-rest',
      'constraints allow a resource on no node',
      '`crm_simulate --live-check --show-scores` on a node',
    ],
    ['status/unmanaged', 'Pacemaker does not manage a resource', '`relais apply`'],
    [
      'status/orphaned',
      'a resource runs, but is no longer configured',
      '`crm_resource --cleanup --resource NAME` on a node',
    ],
    ['status/left-over-move', 'a move by hand left a constraint', '`crm_resource --clear --resource NAME` on a node'],
    ['status/stuck', 'Pacemaker has given up after failures', 'fix the cause, then `relais recover`'],
  ],
  'Differences from the file': [
    ['status/not-applied', 'the file has changes that are not applied', '`relais plan`, then `relais apply`'],
    ['status/half-applied', 'the last apply did not finish', '`relais apply`, or `relais rollback`'],
    ['status/changed-by-hand', 'a manual change may break the next failover or reboot', '`relais apply`'],
    ['status/cib-changed status/file-changed', 'somebody changed the CIB or a file by hand', '`relais plan` shows it'],
    [
      'apply/unconfirmed',
      'an apply was cut off, and the nodes are about to undo it',
      '`relais apply` keeps its changes',
    ],
    ['apply/rolling-back apply/half-rolled-back', 'the nodes are undoing an apply', 'wait a minute'],
    ['apply/was-rolled-back', 'the last apply was undone', '`relais history show 1` shows the cause'],
    [
      'apply/not-as-before',
      'an undo left a difference',
      '[apply the last file that worked](daily-work.md#when-something-goes-wrong)',
    ],
  ],
};
