/** Asks the provider of rented servers whether it would move an address, while the visitors are still served. */

import { script, withTimeout } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { BeforeMove } from '../lifecycle.ts';
import { providerKind } from '../provider-kinds.ts';
import { providerProgram, routedAddresses } from './provider-elements.ts';

export const beforeMove: BeforeMove = {
  until: 'the provider accepts changes',
  stage: 'asks',
  waitOf: ({ config, from, services, hostOf }) => {
    const [first] = routedAddresses({ services: config.services.filter(({ name }) => services.includes(name)) });
    if (first?.provider === undefined) return undefined;
    return {
      id: 'provider',
      title: `ask ${providerKind(first.provider).title} whether the address may move`,
      run: async () => {
        const ask = script('[ ! -x "$1" ] || LIMIT=40 exec "$1" ready "$2"', providerProgram, first.ip);
        const { exitCode, stderr } = await hostOf(from).run(withTimeout(ask, 60_000));
        if (exitCode === 0) return undefined;
        return fault('work/provider-refuses', {
          host: from,
          place: first.place,
          message: `${first.ip} can't move: ${stderr.trim().split('\n').at(-1) ?? ''}.`,
          remedy: 'The services stay where they are. To see what to do: relais status',
        });
      },
    };
  },
};
