/** Waits until another node copies what programs write to Valkey. */

import { setTimeout as pause } from 'node:timers/promises';
import { command } from '../../command/command.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import type { BeforeMove, Move } from '../lifecycle.ts';
import { stackValkeysOf } from './of-stacks.ts';
import type { StackValkey } from './own-valkey.ts';
import { stackValkeyStates, valkeyState } from './valkey-fact.ts';

export const beforeMove: BeforeMove = {
  until: 'another node replicates its data',
  stage: 'asks',
  waitOf: (move) => {
    const { config, services, targets } = move;
    const ofStacks = stackValkeysOf(config).filter(({ service }) => services.includes(service.name));
    const place = config.services.find(({ name, valkey }) => valkey !== undefined && services.includes(name))?.valkey;
    const all = [...(place === undefined ? [] : [{ place }]), ...ofStacks];
    if (all.length === 0 || targets.length === 0) return undefined;
    return {
      id: 'valkey',
      title: 'wait until another node has all data of Valkey',
      run: async () => (await Promise.all(all.map((each) => untilCopied(move, each)))).find(Boolean),
    };
  },
};

/** A node that has just started needs some seconds for its copy. */
const tries = 15;

const untilCopied = async (
  { from, targets, hostOf, signal }: Move,
  { place, name: stack, account }: Pick<StackValkey, 'place'> & Partial<StackValkey>,
): Promise<Diagnostic | undefined> => {
  const stateOn = async (name: string) =>
    stack === undefined
      ? valkeyState.read(await hostOf(name).run(valkeyState.ask, { signal }))
      : stackValkeyStates.read(await hostOf(name).run(stackValkeyStates.ask, { signal }))?.[stack];
  for (let tried = 0; tried < tries; tried++) {
    const [here, ...there] = await Promise.all([from, ...targets].map(stateOn));
    // The site gets this server with the next apply.
    if (
      account !== undefined &&
      [here, ...there].every((each) => each === undefined) &&
      (await lacksServer(hostOf(from), stack, signal))
    )
      return undefined;
    // If it accepts no writes here, the move is the cure.
    if ((here !== undefined && here.role !== 'writes') || there.some((each) => each?.copied === true)) return undefined;
    await pause(1000, undefined, { signal });
  }
  return fault('work/valkey-not-there', {
    host: from,
    place,
    message: `Valkey${stack === undefined ? '' : ` of ${stack}`} can't follow: ${targets.join(' or ')} does not get what programs write to it.`,
    remedy: 'The services stay where they are, so that nothing is lost. To see the reason: relais status',
  });
};

const lacksServer = async (host: Host, name: string | undefined, signal: AbortSignal): Promise<boolean> =>
  (await host.run(command('test', '!', '-e', `/etc/relais/valkeys/${name}.json`), { signal })).exitCode === 0;
