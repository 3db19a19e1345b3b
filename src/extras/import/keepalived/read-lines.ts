/** Reads the lines of a keepalived.conf: removes comments and lines for other machines, and replaces parameters. */
import { type Diagnostic, fault, note, warning } from '../../../diagnostic/diagnostic.ts';

export interface Line {
  readonly text: string;
  /** The file of the line: the main file or an included one. */
  readonly file: string;
  /** Number of the original line, from 1. */
  readonly line: number;
  /** Column of the first character of `text`, from 1. */
  readonly column: number;
  /** True if a parameter was replaced, so that exact columns are unknown. */
  readonly isExpanded: boolean;
}

/** The highest number of lines, with included files. */
const maximumLines = 100_000;

const maximumLength = 64 * 1024;

const maximumDepth = 20;

const maximumFiles = 1000;

interface IncludedFile {
  readonly file: string;
  readonly text: string;
}

/** Returns the files of a path or pattern, relative to the file that contains it. */
export type Include = (pattern: string, from: string) => readonly IncludedFile[];

interface ReadLines {
  readonly lines: readonly Line[];
  readonly diagnostics: readonly Diagnostic[];
}

/** The current state of reading. */
interface Reading {
  readonly configId: string | undefined;
  readonly include: Include | undefined;
  files: number;
  readonly lines: Line[];
  readonly diagnostics: Diagnostic[];
  readonly parameters: Map<string, string>;
  readonly conditions: Set<string>;
  /** A parameter whose definition continues on the next line. */
  definition?: { readonly name: string; readonly parts: string[] } | undefined;
  isStopped: boolean;
}

/** `configId` selects the lines that start with `@<id>`, like keepalived's option -i. */
export const readLines = (
  text: string,
  file: string,
  { configId, include }: { readonly configId?: string; readonly include?: Include },
): ReadLines => {
  const reading: Reading = {
    configId,
    include,
    files: 0,
    lines: [],
    diagnostics: [],
    parameters: new Map(),
    conditions: new Set(),
    isStopped: false,
  };
  addFile(reading, { file, text }, 0);
  return { lines: reading.lines, diagnostics: [...reading.diagnostics, ...unknownParameters(reading)] };
};

const addFile = (reading: Reading, { file, text }: IncludedFile, depth: number): void => {
  for (const [index, physical] of text.split('\n').entries()) {
    if (reading.isStopped) return;
    addRaw(reading, { text: physical, file, line: index + 1, column: 1, isExpanded: false }, depth);
  }
};

const addRaw = (reading: Reading, line: Line, depth: number): void => {
  const text = withoutComment(line.text);
  if (reading.definition !== undefined) {
    define(reading, reading.definition, text);
  } else if (text !== '') {
    const indent = line.isExpanded ? 0 : line.text.length - line.text.trimStart().length;
    addLine(reading, { ...line, text, column: line.column + indent }, depth);
  }
};

const addLine = (reading: Reading, given: Line, depth: number): void => {
  if (reading.isStopped) return;
  if (depth > maximumDepth) {
    stop(reading, given, 'There are too many parameters or files inside each other.');
    return;
  }
  const line = given.text.startsWith('@') ? withoutCondition(reading, given) : given;
  if (line === undefined || line.text === '') return;
  const set = /^\$([A-Za-z_]\w*)=[ \t]*(.*)$/s.exec(line.text);
  if (set !== null) {
    const [, name = '', value = ''] = set;
    if (value.endsWith('\\')) reading.definition = { name, parts: [value.slice(0, -1).trimEnd()] };
    else reading.parameters.set(name, value);
  } else if (/^~(SEQ|LST)/.test(line.text)) {
    reading.diagnostics.push(sequence(line));
  } else {
    addExpanded(reading, line, depth);
  }
};

const addExpanded = (reading: Reading, line: Line, depth: number): void => {
  const expanded = substitute(line.text, reading.parameters);
  if (expanded === undefined) {
    stop(reading, line, 'The line is too long after its parameters were replaced.');
  } else if (expanded !== line.text) {
    for (const part of expanded.split('\n')) addRaw(reading, { ...line, text: part, isExpanded: true }, depth + 1);
  } else if (reading.lines.length >= maximumLines) {
    stop(reading, line, `The text has more than ${maximumLines} lines.`);
  } else {
    const included = filesOf(reading, line);
    // Keeps the line if no file was found, so that it is reported later.
    if (included.length === 0) reading.lines.push(line);
    for (const each of included) addFile(reading, each, depth + 1);
  }
};

/** Reads included files. They can be in any line, also inside a block. */
const filesOf = (reading: Reading, line: Line): readonly IncludedFile[] => {
  const pattern = /^include[rmwba]?[ \t]+"?([^"\s]+)"?$/.exec(line.text)?.[1];
  if (pattern === undefined || reading.include === undefined) return [];
  const files = reading.include(pattern, line.file);
  reading.files += files.length;
  if (reading.files <= maximumFiles) return files;
  stop(reading, line, `More than ${maximumFiles} files are included.`);
  return [];
};

const define = (
  reading: Reading,
  definition: { readonly name: string; readonly parts: string[] },
  text: string,
): void => {
  definition.parts.push(text.endsWith('\\') ? text.slice(0, -1).trimEnd() : text);
  if (text.endsWith('\\')) return;
  reading.parameters.set(definition.name, definition.parts.filter((part) => part !== '').join('\n'));
  reading.definition = undefined;
};

/** Returns the line without its `@<id>`, or undefined if it is for another machine. */
const withoutCondition = (reading: Reading, line: Line): Line | undefined => {
  const found = /^@(\^?)(\S+)[ \t]+(.*)$/s.exec(line.text);
  if (found === null) return undefined;
  const [, not = '', id = '', rest = ''] = found;
  if (reading.configId === undefined && !reading.conditions.has(id)) {
    reading.conditions.add(id);
    reading.diagnostics.push(
      warning('keepalived/conditional', {
        message: `Lines that start with @${id} are only for the machine with this configuration id. They are left out.`,
        remedy:
          'To use them, add the id of the machine: --config-id ID. The default id is the first part of its host name.',
        place: placeOf(line),
      }),
    );
  }
  if ((reading.configId === id) === (not === '^')) return undefined;
  return { ...line, text: rest, column: line.column + line.text.length - rest.length };
};

const placeOf = ({ file, line, column }: Line) => ({ file, line, column });

const sequence = (line: Line): Diagnostic =>
  warning('keepalived/sequence', {
    message: 'Lines with ~SEQ or ~LST are not supported. This one is left out.',
    remedy: 'Replace it by the complete lines.',
    place: placeOf(line),
  });

const stop = (reading: Reading, line: Line, message: string): void => {
  const remedy = 'Check for a parameter or a file that contains itself.';
  if (!reading.isStopped)
    reading.diagnostics.push(fault('keepalived/too-much', { message, remedy, place: placeOf(line) }));
  reading.isStopped = true;
};

/** Replaces `${NAME}`, and `$NAME` before a space or at the end. Returns undefined if it never ends. */
const substitute = (text: string, parameters: ReadonlyMap<string, string>): string | undefined => {
  let before = text;
  for (let round = 0; round < maximumDepth; round += 1) {
    const after = before.replace(
      /\$\{([A-Za-z_]\w*)\}|\$([A-Za-z_]\w*)(?=[ \t\n]|$)/g,
      (whole, braced: string | undefined, plain: string | undefined) => parameters.get(braced ?? plain ?? '') ?? whole,
    );
    if (after === before) return after;
    if (after.length > maximumLength) return undefined;
    // If there are several lines, each is read again separately.
    if (after.includes('\n')) return after;
    before = after;
  }
  return undefined;
};

const unknownParameters = (reading: Reading): Diagnostic[] => {
  const reported = new Set<string>();
  return reading.lines.flatMap((line) => {
    const found = /\$\{([A-Za-z_][^{}]*)\}/.exec(line.text);
    const name = found?.[1] ?? '';
    if (found === null || reported.has(name)) return [];
    reported.add(name);
    return [
      note('keepalived/unknown-parameter', {
        message: `The parameter \${${name}} is not defined in the text, so it was not replaced.`,
        remedy: 'Define it, or write its value.',
        place: placeOf(line),
      }),
    ];
  });
};

/** Removes the comment of a line. */
const withoutComment = (line: string): string => look(line).kept.trim();

export const hasComment = (line: string): boolean => look(line).isCut;

/** `#` and `!` start a comment, except inside double quotes and after a backslash. */
const look = (text: string): { readonly kept: string; readonly isCut: boolean } => {
  let kept = '';
  let isQuoted = false;
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at] ?? '';
    const next = text[at + 1];
    if (character === '"') isQuoted = !isQuoted;
    if (character === '\\' && next !== undefined) {
      kept += !isQuoted && (next === '#' || next === '!') ? next : character + next;
      at += 1;
      continue;
    }
    if (!isQuoted && (character === '#' || character === '!')) return { kept, isCut: true };
    kept += character;
  }
  return { kept, isCut: false };
};
