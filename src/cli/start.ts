/** Entry point of a built relais: runs the script that scripts/build.mjs has made of src/main.ts. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { cacheFolder } from '../actions/user-folders.ts';
import { openScript } from './code-cache.ts';

/** The build puts the script's file name here. */
declare const programName: string;

type Program = (require: NodeJS.Require, meta: ImportMeta, load: (name: string) => Promise<unknown>) => void;

/** V8 forgets code that has not run for a while, so a long run would save too little. */
const longestSavedS = 20;

const { script, saveCode } = openScript(join(import.meta.dirname, programName), {
  folder: process.env.NODE_DISABLE_COMPILE_CACHE ? undefined : cacheFolder('compiled', process.env),
  verb: process.argv[2] ?? '',
});
const before = process.cpuUsage();
process.once('exit', (exitCode) => {
  const { user, system } = process.cpuUsage(before);
  // A verb that does not exist ends with 2.
  if (exitCode < 2 && process.uptime() < longestSavedS) saveCode((user + system) / 1000);
});
const program: Program = script.runInThisContext();
program(createRequire(import.meta.url), import.meta, (name) => import(new URL(name, import.meta.url).href));
