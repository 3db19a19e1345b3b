/** The steps that give all nodes the same PostgreSQL data, whatever is there already: each apply goes on from where the last one ended. */
import { type Command, command, script, withTimeout } from '../../../command/command.ts';
import { programUnit } from '../../../config/backends.ts';
import type { ClusterConfig, ServiceConfig } from '../../../config/cluster-config.ts';
import type { Change } from '../../../plan/element-kind.ts';
import type { BackupTarget, ServiceImpact } from '../../../plan/step.ts';
import { whileVisitorsWait } from '../../address/hold-visitors.ts';
import { databaseOf, type Named, programOf } from '../names.ts';
import { rejoinEarly } from '../rejoin.ts';
import { chooseFirst, type Incomplete } from './choose-first.ts';
import { patroniUnit, storeFolder, storeUnit } from './configuration.ts';
import { keyChanges } from './keys.ts';
import type { Machine, ServerSeen } from './machine-seen.ts';

/** @param machines nodes in the file's order, then the arbiter. */
export const memberChanges = (
  config: Pick<ClusterConfig, 'cluster' | 'nodes' | 'arbiter' | 'services' | 'backends'>,
  machines: readonly Machine[],
  incomplete: Incomplete,
): readonly Change[] => {
  const nodes = machines.filter(({ element }) => element.part === 'data');
  const store = machines.find(({ element }) => element.part === 'vote');
  const first = chooseFirst(nodes, incomplete);
  const leaders = nodes.filter(({ seen }) => seen.isRunning);
  const source = first ?? leaders[0];
  const others = nodes.filter((node) => node !== first);
  const hasPrimary = leaders.some(({ seen }) => seen.servers.some(({ isMember, isPrimary }) => isMember && isPrimary));
  const stopped = others.filter(({ seen }) => !seen.isRunning);
  const joins = stopped.map((node) => joinChange(node, source?.element.node));
  const ofMembers = [
    ...keyChanges(config, machines),
    ...(store === undefined ? [] : storeChange(store, first !== undefined || hasPrimary ? 'allowed' : 'refused')),
    ...(first === undefined ? [] : [beginChange(first, nodes)]),
    // Those that run come first, because they have to let in a node with a new address.
    ...others.filter((node) => node.seen.isRunning && !isCurrent(node)).map(settleChange),
    ...joins,
  ];
  const wereMembers = stopped.every(({ seen }) => seen.servers.some(({ isMember }) => isMember));
  return [
    ...(hasPrimary && wereMembers && joins.length === ofMembers.length ? rejoinEarly(joins) : ofMembers),
    ...config.services.flatMap((service) =>
      nodes.flatMap((node) => namedChange(service, programUnit(service, config.backends), node)),
    ),
  ];
};

const isCurrent = ({ element, seen }: Machine): boolean =>
  seen.started === element.configuration && seen.isEnabled && seen.lacks.length === 0;

/** A new store is allowed once, by a file that its unit looks for. */
const startText = `set -e
unit=$1 folder=$2
[ "$3" != allowed ] || { install -d -o etcd -g etcd -m 700 "\${folder%/*}" "$folder"; [ -d "$folder/store/member" ] || : >"$folder/new"; }
systemctl daemon-reload
systemctl --quiet enable "$unit"
systemctl restart "$unit"
systemctl is-active --quiet "$unit" || { journalctl --quiet --unit="$unit" --output=cat --lines=8 >&2; exit 1; }`;

export const startStore = (cluster: Pick<ClusterConfig, 'cluster'>, empty: 'allowed' | 'refused'): Command =>
  withTimeout(script(startText, storeUnit(cluster), storeFolder(cluster), empty), 90_000);

/**
 * An empty store knows nothing of who has all rows, and a standby that lacks some would be promoted: so a new one begins only with the first node, or
 * while a node accepts writes, which fills it.
 */
const storeChange = (store: Machine, empty: 'allowed' | 'refused'): readonly Change[] => {
  const { element, seen } = store;
  if ((seen.isRunning && isCurrent(store)) || (!seen.hasStore && empty === 'refused')) return [];
  const { node, origin, suffix = '' } = element;
  return [
    {
      difference: {
        ...{ node, change: seen.hasStore ? 'change' : 'add', origin },
        title: seen.hasStore
          ? 'the vote on the database runs as the file has it'
          : 'a vote on the database, without data',
      },
      steps: [
        {
          ...{
            id: `${node}/database${suffix}`,
            node,
            wave: 'database',
            title: "start the arbiter's vote on the database",
            origin,
          },
          action: {
            kind: 'run',
            commands: [startStore(element, empty)],
          },
        },
      ],
    },
  ];
};

/** A copy of a large database takes hours; the program gives up by itself where nothing moves. */
const longestMs = 24 * 3_600_000;

const run = (named: Named, verb: 'begin' | 'begin-restart' | 'join' | 'settle'): Command =>
  withTimeout(command(programOf(named), verb), longestMs);

/** PostgreSQL keeps running, unless a setting needs its restart. */
export const restartPatroni = (named: Named): Command => run(named, 'settle');

interface Act {
  readonly commands: readonly Command[];
  readonly change: 'add' | 'change';
  readonly says: string;
  readonly title: string;
  readonly serviceImpact?: ServiceImpact;
  readonly backupTargets?: readonly BackupTarget[];
}

const changeOf = (
  { element }: Machine,
  { commands, change, says, title, serviceImpact, backupTargets = [] }: Act,
): Change => {
  const { node, origin, suffix = '' } = element;
  return {
    difference: { node, change, title: says, origin },
    steps: [
      {
        ...{ id: `${node}/database${suffix}`, node, wave: 'database', title, origin },
        action: { kind: 'run', commands },
        backupTargets: [{ kind: 'unit', unit: patroniUnit }, ...backupTargets],
        ...(serviceImpact === undefined ? {} : { serviceImpact }),
      },
    ],
  };
};

export const uses = (named: Named): string => `${programOf(named)} uses`;

const beginChange = (first: Machine, nodes: readonly Machine[]): Change => {
  const others = nodes.filter((node) => node !== first).map(({ element }) => element.node);
  const owned = first.seen.servers.filter(({ databases }) => databases > 0);
  const isUsed = owned.some(({ isRunning }) => isRunning);
  const has = owned[0] === undefined ? 'an empty database' : `${describeServer(owned[0])}, which it has already`;
  const { element } = first;
  const restart = run(element, 'begin-restart');
  return changeOf(first, {
    commands: [run(element, 'begin'), isUsed ? whileVisitorsWait(['80', '443'], restart, uses(element)) : restart],
    change: owned.length === 0 ? 'add' : 'change',
    says: `PostgreSQL: ${has}; the same on ${others.join(', ')} from now on`,
    title: owned.length === 0 ? 'start PostgreSQL' : 'let Patroni look after PostgreSQL',
    backupTargets: owned.flatMap(debiansOwn),
    ...(isUsed
      ? {
          serviceImpact: {
            of: 'cluster',
            effect: 'interrupted',
            says: 'PostgreSQL restarts once, and visitors wait for it (about 4 s)',
          },
        }
      : {}),
  });
};

/** With these a rollback gives the server back to Debian, which starts it again. */
const debiansOwn = ({ version, name }: ServerSeen): readonly BackupTarget[] => [
  ...['start.conf', 'postgresql.conf', 'pg_hba.conf', 'pg_ident.conf'].map(
    (file): BackupTarget => ({
      kind: 'path',
      path: `/etc/postgresql/${version}/${name}/${file}`,
    }),
  ),
  { kind: 'unit', unit: `postgresql@${version}-${name}.service` },
];

const joinChange = (node: Machine, source: string | undefined): Change => {
  const from = source ?? 'the other nodes';
  return changeOf(node, {
    commands: [run(node.element, 'join')],
    change: 'add',
    says: `PostgreSQL: a copy of what ${from} has`,
    title: `start PostgreSQL, and wait until it has all data of ${from}`,
  });
};

const settleChange = (node: Machine): Change =>
  changeOf(node, {
    commands: [restartPatroni(node.element)],
    change: 'change',
    says:
      node.seen.lacks.length === 0
        ? 'PostgreSQL runs with other settings'
        : `PostgreSQL needs here: ${node.seen.lacks.join(', ')}`,
    title: 'have Patroni read its settings again',
    serviceImpact: {
      ...{ of: { node: node.element.node }, effect: 'interrupted' },
      says: 'PostgreSQL starts again if a setting needs it, in about 3 s',
    },
  });

/** The program's own user logs in on its node without a password. Web servers and php-fpm run as www-data in Debian. */
const makeNamed = `program=$1 unit=$2; shift 2
user=www-data
[ -z "$unit" ] || user=$(systemctl show --property=User --value "$unit")
exec "$program" make "\${user:-root}" "$@"`;

/** On every node: the one that accepts writes makes them, and all remember it. */
const namedChange = (
  { name: service, databases }: ServiceConfig,
  unit: string | undefined,
  { element, seen }: Machine,
): readonly Change[] => {
  const database = databaseOf({ databases }, 'postgresql');
  const names = (database?.names ?? []).filter((name) => !seen.made.includes(name) && !database?.owned?.includes(name));
  if (names.length === 0) return [];
  const { node, suffix = '' } = element;
  const origin = database?.place ?? element.origin;
  const title = `the ${names.length === 1 ? 'database' : 'databases'} ${names.join(', ')} for ${service}`;
  const make = withTimeout(script(makeNamed, programOf(element), unit ?? '', ...names), 120_000);
  return [
    {
      difference: { node, change: 'add', title, origin },
      steps: [
        {
          ...{ id: `${node}/databases${suffix} of ${service}`, node, wave: 'start', title: `make ${title}`, origin },
          action: { kind: 'run', commands: [make] },
        },
      ],
    },
  ];
};

/** "version 17 with 2 databases (93 MB)" */
export const describeServer = ({ version, databases, bytes }: ServerSeen): string => {
  const size = bytes < 2 ** 30 ? `${Math.ceil(bytes / 2 ** 20)} MB` : `${(bytes / 2 ** 30).toFixed(1)} GB`;
  return `version ${version} with ${databases} ${databases === 1 ? 'database' : 'databases'} (${size})`;
};
