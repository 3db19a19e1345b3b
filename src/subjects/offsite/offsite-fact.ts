/** Reads what a node has sent to the store. */
import { script, withTimeout } from '../../command/command.ts';
import { type OffsiteState, stateSchema } from '../../contracts/offsite.ts';
import { defineFact } from '../../facts/fact.ts';
import { offsiteProgram, offsiteState } from './node-files.ts';

const ask = '[ -e "$1" ] || exit 0; [ -e "$2" ] && cat "$2" || echo {}';

/** Undefined on a node that has no such program. */
export const offsiteSeen = defineFact<OffsiteState | undefined>({
  name: 'offsite',
  ask: withTimeout(script(ask, offsiteProgram, offsiteState), 3000),
  read: ({ stdout }) => stateSchema.safeParse(parse(stdout)).data,
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
