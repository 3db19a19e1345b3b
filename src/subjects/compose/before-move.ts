/** Does as much of a stack's move as possible before visitors wait: see node/relais_stacks/before_move.py. */

import { command, withTimeout } from '../../command/command.ts';
import type { BeforeMove } from '../lifecycle.ts';
import { stacksOf } from './compose.ts';
import { stackProgram } from './compose-schema.ts';

export const beforeMove: BeforeMove = {
  until: 'their workers have stopped',
  stage: 'prepares',
  waitOf: ({ config, from, services, targets, hostOf, signal }) => {
    const names = stacksOf(config)
      .filter(({ name, front }) => services.includes(front?.service ?? name))
      .map(({ name }) => name);
    if (names.length === 0 || targets.length === 0) return undefined;
    // A job may become due until the address leaves.
    const withJobs = config.services.flatMap(({ jobs = [] }) => jobs.flatMap(({ container }) => container ?? []));
    const ask = (node: string, ...words: readonly string[]) =>
      hostOf(node).run(withTimeout(command(stackProgram, ...words), 120_000), { signal });
    return {
      id: 'stacks',
      title: 'prepare the containers, and stop their workers',
      run: async () => {
        // Where one fails, as with the program of an earlier relais, the move does that work itself.
        await Promise.all(targets.flatMap((node) => names.map((name) => ask(node, 'expect', name))));
        await Promise.all(names.map((name) => ask(from, 'stop-workers', name, ...withJobs)));
        return undefined;
      },
    };
  },
};
