/** Text fields with a grammar: which texts are valid, and the message for others. */
import * as z from 'zod';

interface Grammar {
  /** The permanent code of the diagnostic. */
  readonly code: string;
  /** Returns why the text is not valid, as the end of a sentence that begins with the text. Undefined if it is valid. */
  readonly why: (text: string) => string | undefined;
  /** May depend on the text. */
  readonly remedy: string | ((text: string) => string);
  /** For editors, in the JSON Schema: matches every valid text, and few others. */
  readonly pattern?: string;
  /** The text may have line breaks. */
  readonly hasLines?: true;
}

/** Returns a schema for this grammar. Invisible characters (NUL, line breaks, other controls) are rejected first. */
export const textOf = (grammar: Grammar): z.ZodString => {
  const schema = z.string().check((context) => {
    const why =
      whyHidden(grammar.hasLines ? context.value.replaceAll('\n', ' ') : context.value) ?? grammar.why(context.value);
    if (why === undefined) return;
    context.issues.push({
      code: 'custom',
      input: context.value,
      message: `${shown(context.value)} ${why}.`,
      params: {
        code: grammar.code,
        remedy: typeof grammar.remedy === 'string' ? grammar.remedy : grammar.remedy(context.value),
      },
    });
  });
  return grammar.pattern === undefined ? schema : schema.meta({ pattern: grammar.pattern });
};

/** Returns the shortened text in quotation marks, with visible codes for invisible characters. */
export const shown = (text: string): string => {
  const visible = text.replaceAll(/[\p{C}\p{Z}]/gu, (odd) =>
    odd === ' ' ? ' ' : `\\u{${odd.codePointAt(0)?.toString(16)}}`,
  );
  return `“${visible.length > 60 ? `${visible.slice(0, 59)}…` : visible}”`;
};

const whyHidden = (text: string): string | undefined => {
  const odd = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/u.exec(text)?.[0];
  if (odd === undefined) return undefined;
  if (odd === '\0') return 'contains a NUL character';
  return odd === '\n' || odd === '\r' ? 'contains a line break' : 'contains an invisible character';
};

/** Returns milliseconds, or undefined if the text is not a time with a unit (ms, s, min). */
export const parseDuration = (text: string): number | undefined => {
  const match = /^(\d{1,9}(?:\.\d{1,3})?) ?(ms|s|min)$/.exec(text);
  if (match === null) return undefined;
  const ms = Number(match[1]) * (match[2] === 'ms' ? 1 : match[2] === 's' ? 1000 : 60_000);
  return Number.isInteger(ms) ? ms : undefined;
};

/** Returns the shortest text for a time. */
export const printDuration = (ms: number): string => (ms % 1000 === 0 && ms > 0 ? `${ms / 1000}s` : `${ms}ms`);

/** Returns why the text is not a valid host name, or undefined. */
export const whyNotHostName = (text: string): string | undefined => {
  if (text.length === 0) return 'is empty';
  if (text.length > 253) return 'is longer than 253 characters';
  if (text.startsWith('-')) return 'starts with a hyphen';
  if (text.startsWith('*.')) return 'is a wildcard, but this name must be written in full';
  if (/^[\d.]+$/.test(text)) return 'has no letter, so it would be read as a number or an address';
  const odd = /[^A-Za-z0-9.-]/u.exec(text)?.[0];
  if (odd !== undefined) return `holds ${nameOf(odd)}`;
  for (const label of text.split('.')) {
    if (label === '') return 'has an empty part between two dots';
    if (label.length > 63) return 'has a part of more than 63 characters';
    if (label.startsWith('-') || label.endsWith('-')) return 'has a part that starts or ends with a hyphen';
  }
  return undefined;
};

/**
 * Like a host name, but “_” is allowed, because Linux, systemd, /etc/hosts, Corosync and Pacemaker accept it, and clusters use it. The DNS does
 * not accept it, but nodes need no DNS name.
 */
export const whyNotNodeName = (text: string): string | undefined => whyNotHostName(text.replaceAll('_', 'x'));

/** Returns a visible name of a character: "a blank", “_”, U+0000. */
export const nameOf = (character: string): string => {
  if (character === ' ') return 'a space';
  if (character === '\n' || character === '\r') return 'a line break';
  if (character === '\t') return 'a tab';
  if (/^[\p{L}\p{N}\p{P}\p{S}]$/u.test(character)) return `“${character}”`;
  return `the character U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
};
