/** Collects the files that a stack is made of. They may burn with the admin's machine, so the nodes and their backups have them. */
import path from 'node:path';
import { type Secret, secret } from '../../command/secret.ts';
import type { Disk } from './disk.ts';
import { BadText } from './variables.ts';

/** As JSON, they take four times the room. */
const mostBytes = 4 << 20;

const largeFiles = 'Put them into the image, or into a volume with “sync”.';

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, each) => total + each, 0);

/** The position of compose.yaml: see `Input`. */
export const positionOf = (service: string): string => `${service}/compose`;

/** @returns the same disk, and the texts that were read from it so far, with more files next to compose.yaml */
export const notingSources = (
  disk: Disk,
  service: string,
  composeFile: string,
): { readonly disk: Disk; readonly sources: (more?: Readonly<Record<string, string>>) => Secret } => {
  const texts = new Map<string, string>();
  const others = new Map<string, number>();
  const textOf: Disk['textOf'] = (file, or) => {
    const text = disk.textOf(file, or);
    if (text?.isWellFormed() === false && sum(others.set(file, text.length).values()) > mostBytes)
      throw new BadText(`needs ${file}. With it, the files that are no texts have more than 4 MiB`, largeFiles);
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
