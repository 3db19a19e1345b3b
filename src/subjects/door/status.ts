/** The part of `relais status` about the doors. */
import { script } from '../../command/command.ts';
import { reportSchema } from '../../contracts/ingress.ts';
import { defineFact, type FactValues } from '../../facts/fact.ts';
import { parsed, textOf } from '../../facts/json-answer.ts';
import type { StatusPart } from '../status-part.ts';
import { doorFindings, partFindings } from './findings.ts';
import { doorProgram } from './settings.ts';

export interface DoorState {
  readonly runs: boolean;
  /** Why a part could not be set up; '' if all could. */
  readonly error: string;
  /** Whether the serving node's name server answers this node. Absent without a name. */
  readonly nameAnswers?: boolean | undefined;
}

/** Undefined on a node without a door. */
const doorState = defineFact<DoorState | undefined>({
  name: 'door',
  ask: script('[ ! -x "$1" ] || exec "$1" report', doorProgram),
  read: ({ exitCode, stdout, stderr }) => {
    if (exitCode !== 0 && stderr.startsWith('door: ')) return { runs: true, error: textOf(stderr.slice(6).trim()) };
    const { data } = reportSchema.safeParse(parsed(stdout));
    return data && { runs: data.runs, error: textOf(data.error), nameAnswers: data.nameAnswers ?? undefined };
  },
});

const facts = { door: doorState };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { address: [partFindings], pages: [doorFindings] },
  preventsTakeover: ['status/door-broken'],
  afterApply: { harmless: ['status/doors-closed'] },
  meanings: {
    Services: [
      ['status/door-broken', 'a node in [another place](two-places.md) can’t pass visitors on'],
      ['status/door-closed status/doors-closed', 'visitors get no page at one node’s address, or at any'],
      ['status/spare-serves', 'the node that does not serve answers visitors itself'],
      ['status/no-name-server', 'the serving node’s name server does not answer, or the tunnel is down'],
    ],
  },
};
