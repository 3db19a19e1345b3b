/** Programs that run on nodes are files of their own (`*.sh`, `*.pl`) beside the source that uses them. */
// biome-ignore lint/style/noRestrictedImports: reads a part of relais itself, as an import does.
import { readFileSync } from 'node:fs';
import { withRunPaths } from './run-paths.ts';

/**
 * Returns the text of a program that lies beside the calling source file: `programText(import.meta.url, './NAME.sh')`.
 * scripts/build.mjs puts the text itself in place of the call, so both arguments have to be written exactly like that.
 */
export const programText = (source: string, name: `./${string}`): string => {
  const text = readFileSync(new URL(name, source), 'utf8');
  return name.endsWith('.sh') ? withRunPaths(text) : text;
};
