import { homedir } from 'node:os';
import { join } from 'node:path';

/** Where relais keeps a kind of thing on this machine, by the XDG Base Directory Specification. */
export const stateFolder = (kind: string, env: Readonly<Record<string, string | undefined>>): string =>
  join(env.XDG_STATE_HOME || join(homedir(), '.local', 'state'), 'relais', kind);
