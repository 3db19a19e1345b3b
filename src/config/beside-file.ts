/** Resolves a path that a relais.yaml names. */
import path from 'node:path';

/** Paths are relative to the folder of the file, or to the current folder if the file is standard input. ssh resolves ~. */
export const besideFile = (file: string, to: string): string =>
  to.startsWith('~/') ? to : path.resolve(file === '-' ? '.' : path.dirname(file), to);
