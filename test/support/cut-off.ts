/** Kills a program of the Python package at will. */
import { readFileSync } from 'node:fs';

const cutting = readFileSync(new URL('./cut_off.py', import.meta.url), 'utf8');

/** Returns a `sentProgram` that is killed before its change number $CUT, and never for 0. */
export const cuttable = (argv: readonly string[]): readonly string[] => argv.with(3, `${cutting}${argv[3]}`);
