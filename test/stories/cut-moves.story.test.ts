/** A soak of the hand-over: each node loses its power at each stage of a move, while visitors write behind the gates that are open. */
import { cutInMove, independentSites, withoutPostgresqlDriver } from './events/cut-moves.ts';
import { firstApplyWithStack } from './events/first-apply.ts';
import { siteWithParts } from './sites/site-with-parts.ts';
import { tell } from './story.ts';

/** With `after`, the cut races with the next steps. With `without`, that part is stuck, and all that do not depend on it have moved. */
const stages = [
  { without: 'stack app' },
  { after: 'stack app' },
  { without: 'files' },
  { after: 'visitors' },
  { without: 'visitors' },
  { without: 'PostgreSQL' },
  { after: 'PostgreSQL' },
  { without: 'Valkey' },
  { after: 'files' },
  { without: 'volumes of app' },
];

tell(siteWithParts, [
  withoutPostgresqlDriver(firstApplyWithStack),
  independentSites,
  ...stages.flatMap((stage) => [cutInMove('new', stage), cutInMove('old', stage)]),
  cutInMove('both', { without: 'stack app' }),
  cutInMove('both', { without: 'files' }),
]);
