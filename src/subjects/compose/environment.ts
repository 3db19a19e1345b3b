/** The variables that a container gets. */
import path from 'node:path';
import type { Disk } from './disk.ts';
import { type Fields, fieldsOf, isYes, listOf, pairsOf, scalar } from './fields.ts';
import type { ComposeFile } from './read-compose.ts';
import {
  BadText,
  intoFile,
  type Lookup,
  mostLength,
  readRawVariables,
  readVariables,
  saveAsUtf8,
} from './variables.ts';

/** `environment` counts more than `env_file`, also where it has a name without a value. @throws BadText */
export const environmentOf = (
  service: Fields,
  { folder, lookUp, shortened }: ComposeFile,
  disk: Disk,
): Readonly<Record<string, string>> => {
  const all = new Map<string, string | undefined>();
  for (const { path: name, required = true, format } of listOf(service.env_file).map(fieldsOf)) {
    const file = path.resolve(folder, scalar(name));
    const text = disk.textOf(file, 'bytes');
    if (text === undefined && isYes(required))
      throw new BadText(
        `needs the file ${scalar(name)}, which is not there`,
        'Create it. Many programs come with an example to copy, such as .env.example.',
      );
    const outer: Lookup = (wanted) => lookUp(wanted) ?? all.get(wanted);
    const names = shortened.get(file) ?? new Set();
    shortened.set(file, names);
    try {
      const values = format === 'raw' ? readRawVariables(text ?? '', outer) : readVariables(text ?? '', outer, names);
      for (const [variable, value] of values) all.set(variable, value);
    } catch (error) {
      throw error instanceof BadText
        ? new BadText(`reads ${scalar(name)}, which ${error.message}`, error.remedy)
        : error;
    }
  }
  for (const [variable, value] of pairsOf(service.environment)) all.set(variable, value);
  const set = [...all].flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));
  const odd = set.find(([name, value]) => !/^[\w.:[\]-]+$/.test(name) || value.includes('\0'));
  if (odd !== undefined)
    throw new BadText(
      `has the variable “${odd[0]}”, which a program can't get`,
      'Write NAME=value, with no space in the name or before the =, and no NUL in the value.',
    );
  for (const [name, value] of set) {
    if (!value.isWellFormed()) throw new BadText(`has the variable ${name}, which is not UTF-8`, saveAsUtf8);
    if (Buffer.byteLength(`${name}=${value}`) >= mostLength)
      throw new BadText(`has the variable ${name} of more than 128 KiB, with which Linux starts no program`, intoFile);
  }
  return Object.fromEntries(set);
};
