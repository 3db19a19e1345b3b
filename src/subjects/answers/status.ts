/** The part of `relais status` about a node that lets answers pass without waiting. */
import { script, withTimeout } from '../../command/command.ts';
import { runPaths } from '../../command/run-paths.ts';
import { defineFact, type FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { answersNotHeld } from './findings.ts';
import { settingsFile } from './held-services.ts';

/** The program starts again after an apply. */
const ask = `[ -e "$1" ] || exit 0
for _ in 1 2 3 4 5 6 7 8; do [ ! -e "$2" ] || exit 0; sleep 0.25; done
echo passes`;

const facts = {
  passesAnswers: defineFact<true | undefined>({
    name: 'passes-answers',
    ask: withTimeout(script(ask, settingsFile, `${runPaths.answers}/ready`), 5000),
    read: ({ stdout }) => stdout.trim() === 'passes' || undefined,
  }),
};

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { copies: [answersNotHeld] },
  meanings: {
    'Files that programs write': [
      ['status/answers-not-held', 'answers do not wait until the other node has sessions and Valkey’s writes'],
    ],
  },
};
