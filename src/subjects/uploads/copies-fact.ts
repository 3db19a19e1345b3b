/** Reads the state of the copied folders from a node's own program: see src/node/relais/uploads/watch.py. */
import type * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { stateSchema, type troubleSchema } from '../../contracts/uploads.ts';
import { defineFact } from '../../facts/fact.ts';
import { copyProgramFile } from './copied-folder.ts';

export type CopyTrouble = z.output<typeof troubleSchema>;

export interface Copies {
  readonly troubles: readonly CopyTrouble[];
  readonly setAside: readonly string[];
  /** Those of which its Syncthing has told the state. */
  readonly folders?: readonly string[] | undefined;
}

export const copies = defineFact<Copies>({
  name: 'copies',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" state', copyProgramFile), 8000),
  read: ({ stdout }) => {
    const state = stateSchema.safeParse(parse(stdout)).data;
    return {
      troubles: state?.troubles ?? [],
      setAside: state?.aside ?? [],
      folders: state?.folders?.map(({ folder }) => folder),
    };
  },
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
