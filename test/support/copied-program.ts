/** Installs a program of the package into the folder of a test, which may change its texts: paths of the machine, or times. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { entryPoint, modulesFor, packageFolder } from '../../src/command/node-package.ts';

/** @param changes each replaces a text in all modules. One that is found nowhere is an error */
export const copyProgram = (
  program: string,
  module: string,
  changes: readonly (readonly [was: string, now: string])[] = [],
): void => {
  const folder = path.dirname(program);
  const modules = Object.entries(modulesFor('__main__', module));
  for (const [was] of changes)
    if (!modules.some(([, text]) => text.includes(was))) throw new Error(`No module of ${module} has ${was}`);
  for (const [name, text] of modules) {
    const file = `${packageFolder(folder)}/current/${name}`;
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(
      file,
      changes.reduce((changed, [was, now]) => changed.replaceAll(was, now), text),
    );
  }
  writeFileSync(program, entryPoint(module, folder), { mode: 0o755 });
};
