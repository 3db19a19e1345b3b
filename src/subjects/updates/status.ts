/** The part of `relais status` about upgrades to the next Debian. */

import type { FactValues } from '../../facts/fact.ts';
import { releaseState } from '../../facts/releases.ts';
import type { StatusPart } from '../status-part.ts';
import { betweenReleases, isExplainedByRelease, isExplainedByUpgrade } from './findings.ts';

const facts = { release: releaseState };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { address: [betweenReleases] },
  explains: (finding, all) => isExplainedByRelease(finding, all) || isExplainedByUpgrade(finding, all),
  meanings: {
    Nodes: [
      [
        'status/release-unfinished status/releases-differ',
        'the cluster is between two [releases of Debian](updates.md#the-next-debian)',
      ],
      ['status/database-version', 'PostgreSQL is still that of the former release'],
    ],
  },
};
