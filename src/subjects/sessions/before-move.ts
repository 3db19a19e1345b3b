/** Waits until another node gets PHP's sessions, which may have a visitor's login or shopping cart. */

import { setTimeout as pause } from 'node:timers/promises';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { BeforeMove, Move } from '../lifecycle.ts';
import { phpPlace } from './php-place.ts';
import { sessionsUnit } from './session-names.ts';
import { copiedSessions } from './sessions-fact.ts';

export const beforeMove: BeforeMove = {
  until: 'another node replicates them',
  stage: 'asks',
  waitOf: (move) => {
    const { nodes, services } = move.config;
    const place = phpPlace({ nodes, services: services.filter(({ name }) => move.services.includes(name)) });
    if (place === undefined || move.targets.length === 0) return undefined;
    return { id: 'sessions', title: 'wait until another node has all sessions', run: () => untilCopied(move, place) };
  },
};

/** A node that has just started needs some seconds to connect. */
const patienceMs = 30_000;

const untilCopied = async ({ from, targets, hostOf, signal }: Move, place: Place): Promise<Diagnostic | undefined> => {
  const host = hostOf(from);
  let why = '';
  for (const untilMs = performance.now() + patienceMs; ; await pause(500, undefined, { signal })) {
    const links = copiedSessions.read(await host.run(copiedSessions.ask, { signal }));
    if (targets.some((node) => links?.[node]?.why === '')) return undefined;
    why = links?.[targets[0] ?? '']?.why ?? `${sessionsUnit} does not run on ${from}`;
    if (performance.now() > untilMs) break;
  }
  return fault('work/sessions-not-there', {
    host: from,
    place,
    message: `Visitors would have to log in again: PHP's sessions do not arrive on ${targets.join(' or ')} (${visible(why)}).`,
    remedy: 'The services stay where they are. To repair the replication: relais apply',
  });
};
