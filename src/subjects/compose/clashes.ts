/** Finds stacks that would be in each other's way. They may all run on one node, and they share the database server. */
import type { Diagnostic, Place } from '../../diagnostic/diagnostic.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { Claim } from './stack.ts';

export interface Claimant {
  readonly name: string;
  readonly claims: readonly Claim[];
}

const words: Readonly<Record<Claim['kind'], { readonly effect: string; readonly remedy: string }>> = {
  port: {
    effect: 'They could not run on one node, as after a failure.',
    remedy: 'Publish another port in one compose.yaml.',
  },
  'inner port': {
    effect: 'Without published:, it follows from their names.',
    remedy: 'Write another port under published:, such as one from 8000 to 8999.',
  },
  server: {
    effect: 'They would use the same keys, and take each other’s tasks.',
    remedy:
      'Behind a site of nginx or Apache, each stack gets its own. Or, if the Redis of one may lose its data at a takeover, write its service under compose: keep: [NAME]',
  },
  database: {
    effect: 'They would write into the same tables.',
    remedy:
      'Give the database service of one compose.yaml another POSTGRES_DB or MARIADB_DATABASE, and its programs the same.',
  },
  account: {
    effect: 'Each would set its own password for it, and could read the data of the other.',
    remedy:
      'Give the database service of one compose.yaml another POSTGRES_USER or MARIADB_USER, and its programs the same.',
  },
};

export const clashesWith = (
  earlier: readonly Claimant[],
  { name, claims }: Claimant,
  place: Place | undefined,
): readonly Diagnostic[] =>
  claims.flatMap(({ kind, name: claimed, engine }) => {
    const other = earlier.find((each) =>
      each.claims.some((claim) => claim.kind === kind && claim.name === claimed && claim.engine === engine),
    );
    if (other === undefined) return [];
    const { effect, remedy } = words[kind];
    const message = `The containers of ${other.name} and of ${name} both have the ${kind} ${claimed}. ${effect}`;
    return [fault('compose/clash', { place, message, remedy })];
  });
