/** Finds sessions that do not reach another node: its visitors would log in again after a move. */
import { warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { phpPlace } from './php-place.ts';
import { sessionsPort, sessionsUnit } from './session-names.ts';

/** Seconds. A node that has just started needs some to connect. */
const patienceS = 30;

export const sessionsNotCopied: Find = ({ config, answers }, { nodes }) => {
  const place = phpPlace(config);
  if (place === undefined) return [];
  const isOnline = (name: string): boolean =>
    nodes.some((node) => node.name === name && node.state !== 'offline' && node.state !== 'unclean');
  return [...answers].flatMap(([host, answer]) =>
    answer.kind !== 'reached' || !isOnline(host)
      ? []
      : Object.entries(answer.sessions ?? {})
          .filter(([other, { why, since }]) => why !== '' && since < Date.now() / 1000 - patienceS && isOnline(other))
          .map(([other, { why }]) =>
            warning('status/sessions-not-copied', {
              ...{ host, place },
              message: `Visitors who log in on ${host} are not logged in on ${other}: PHP's sessions do not arrive there (${visible(why)}).`,
              remedy: `To restore service and firewall: relais apply. If this does not help, type on ${other}: systemctl status ${sessionsUnit}. It needs TCP port ${sessionsPort} between the nodes.`,
            }),
          ),
  );
};
