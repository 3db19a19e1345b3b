/** A newer Debian has a newer PostgreSQL, which can't read a copy, and sorts text in another order, so that an index would miss rows. */
import type { CheckedNode } from '../../../checks/check.ts';
import { type Diagnostic, fault, type Place } from '../../../diagnostic/diagnostic.ts';

type Machine = {
  readonly node: Pick<CheckedNode['node'], 'name'>;
  readonly facts: { readonly osRelease: Pick<CheckedNode['facts']['osRelease'], 'id' | 'versionId' | 'prettyName'> };
};

export const judgeReleases = (machines: readonly Machine[], place: Place): readonly Diagnostic[] => {
  const releases = new Set(machines.map(({ facts: { osRelease } }) => `${osRelease.id} ${osRelease.versionId}`));
  if (releases.size < 2) return [];
  return [
    fault('check/postgresql-releases', {
      place,
      message: `The nodes have different systems: ${machines.map(({ node, facts }) => `${node.name} ${facts.osRelease.prettyName}`).join(', ')}. PostgreSQL of one can’t use a copy of the other’s data.`,
      remedy: 'Install the same release on all nodes. For a cluster that is in use: relais upgrade --release 13',
    }),
  ];
};
