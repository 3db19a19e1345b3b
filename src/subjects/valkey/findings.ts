/** Finds what would cost writes of Valkey, now or at the next failure. */
import { type Diagnostic, fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import type { ValkeySeen } from './valkey-fact.ts';

interface Seen extends ValkeySeen {
  readonly host: string;
}

export const valkeyFindings: Find = ({ config, answers }, { nodes }) => {
  const place = config.services.flatMap(({ valkey }) => valkey ?? [])[0];
  if (place === undefined) return [];
  const online = new Set(
    nodes.flatMap(({ name, state }) => (state === 'offline' || state === 'unclean' ? [] : [name])),
  );
  const seen = [...answers].flatMap(([host, answer]): readonly Seen[] =>
    answer.kind === 'reached' && answer.valkey !== undefined && online.has(host) ? [{ ...answer.valkey, host }] : [],
  );
  return [...judgeWriters(seen, place), ...seen.flatMap((each) => judgeServer(each, place) ?? [])];
};

const judgeWriters = (seen: readonly Seen[], place: Place): readonly Diagnostic[] => {
  const writers = seen.filter(({ role }) => role === 'writes').map(({ host }) => host);
  if (writers.length > 1)
    return [
      fault('status/two-valkeys', {
        place,
        message: `Valkey accepts writes on ${writers.join(' and ')}. Only those of one node are kept.`,
        remedy: 'Repair the connection between the nodes. The node without the address then copies the other one.',
      }),
    ];
  // The server that this one copies is there, though its node did not answer in time.
  const isCopying = seen.length === 1 && seen[0]?.copied === true;
  if (writers.length > 0 || seen.length === 0 || isCopying) return [];
  return [
    fault('status/valkey-read-only', {
      place,
      message: 'Valkey accepts writes on no node.',
      remedy: `To see the reason, type on ${seen[0]?.host}: journalctl -u relais-valkey -n 20`,
    }),
  ];
};

const judgeServer = ({ host, role, copied, disk, why = '' }: Seen, place: Place): Diagnostic | undefined => {
  if (role === 'stopped')
    return fault('status/valkey-stopped', {
      ...{ host, place },
      message: `Valkey does not answer on ${host} (${visible(why)}).`,
      remedy: `To see the reason, type on ${host}: journalctl -u valkey-server -u redis-server -n 20`,
    });
  if (disk === false)
    return fault('status/valkey-not-on-disk', {
      ...{ host, place },
      message: `Valkey on ${host} can't write to its disk, so it refuses writes.`,
      remedy: `Make room: df -h /var/lib shows the disk. Valkey then accepts writes again.`,
    });
  if (role === 'copy' && copied !== true)
    return warning('status/valkey-not-copied', {
      ...{ host, place },
      message: `${host} does not get what programs write to Valkey. If the other node fails, this is lost.`,
      remedy: `A node that has just started needs some seconds. Otherwise restore service and firewall: relais apply. To see the reason, type on ${host}: journalctl -u relais-valkey-link -n 20`,
    });
  return undefined;
};
