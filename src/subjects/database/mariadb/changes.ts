/** The steps that make MariaDB one group over all nodes, whatever is there already: each apply goes on from where the last one ended. */

import { type Command, command, script, withTimeout } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import { runPaths } from '../../../command/run-paths.ts';
import { arbiterHost, type ClusterConfig } from '../../../config/cluster-config.ts';
import type { Change } from '../../../plan/element-kind.ts';
import type { ServiceImpact, Step } from '../../../plan/step.ts';
import { whileVisitorsWait } from '../../address/hold-visitors.ts';
import type { DatabaseElement } from '../database-element.ts';
import { keysFolderOf, type Named, programOf } from '../names.ts';
import { rejoinEarly } from '../rejoin.ts';
import { count, list } from './checks/names.ts';
import { chooseFirst, type GroupState, isMember, ownersOf, writtenApart } from './choose-first.ts';
import { voteUnit } from './configuration.ts';
import { describeData } from './describe-data.ts';
import type { MachineSeen } from './machine-seen.ts';
import { tablesProgram } from './tables/program.ts';

export interface Machine {
  readonly element: DatabaseElement;
  readonly seen: MachineSeen;
}

/** @param machines nodes in the file's order, then the arbiter. @param state whether a node of the file can't be reached */
export const groupChanges = (machines: readonly Machine[], state: GroupState): readonly Change[] => {
  const nodes = machines.filter(({ element }) => element.part === 'data');
  // A check refuses that, and names the way out.
  const owners = nodes.some(({ seen }) => isMember(seen)) ? [] : ownersOf(nodes);
  if (owners.length > 1 || owners.some((copies) => writtenApart(copies).length > 0)) return [];
  const keys = keysChange(machines);
  const first = chooseFirst(nodes, state);
  const source = nodes.find((node) => node === first || isMember(node.seen));
  const changes = [
    ...(keys === undefined ? [] : [keys]),
    ...(first === undefined ? [] : [...convertChanges(first), beginChange(first, nodes)]),
    ...machines
      .filter(({ element, seen }) => element.part === 'vote' && !isCurrent(element, seen))
      .map((arbiter) => voteChange(arbiter, nodes)),
    ...convertTogether(nodes, state),
    // The address moves once where the node that holds it is the last.
    ...nodes
      .toSorted((one, other) => Number(one.seen.isServing) - Number(other.seen.isServing))
      .flatMap((node) => {
        if (node === first) return [];
        if (!isMember(node.seen)) return [joinChange(node, source)];
        return isCurrent(node.element, node.seen) ? [] : [restartChange(node)];
      }),
    ...nodes.filter(({ seen }) => seen.state === 'ready' && isMember(seen) && seen.lacksTimeZones).map(timeZonesChange),
  ];
  const stopped = nodes.filter(({ seen }) => !isMember(seen));
  const wereMembers = stopped.every(({ seen }) => !seen.hasRunAlone && seen.history === source?.seen.history);
  return first === undefined && wereMembers && stopped.length === changes.length ? rejoinEarly(changes) : changes;
};

const isCurrent = ({ configuration }: DatabaseElement, { started, isEnabled }: MachineSeen): boolean =>
  started.configuration === configuration && isEnabled;

export const makeKeys = programText(import.meta.url, './make-keys.sh');

export const keyFiles = ['node.key', 'node.pem'] as const;

/** MariaDB runs as its own user, and garbd as one that systemd makes up: the keys are copied for that. */
const letRead = `chgrp mysql "$1" "$1/node.key" "$1/node.pem" && chmod 640 "$1/node.key" "$1/node.pem" && chmod 750 "$1" && chmod o+x "\${1%/*}" /etc/relais`;

/** All machines get the keys of the first that has any, a member of the group before all others. */
const keysChange = (machines: readonly Machine[]): Change | undefined => {
  const holder =
    machines.find(({ seen }) => seen.keys !== '' && isMember(seen)) ?? machines.find(({ seen }) => seen.keys !== '');
  const source = holder ?? machines[0];
  if (source === undefined) return undefined;
  const lacking = machines.filter(({ seen }) => holder === undefined || seen.keys !== holder.seen.keys);
  const unreadable = machines.filter(
    ({ element, seen }) => element.part === 'data' && (lacking.some((each) => each.seen === seen) || !seen.isReadable),
  );
  if (lacking.length === 0 && unreadable.length === 0) return undefined;
  const { node, origin, suffix = '' } = source.element;
  const folder = keysFolderOf(source.element);
  const title = 'the key by which the members of the database know each other';
  return {
    difference: { node: 'cluster', change: holder === undefined ? 'add' : 'change', title, origin },
    steps: [
      {
        id: `${node}/database${suffix} keys`,
        node,
        wave: 'shared',
        title: holder === undefined ? `make ${title}` : `hand on ${title}`,
        action: {
          kind: 'share',
          make: holder === undefined ? script(makeKeys, folder) : undefined,
          folder,
          files: keyFiles,
          to: lacking.filter((each) => each !== source).map(({ element }) => element.node),
        },
        origin,
      },
      ...unreadable.map(
        ({ element }): Step => ({
          id: `${element.node}/database${suffix} keys readable`,
          node: element.node,
          wave: 'certificates',
          title: 'let MariaDB read that key',
          action: { kind: 'run', commands: [script(letRead, folder)] },
          origin,
        }),
      ),
    ],
  };
};

/** A copy of a large database takes hours; the program gives up by itself where nothing moves. */
const longestMs = 24 * 3_600_000;

const run = (named: Named, verb: 'begin' | 'convert' | 'join' | 'restart', ...words: readonly string[]): Command =>
  withTimeout(command(programOf(named), verb, ...words), longestMs);

export const restartServer = (named: Named): Command => run(named, 'restart');

/** Engine.uses. A connection that rests for longer belongs to a program that keeps it. It logs in as node/log-in.pl does. */
export const uses = `for log_in in 'setpriv --reuid=mysql --regid=mysql --clear-groups mariadb --no-defaults --user=mysql' 'mariadb --no-defaults'; do
  timeout 3 $log_in -NBe "SELECT ID FROM information_schema.PROCESSLIST
  WHERE USER NOT IN ('system user', 'event_scheduler', 'root', 'mysql') AND (COMMAND <> 'Sleep' OR TIME_MS < 2000)" 2>/dev/null && break
done`;

const enable = command('systemctl', '--quiet', 'enable', 'mariadb.service');

interface Act {
  /** Ends the id of a step that is not the node's main one. */
  readonly part?: string;
  readonly change: 'add' | 'change';
  readonly says: string;
  readonly title: string;
  readonly commands: readonly Command[];
  readonly serviceImpact?: ServiceImpact;
}

const changeOf = ({ element }: Machine, { part, change, says, title, commands, ...effects }: Act): Change => {
  const { node, origin, suffix = '' } = element;
  return {
    difference: { node, change, title: says, origin },
    steps: [
      {
        id: `${node}/database${suffix}${part === undefined ? '' : ` ${part}`}`,
        node,
        wave: 'database',
        title,
        action: { kind: 'run', commands },
        // Nothing on an arbiter is rolled back, and neither are tables.
        ...(node === arbiterHost || part !== undefined
          ? {}
          : { backupTargets: [{ kind: 'unit', unit: 'mariadb.service' }] }),
        ...effects,
        origin,
      },
    ],
  };
};

const loadTimeZones = withTimeout(script(programText(import.meta.url, './time-zones.sh')), 600_000);

const timeZonesChange = (node: Machine): Change =>
  changeOf(node, {
    part: 'time zones',
    change: 'add',
    says: 'MariaDB: the names of time zones',
    title: 'load the time zones into MariaDB',
    commands: [loadTimeZones],
  });

/** While the server is still alone, there is only one version of each row. */
const convertChanges = (first: Machine): readonly Change[] => {
  const { unsafeTables: files = [], isRunning, started } = first.seen;
  if (files.length === 0 || !isRunning || started.configuration !== '') return [];
  const names = files.map(tableName);
  return [
    changeOf(first, {
      part: 'tables',
      change: 'change',
      says: `MariaDB: InnoDB for ${list(names)}, after a backup`,
      title: `convert ${count(files.length, 'table')} to InnoDB`,
      commands: [withTimeout(command(tablesProgram, 'convert-alone', ...files), longestMs)],
      serviceImpact: {
        of: 'cluster',
        effect: 'interrupted',
        says: `visitors wait while MariaDB converts ${list(names)} to InnoDB`,
      },
    }),
  ];
};

const tableName = (file: string): string =>
  file.replace('/', '.').replace(/@([\da-f]{4})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));

/**
 * The nodes convert tables by themselves, as soon as they have the program for it. So tables are a difference only before a restart, which needs them
 * converted: otherwise an installer that runs during an apply would make it fail.
 */
const convertTogether = (nodes: readonly Machine[], { isIncomplete }: GroupState): readonly Change[] => {
  const names = [...new Set(nodes.flatMap(({ seen }) => seen.unsafeTables ?? []))].map(tableName);
  const node = nodes.find(({ seen }) => seen.isServing) ?? nodes[0];
  const isWhole = !isIncomplete && nodes.every(({ seen }) => isMember(seen));
  if (node === undefined || names.length === 0 || !isWhole) return [];
  if (nodes.every(({ element, seen }) => isCurrent(element, seen))) return [];
  return [
    changeOf(node, {
      part: 'tables',
      change: 'change',
      says: `MariaDB: InnoDB for ${list(names)}, after a backup`,
      title: `convert ${count(names.length, 'table')} to InnoDB`,
      commands: [run(node.element, 'convert')],
      serviceImpact: {
        of: 'cluster',
        effect: 'unnoticed',
        says: `statements that use ${list(names)} wait while MariaDB converts that table to InnoDB`,
      },
    }),
  ];
};

const beginChange = (first: Machine, nodes: readonly Machine[]): Change => {
  const { databases, isRunning } = first.seen;
  const isInUse = isRunning && databases.length > 0;
  const others = nodes.filter((node) => node !== first).map(({ element }) => element.node);
  const has = databases.length === 0 ? 'an empty database' : `${describeData(first.seen)}, which it has already`;
  const begin = run(first.element, 'begin');
  return changeOf(first, {
    change: databases.length === 0 ? 'add' : 'change',
    says: `MariaDB: ${has}; the same on ${others.join(', ')} from now on`,
    title: databases.length === 0 ? 'start MariaDB' : 'start MariaDB again as the first node with these data',
    commands: [enable, isInUse ? whileVisitorsWait(['80', '443'], begin, uses) : begin, loadTimeZones],
    ...(isInUse
      ? {
          serviceImpact: {
            of: 'cluster',
            effect: 'interrupted',
            says: 'MariaDB restarts once, and visitors wait for it (about 5 s)',
          },
        }
      : {}),
  });
};

const joinChange = (node: Machine, source: Machine | undefined): Change => {
  const from = source?.element.node ?? 'the other nodes';
  const { databases, history, hasRunAlone } = node.seen;
  const hasOwn = databases.length > 0 && (hasRunAlone || history !== source?.seen.history);
  // The program refuses to replace databases of any other history than these: nobody was told of them.
  const known = [...new Set([source?.seen.history ?? '', history])].filter((each) => each !== '');
  return changeOf(node, {
    change: 'add',
    says: `MariaDB: a copy of what ${from} has${hasOwn ? `; ${describeData(node.seen)}, which it has now, ${databases.length === 1 ? 'is' : 'are'} kept next to it` : ''}`,
    title: `start MariaDB, and wait until it has all data of ${from}`,
    commands: [enable, run(node.element, 'join', ...known), loadTimeZones],
  });
};

const restartChange = (node: Machine): Change =>
  changeOf(node, {
    change: 'change',
    says: 'MariaDB runs with other settings',
    title: 'start MariaDB again, while visitors are on the other node',
    commands: [enable, restartServer(node.element)],
    serviceImpact: { of: { node: node.element.node }, effect: 'unnoticed', says: 'MariaDB starts again' },
  });

/** A node that stops before the vote counts again would take the majority along. While the nodes wait for a lost one, it can't count. */
const startVote = `systemctl --quiet enable "$1" && systemctl restart "$1" || exit
turn=0
until [ -e "$2" ] || [ $turn = "$3" ]; do turn=$((turn + 1)); sleep 0.5; done`;

/** @param turns how many half seconds it waits until the vote counts */
export const restartVote = (of: Pick<ClusterConfig, 'cluster'>, turns: number): Command =>
  withTimeout(script(startVote, voteUnit(of), `${runPaths.garbd}-${of.cluster}/member`, String(turns)), 60_000);

const voteChange = (arbiter: Machine, nodes: readonly Machine[]): Change => {
  const turns = nodes.some(({ seen }) => seen.state === 'waiting') ? 0 : 60;
  return changeOf(arbiter, {
    change: arbiter.seen.isRunning ? 'change' : 'add',
    says: 'a vote on the database, without data',
    title: "start the arbiter's vote on the database",
    commands: [restartVote(arbiter.element, turns)],
    ...(arbiter.seen.isRunning
      ? {
          serviceImpact: {
            of: 'cluster',
            effect: 'unnoticed',
            says: 'writes may wait for 3 s while its vote starts again',
          },
        }
      : {}),
  });
};
