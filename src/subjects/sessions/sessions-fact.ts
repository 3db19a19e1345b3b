/** Reads whether a node's sessions reach the other nodes: src/node/relais/sessions/service.py writes it. */

import type * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { runPaths } from '../../command/run-paths.ts';
import { stateSchema } from '../../contracts/sessions.ts';
import { defineFact } from '../../facts/fact.ts';

/** The key is the name of the other node. Undefined where nothing is copied. */
export type CopiedSessions = z.output<typeof stateSchema>;

export const copiedSessions = defineFact<CopiedSessions | undefined>({
  name: 'sessions',
  ask: withTimeout(script('[ ! -e "$1" ] || cat "$1"', `${runPaths.sessions}/state`), 3000),
  read: ({ stdout }) => stateSchema.safeParse(parse(stdout)).data,
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
