/** Reads the state of the copied folders from a node's own program: see watch-copies.py. */
import * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { copyProgramFile } from './copied-folder.ts';

const troubleSchema = z.object({
  kind: z.string(),
  folders: z.array(z.string()),
  user: z.string().optional(),
  /** The files have several owners. */
  keepsOwners: z.boolean().optional(),
  /** A node that this one does not reach. */
  peer: z.string().optional(),
  peers: z.array(z.string()).optional(),
  /** Addresses of clients that tried to copy with an unknown key. */
  strangers: z.array(z.string()).optional(),
  /** It may be over soon, because Syncthing or a node is just starting. */
  passing: z.boolean().optional(),
  said: z.string().optional(),
  /** Some of the files, and their total number. */
  count: z.number().optional(),
  items: z.number().optional(),
  names: z.array(z.string()).optional(),
  /** A file whose name can't be copied: its bytes as in a URL, and a name that can. Both are relative to the folder. */
  rename: z.object({ bytes: z.string(), to: z.string() }).optional(),
  /** Seconds since 1970. */
  at: z.number().optional(),
});

export type CopyTrouble = z.output<typeof troubleSchema>;

const stateSchema = z.object({
  troubles: z.array(troubleSchema),
  /** Folders that the old copy by rsync has moved aside. */
  aside: z.array(z.string()).optional(),
});

export interface Copies {
  readonly troubles: readonly CopyTrouble[];
  readonly setAside: readonly string[];
}

export const copies = defineFact<Copies>({
  name: 'copies',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" state', copyProgramFile), 8000),
  read: ({ stdout }) => {
    const state = stateSchema.safeParse(parse(stdout)).data;
    return { troubles: state?.troubles ?? [], setAside: state?.aside ?? [] };
  },
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
