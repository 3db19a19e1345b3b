/**
 * Explains each code of a finding, and what to do. docs/trouble.md prints this list (`vitest run test/trouble.test.ts -u`), and that test fails
 * for a code without a row. A code keeps its meaning in later releases.
 */

/** Codes with the same meaning are separated by a space. Texts are Markdown; links start in docs/. */
type Row = readonly [codes: string, meaning: string, remedy: string];

const inMessage = 'run the command in the message';

/** Rows by their heading. */
export const findingMeanings: Readonly<Record<string, readonly Row[]>> = {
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
    ['status/node-unclean', 'a lost node may still run', 'unplug its power, then `relais recover`'],
    ['status/upgrade-cut-off', 'an upgrade was interrupted', '`relais upgrade`'],
    ['status/disk-full status/disk-scarce', 'a disk is full, or almost full', 'delete files; `df -h` shows the disk'],
    [
      'status/no-inodes status/inodes-scarce',
      'a disk has no inodes for more files, or only a few',
      'delete small files',
    ],
    ['status/not-at-boot', 'the cluster does not start when the node boots', '`relais apply`'],
    [
      'status/unknown-node',
      'the cluster has a node that is not in the file',
      '`relais apply --allow stop:NODE` removes it',
    ],
    ['status/unknown-member', 'Corosync expects the vote of a node that is not in the file', '`relais apply`'],
    ['status/job-failed', 'a [job](jobs.md) failed', inMessage],
    ['status/job-cut-off', 'a failure or a move ended a [job](jobs.md), and its result is unknown', inMessage],
    ['status/job-late', 'a [job](jobs.md) has not run at its time', inMessage],
    ['status/jobs-unknown', 'no node reports whether the [jobs](jobs.md) have run', inMessage],
    ['status/worker-failed', 'a [worker](programs.md#workers) ends with an error', inMessage],
    ['status/late', 'a backup, a copy, a renewal or an update is overdue', inMessage],
  ],
  Cluster: [
    ['status/no-cluster', 'Corosync or Pacemaker runs on no node', '`relais apply`'],
    ['status/no-quorum', 'too few nodes are left, so the services stop', 'see [No quorum](#no-quorum)'],
    [
      'status/split-brain status/apart',
      'the nodes have no contact with each other',
      'repair the connection between them',
    ],
    ['status/not-a-member', 'two nodes run separate clusters', '`relais apply`'],
    ['status/link-down', 'one of several links between the nodes is down', 'check its cable'],
    ['status/arbiter-silent', 'the arbiter does not vote', 'see [The arbiter is lost](#the-arbiter-is-lost)'],
    ['status/arbiter-not-set-up', 'the arbiter in the file is not in use yet', '`relais apply`'],
    ['status/device-stopped', 'a node does not ask the arbiter', '`systemctl start corosync-qdevice` on that node'],
    ['status/maintenance', 'Pacemaker changes nothing, even after a failure', '`relais maintenance off`'],
  ],
  Services: [
    [
      'status/no-holder status/address-missing',
      'no node has the address',
      'solve the other problems, then `relais apply`',
    ],
    [
      'status/kept-from-serving',
      'standby or maintenance mode leaves no node for the address',
      '`relais resume NODE`, or `relais maintenance off`',
    ],
    ['status/no-link', 'the network interface for visitors has no link', 'check its cable and switch port'],
    ['status/moving status/address-under-way', 'the address is moving or being checked', 'wait some seconds'],
    ['status/double-address', 'two nodes have the same address', 'repair the connection between them'],
    [
      'status/active-twice',
      'Pacemaker sees one resource on two nodes',
      '`crm_resource --refresh --resource NAME` on a node',
    ],
    [
      'status/foreign-holder status/address-not-there',
      'Pacemaker expects the address on another node',
      '`crm_resource --refresh --resource NAME` on a node',
    ],
    ['status/away-from-home', 'the service is not on the node under `prefer:`', '`relais move SERVICE NODE`'],
    ['status/no-page status/error-page', 'a site does not answer, or with an error', 'read the log in the message'],
    ['status/empty-page', 'a site shows an empty page', 'read the log in the message'],
    ['status/late-page', 'visitors wait more than 2 seconds for a page', '`uptime` on the node that serves'],
    ['status/unknown-server status/other-site', 'another server or another site answers', '`relais apply`'],
    ['status/served-elsewhere', 'a node without the address answers for it', 'check again: it may have just moved'],
    ['status/instance-missing', 'a server does not run on a node, which could not take over', '`relais apply`'],
    ['status/instance-silent', 'a server runs on a node, but its page has errors there', 'read the log in the message'],
    [
      'status/page-missing-elsewhere',
      'a page would have errors after a move',
      'compare the files of the site on both nodes',
    ],
    ['status/server-configuration', 'a server could not restart: its configuration has an error', 'correct the line'],
    ['status/sites-differ', 'the nodes have different versions of a site', '`relais apply`'],
    [
      'status/backend-down',
      'HAProxy finds no working server for a backend',
      'start these servers, or correct their check',
    ],
    [
      'status/login-expires',
      'the login for a provider expires soon, or has expired',
      'make a new one, then `relais apply`',
    ],
    [
      'status/provider-silent',
      'the provider does not report who has an address',
      'check its status page, and your API key',
    ],
    ['status/provider-refused', 'the provider refuses changes', 'let the API key write, then `relais recover`'],
    ['status/provider-differs', 'the provider sends visitors to the wrong server', 'wait: corrected within 4 minutes'],
  ],
  Database: [
    [
      'status/database-no-writes',
      'no node accepts entries',
      'see [databases](databases.md#when-no-node-accepts-writes)',
    ],
    ['status/database-refuses', 'the database runs, but refuses entries', inMessage],
    ['status/database-copying', 'a node is catching up, and can’t take over yet', 'wait; leave the other node on'],
    [
      'status/database-stopped status/database-silent',
      'the database is down on one node',
      'read the log in the message',
    ],
    ['status/database-closed', 'MariaDB does not let relais log in', 'run the statement in the message'],
    ['status/database-damaged', 'MariaDB can’t start with its data', 'wait: it gets a copy from the other node'],
    ['status/database-apart', 'new entries do not reach the other node', '`journalctl -u mariadb -n 30` on that node'],
    ['status/database-needs', 'a node lacks a locale, an extension or a setting of PostgreSQL', inMessage],
    ['status/database-archive', 'PostgreSQL’s log can’t be archived', 'read the log in the message'],
    ['status/database-disk-full', 'the disk of the database is full', 'free some space there'],
    ['status/database-paused', 'no node would take over PostgreSQL', '`relais maintenance off`'],
    ['status/database-vote-missing', 'the arbiter does not vote on the database', 'start it, then `relais apply`'],
    ['status/database-kept', 'a node had entries that no other node has; they are set aside', inMessage],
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
  Fencing: [
    ['status/fence-device-failed', 'a device does not answer, so its node can’t be switched off', '`relais check`'],
    ['status/never-fenced', 'a node has no device', 'add it under `fencing:`, then `relais apply`'],
    ['status/fence-device-asked', 'a device is being tested', 'wait half a minute'],
    [
      'status/fencing-trial-failed',
      'the last test did not switch the node off',
      '`relais drill fence NODE` after the repair',
    ],
  ],
  'Files that programs write': [
    ['status/not-copied', 'a folder or a file is not copied', inMessage],
    ['status/copy-incomplete', 'a node does not have all files yet', 'wait before you move a service'],
    ['status/two-valkeys', 'Valkey accepts writes on two nodes', 'repair the connection between them'],
    ['status/valkey-read-only status/valkey-stopped', 'Valkey refuses writes, or does not answer', inMessage],
    ['status/valkey-not-on-disk', 'Valkey can’t write to its disk', 'delete files; `df -h` shows the disk'],
    ['status/valkey-not-copied', 'a node does not get what programs write to Valkey', inMessage],
    ['status/valkey-kept', 'data of Valkey that only one node had', inMessage],
    ['status/sessions-not-copied', 'visitors would log in again after a move', inMessage],
    ['status/copied-late', 'files are copied up to two minutes late', inMessage],
    ['status/changed-twice', 'a file was changed on two nodes', 'compare both versions, and delete one'],
    ['status/many-deleted', 'many files were deleted at once', '`relais files restore FOLDER`'],
    [
      'status/written-without-address',
      'a program writes on a node without visitors',
      'run it only on the node that serves',
    ],
    ['status/entries-kept', 'an SQLite database lacks entries that only one node had', inMessage],
    ['status/database-not-copied', 'an SQLite database is no longer copied', inMessage],
    [
      'status/database-in-files',
      'a copied folder has a database that copies may damage',
      'leave it out with `except:`',
    ],
    [
      'status/uploads-away status/entries-away',
      'the last files or entries are only on a lost node',
      'start it; keep its disk',
    ],
    [
      'status/set-aside',
      'relais has set data aside instead of deleting them',
      'copy back what you need, then delete them',
    ],
  ],
  Backups: [
    ['status/backup-failed status/backup-damaged', 'the last backup failed, or is damaged', '`relais backup now`'],
    ['status/backup-missing', 'a node has no recent backup', '`systemctl start relais-backup` on that node'],
    ['status/backup-in-future', 'a backup has a date in the future', '`timedatectl` shows whether the clock is right'],
  ],
  Certificates: [
    ['status/certificate-own', 'the authority has not signed a certificate yet', 'check DNS and TCP port 80'],
    ['status/certificate-lacks-name', 'a name is missing in the certificate', 'point it to the service address'],
    [
      'status/certificate-ends status/certificate-ended',
      'a certificate expires soon, or has expired',
      '`journalctl -u relais-certificates` on that node',
    ],
  ],
  'Differences from the file': [
    ['status/not-applied', 'the file has changes that are not applied', '`relais plan`, then `relais apply`'],
    ['status/half-applied', 'the last apply did not finish', '`relais apply`, or `relais rollback`'],
    ['status/changed-by-hand', 'somebody changed what the next failure or reboot needs', '`relais apply`'],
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
