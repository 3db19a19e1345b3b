/** Hides secrets in any text: files with errors, logs, output of programs. */
import { isSecretName } from './cib/secret-names.ts';

/** `name: value` inside braces, as in YAML and JSON, and `name=value`, as in crm and XML. */
const assigned = /(?<![\w.-])([\w.-]+)["']?(?:\s*:\s+|:(?=["'{[])|=)/g;

/** Pairs with a separate name and value: `{ name: password, value: x }`, `<nvpair name="password" value="x"/>`. */
const paired =
  /\bname["']?\s*[:=]\s*["']?([\w.-]+)["']?(?:[\s,]+["']?id["']?\s*[:=]\s*[^\s,]+)?[\s,]+["']?value["']?\s*[:=]\s*/g;

const content = /\{[^}]*|\[[^\]]*|"(?:[^"\\]|\\.)*|'(?:[^']|'')*|[^\s,}\]][^,}\]]*/y;

/** A line with `name: value`, or with a name whose value is on the next, indented lines. */
const line = /^([\s-]*)(["']?([\w.-]+)["']?\s*:)(\s.*)?$/;

/**
 * @param text YAML, a crm script, XML or corosync.conf. It can contain errors, because only names are read.
 * @param more other names of secrets, which are not recognised by their words
 */
export const hideInSource = (text: string, more: ReadonlySet<string> = new Set()): string => {
  const lines = text.split('\n');
  const ofTotem = totemLines(lines);
  const isCorosync = hasTotem(lines);
  const isHidden = (name: string): boolean =>
    isSecretName(name) || name === 'basic-auth' || more.has(name) || (isCorosync && name === 'key');
  const isSecret = (name: string, value: string): boolean => isHidden(name) && !isTime(name, value);
  /** Lines with more indentation than this belong to a secret. */
  let within = Number.POSITIVE_INFINITY;
  let nextValue = false;
  const hidden = lines.map((each, index) => {
    if (ofTotem.has(index) && isTotemToken.test(each)) return each;
    if (each.trim() === '' || each.search(/\S/) > within) return stars(each);
    within = Number.POSITIVE_INFINITY;
    const [, indent = '', head = '', name = '', value = ''] = line.exec(each) ?? [];
    if (isSecret(name, value) || (nextValue && name === 'value')) {
      nextValue = false;
      within = indent.length;
      return `${indent}${head}${stars(value)}`;
    }
    if (name === 'name') nextValue = isHidden(value.trim().replaceAll(/["']/g, ''));
    return hideOptions(hideAfter(hideAfter(each, paired, isSecret), assigned, isSecret));
  });
  return hidden.join('\n');
};

/** Hides secrets in options: `pcs … -p VALUE`, `fence_x --password VALUE`. */
const hideOptions = (text: string): string =>
  /\b(pcs|crm|fence_\w+|ipmitool)\b/.test(text)
    ? text.replaceAll(
        /(\s(?:-p|--?\w*pass\w*)\s+)("[^"]*"?|'[^']*'?|(?!-)\S+)/gi,
        (_, option, value) => option + stars(value),
      )
    : text;

/** @param opening the text before a value. Its first group is the name. */
const hideAfter = (text: string, opening: RegExp, isSecret: (name: string, value: string) => boolean): string => {
  let shown = text;
  for (const found of text.matchAll(opening)) {
    const from = found.index + found[0].length;
    content.lastIndex = from;
    const [value = ''] = content.exec(shown) ?? [];
    if (isSecret(found[1] ?? '', value)) shown = shown.slice(0, from) + stars(value) + shown.slice(from + value.length);
  }
  return shown;
};

const isTotemToken = /^[ \t]*token[ \t]*:/;

/** Corosync's token is a time and not a secret: 300, 1s. */
const isTime = (name: string, value: string): boolean =>
  name === 'token' && /^\s*["']?[\d.]+ ?(ms|s|min)?["']?\s*(#.*)?$/.test(value);

const stars = (text: string): string => text.replaceAll(/\S/g, '*');

const totem = /^[ \t]*totem[ \t]*\{[ \t\r]*$/;

const opening = /\{[ \t\r]*$/;

const closing = /^[ \t]*\}[ \t\r]*$/;

/** Returns the indices of the lines of a totem section. Ignores a section that is not closed. */
const totemLines = (lines: readonly string[]): ReadonlySet<number> => {
  const within = new Set<number>();
  let open: number[] | undefined;
  let depth = 0;
  for (const [index, line] of lines.entries()) {
    if (open === undefined && totem.test(line)) open = [];
    if (open === undefined) continue;
    open.push(index);
    if (opening.test(line)) depth += 1;
    else if (closing.test(line)) depth -= 1;
    if (depth > 0) continue;
    for (const each of open) within.add(each);
    open = undefined;
  }
  return within;
};

/** Tells whether a text has `totem { … }`, as in corosync.conf. There, the token is a time, and the key is the secret. */
const hasTotem = (lines: readonly string[]): boolean => lines.some((line) => totem.test(line));
