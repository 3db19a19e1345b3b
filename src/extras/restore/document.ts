/** Reads and changes a relais.yaml by paths, so that its comments and all other lines stay. */

import { type Document, isMap, isScalar, isSeq, type Scalar, visit } from 'yaml';
import { mergeKeys } from '../../config/spell-out.ts';

export type Path = readonly (string | number)[];

/** Lines that have not changed keep their blanks, too. */
export const print = (file: Document, oldText: string): string => {
  const plain = (line: string): string => line.replaceAll(/(?<=[[{,]) +|(?<=\S) +(?=[\]}#])/g, '');
  const oldLines = Map.groupBy(oldText.split('\n'), plain);
  const lines = file.toString({ lineWidth: 0 }).split('\n');
  return lines.map((line) => oldLines.get(plain(line))?.shift() ?? line).join('\n');
};

export const keysAt = (file: Document, at: Path): readonly string[] => {
  const found = at.length === 0 ? file.contents : file.getIn(at, true);
  return isMap(found) ? found.items.map(({ key }) => String(key)) : [];
};

export const textAt = (file: Document, at: Path): string | undefined => {
  const found = file.getIn(at, true);
  return isScalar(found) && found.value ? String(found.value) : undefined;
};

/** `*` stands for every key or position. */
export const pathsLike = (file: Document, [first, ...rest]: Path, above: Path = []): readonly Path[] => {
  if (first === undefined) return [above];
  const found = above.length === 0 ? file.contents : file.getIn(above, true);
  const keys: Path = isSeq(found) ? found.items.map((_, at) => at) : keysAt(file, above);
  return keys.filter((key) => first === '*' || key === first).flatMap((key) => pathsLike(file, rest, [...above, key]));
};

export const textsLike = (file: Document, ...patterns: readonly Path[]): readonly string[] =>
  patterns.flatMap((pattern) => pathsLike(file, pattern)).flatMap((at) => textAt(file, at) ?? []);

export const remove = (file: Document, ...patterns: readonly Path[]): void => {
  for (const at of patterns.flatMap((pattern) => pathsLike(file, pattern))) file.deleteIn(at);
};

/** The comment behind the old value stays. */
export const set = (file: Document, at: Path, value: string | object): void => {
  const before = file.getIn(at, true);
  const node = file.createNode(value, { flow: true });
  file.setIn(at, node);
  if (isScalar(before) && before.comment) node.comment = before.comment;
};

/** A value that changes in one place must not change in another. */
export const expandAliases = (file: Document): void => {
  visit(file, { Alias: (_, alias) => alias.resolve(file)?.clone() as Scalar | undefined });
  visit(file, { Value: (_, node) => void delete node.anchor });
  mergeKeys(file);
};
