/** Lines of the relais.yaml that `relais twin` writes. */
import { stringify } from 'yaml';
import { printableLine } from '../../hosts/printable.ts';

export const plain = (text: string): string => stringify(text, { lineWidth: 0 }).trimEnd();

export const comment = (text: string): string => printableLine(text, 160);

/** @param found what the server has, for the comment */
export const line = (indent: number, content: string, found: string): string =>
  `${' '.repeat(indent)}${content} # ${comment(found)}`;
