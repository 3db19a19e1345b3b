/** Reads the Python package for the nodes. scripts/build.mjs replaces this file, and packs the texts beside the program. */
// biome-ignore lint/style/noRestrictedImports: reads a part of relais itself, as an import does.
import { globSync, readFileSync } from 'node:fs';

const cwd = `${import.meta.dirname}/../node`;

let texts: Readonly<Record<string, string>> | undefined;

/** The keys are sorted paths, such as `relais/system/files.py`. */
export const packageTexts = (): Readonly<Record<string, string>> =>
  (texts ??= Object.fromEntries(
    globSync('relais/**/*.py', { cwd })
      .toSorted()
      .map((path) => [path, readFileSync(`${cwd}/${path}`, 'utf8')]),
  ));
