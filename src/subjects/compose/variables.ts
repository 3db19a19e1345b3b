/** Variables and words as Compose has them: the Compose Specification, "Interpolation" and "env_file". */

/** Thrown for text that Compose would refuse, too. The message completes a sentence about the value. */
export class BadText extends Error {}

export type Lookup = (name: string) => string | undefined;

const mostDepth = 20;

/** Linux gives a program no longer variable: MAX_ARG_STRLEN in execve(2). A few lines of .env can double a value again and again. */
const mostLength = 128 * 1024;

/** Replaces `$NAME` and `${NAME}` with its forms `-`, `?` and `+`. A variable without a value gives '', and is added to `unset`. @throws BadText */
export const interpolate = (text: string, lookUp: Lookup, unset?: Set<string>, depth = 0): string => {
  if (depth > mostDepth) throw new BadText('has too many variables inside each other');
  const variable = /\$(?:(\$)|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(:?[-?+])?|\{)/g;
  let [result, at] = ['', 0];
  for (let found = variable.exec(text); found !== null; found = variable.exec(text)) {
    const [whole, dollar, bare, name, sign] = found;
    result += text.slice(at, found.index);
    at = found.index + whole.length;
    const plain = bare ?? (sign === undefined ? name : undefined);
    if (plain !== undefined && lookUp(plain) === undefined) unset?.add(plain);
    if (result.length > Math.max(mostLength, text.length)) throw new BadText('has a variable of more than 128 KiB');
    if (dollar !== undefined || bare !== undefined) {
      result += dollar ?? lookUp(bare ?? '') ?? '';
      continue;
    }
    const end = closingBrace(text, at);
    if (name === undefined || end < 0 || (sign === undefined && end > at))
      throw new BadText('has a variable that is not written as $NAME or between braces');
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
  throw new BadText(`needs the variable ${name}, which .env does not have`);
};

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', $: '$$' };

/** Reads a file such as .env. @param outer its values count more inside the file's values. @throws BadText with the number of the line */
export const readVariables = (text: string, outer: Lookup = () => undefined): ReadonlyMap<string, string> => {
  const values = new Map<string, string>();
  const lookUp: Lookup = (name) => outer(name) ?? values.get(name);
  const plain = text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n');
  const entry =
    /[ \t]*(?:#.*|(?:export[ \t]+)?([\w.[\]-]+)(?:[ \t]*[=:][ \t]*(?:'((?:[^'\\]|\\[\s\S])*)'.*|"((?:[^"\\]|\\[\s\S])*)".*|(?!["'])(.*))|[ \t]*))?(?:\n|$)/y;
  while (entry.lastIndex < plain.length) {
    const at = entry.lastIndex;
    const [whole, name, single, double, bare] = entry.exec(plain) ?? [];
    if (whole === undefined) throw new BadText(`has no NAME=value in line ${plain.slice(0, at).split('\n').length}`);
    const quoted = double?.replaceAll(/\\([nrt$"\\])/g, (_, sign: string) => escapes[sign] ?? sign);
    const written = quoted ?? bare?.split(' #', 1)[0]?.trimEnd();
    const literal = single?.replaceAll(/\\([\s\S])/g, (pair, sign: string) => (sign === "'" ? sign : pair));
    const value = literal ?? (written === undefined ? outer(name ?? '') : interpolate(written, lookUp));
    if (name !== undefined && value !== undefined) values.set(name, value);
  }
  return values;
};

/** Reads an env_file with `format: raw`, in which quotes and `$` mean nothing. */
export const readRawVariables = (text: string, outer: Lookup): ReadonlyMap<string, string> =>
  new Map(
    [...text.replace(/^\uFEFF/, '').matchAll(/^[ \t]*([^#=\s][^=\r\n]*)(?:=(.*))?/gm)].flatMap(
      ([, name = '', value = outer(name)]) => (value === undefined ? [] : [[name, value] as const]),
    ),
  );

/** Splits a command that is written as one text. No shell runs it. @throws BadText */
export const splitWords = (text: string): readonly string[] => {
  const words: string[] = [];
  const part = /(\s+)|'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\]+)/y;
  for (let isOpen = false; part.lastIndex < text.length; ) {
    const [whole, space, single, double, escaped, bare] = part.exec(text) ?? [];
    if (whole === undefined) throw new BadText('has a quote that does not end');
    if (space === undefined)
      words.push(
        (isOpen ? (words.pop() ?? '') : '') + (single ?? double?.replaceAll(/\\([\s\S])/g, '$1') ?? escaped ?? bare),
      );
    isOpen = space === undefined;
  }
  return words;
};
