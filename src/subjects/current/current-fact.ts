/** Reads a node's marks, and what src/node/relais/current/service.py reports there. */

import type * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { runPaths } from '../../command/run-paths.ts';
import { stateSchema } from '../../contracts/current.ts';
import { defineFact } from '../../facts/fact.ts';
import { marksFolder } from './marks.ts';
import { currentUnit } from './names.ts';

export interface Currency {
  readonly marks: readonly string[];
  /** Absent on a node without the unit. */
  readonly state?: z.output<typeof stateSchema> | 'stopped' | undefined;
}

const ask = `echo $(ls "$1" 2>/dev/null)
[ ! -e "/etc/systemd/system/$2" ] || cat ${runPaths.current}/state 2>/dev/null || echo stopped`;

export const currency = defineFact<Currency | undefined>({
  name: 'current',
  ask: withTimeout(script(ask, marksFolder, currentUnit), 3000),
  read: ({ stdout }) => {
    const [marks = '', state = ''] = stdout.split('\n');
    return { marks: marks.match(/\S+/g) ?? [], state: state === '' ? undefined : (parse(state) ?? 'stopped') };
  },
});

const parse = (text: string) => {
  try {
    return stateSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
};

/** Whether it would go on alone. A node of an earlier relais always does. */
export const isCurrent = (node: string, { marks, state }: Currency): boolean =>
  state === undefined || (state !== 'stopped' && !marks.includes('files') && state.record.current.includes(node));
