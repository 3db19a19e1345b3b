/** Parses one file of Compose, and finds the lines of its keys. */
import { type Document, isMap, isNode, isScalar, LineCounter, parseDocument, visit } from 'yaml';
import { codeFences, oddBlanks } from '../../config/typed-text.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { type Fields, fieldsOf } from './fields.ts';
import { tags, withoutTag } from './merge.ts';
import { BadText } from './variables.ts';

export class BadLine extends BadText {
  readonly place: Place;

  constructor(message: string, remedy: string, place: Place) {
    super(message, remedy);
    this.place = place;
  }
}

export interface ComposeText {
  /** A key whose value has `!reset` or `!override` begins with that tag: see merge.ts. */
  readonly top: Fields;
  /** The line of the deepest of these keys that the file has, and how many it has. */
  readonly find: (keys: readonly string[]) => { readonly place: Place; readonly depth: number };
}

/** The beginning of each line, up to its value. A value may have any character, also in its further lines. */
const structureOf = (text: string, document: Document, lineCounter: LineCounter): readonly string[] => {
  const lines = text.split('\n').map((line) => /^[\s-]*[\w.-]+:(\s|$)|^\s*-\s/.exec(line)?.[0] ?? '');
  visit(document, {
    Scalar: (_, { type, range }) => {
      if (type === 'PLAIN' || !range) return;
      lines.fill('', lineCounter.linePos(range[0]).line, lineCounter.linePos(range[1] - 1).line);
    },
  });
  return lines;
};

/** @param shown its name in messages. @throws BadLine */
export const parseCompose = (text: string, shown: string): ComposeText => {
  const lineCounter = new LineCounter();
  // The library's own search for repeated keys takes quadratic time.
  const document = parseDocument(text, { merge: true, lineCounter, prettyErrors: false, uniqueKeys: false });
  const placeAt = (offset = 0): Place => {
    const { line, col } = lineCounter.linePos(offset);
    return { file: shown, line, column: col };
  };
  const [error] = document.errors;
  const [pasted] = [
    ...(error === undefined ? [] : codeFences(text, shown)),
    ...oddBlanks(structureOf(text, document, lineCounter), shown),
  ];
  if (pasted?.place !== undefined)
    throw new BadLine(`has text from a web page. ${pasted.message.replace(/\.$/, '')}`, pasted.remedy, pasted.place);
  if (error !== undefined)
    throw new BadLine(
      `is not valid YAML (${error.code})`,
      'Indent with spaces, like the lines next to it. Put a value in quotes if it has “: ” or begins with a sign.',
      placeAt(error.pos[0]),
    );
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const { key, value } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value))
          throw new BadLine(
            `has the key ${key.source} twice`,
            'Join both under one key, or remove one.',
            placeAt(key.range?.[0]),
          );
        seen.add(key.value);
        if (isNode(value) && tags.includes(value.tag ?? '')) key.value = `${value.tag} ${key.source}`;
      }
    },
    // A password such as 012345 stays as it is written.
    Scalar: (_, node) => {
      if (typeof node.value === 'number') node.value = node.source;
    },
  });
  const find: ComposeText['find'] = (keys) => {
    let [node, place, depth]: [unknown, Place, number] = [document.contents, placeAt(), 0];
    for (const wanted of keys) {
      const pair = isMap(node) ? node.items.find(({ key }) => withoutTag(String(key)) === wanted) : undefined;
      if (!isNode(pair?.key)) break;
      [node, place, depth] = [pair.value, placeAt(pair.key.range?.[0]), depth + 1];
    }
    return { place, depth };
  };
  try {
    return { top: fieldsOf(document.toJS({ maxAliasCount: 1000 })), find };
  } catch (failure) {
    if (!(failure instanceof Error)) throw failure;
    throw new BadLine(
      'has too many aliases, or one without a fitting anchor',
      'Write &NAME above each *NAME, or the values in its place. Put other text that begins with * in quotes.',
      placeAt(),
    );
  }
};
