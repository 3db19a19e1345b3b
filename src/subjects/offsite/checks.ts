/** Says when the store seems to be next to the nodes. */

import { type Check, linkOfNetwork } from '../../checks/check.ts';
import { note } from '../../diagnostic/diagnostic.ts';
import { parseIp } from '../../net/ip.ts';

export const storeFarEnough: Check = {
  id: 'store-far-enough',
  title: 'the store of the backups is elsewhere',
  run: ({ config: { backups }, nodes }) => {
    if (backups === undefined || parseIp(backups.store.host) === undefined) return [];
    const { store, place } = backups;
    if (!nodes.some(({ facts }) => linkOfNetwork(facts.links, store.host) !== undefined)) return [];
    return [
      note('check/store-near', {
        place,
        message: `The store of the backups, ${store.host}, is in the network of the nodes. If it is in their room, too, one fire takes all.`,
        remedy: 'Keep it in another building, or take a store of a provider: backups: sftp://USER@HOST/FOLDER',
      }),
    ];
  },
};
