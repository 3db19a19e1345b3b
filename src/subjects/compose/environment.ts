/** The variables that a container gets. */
import path from 'node:path';
import type { Disk } from './disk.ts';
import { type Fields, fieldsOf, isYes, listOf, pairsOf, scalar } from './fields.ts';
import type { ComposeFile } from './read-compose.ts';
import { BadText, readRawVariables, readVariables } from './variables.ts';

/** `environment` counts more than `env_file`, also where it has a name without a value. @throws BadText */
export const environmentOf = (
  service: Fields,
  { folder, lookUp }: ComposeFile,
  disk: Disk,
): Readonly<Record<string, string>> => {
  const all = new Map<string, string | undefined>();
  for (const { path: name, required = true, format } of listOf(service.env_file).map(fieldsOf)) {
    const text = disk.textOf(path.resolve(folder, scalar(name)));
    if (text === undefined && isYes(required)) throw new BadText(`needs the file ${scalar(name)}, which is not there`);
    const read = format === 'raw' ? readRawVariables : readVariables;
    for (const [variable, value] of read(text ?? '', (wanted) => lookUp(wanted) ?? all.get(wanted)))
      all.set(variable, value);
  }
  for (const [variable, value] of pairsOf(service.environment)) all.set(variable, value);
  const set = [...all].flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));
  const odd = set.find(([name, value]) => !/^[\w.:[\]-]+$/.test(name) || value.includes('\0'));
  if (odd !== undefined) throw new BadText(`has the variable “${odd[0]}”, which a program can't get`);
  return Object.fromEntries(set);
};
