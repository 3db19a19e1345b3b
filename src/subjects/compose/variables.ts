/** Variables and words as Compose has them: the Compose Specification, "Interpolation" and "env_file". */
import { bytesOf } from '../../formats/bytes-as-text.ts';

/** Thrown for text that Compose would refuse, too. The message completes a sentence about the value. */
export class BadText extends Error {
  readonly remedy: string;

  constructor(message: string, remedy: string) {
    super(message);
    this.remedy = remedy;
  }
}

export type Lookup = (name: string) => string | undefined;

const mostDepth = 20;

/** Linux gives a program no longer variable: MAX_ARG_STRLEN in execve(2). A few lines of .env can double a value again and again. */
export const mostLength = 128 * 1024;

export const intoFile = 'Put the value into a file, and give it to the container under secrets: or configs:';

/** Replaces `$NAME` and `${NAME}` with its forms `-`, `?` and `+`. A variable without a value gives '', and is added to `unset`. @throws BadText */
export const interpolate = (text: string, lookUp: Lookup, unset?: Set<string>, depth = 0): string => {
  if (depth > mostDepth)
    throw new BadText('has too many variables inside each other', 'Give the inner ones their own lines in .env.');
  const variable = /\$(?:(\$)|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(:?[-?+])?|\{)/g;
  let [result, at] = ['', 0];
  for (let found = variable.exec(text); found !== null; found = variable.exec(text)) {
    const [whole, dollar, bare, name, sign] = found;
    result += text.slice(at, found.index);
    at = found.index + whole.length;
    const plain = bare ?? (sign === undefined ? name : undefined);
    if (plain !== undefined && lookUp(plain) === undefined) unset?.add(plain);
    if (result.length > Math.max(mostLength, text.length))
      throw new BadText('has a variable of more than 128 KiB', intoFile);
    if (dollar !== undefined || bare !== undefined) {
      result += dollar ?? lookUp(bare ?? '') ?? '';
      continue;
    }
    const end = closingBrace(text, at);
    if (name === undefined || end < 0 || (sign === undefined && end > at))
      throw new BadText(
        'has a variable that is not written as $NAME or between braces',
        'Close the brace after the name. For a dollar sign itself, write $$.',
      );
    const word = (): string => interpolate(text.slice(at, end), lookUp, unset, depth + 1);
    result += substitute(name, lookUp(name), sign ?? '', word);
    at = variable.lastIndex = end + 1;
  }
  return result + text.slice(at);
};

const closingBrace = (text: string, from: number): number => {
  for (let [at, open] = [from, 0]; at < text.length; at++) {
    if (text[at] === '{') open += 1;
    if (text[at] === '}' && open-- === 0) return at;
  }
  return -1;
};

const substitute = (name: string, value: string | undefined, sign: string, word: () => string): string => {
  const isSet = value !== undefined && (value !== '' || !sign.startsWith(':'));
  if (sign.endsWith('+')) return isSet ? word() : '';
  if (isSet || sign === '') return value ?? '';
  if (sign.endsWith('-')) return word();
  throw new BadText(
    `needs the variable ${name}, which .env does not have`,
    `Variables of your shell do not count. Write into .env, next to the compose file: ${name}=VALUE`,
  );
};

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', $: '$$' };

/**
 * Reads a file such as .env.
 * @param outer its values count more inside the file's values
 * @param shortened gets the variables in whose value a `$NAME` became empty
 * @throws BadText with the number of the line
 */
export const readVariables = (
  text: string,
  outer: Lookup = () => undefined,
  shortened?: Set<string>,
): ReadonlyMap<string, string> => {
  const values = new Map<string, string>();
  const lookUp: Lookup = (name) => outer(name) ?? values.get(name);
  const plain = decodeLines(text).replaceAll('\r\n', '\n');
  const entry =
    /[ \t]*(?:#.*|(?:export[ \t]+)?([\w.[\]-]+)(?:[ \t]*[=:][ \t]*(?:'((?:[^'\\]|\\[\s\S])*)'.*|"((?:[^"\\]|\\[\s\S])*)".*|(?!["'])(.*))|[ \t]*))?(?:\n|$)/y;
  while (entry.lastIndex < plain.length) {
    const at = entry.lastIndex;
    const [whole, name, single, double, bare] = entry.exec(plain) ?? [];
    const line = (): number => plain.slice(0, at).split('\n').length;
    if (whole === undefined)
      throw new BadText(
        `has no NAME=value in line ${line()}`,
        'Close its quote, if it has one. Begin a comment with #.',
      );
    const quoted = double?.replaceAll(/\\([nrt$"\\])/g, (_, sign: string) => escapes[sign] ?? sign);
    const written = quoted ?? bare?.split(' #', 1)[0]?.trimEnd();
    const literal = single?.replaceAll(/\\([\s\S])/g, (pair, sign: string) => (sign === "'" ? sign : pair));
    if ((literal ?? written)?.isWellFormed() === false) throw new BadText(`is not UTF-8 in line ${line()}`, saveAsUtf8);
    const unset = new Set<string>();
    const value = literal ?? (written === undefined ? outer(name ?? '') : interpolate(written, lookUp, unset));
    if (name !== undefined && unset.size > 0) shortened?.add(name);
    if (name !== undefined && value !== undefined) values.set(name, value);
  }
  return values;
};

export const saveAsUtf8 = 'Save the file with the encoding UTF-8, in your editor.';

/** Bytes that are not UTF-8 stay escaped, in their line only: a comment may have them. @throws BadText */
const decodeLines = (text: string): string => {
  if (text.includes('\0')) throw new BadText('has NUL characters, as a text in UTF-16 does', saveAsUtf8);
  const decode = (part: string): string => {
    const decoded = bytesOf(part).toString();
    return decoded.includes('\uFFFD') ? part : decoded;
  };
  return (text.isWellFormed() ? text : text.replaceAll(/[^\n#]+/g, decode)).replace(/^\uFEFF/, '');
};

/** Reads an env_file with `format: raw`, in which quotes and `$` mean nothing. */
export const readRawVariables = (text: string, outer: Lookup): ReadonlyMap<string, string> =>
  new Map(
    [...decodeLines(text).matchAll(/^[ \t]*([^#=\s][^=\r\n]*)(?:=(.*))?/gm)].flatMap(
      ([, name = '', value = outer(name)]) => (value === undefined ? [] : [[name, value] as const]),
    ),
  );

/** Splits a command that is written as one text. No shell runs it. @throws BadText */
export const splitWords = (text: string): readonly string[] => {
  const words: string[] = [];
  const part = /(\s+)|'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\]+)/y;
  for (let isOpen = false; part.lastIndex < text.length;) {
    const [whole, space, single, double, escaped, bare] = part.exec(text) ?? [];
    if (whole === undefined)
      throw new BadText(
        'has a quote that does not end',
        'Close the quote, or write the command as a list: [echo, "a b"]',
      );
    if (space === undefined)
      words.push(
        (isOpen ? (words.pop() ?? '') : '') + (single ?? double?.replaceAll(/\\([\s\S])/g, '$1') ?? escaped ?? bare),
      );
    isOpen = space === undefined;
  }
  return words;
};
