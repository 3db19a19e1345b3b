/** Plans the removal of nodes that are no longer in the file: their cluster stops, the other nodes forget them, and relais's files there are removed. */

import { command, script, withTimeout } from '../command/command.ts';
import { programText } from '../command/program-text.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { qdeviceUnit, sbdUnit } from '../facts/cluster-units.ts';
import { authkeyPath, corosyncConfFile } from '../facts/corosync.ts';
import { appliedFile, historyFolder, leftMark } from '../facts/last-apply.ts';
import { enginesOf } from '../subjects/database-engines.ts';
import { inventoryOf, standaloneParts } from '../subjects/subject-list.ts';
import type { Comparison } from './compare.ts';
import { ownership } from './corosync-members.ts';
import type { Change } from './element-kind.ts';
import { goneChanges } from './gone-changes.ts';
import { nothingStays } from './gone-sites.ts';
import type { LiveCib } from './live-cib.ts';
import type { Observed, ObservedNode } from './observed.ts';
import { nodesTakingPart, type RemovedNode, removedMembers } from './removed-members.ts';
import type { BackupTarget, Step } from './step.ts';

interface Leave {
  readonly changes: readonly Change[];
  /** Names of the nodes whose cluster is stopped. */
  readonly stopped: readonly string[];
  readonly diagnostics: readonly Diagnostic[];
}

/** @param seen the observed state of reachable removed nodes */
export const planRemoval = (compared: Comparison, seen: Observed): Leave => {
  const { config, observed, running, live, there } = compared;
  const leaving = removedMembers(config, observed, compared);
  const changes = removalChanges(config, leaving, seen, there.find((name) => running.has(name)) ?? there[0]);
  return {
    changes,
    stopped: changes.flatMap(({ steps }) => steps.flatMap(({ id, node }) => (id === `${node}/leave` ? [node] : []))),
    diagnostics: removedNodesTakingPart(
      config,
      leaving.filter(({ name }) => !seen.has(name)),
      live,
    ),
  };
};

/** @param leaving the removed nodes that cannot be reached. */
const removedNodesTakingPart = (
  config: ClusterConfig,
  leaving: readonly RemovedNode[],
  live: LiveCib | undefined,
): readonly Diagnostic[] => {
  const active = new Set(live?.state === 'running' ? nodesTakingPart(live.text) : []);
  return leaving.filter(({ name }) => active.has(name)).map(({ name }) => takesPart(config, name));
};

const takesPart = (config: ClusterConfig, name: string): Diagnostic =>
  fault('plan/removed-node-takes-part', {
    message: `${name} is no longer in ${config.file}, but it is still an active member of the cluster and cannot be reached by ssh. If the others removed it now, it would keep running and start the same services a second time.`,
    remedy: 'Repair its ssh login, or switch the machine off. Then run the same command again.',
    host: name,
    place: config.place,
  });

/** @param seen the observed state of reachable removed nodes, @param on the node that removes them from the cluster. */
const removalChanges = (
  config: ClusterConfig,
  leaving: readonly RemovedNode[],
  seen: Observed,
  on: string | undefined,
): readonly Change[] => {
  const all = leaving.map((removedNode) => changesOf(config, removedNode, seen.get(removedNode.name), on));
  return [...all.flatMap(({ tidied }) => tidied), ...all.map(({ leaves }) => leaves)];
};

/** Returns the removal of the node, and of relais's objects on it. */
const changesOf = (
  config: ClusterConfig,
  removedNode: RemovedNode,
  seen: ObservedNode | undefined,
  on: string | undefined,
): { readonly tidied: readonly Change[]; readonly leaves: Change } => {
  const { name } = removedNode;
  const owner = seen && ownership(seen.corosyncConf, config.cluster);
  const isIts = owner?.kind === 'ours' || owner?.kind === 'by-hand';
  const isAnothers = owner?.kind === 'other-cluster';
  const tidied = seen === undefined || isAnothers ? [] : cleanUpRemovedNode(config, name, seen);
  const isRemembered = !isAnothers && seen?.applied?.cluster === config.cluster;
  return {
    tidied,
    leaves: {
      difference: {
        node: 'cluster',
        change: 'remove',
        title: titleOf(removedNode),
        ...(seen === undefined ? { detail: [unreached, ...keptKeys(config)] } : {}),
        ...(isIts ? { detail: [stays] } : {}),
        ...(isAnothers
          ? { detail: [`it now belongs to the cluster ${owner.cluster}, so nothing is changed there`] }
          : {}),
        origin: config.place,
      },
      steps: [
        ...(isIts ? [removalStep(config, name, seen)] : []),
        ...(on === undefined
          ? []
          : [
              forgetStep(config, name, {
                on,
                as: isIts ? 'stopped' : 'gone',
                ...(seen === undefined ? { unsure } : {}),
              }),
            ]),
        ...(isRemembered ? [forgetRecord(config, name)] : []),
      ],
    },
  };
};

const titleOf = ({ name, address }: RemovedNode): string =>
  address === undefined
    ? `the node ${name}, which is no longer a member, but still known to Pacemaker`
    : `the node ${name} (${address}), which is no longer in the file`;

const unreached = `it cannot be reached. Before you start its cluster again, type there: rm ${corosyncConfFile}`;

/** They can't be withdrawn one by one: with MariaDB all machines have the same, and with PostgreSQL each has the key that signs them. */
const keptKeys = (config: ClusterConfig): readonly string[] =>
  enginesOf(config).length === 0
    ? []
    : [
        `it keeps keys with which a machine can read and change the database. To delete them, type there: rm -r /etc/relais/database`,
        'if somebody else may get them, make new ones for all machines after this apply: relais rotate-key',
      ];

const unsure = 'it cannot be reached. If it is not switched off, it keeps serving at the same time as the others';

const stays = 'these stay there: packages, firewall rules, and the history of earlier applies';

/**
 * Up to Pacemaker 2.1.6, crm_node disconnects before the controller has read the request (ClusterLabs/pacemaker pull 3171). If the controller still
 * knows a node, it writes the node into the CIB again at the next change of membership. So this tries several times. `status` reports the rest.
 */
const forget = `turn=0
remove() {
  # After a restart of Corosync, the controller needs some seconds.
  for try in $(seq 20); do crm_node --force --remove "$1" 2>/dev/null && return; sleep 1; done
  crm_node --force --remove "$1"
}
while remove "$1" || exit 1; do
  turn=$((turn + 1))
  crm_node --list | awk -v name="$1" '$2 == name { found = 1 } END { exit !found }' || exit 0
  [ $turn -lt 50 ] || exit 0
  sleep 0.1
done`;

interface Forgetting {
  /** A node that stays. */
  readonly on: string;
  /**
   * stopped: its cluster was stopped. After a rollback it returns and needs its data in the CIB, so it is forgotten last. gone: nobody waits
   * for it or its fencing.
   */
  readonly as: 'stopped' | 'gone';
  /** The reason why the admin must make sure that it is off. Absent if this is certain. */
  readonly unsure?: string;
}

/** Removes a node from the cluster of the remaining ones. */
const forgetStep = (config: ClusterConfig, name: string, { on, as, unsure }: Forgetting): Step => ({
  id: `cluster/forget ${name}`,
  node: on,
  wave: as === 'stopped' ? 'remember' : 'configure',
  title: `remove the node ${name} from the cluster`,
  action: { kind: 'run', commands: [withTimeout(script(forget, name), 60_000)] },
  ...(unsure === undefined ? {} : { serviceImpact: { of: { node: name }, effect: 'stops', says: unsure } }),
  origin: config.place,
});

/** Stops the cluster, with corosync-qdevice and sbd if they exist. Moves the configuration away and deletes the key, so that a later start by mistake reaches no other node. */
const forgetCluster = `systemctl --quiet disable pacemaker corosync
systemctl --quiet disable "$3" 2>/dev/null
systemctl --quiet disable "$4" 2>/dev/null
mv -f "$1" "$1.left" 2>/dev/null; rm -f "$2"; :`;

const path = (name: string): BackupTarget => ({ kind: 'path', path: name });

const unit = (name: string): BackupTarget => ({ kind: 'unit', unit: name });

const leaveDatabase = programText(import.meta.url, './leave-database.sh');

/** Written by every engine: see src/subjects/database/. */
const databaseProgram = '/usr/local/lib/relais/database';

const hasDatabaseOn = (seen: ObservedNode | undefined): boolean =>
  Object.values(seen?.applied?.made ?? {}).some((made) => made.kind === 'file' && made.path === databaseProgram);

/** This step has a backup and a rollback timer, as on the other nodes. If they are restored, this node is restored too. */
export const removalStep = (config: ClusterConfig, name: string, seen?: ObservedNode): Step => ({
  id: `${name}/leave`,
  node: name,
  wave: 'stop',
  title: `stop the cluster on ${name} for good`,
  action: {
    kind: 'run',
    commands: [
      ...(hasDatabaseOn(seen) ? [withTimeout(script(leaveDatabase, 'hand-over'), 600_000)] : []),
      withTimeout(command('systemctl', 'stop', 'pacemaker.service'), 180_000),
      withTimeout(command('systemctl', 'stop', 'corosync.service'), 60_000),
      script(forgetCluster, corosyncConfFile, authkeyPath, qdeviceUnit, sbdUnit),
    ],
  },
  backupTargets: [
    ...[corosyncConfFile, `${corosyncConfFile}.left`, authkeyPath].map(path),
    ...['corosync.service', qdeviceUnit, sbdUnit, 'pacemaker.service'].map(unit),
  ],
  risk: 'cluster',
  serviceImpact: { of: { node: name }, effect: 'stops', says: 'it leaves the cluster' },
  origin: config.place,
});

/** Removes relais's objects. The server has stopped with the cluster, so it needs no reload. */
const cleanUpRemovedNode = (config: ClusterConfig, name: string, seen: ObservedNode): readonly Change[] =>
  seen.applied?.cluster !== config.cluster
    ? []
    : [
        ...(hasDatabaseOn(seen) ? [endDatabase(config, name)] : []),
        ...goneChanges(name, new Map(), seen, nothingStays, config.place),
      ];

/**
 * Only now, because a node that comes in its place has got all data by then. Left running, it would continue receiving every entry, and could be the only
 * node that may take over.
 */
const endDatabase = (config: ClusterConfig, name: string): Change => ({
  difference: {
    ...{ node: name, change: 'remove', title: 'the copy of the database, which receives no more entries' },
    detail: ['the data up to now stay there: in /var/lib/mysql or /var/lib/postgresql'],
    origin: config.place,
  },
  steps: [
    {
      ...{
        id: `${name}/database`,
        node: name,
        wave: 'clean-up',
        title: 'stop the database for good, and keep its data',
      },
      action: { kind: 'run', commands: [withTimeout(script(leaveDatabase, 'end'), 600_000)] },
      backupTargets: [
        'relais-database.service',
        ...enginesOf(config)
          .slice(1)
          .map(({ watchUnit }) => watchUnit),
        ...['patroni.service', 'mariadb.service'],
      ].map(unit),
      origin: config.place,
    },
  ],
});

/**
 * Removes the record of relais on a node that leaves the cluster. Its keys have no backup for a rollback, because that would be a working key. A node that
 * joins again gets them from the others.
 */
const forgetRecord = (config: ClusterConfig, name: string): Step => ({
  id: `${name}/forget`,
  node: name,
  wave: 'remember',
  title: 'delete the record of the last apply, and the cluster’s keys',
  action: {
    kind: 'run',
    commands: [
      ...standaloneParts.flatMap(({ onRemoved }) => onRemoved?.(config) ?? []),
      ...inventoryOf(config).secrets.map((each) => script('rm -rf -- "$1"', each.path)),
      script('rm -f -- "$1" && { [ ! -d "$2" ] || : >"$2/$3"; }', appliedFile, historyFolder, leftMark),
    ],
  },
  backupTargets: [path(appliedFile)],
  origin: config.place,
});
