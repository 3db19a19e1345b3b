/** Waits until another node copies what programs write to Valkey. */

import { setTimeout as pause } from 'node:timers/promises';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import type { BeforeMove, Move } from '../lifecycle.ts';
import { valkeyState } from './valkey-fact.ts';

export const beforeMove: BeforeMove = {
  until: 'another node copies its data',
  stage: 'asks',
  waitOf: (move) => {
    const { config, services, targets } = move;
    const place = config.services.find(({ name, valkey }) => valkey !== undefined && services.includes(name))?.valkey;
    if (place === undefined || targets.length === 0) return undefined;
    return {
      id: 'valkey',
      title: 'wait until another node has all data of Valkey',
      run: () => untilCopied(move, place),
    };
  },
};

/** A node that has just started needs some seconds for its copy. */
const tries = 15;

const untilCopied = async ({ from, targets, hostOf, signal }: Move, place: Place): Promise<Diagnostic | undefined> => {
  const stateOn = async (name: string) => valkeyState.read(await hostOf(name).run(valkeyState.ask, { signal }));
  for (let tried = 0; tried < tries; tried++) {
    const [here, ...there] = await Promise.all([from, ...targets].map(stateOn));
    // If it accepts no writes here, the move is the cure.
    if ((here !== undefined && here.role !== 'writes') || there.some((each) => each?.copied === true)) return undefined;
    await pause(1000, undefined, { signal });
  }
  return fault('work/valkey-not-there', {
    host: from,
    place,
    message: `Valkey can't follow: ${targets.join(' or ')} does not get what programs write to it.`,
    remedy: 'The services stay where they are, so that nothing is lost. To see the reason: relais status',
  });
};
