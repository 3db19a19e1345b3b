/** Explains each code of a finding about the cluster and its nodes. docs/findings.md prints these with those of the subjects. */
import type { Meanings } from '../../../subjects/status-part.ts';

export const clusterMeanings: Meanings = {
  Nodes: [
    ['status/not-reached status/slow', 'ssh does not reach a node, or gets no answer in time'],
    ['status/no-node-reached', 'no node answers'],
    ['status/not-answered', 'a query failed on a node, so its state is not fully known'],
    ['status/node-offline status/node-unknown', 'a node is not in the cluster'],
    ['status/node-pending status/node-stopping', 'a node is joining or leaving the cluster'],
    ['status/node-standby status/node-maintenance', 'an admin took the node out of service'],
    ['status/node-missed-apply', 'a node was down during an apply, and serves nothing until its update'],
    ['status/upgrade-cut-off', 'an upgrade was interrupted'],
    ['status/disk-full status/disk-scarce', 'a disk is full, or almost full'],
    ['status/no-inodes status/inodes-scarce', 'a disk has no inodes for more files, or only a few'],
    ['status/clock', 'the clocks of two machines differ by more than 5 s'],
    ['status/not-at-boot', 'the cluster does not start when the node boots'],
    ['status/unknown-node', 'the cluster has a node that is not in the file'],
    ['status/unknown-member', 'Corosync expects the vote of a node that is not in the file'],
  ],
  Cluster: [
    ['status/no-cluster', 'Corosync or Pacemaker runs on no node'],
    ['status/no-quorum', 'too few nodes are left, so the services stop', 'see [No quorum](trouble.md#no-quorum)'],
    ['status/split-brain status/apart', 'the nodes have no contact with each other'],
    ['status/not-a-member', 'two nodes run separate clusters'],
    ['status/link-down', 'one of several links between the nodes is down'],
    ['status/maintenance', 'Pacemaker changes nothing, even after a failure'],
  ],
  Services: [
    ['status/no-link', 'the network interface for visitors has no link'],
    ['status/sites-differ', 'the nodes have different versions of a site'],
  ],
  Resources: [
    ['status/failed-action', 'a start, stop or check failed'],
    ['status/failed status/failed-for-good', 'a resource failed, and stays down'],
    ['status/blocked', 'a resource could not be stopped'],
    ['status/stopped status/disabled', 'a resource runs on no node'],
    ['status/at-rest', 'constraints allow a resource on no node'],
    ['status/unmanaged', 'Pacemaker does not manage a resource'],
    ['status/orphaned', 'a resource runs, but is no longer configured'],
    ['status/left-over-move', 'a move by hand left a constraint'],
    ['status/stuck', 'Pacemaker has given up after failures'],
  ],
  'Differences from the file': [
    ['status/not-applied', 'the file has changes that are not applied'],
    ['status/half-applied', 'the last apply did not finish'],
    ['status/changed-by-hand', 'a manual change may break the next failover or reboot'],
    ['status/cib-changed status/file-changed', 'somebody changed the CIB or a file by hand'],
    ['apply/unconfirmed', 'an apply was cut off, and the nodes are about to undo it'],
    ['apply/rolling-back apply/half-rolled-back', 'the nodes are undoing an apply'],
    ['apply/was-rolled-back', 'the last apply was undone'],
    [
      'apply/not-as-before',
      'an undo left a difference',
      '[apply the last file that worked](daily-work.md#when-something-goes-wrong)',
    ],
  ],
};
