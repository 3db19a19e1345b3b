/** The folders that an apply copies to the nodes, and what programs write into them. The servers' elements of the kind `tree` install them. */

import { emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';

export const programData: Subject = {
  name: 'program-data',
  title: '`root:` and `folder:`',
  inventory: () => ({
    ...emptyInventory,
    data: [{ what: 'the folders of sites and programs', path: '/srv/relais', kind: 'if there' }],
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: { summary: 'they stay in `/srv/relais`', parts: () => [] },
  status: 'nothing',
};
