/** Waits until another node is current. Otherwise it would refuse the visitors, now or when this node restarts. */
import { setTimeout as pause } from 'node:timers/promises';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { BeforeMove, Move } from '../lifecycle.ts';
import { currency, isCurrent } from './current-fact.ts';
import { placeOf } from './names.ts';

export const beforeMove: BeforeMove = {
  until: 'another node is in it',
  stage: 'last',
  waitOf: (move) =>
    placeOf(move.config) === undefined || move.targets.length === 0 || move.services.length === 0
      ? undefined
      : { id: 'current', title: 'wait until another node is current', run: () => untilCurrent(move) },
};

const patienceMs = 60_000;

const untilCurrent = async ({ config, from, targets, hostOf, signal }: Move): Promise<Diagnostic | undefined> => {
  const isReady = async (node: string): Promise<boolean> => {
    const seen = currency.read(await hostOf(node).run(currency.ask, { signal }));
    // Only a silent arbiter keeps a node without a mark out of the record, and it is not needed for a move.
    const isOnlyUnrecorded =
      typeof seen?.state === 'object' && seen.state.error !== '' && !seen.marks.includes('files');
    return seen !== undefined && (isCurrent(node, seen) || isOnlyUnrecorded);
  };
  for (const untilMs = performance.now() + patienceMs; performance.now() < untilMs;) {
    if ((await Promise.all(targets.map(isReady))).includes(true)) return undefined;
    await pause(500, undefined, { signal });
  }
  return fault('work/not-current', {
    host: from,
    place: placeOf(config),
    message: `${targets.join(' or ')} has not caught up with ${from}, so it would answer visitors with HTTP 503.`,
    remedy: 'The services stay where they are. To see the reason: relais status',
  });
};
