/** Reads YAML text: its value, and the places of everything in it. */

import { type Document, isScalar, LineCounter, parseDocument, visit, type YAMLError, type YAMLMap } from 'yaml';
import { type Diagnostic, fault, type Place } from '../diagnostic/diagnostic.ts';
import { findGluedKey } from './glued-keys.ts';
import { encodeSiteNames, mergeKeys } from './spell-out.ts';
import { codeFences } from './typed-text.ts';
import { tooDeep, tooManyAliases, whyUnread } from './yaml-limits.ts';
import { type PlaceOf, type Range, YamlNodes } from './yaml-node.ts';
import type { YamlPath } from './yaml-path.ts';

export interface YamlText {
  /** Plain objects, arrays, texts and numbers. Undefined if the text has too many faults. */
  readonly value: unknown;
  readonly diagnostics: readonly Diagnostic[];
  /** Returns the place of the value at that path, or of its nearest existing parent. */
  readonly valuePlace: (path: YamlPath) => Place;
  /** Returns the place of the last key of the path, or of its nearest existing parent. For [], the first character of the file. */
  readonly keyPlace: (path: YamlPath) => Place;
}

export const readYaml = (text: string, file: string): YamlText => {
  const top: Place = { file, line: 1, column: 1 };
  const unread = whyUnread(text, top);
  if (unread !== undefined) return broken([unread], top);
  try {
    return readDocument(text, top);
  } catch (error) {
    // The text is nested deeper than estimated, so the recursion of the parser ran out of stack.
    if (error instanceof RangeError) return broken([tooDeep(top)], top);
    throw error;
  }
};

const readDocument = (text: string, top: Place): YamlText => {
  const lines = new LineCounter();
  const document: Document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    // The document already has the warnings. By default, the parser would also print them.
    logLevel: 'error',
    // The parser's own search for duplicates takes quadratic time. keyFaults finds them.
    uniqueKeys: false,
    version: '1.2',
    schema: 'core',
    merge: false,
  });
  const placeOf: PlaceOf = (range) => {
    if (range === undefined) return top;
    const [from, to] = range;
    const { line, col } = lines.linePos(from);
    // A search in the text would take quadratic time in a line of a megabyte.
    const nextLine = lines.lineStarts[line];
    const length = Math.min(to, nextLine === undefined ? text.length : nextLine - 1) - from;
    return { file: top.file, line, column: col, ...(length > 0 && { length }) };
  };

  encodeSiteNames(document);
  const keys = keyFaults(document, placeOf);
  // After the first syntax error, the parser guesses, and its other errors are misleading.
  const [fault] = [...document.errors, ...document.warnings];
  if (fault !== undefined && /^\s*- /.test(text.slice(fault.pos[0])) && fault.code === 'BLOCK_AS_IMPLICIT_KEY')
    return broken([itemAmongNames(placeOf(fault.pos))], top);
  if (fault !== undefined)
    return broken([...keys, codeFences(text, top.file)[0] ?? yamlFault(fault, placeOf(fault.pos))], top);
  const glued = gluedKeys(document, placeOf);
  if (glued.length > 0) return broken([...keys, ...glued], top);
  // Each walk through the document takes time, and an alias begins with *.
  const aliases = text.includes('*')
    ? (tooManyAliases(document, placeOf) ?? unknownAlias(document, placeOf))
    : undefined;
  if (aliases !== undefined) return broken([aliases], top);

  keepWords(document);
  const [unmerged] = /<< *:/.test(text) ? mergeKeys(document) : [];
  if (unmerged !== undefined) return broken([badMerge(placeOf(unmerged.range ?? undefined))], top);
  const nodes = new YamlNodes(document);
  return {
    value: document.toJS({ maxAliasCount: -1 }) as unknown,
    diagnostics: keys,
    valuePlace: (path) => placeOf(nodes.value(path)?.range ?? undefined),
    keyPlace: (path) => (path.length === 0 ? top : placeOf((nodes.key(path) ?? nodes.value(path))?.range ?? undefined)),
  };
};

const broken = (diagnostics: readonly Diagnostic[], top: Place): YamlText => ({
  value: undefined,
  diagnostics,
  valuePlace: () => top,
  keyPlace: () => top,
});

/**
 * YAML reads 0644 as 644, 1.0 as 1 and True as true. In a parameter, the original text counts, so such values are kept as text.
 * If a number is required, the schema reports it.
 */
const keepWords = (document: Document): void => {
  visit(document, {
    Scalar: (_key, scalar) => {
      const { value, source } = scalar;
      if (source === undefined || (typeof value !== 'number' && typeof value !== 'boolean')) return;
      if (String(value) !== source) scalar.value = source;
    },
  });
};

/** Reports the first unknown alias, without its name, because this may be part of a password. */
const unknownAlias = (document: Document, placeOf: PlaceOf): Diagnostic | undefined => {
  const anchors = new Set<string>();
  let lost: { readonly range: Range | undefined } | undefined;
  visit(document, {
    Value: (_key, { anchor }) => {
      if (anchor !== undefined) anchors.add(anchor);
    },
    Alias: (_key, alias) => {
      if (anchors.has(alias.source)) return undefined;
      lost = { range: alias.range ?? undefined };
      return visit.BREAK;
    },
  });
  if (lost === undefined) return undefined;
  return fault('config/unknown-alias', {
    place: placeOf(lost.range),
    message: 'In YAML, a word that starts with * is an alias, but there is no anchor with this name before it.',
    remedy: "Put text that starts with * in quotes: '*…'.",
  });
};

const badMerge = (place: Place): Diagnostic =>
  fault('config/bad-merge', {
    place,
    message: '<< takes the fields of another map, but its value is not a map.',
    remedy: 'Write &NAME before the fields that you want to repeat, and here: <<: *NAME',
  });

/** The parser takes the lines before it for one key, which would be reported, too. */
const itemAmongNames = (place: Place): Diagnostic =>
  fault('config/item-among-names', {
    place,
    message: 'This line is an item of a list, but the lines next to it are names with values.',
    remedy: 'Remove the dash, and indent the line like the others.',
  });

/** Makes a diagnostic from an error of the YAML parser. */
const yamlFault = (problem: YAMLError, place: Place): Diagnostic => {
  if (/call stack/.test(problem.message)) return tooDeep(place);
  switch (problem.code) {
    case 'TAB_AS_INDENT':
      return fault('config/tab', {
        place,
        message: 'This line is indented by a tab, but YAML only accepts spaces.',
        remedy: 'Indent it by two spaces.',
      });
    case 'TAG_RESOLVE_FAILED':
      return fault('config/custom-tag', {
        place,
        message: 'This is a YAML tag, which relais does not support.',
        remedy: 'Remove the word that starts with !.',
      });
    case 'MULTIPLE_DOCS':
      return fault('config/several-documents', {
        place,
        message: 'A second document starts here.',
        remedy: 'Each file can only have one cluster. Remove the ---.',
      });
    default:
      return fault('config/yaml', {
        place,
        message: `This is not valid YAML: ${sentence(problem.message)}`,
        remedy: 'Correct the line. Check its indentation, and the space after each colon.',
      });
  }
};

const sentence = (text: string): string => {
  const line = (text.split('\n', 1)[0] ?? '').trim();
  const lower = line.charAt(0).toLowerCase() + line.slice(1);
  return /[.!?]$/.test(lower) ? lower : `${lower}.`;
};

const gluedKeys = (document: Document, placeOf: PlaceOf): readonly Diagnostic[] => {
  const faults: Diagnostic[] = [];
  visit(document, {
    Pair: (_key, pair) => {
      const found = findGluedKey(pair, placeOf);
      if (found !== undefined) faults.push(found);
    },
  });
  return faults;
};

/** Finds faults in the keys of all maps. */
const keyFaults = (document: Document, placeOf: PlaceOf): Diagnostic[] => {
  const faults: Diagnostic[] = [];
  visit(document, {
    Map: (_key, map) => {
      for (const each of faultsOf(map, placeOf)) faults.push(each);
    },
  });
  return faults;
};

const faultsOf = (map: YAMLMap, placeOf: PlaceOf): Diagnostic[] => {
  const seen = new Set<string>();
  return map.items.flatMap(({ key }) => {
    const place = () => placeOf((isScalar(key) ? key.range : undefined) ?? map.range ?? undefined);
    // __proto__ has a special meaning in JavaScript and would be lost.
    if (!isScalar(key) || !isWord(key.value) || key.value === '__proto__') {
      return [
        fault('config/odd-key', {
          place: place(),
          message: 'This is not a valid key.',
          remedy: 'Use a single word as key.',
        }),
      ];
    }
    const word = String(key.value);
    if (!seen.has(word)) {
      seen.add(word);
      return [];
    }
    return [
      fault('config/duplicate-key', {
        place: place(),
        message: 'This key is repeated.',
        remedy: 'Write it once. If both have a list, join them: [one, other].',
      }),
    ];
  });
};

const isWord = (value: unknown): boolean => ['string', 'number', 'boolean'].includes(typeof value);
