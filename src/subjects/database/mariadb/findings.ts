/** Findings of `relais status` about MariaDB's group, each with the way out. */
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { Find } from '../../../work/status/judged.ts';
import { databasesOn, findSilentNode, type SeenOnNode } from '../judge-database.ts';
import { databaseOf, programOf } from '../names.ts';
import { causeFindings } from './cause-findings.ts';
import { named, voteUnit } from './configuration.ts';
import { notArriving, refusal } from './refusals.ts';
import { tableFindings } from './tables/findings.ts';

export const mariadbFindings: Find = ({ config, answers }, { arbiter }) => {
  const place = config.services.flatMap((service) => databaseOf(service, 'mariadb') ?? [])[0]?.place;
  if (place === undefined) return [];
  const seen = databasesOn({ answers }, 'mariadb');
  const ofGroup = judgeGroup(seen, {
    place,
    away: [...answers].flatMap(([node, { kind }]) => (kind === 'reached' ? [] : [node])),
    silent: findSilentNode({ config, answers }, 'mariadb'),
    arbiter: config.arbiter?.address,
    isArbiterLost: arbiter?.nodes.some(({ state }) => state === 'votes') === false,
    voteUnit: voteUnit(config),
  });
  return [...ofGroup, ...tableFindings(seen, place, programOf(named(config)))];
};

interface Group {
  readonly place: Place;
  /** Names of nodes that did not answer. */
  readonly away: readonly string[];
  /** A node that answered, but not about its database. */
  readonly silent?: string | undefined;
  /** Its address; absent where three nodes need none. */
  readonly arbiter: string | undefined;
  /** It has no vote in the cluster either, so the nodes that are left can't be told to go on alone. */
  readonly isArbiterLost: boolean;
  readonly voteUnit: string;
}

/** @param seen of the nodes that answered, in the file's order */
export const judgeGroup = (seen: readonly SeenOnNode[], group: Group): readonly Diagnostic[] => {
  const causes = causeFindings(seen, group.place);
  const isExplained = ({ code, host }: Diagnostic): boolean =>
    code === 'status/database-refuses' &&
    causes.some(({ severity }) => severity === 'error') &&
    seen.some(({ node, why }) => node === host && (why === 'stalled' || why === 'no answer'));
  return [...causes, ...judgeStates(seen, group).filter((each) => !isExplained(each))];
};

const judgeStates = (seen: readonly SeenOnNode[], group: Group): readonly Diagnostic[] => {
  const { place } = group;
  const ready = seen.filter(({ state }) => state === 'ready');
  const source = (ready.find(({ serving }) => serving) ?? ready[0])?.node ?? group.silent;
  if (seen.length === 0) return [];
  if (source === undefined) {
    const known = seen.flatMap((one) => refusal(one, place, fault));
    return known.length > 0 ? known : [noWrites(seen, group)];
  }
  const troubles = seen
    .filter(({ state }) => state !== 'ready')
    .flatMap((one) => {
      const known = refusal(one, place, warning);
      return known.length > 0 ? known : judgeNode(one, source, place);
    });
  return [...troubles, ...(troubles.length > 0 ? [] : voteMissing(ready, group)), ...notArriving(ready, group)];
};

/** One that could not take over now, while another one accepts writes. */
const judgeNode = ({ node, state, since, why }: SeenOnNode, source: string, place: Place): readonly Diagnostic[] => {
  const about = { host: node, place };
  switch (state) {
    case 'copying':
    case 'joining':
      return [
        warning('status/database-copying', {
          ...about,
          message: `The database on ${node} is catching up with ${source}${sinceText(since)}. Until it has everything, ${node} can't take over.`,
          remedy: 'Wait until it is done, before you move the services or stop a node: relais status --watch',
        }),
      ];
    case 'full':
    case 'dropped':
      return [
        warning('status/database-disk-full', {
          ...about,
          message:
            state === 'full'
              ? `The disk of the database on ${node} is full, so entries go to ${source}.`
              : `The database on ${node} dropped out${sinceText(since)}: it could not write what ${source} has. Usually its disk is full.`,
          remedy: `Free disk space on ${node}, at least ${neededRoom}: df -h /var/lib/mysql. Then it catches up automatically.`,
        }),
      ];
    case 'silent':
      return [
        warning('status/database-silent', {
          ...about,
          message: `The database on ${node} does not answer. It is killed and started again automatically.`,
          remedy: `If that lasts longer than a minute, see why on ${node}: journalctl -u mariadb -n 30`,
        }),
      ];
    case 'damaged':
      return [
        warning('status/database-damaged', {
          ...about,
          message: `The data of the database on ${node} are damaged, so it can't start: ${visible(why ?? '')}.`,
          remedy: `It gets all data from ${source} automatically, within a minute or two: relais status --watch. If it does not, see why on ${node}: journalctl -t relais -n 20`,
        }),
      ];
    case 'outside':
      return [
        warning('status/database-stopped', {
          ...about,
          message: `The database on ${node} runs without the other nodes: relais's configuration is missing there. Entries that it gets are on no other node.`,
          remedy: 'Bring the configuration back: relais apply',
        }),
      ];
    default:
      if (why !== undefined)
        return [
          warning('status/database-stopped', {
            ...about,
            message: `The database is not started on ${node}: ${visible(why)}.`,
            remedy: `Copy the folder with the data to another disk. Then empty it on ${node}, and it gets all data from ${source}.`,
          }),
        ];
      return [
        warning('status/database-stopped', {
          ...about,
          message: `The database does not run on ${node}${sinceText(since)}, so ${node} can't take over.`,
          remedy: `See why on ${node}: journalctl -u mariadb -n 30. Start it there: systemctl start mariadb`,
        }),
      ];
  }
};

const voteMissing = (ready: readonly SeenOnNode[], { arbiter, place, voteUnit }: Group): readonly Diagnostic[] => {
  const members = Math.max(...ready.map((one) => one.members ?? 0));
  if (arbiter === undefined || members !== ready.length) return [];
  return [
    warning('status/database-vote-missing', {
      place,
      message: `The arbiter ${arbiter} does not vote on the database: if a node fails now, no node accepts writes.`,
      remedy: `Bring the arbiter back. If it runs, see why there: journalctl -u ${voteUnit} -n 20. To set it up again: relais apply`,
    }),
  ];
};

/** As src/node/relais/mariadb/server.py has it: a node that was full is used again only then. */
const neededRoom = '150 MB';

/** The other side may have newer data, so no node continues alone. */
const noWrites = (seen: readonly SeenOnNode[], { away, arbiter, isArbiterLost, place }: Group): Diagnostic => {
  const full = seen.filter(({ state }) => state === 'full').map(({ node }) => node);
  if (full.length > 0) {
    return fault('status/database-no-writes', {
      place,
      message: `No node accepts writes: the disk of the database is full on ${full.join(' and ')}.`,
      remedy: `Free disk space on ${full[0]}, at least ${neededRoom}: df -h /var/lib/mysql`,
    });
  }
  const damaged = seen.filter(({ state }) => state === 'damaged').map(({ node }) => node);
  if (damaged.length === 1 && seen.length > 1) {
    return fault('status/database-no-writes', {
      place,
      message: `No node accepts writes: the data on ${damaged[0]} are damaged, and the other node waits for it.`,
      remedy: `Switch ${damaged[0]} off, then: relais recover\nWhen it is on again, it gets all data from the other node.`,
    });
  }
  const names = seen.map(({ node }) => node).join(' and ');
  const last = Math.max(...seen.map(({ member }) => member ?? 0));
  if (away.length === 0) {
    return fault('status/database-no-writes', {
      place,
      message: `No node accepts writes: the database on ${names} is starting${arbiter === undefined ? '' : `, or waits for the arbiter ${arbiter}`}.`,
      remedy:
        'Wait a minute: relais status --watch. If it stays so, see why on each node: journalctl -u mariadb -n 30. If the data of one are damaged, switch that machine off, then: relais recover',
    });
  }
  return fault('status/database-no-writes', {
    place,
    message: `No node accepts writes: ${names} waits for ${away.join(' and ')}, which may have newer data${last === 0 ? '' : ` (${names} accepted entries until ${timeOf(last)})`}.`,
    remedy: `Start ${away.join(' and ')}. If it is lost for good${isArbiterLost ? `, first start the arbiter ${arbiter}, or name another one in the file and run relais apply --allow-missing. Then` : ''}: relais recover`,
  });
};

const sinceText = (since: number | undefined): string => (since === undefined ? '' : ` since ${timeOf(since)}`);

/** As the admin's clock has it: `14:02`. */
const timeOf = (seconds: number): string => new Date(seconds * 1000).toTimeString().slice(0, 5);
