/** Finds what would cost writes of Valkey, now or at the next failure. */

import { quote } from '../../command/quote.ts';
import { type Diagnostic, fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { stackValkeysOf, unitsOfStack } from './of-stacks.ts';
import type { StackValkey } from './own-valkey.ts';
import type { ValkeySeen } from './valkey-fact.ts';

interface Seen extends ValkeySeen {
  readonly host: string;
}

/** The Valkey of the nodes, or that of a stack. */
interface Judged {
  readonly place: Place;
  readonly title: string;
  /** Absent for that of the nodes. */
  readonly stack?: string;
  readonly own?: StackValkey;
}

export const valkeyFindings: Find = ({ config, answers }, { nodes }) => {
  const online = new Set(
    nodes.flatMap(({ name, state }) => (state === 'offline' || state === 'unclean' ? [] : [name])),
  );
  const all: readonly Judged[] = [
    ...config.services.flatMap(({ valkey: place }) => (place === undefined ? [] : { place, title: 'Valkey' })),
    ...stackValkeysOf(config).map((own) => ({
      place: own.place,
      title: `Valkey of ${own.name}`,
      stack: own.name,
      own,
    })),
  ];
  return all.flatMap((judged) => {
    const seen = [...answers].flatMap(([host, answer]): readonly Seen[] => {
      if (answer.kind !== 'reached' || !online.has(host)) return [];
      const state = judged.stack === undefined ? answer.valkey : answer.stackValkeys?.[judged.stack];
      return state === undefined ? [] : [{ ...state, host }];
    });
    return [
      ...judgeWriters(seen, judged),
      ...seen.flatMap((each) => judgeServer(each, judged) ?? []),
      ...judgeMemory(seen, judged),
    ];
  });
};

const journalOf = ({ stack }: Judged): string => {
  const { watch, link } =
    stack === undefined ? { watch: 'relais-valkey', link: 'relais-valkey-link' } : unitsOfStack(stack);
  return `journalctl -u ${watch} -u ${link} -n 20`;
};

const judgeWriters = (seen: readonly Seen[], judged: Judged): readonly Diagnostic[] => {
  const { place, title } = judged;
  const writers = seen.filter(({ role }) => role === 'writes').map(({ host }) => host);
  if (writers.length > 1)
    return [
      fault('status/two-valkeys', {
        place,
        message: `${title} accepts writes on ${writers.join(' and ')}. Only those of one node are kept.`,
        remedy:
          'Repair the connection between the nodes. The node without the address then becomes a replica of the other one.',
      }),
    ];
  // The server that this one copies is there, though its node did not answer in time.
  const isCopying = seen.length === 1 && seen[0]?.copied === true;
  if (writers.length > 0 || seen.length === 0 || isCopying) return [];
  return [
    fault('status/valkey-read-only', {
      place,
      message: `${title} accepts writes on no node.`,
      remedy: `To see the reason, type on ${seen[0]?.host}: ${journalOf(judged)}`,
    }),
  ];
};

const judgeServer = (seen: Seen, judged: Judged): Diagnostic | undefined => {
  const { place, title, stack } = judged;
  const { host, role, copied, disk, why = '', server = 'valkey', otherPassword = [] } = seen;
  if (role === 'stopped')
    return fault('status/valkey-stopped', {
      ...{ host, place },
      message: `${title} does not answer on ${host} (${visible(why)}).`,
      remedy: remedyForStopped(seen, judged),
    });
  if (disk === false)
    return fault('status/valkey-not-on-disk', {
      ...{ host, place },
      message: `${title} on ${host} can't write to its disk, so it refuses writes.`,
      remedy: `Make room: df -h /var/lib shows the disk. Valkey then accepts writes again.`,
    });
  if (otherPassword.length > 0 && stack === undefined)
    return warning('status/valkey-not-copied', {
      ...{ host, place },
      message: `${host} can't replicate Valkey's data, because ${visible(otherPassword.join(' and '))} has another password. If that node fails, they are lost.`,
      remedy: `Write the same requirepass into /etc/${server}/${server}.conf on all nodes. Then type on ${host}: systemctl restart ${server}-server`,
    });
  if (role === 'copy' && copied !== true)
    return warning('status/valkey-not-copied', {
      ...{ host, place },
      message: `${host} does not get what programs write to ${title}. If the other node fails, this is lost.`,
      remedy: `A node that has just started needs some seconds. Otherwise restore service and firewall: relais apply. To see the reason, type on ${host}: ${journalOf(judged)}`,
    });
  return undefined;
};

/** The server writes why it does not start into its own log. Only mistakes in its configuration are in the journal. */
const remedyForStopped = ({ host, why = '', server, log = '' }: Seen, { stack }: Judged): string => {
  if (why.startsWith('LOADING')) return 'It is reading its data. Wait, then check again: relais status';
  if (stack !== undefined)
    return `To see the reason: relais logs ${stack}:valkey\nTo start it again, type on ${host}: systemctl restart ${unitsOfStack(stack).server}`;
  if (why.includes('unknown command')) return 'A rename-command removes what relais needs. To see it: relais check';
  const units = server === undefined ? '-u valkey-server -u redis-server' : `-u ${server}-server`;
  const reason = `journalctl ${units} -n 20${log === '' ? '' : `; tail -n 20 ${visible(quote(log))}`}`;
  const start = server === undefined ? '' : `\nTo start it again there: systemctl restart ${server}-server`;
  return `To see the reason, type on ${host}: ${reason}${start}`;
};

const scarceShare = 0.9;

/** The nodes have the same data, so only the fullest is named. That may be a copy, whose limit counts after a takeover. */
const judgeMemory = (seen: readonly Seen[], judged: Judged): readonly Diagnostic[] => {
  const [fullest] = seen
    .flatMap(({ memory, ...each }) =>
      memory?.policy === 'noeviction' && memory.maxBytes > 0
        ? { ...each, ...memory, share: memory.usedBytes / memory.maxBytes }
        : [],
    )
    .toSorted((a, b) => b.share - a.share);
  if (fullest === undefined || fullest.share <= scarceShare) return [];
  const { host, share, usedBytes, maxBytes } = fullest;
  return [
    warning('status/valkey-memory-scarce', {
      ...{ host, place: judged.place },
      message: `${judged.title} on ${host} uses ${Math.floor(share * 100)} % of its maxmemory. Its policy is noeviction, so it refuses writes from 100 %.`,
      remedy: remedyForMemory(fullest, judged, `${Math.ceil((2 * Math.max(usedBytes, maxBytes)) / 2 ** 20)}mb`),
    }),
  ];
};

/** CONFIG SET is not replicated, and 127.0.0.1 may be the server of another node. */
const remedyForMemory = ({ server = 'valkey', hasPassword }: Seen, { own }: Judged, size: string): string => {
  const client = `${server}-cli${hasPassword ? ' --askpass' : ''}`;
  if (own === undefined)
    return `If the nodes have the memory, write maxmemory ${size} into /etc/${server}/${server}.conf on each. Then type on each: ${client} -h 127.0.0.2 config set maxmemory ${size}`;
  if (own.account !== undefined)
    return `relais sets no limit for a site, so a program or an admin has. To remove it, type on each node: ${client} -h ${own.host} -p ${own.port} config set maxmemory 0`;
  return `If the nodes have the memory, set maxmemory ${size} for the Redis or Valkey in the compose.yaml of ${own.name}. Then type: relais apply`;
};
