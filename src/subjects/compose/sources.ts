/** Collects the files that a stack is made of. They may burn with the admin's machine, so the nodes and their backups have them. */
import path from 'node:path';
import { type Secret, secret } from '../../command/secret.ts';
import type { Disk } from './disk.ts';

/** The position of compose.yaml: see `Input`. */
export const positionOf = (service: string): string => `${service}/compose`;

/** @returns the same disk, and the texts that were read from it so far, with more files next to compose.yaml */
export const notingSources = (
  disk: Disk,
  service: string,
  composeFile: string,
): { readonly disk: Disk; readonly sources: (more?: Readonly<Record<string, string>>) => Secret } => {
  const texts = new Map<string, string>();
  const textOf = (file: string): string | undefined => {
    const text = disk.textOf(file);
    const below = file === composeFile ? '' : `/${path.relative(path.dirname(composeFile), file)}`;
    if (text !== undefined) texts.set(`${positionOf(service)}${below}`, text);
    return text;
  };
  const sources = (more = {}): Secret => {
    const all = [
      ...texts,
      ...Object.entries(more).map(([name, text]) => [`${positionOf(service)}/${name}`, text] as const),
    ];
    return secret(`${JSON.stringify(Object.fromEntries(all.toSorted(([a], [b]) => (a < b ? -1 : 1))))}\n`);
  };
  return { disk: { ...disk, textOf }, sources };
};
