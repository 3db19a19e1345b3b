/** Finds what would cost writes of Valkey, now or at the next failure. */
import { quote } from '../../command/quote.ts';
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

const judgeServer = (seen: Seen, place: Place): Diagnostic | undefined => {
  const { host, role, copied, disk, why = '', server = 'valkey', otherPassword = [] } = seen;
  if (role === 'stopped')
    return fault('status/valkey-stopped', {
      ...{ host, place },
      message: `Valkey does not answer on ${host} (${visible(why)}).`,
      remedy: remedyForStopped(seen),
    });
  if (disk === false)
    return fault('status/valkey-not-on-disk', {
      ...{ host, place },
      message: `Valkey on ${host} can't write to its disk, so it refuses writes.`,
      remedy: `Make room: df -h /var/lib shows the disk. Valkey then accepts writes again.`,
    });
  if (otherPassword.length > 0)
    return warning('status/valkey-not-copied', {
      ...{ host, place },
      message: `${host} can't copy Valkey's data, because ${visible(otherPassword.join(' and '))} has another password. If that node fails, they are lost.`,
      remedy: `Write the same requirepass into /etc/${server}/${server}.conf on all nodes. Then type on ${host}: systemctl restart ${server}-server`,
    });
  if (role === 'copy' && copied !== true)
    return warning('status/valkey-not-copied', {
      ...{ host, place },
      message: `${host} does not get what programs write to Valkey. If the other node fails, this is lost.`,
      remedy: `A node that has just started needs some seconds. Otherwise restore service and firewall: relais apply. To see the reason, type on ${host}: journalctl -u relais-valkey -u relais-valkey-link -n 20`,
    });
  return undefined;
};

/** The server writes why it does not start into its own log. Only mistakes in its configuration are in the journal. */
const remedyForStopped = ({ host, why = '', server, log = '' }: Seen): string => {
  if (why.startsWith('LOADING')) return 'It is reading its data. Wait, then check again: relais status';
  if (why.includes('unknown command')) return 'A rename-command removes what relais needs. To see it: relais check';
  const units = server === undefined ? '-u valkey-server -u redis-server' : `-u ${server}-server`;
  const reason = `journalctl ${units} -n 20${log === '' ? '' : `; tail -n 20 ${visible(quote(log))}`}`;
  const start = server === undefined ? '' : `\nTo start it again there: systemctl restart ${server}-server`;
  return `To see the reason, type on ${host}: ${reason}${start}`;
};
