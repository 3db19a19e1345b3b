/** Where relais keeps each kind of thing on this machine, by the XDG Base Directory Specification. */
import { homedir } from 'node:os';
import { join } from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

export const stateFolder = (kind: string, env: Environment): string =>
  join(env.XDG_STATE_HOME || join(env.HOME || homedir(), '.local', 'state'), 'relais', kind);

export const cacheFolder = (kind: string, env: Environment): string =>
  join(env.XDG_CACHE_HOME || join(env.HOME || homedir(), '.cache'), 'relais', kind);
