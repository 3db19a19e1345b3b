/** Finds mistakes from typing or copying, and reports them instead of the confusing errors that YAML or the schema would report. */
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';

/** @param found faults in that text. @returns the same faults, with the real cause instead of its effects on the same line */
export const withTypingFaults = (text: string, file: string, found: readonly Diagnostic[]): readonly Diagnostic[] => {
  const lines = text.split('\n');
  const isBroken = found.some(({ severity }) => severity === 'error');
  const typed = [
    ...typographicQuotes(lines, file),
    ...(isBroken ? oddBlanks(lines, file) : []),
    ...(found.some(({ code }) => code === 'config/yaml') ? missingBlanks(lines, file) : []),
  ];
  const explained = new Set(typed.map(({ place }) => place?.line));
  const isSyntax = found.some(({ code }) => code === 'config/yaml') && typed.length > 0;
  return [
    ...typed,
    ...found
      .filter(
        ({ code, place }) =>
          !(isSyntax && code === 'config/yaml') && !(place?.file === file && explained.has(place.line)),
      )
      .map((each) => withoutTls(each, lines, file)),
  ];
};

const withoutComment = (line: string): string => line.replace(/(^|\s)#.*$/, '');

/** Sections with Pacemaker's own objects accept any text, so they are not in this list. */
const ownSections = new Set(['cluster', 'nodes', 'arbiter', 'fencing', 'failover', 'notify', 'backups', 'services']);

const sectionOf = (lines: readonly string[], at: number): string =>
  lines
    .slice(0, at + 1)
    .flatMap((line) => /^([\w-]+)\s*:/.exec(line)?.[1] ?? [])
    .at(-1) ?? '';

const closingQuotes = '“”„‟«»‘’';
const quotes = `${closingQuotes}‚`;

/** Made of strings, because the build escapes only those: see src/cli/code-cache.ts. */
const inTypographicQuotes = new RegExp(
  String.raw`(?:^\s*(?:- )?|[:,[{] ?)([${quotes}][^${quotes}"']*[${closingQuotes}])\s*(?:[:,\]}]|$)`,
);

/** Finds values and keys that begin and end with typographic quotes. Inside a text they are valid. */
const typographicQuotes = (lines: readonly string[], file: string): readonly Diagnostic[] =>
  lines.flatMap((line, at) => {
    const quoted = inTypographicQuotes.exec(withoutComment(line));
    if (quoted?.[1] === undefined || !ownSections.has(sectionOf(lines, at))) return [];
    return [
      fault('config/typographic-quotes', {
        place: {
          file,
          line: at + 1,
          column: quoted.index + quoted[0].indexOf(quoted[1]) + 1,
          length: quoted[1].length,
        },
        message:
          'These are typographic quotes from a word processor or a web page. YAML reads them as a part of the text.',
        remedy: `Use plain quotes, or none: ${JSON.stringify(quoted[1].slice(1, -1))}`,
      }),
    ];
  });

const names: Readonly<Record<string, string>> = {
  '\u00a0': 'non-breaking blank',
  '\u202f': 'narrow non-breaking blank',
  '\u2007': 'figure space',
  '\u3000': 'wide blank',
  '\u200b': 'space without width',
  '\u2060': 'space without width',
};

/** Finds a code fence that was copied from a chat or a README. */
export const codeFences = (text: string, file: string): readonly Diagnostic[] => {
  const lines = text.split('\n');
  const at = lines.findIndex((line) => /^(?:```|~~~)/.test(line));
  if (at < 0) return [];
  return [
    fault('config/code-fence', {
      place: { file, line: at + 1, column: 1, length: lines[at]?.trimEnd().length ?? 0 },
      message: 'This line marks a block of code in Markdown. It does not belong to the file.',
      remedy: 'Remove it, and the line at the end of the block.',
    }),
  ];
};

export const oddBlanks = (lines: readonly string[], file: string): readonly Diagnostic[] => {
  const odd = /[\u00a0\u202f\u2007\u3000\u200b\u2060]/;
  const at = lines.findIndex((line) => odd.test(withoutComment(line)));
  const index = lines[at]?.search(odd) ?? 0;
  if (at < 0) return [];
  return [
    fault('config/odd-blank', {
      place: { file, line: at + 1, column: index + 1, length: 1 },
      message: `This is a ${names[lines[at]?.[index] ?? '']} from a web page or a word processor. YAML reads it as a letter.`,
      remedy: `Replace all of them by normal spaces: perl -CSD -i -pe 's/[\\x{a0}\\x{202f}\\x{2007}\\x{3000}]/ /g; s/[\\x{200b}\\x{2060}]//g' ${file}`,
    }),
  ];
};

/** For YAML, `fencing:none` is one word. Addresses with colons, URLs and times are valid. */
const missingBlanks = (lines: readonly string[], file: string): readonly Diagnostic[] =>
  lines.flatMap((line, at) => {
    const found = /(?:^\s*(?:- )?|[{,]\s*)([A-Za-z][\w.-]*):(?![\s/:]|$)(?![\da-fA-F:]*:)/.exec(withoutComment(line));
    if (found?.[1] === undefined || /^\s*[^\s:]+: /.test(line.slice(0, found.index + 1))) return [];
    return [
      fault('config/no-blank-after-colon', {
        place: { file, line: at + 1, column: found.index + found[0].length },
        message: `There is no space after “${found[1]}:”, so YAML reads both as one word.`,
        remedy: `Add a space after ${found[1]}:`,
      }),
    ];
  });

/** Replaces the confusing error for `tls: no`. */
const withoutTls = (diagnostic: Diagnostic, lines: readonly string[], file: string): Diagnostic => {
  const { place, code } = diagnostic;
  if (place?.file !== file || code !== 'config/wrong-kind') return diagnostic;
  return /(^|[\s{,])tls:\s*(no|off|none|false)\b/i.test(lines[place.line - 1] ?? '')
    ? {
        ...diagnostic,
        message: 'A service has no certificates unless it has tls:, so there is nothing to switch off.',
        remedy: 'Remove tls. Its sites are then served by http.',
      }
    : diagnostic;
};
