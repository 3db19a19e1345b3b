/** Findings of `relais status` about PostgreSQL: which node accepts writes, and whether another one could take over without losing any. */

import { type ServerReport, serverReportSchema } from '../../../contracts/postgresql.ts';
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { Find } from '../../../work/status/judged.ts';
import { wentBack } from '../database-status.ts';
import { databasesOn, findSilentNode } from '../judge-database.ts';
import { causeFindings } from './cause-findings.ts';
import { addedByApply, readNeeds, remedyFor } from './check-needs.ts';
import { patroniUnit, serviceOf } from './configuration.ts';
import { leaderTrouble, timeOf } from './leader-findings.ts';
import { judgeUnlogged } from './unlogged-tables.ts';

interface Nodes {
  readonly names: readonly string[];
  /** Reports of those that answered. */
  readonly seen: ReadonlyMap<string, ServerReport>;
  /** Names of nodes that were not reached. */
  readonly away?: readonly string[];
  /** A node that answered, but not about its database. */
  readonly silent?: string | undefined;
  readonly place: Place;
  /** Milliseconds since 1970. */
  readonly now: number;
}

export const postgresqlFindings: Find = ({ config, answers }) => {
  const service = serviceOf(config);
  if (service === undefined) return [];
  const seen = new Map(
    databasesOn({ answers }, 'postgresql').flatMap((report) => {
      const { data } = serverReportSchema.safeParse(report);
      return data === undefined ? [] : [[report.node, data] as const];
    }),
  );
  const [names, silent] = [config.nodes.map(({ name }) => name), findSilentNode({ config, answers }, 'postgresql')];
  const away = names.filter((node) => answers.get(node)?.kind !== 'reached');
  return judgePostgresql({ names, seen, away, silent, place: service.place, now: Date.now() });
};

export const judgePostgresql = (nodes: Nodes): readonly Diagnostic[] => [
  ...[...nodes.seen].flatMap(([node, report]) => causeFindings(node, report, nodes.place)),
  ...judgeRoles(nodes),
];

const judgeRoles = (nodes: Nodes): readonly Diagnostic[] => {
  const { names, seen, place } = nodes;
  if (seen.size === 0) return [];
  const leader = names.find((node) => ['ready', 'promoting', 'full'].includes(seen.get(node)?.state ?? ''));
  // A standby follows somebody: a node that did not answer in time.
  const isLedByAnother = names.some((node) => !seen.has(node)) && [...seen.values()].some(isFollowing);
  if (leader === undefined) {
    if (isLedByAnother || nodes.silent !== undefined) return [];
    return [...seen.values()].some(({ complete }) => complete?.includes(nobody))
      ? withoutCompleteNode(place)
      : [withoutLeader(nodes)];
  }
  const isArbiterAway = ['away', 'stopped'].includes(seen.get(leader)?.arbiter ?? '');
  // Without the arbiter a standby does not know that somebody leads. It gets every write all the same.
  const isUninformed = (node: string): boolean => isArbiterAway && seen.get(node)?.state === 'waiting';
  return [
    ...[seen.get(leader)].flatMap((report) => (report === undefined ? [] : leaderTrouble(leader, report, nodes))),
    ...names.flatMap((node) => (node === leader || isUninformed(node) ? [] : standbyTrouble(node, leader, nodes))),
    ...names.flatMap((node) => (node === leader ? [] : couldNotServe(node, leader, nodes))),
    ...names.flatMap((node) => (node === leader ? [] : onlyReads(node, leader, nodes))),
    ...names.flatMap((node) => closedTo(node, nodes)),
    ...judgeUnlogged('status/database-unlogged-tables', seen.get(leader)?.needs ?? [], { node: leader, place }),
    ...(isArbiterAway ? [arbiterAway(place)] : []),
    ...([...seen.values()].some(({ paused }) => paused) ? [isPaused(place)] : []),
  ];
};

/** The address follows a move of the database within seconds. */
const followsWithinMs = 20_000;

const onlyReads = (node: string, leader: string, { seen, place, now }: Nodes): readonly Diagnostic[] => {
  const [own, leading] = [seen.get(node), seen.get(leader)];
  if (own?.serving !== true || leading?.serving !== false || now - (leading.since ?? now) * 1000 < followsWithinMs)
    return [];
  return [
    fault('status/database-no-writes', {
      ...{ host: node, place },
      message: `Visitors can't enter anything: they come to ${node}, and PostgreSQL accepts writes on ${leader}.`,
      remedy: `Wait 15 seconds: the database follows the address. If it does not, move it: relais standby ${leader}\nAfterwards: relais resume ${leader}`,
    }),
  ];
};

const isFollowing = ({ state }: ServerReport): boolean => state === 'standby' || state === 'behind';

const withoutLeader = ({ names, seen, place }: Nodes): Diagnostic => {
  const reports = [...seen.values()];
  const complete = reports.flatMap((report) => report.complete ?? []);
  const waiting = names.find((node) => seen.get(node)?.state === 'waiting');
  const missing = [...new Set(complete)].filter((node) => !seen.has(node) || seen.get(node)?.state === 'stopped');
  if (reports.every(({ arbiter }) => arbiter !== 'reached')) {
    const isThere = reports.some(({ arbiter }) => arbiter !== 'away');
    return fault('status/database-no-writes', {
      place,
      message: `PostgreSQL accepts writes on no node: the arbiter, which knows the node with the newest data, ${isThere ? 'has lost that note' : 'does not answer'}.`,
      remedy: isThere
        ? 'Start all nodes, then: relais recover'
        : 'Start the arbiter. If it or its disk is lost for good: relais apply with a new one, then relais recover',
    });
  }
  if (waiting !== undefined && missing.length > 0 && !complete.includes(waiting)) {
    const since = seen.get(waiting)?.replayed;
    return fault('status/database-no-writes', {
      place,
      message: `PostgreSQL accepts writes on no node: ${missing.join(' and ')} has the newest data, and is lost. ${waiting} lacks what was written${since == null ? ' since' : ` after ${timeOf(since)}`}.`,
      remedy: `Start ${missing.join(' or ')}. If that machine is gone for good: relais recover`,
    });
  }
  return fault('status/database-no-writes', {
    place,
    message: `PostgreSQL accepts writes on no node (${[...seen].map(([node, { state }]) => `${node}: ${state}`).join(', ')}).`,
    remedy: `Wait some seconds. If it stays so, see why on each node: journalctl -u ${patroniUnit} -n 20`,
  });
};

/** NOBODY in generation.py. */
const nobody = '(nobody)';

const withoutCompleteNode = (place: Place): readonly Diagnostic[] => [
  fault('status/database-no-writes', {
    place,
    message: 'PostgreSQL accepts writes on no node: none has every acknowledged row.',
    remedy: 'Start all nodes. To continue with the newest data that they have: relais recover',
  }),
  warning(wentBack, {
    place,
    message:
      'The only node with the newest rows of PostgreSQL went back to an older state of its disk, as by a snapshot.',
    remedy:
      'If you still have its newer disk, boot from that. Otherwise, only a backup can have those rows: relais backup list',
  }),
];

const standbyTrouble = (node: string, leader: string, { seen, away, silent, place }: Nodes): readonly Diagnostic[] => {
  const report = seen.get(node);
  if (report?.state === 'standby') return [];
  const risk = `If ${leader} fails now, the database stops until ${leader} is back.`;
  if (report === undefined && (node === silent || away?.includes(node))) {
    return [
      warning('status/database-stopped', {
        ...{ host: node, place },
        message: `${node} gives no answer about PostgreSQL. If ${leader} fails now, the database may stop until ${leader} is back.`,
        remedy: `Start ${node}, if it is off; it catches up automatically.`,
      }),
    ];
  }
  if (report?.state === 'copying') {
    return [
      warning('status/database-copying', {
        ...{ host: node, place },
        message: `${node} gets a full copy of the database. ${risk}`,
        remedy: 'Wait until it is complete: relais status --watch',
      }),
    ];
  }
  const since = report?.since === undefined ? '' : ` since ${timeOf(report.since * 1000)}`;
  if (report?.blocked !== undefined) {
    return [
      warning('status/database-copying', {
        ...{ host: node, place },
        message: `PostgreSQL on ${node} lacks writes${since}, and ${leader} no longer has the log of that time. It needs a new copy of the database, but ${report.blocked}. ${risk}`,
        remedy: `Put that right; the copy begins within a minute. df -h shows the disks of ${node}.`,
      }),
    ];
  }
  if (report?.refuses !== undefined && report.refuses !== '') {
    return [
      warning('status/database-stopped', {
        ...{ host: node, place, detail: report.refuses },
        message: `PostgreSQL does not start on ${node}${since}. ${risk}`,
        remedy: `Put right what it names. All of its messages, on ${node}: journalctl -u ${patroniUnit} -n 50`,
      }),
    ];
  }
  const isDown = report === undefined || report.state === 'stopped' || report.state === 'silent';
  return [
    warning(isDown ? 'status/database-stopped' : 'status/database-copying', {
      ...{ host: node, place },
      message: isDown
        ? `PostgreSQL does not run on ${node}${since}. ${risk}`
        : `PostgreSQL on ${node} lacks writes${since}. ${risk}`,
      remedy: isDown
        ? `Start ${node}, if it is off; it catches up automatically. If it runs: relais apply`
        : `Wait: it gets them automatically, by a new copy if it was off for long. If this stays for 5 minutes, see why on ${node}: journalctl -u ${patroniUnit} -n 20`,
    }),
  ];
};

/** A copy with every row is of no use on a machine that lacks its locale, or an extension. */
const couldNotServe = (node: string, leader: string, { seen, place }: Nodes): readonly Diagnostic[] => {
  const lacks = readNeeds(seen.get(node)?.lacks ?? []).filter(({ kind }) => kind !== 'listen');
  if (lacks.length === 0) return [];
  const needs = readNeeds(seen.get(leader)?.needs ?? []);
  const others = lacks
    .filter(({ kind }) => !addedByApply.has(kind))
    .map((need) => needs.find(({ kind, name }) => kind === need.kind && name === need.name) ?? need);
  const names = lacks.map(({ kind, name }) => `${kind} ${visible(name)}`).join(', ');
  return [
    warning('status/database-needs', {
      ...{ host: node, place },
      message: `${node} could not serve all databases: it lacks ${names}. If ${leader} fails now, programs that need this get errors.`,
      remedy: [
        ...(others.length === 0 ? [] : [remedyFor(others, node, leader)]),
        ...(others.length === lacks.length ? [] : ['Let relais install the rest: relais apply']),
      ].join('\n'),
    }),
  ];
};

/** The admin added a line to pg_hba.conf after the last apply. */
const closedTo = (node: string, { seen, place }: Nodes): readonly Diagnostic[] =>
  (seen.get(node)?.lacks ?? []).some((line) => line.startsWith('listen '))
    ? [
        warning('status/database-needs', {
          ...{ host: node, place },
          message: `pg_hba.conf has another line for other machines than at the last apply, and PostgreSQL on ${node} does not listen accordingly.`,
          remedy: 'Have it listen, by a restart of some seconds: relais apply',
        }),
      ]
    : [];

const arbiterAway = (place: Place): Diagnostic =>
  warning('status/database-vote-missing', {
    place,
    message:
      'The arbiter does not answer PostgreSQL: writes go on as long as both nodes see each other, and no node can take over.',
    remedy: 'Start the arbiter. If it was replaced or has lost its data: relais apply',
  });

const isPaused = (place: Place): Diagnostic =>
  warning('status/database-paused', {
    place,
    message: 'Patroni is paused: no node takes over the database.',
    remedy: 'End maintenance mode: relais maintenance off',
  });
