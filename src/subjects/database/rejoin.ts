/** A stopped member of a database starts before the programs on its node restart, because they do not answer without it. */
import type { Change } from '../../plan/element-kind.ts';

/** Only for joins of former members, if the database has no other change: a join may depend on one, such as new keys. */
export const rejoinEarly = (joins: readonly Change[]): readonly Change[] =>
  joins.map((join) => ({ ...join, steps: join.steps.map((step) => ({ ...step, wave: 'rejoin' })) }));
