/** A Python package for the nodes is a folder next to the source that uses it. Each of its modules is shipped. */
// biome-ignore lint/style/noRestrictedImports: reads a part of relais itself, as an import does.
import { readdirSync, readFileSync } from 'node:fs';

type Texts = Readonly<Record<string, string>>;

/**
 * Returns the texts of the modules, by paths such as `relais_NAME/watch.py`. Each follows those that it imports: where a file system can't switch
 * them at once, a program may start between any two.
 *
 * Write the call exactly like `pythonPackage(import.meta.url, './node/relais_NAME')`: scripts/build.mjs adds `texts`.
 */
export const pythonPackage = (source: string, folder: `./${string}`, texts = readModules(source, folder)): Texts => {
  const name = folder.slice(folder.lastIndexOf('/') + 1);
  const [ordered, begun]: [Record<string, string>, Set<string>] = [{}, new Set()];
  const add = (file: string): void => {
    const text = texts[file];
    if (text === undefined || begun.has(file)) return;
    begun.add(file);
    for (const module of findImports(name, text)) add(`${module}.py`);
    ordered[`${name}/${file}`] = text;
  };
  for (const file of Object.keys(texts).toSorted()) add(file);
  return ordered;
};

const readModules = (source: string, folder: string): Texts => {
  const url = new URL(`${folder}/`, source);
  const files = readdirSync(url).filter((file) => file.endsWith('.py'));
  return Object.fromEntries(files.map((file) => [file, readFileSync(new URL(file, url), 'utf8')]));
};

const findImports = (name: string, text: string): readonly string[] =>
  [...text.matchAll(new RegExp(String.raw`from (?:${name}\.?|\.)(\w*) import (\([^)]*|.*)`, 'g'))].flatMap(
    ([, module, names = '']) => module || (names.match(/\w+/g) ?? []),
  );
