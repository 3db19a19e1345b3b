/** Refuses YAML that would take too much time or memory to read. */
import { type Document, visit } from 'yaml';
import { type Diagnostic, fault, type Place } from '../diagnostic/diagnostic.ts';
import type { PlaceOf, Range } from './yaml-node.ts';

/** Ten thousand imported resources take 3 to 8 MiB. */
const mostMebibytes = 16;

/** So many values need about a gigabyte of memory and ten seconds. Ten thousand imported resources have a third of this number. */
const mostValues = 1_000_000;

const mostAliases = 100;

const mostLevels = 80;

/** Checks the limits before the text is parsed. */
export const whyUnread = (text: string, place: Place): Diagnostic | undefined => {
  if (isLonger(text, mostMebibytes * 1024 * 1024)) return tooLarge(`is larger than ${mostMebibytes} MiB`, place);
  let open = 0;
  let values = 0;
  for (const [index, line] of text.split('\n').entries()) {
    // Estimates the levels: nested brackets, dashes in a row, and indentation by two.
    // Matches to the end with any character. Otherwise each # would be tried, which takes quadratic time.
    const written = line.includes('#') ? line.replace(/(^|\s)#[\s\S]*$/, '') : line;
    const indent = /^[\s\-?:]*/.exec(written)?.[0] ?? '';
    values += 1 + indent.replaceAll(/\s/g, '').length;
    let deepest = open;
    // An iterator over the characters takes twice the time, and this reads every file.
    for (let at = 0; at < written.length; at += 1) {
      const character = written[at];
      if (character === ',' || character === ':') values += 1;
      else if (character === '[' || character === '{') {
        values += 1;
        open += 1;
        deepest = Math.max(deepest, open);
      } else if ((character === ']' || character === '}') && open > 0) open -= 1;
    }
    if (written !== '' && deepest + indent.length / 2 > mostLevels) return tooDeep({ ...place, line: index + 1 });
    if (values > mostValues) return tooLarge('has more than a million values', { ...place, line: index + 1 });
  }
  return undefined;
};

/** Whether the text is longer in UTF-8. */
const isLonger = (text: string, bytes: number): boolean =>
  text.length > bytes || new TextEncoder().encode(text).length > bytes;

const tooLarge = (what: string, place: Place): Diagnostic =>
  fault('config/too-large', {
    place,
    message: `The file ${what}.`,
    remedy: 'Check whether this is the right file. A relais.yaml with 16 nodes has a few kB.',
  });

/** Rejects a text that would take too much time to read, and cannot be a relais.yaml. */
export const tooDeep = (place: Place): Diagnostic =>
  fault('config/too-deep', {
    place,
    message: 'The file has too many levels. A relais.yaml has about six.',
    remedy: 'Check whether this is the right file.',
  });

/** Checked before the value is created, because nested aliases can grow without limit. */
export const tooManyAliases = (document: Document, placeOf: PlaceOf): Diagnostic | undefined => {
  let count = 0;
  let nested = false;
  let range: Range | undefined;
  visit(document, {
    Alias: (_key, alias, path) => {
      count += 1;
      range ??= alias.range ?? undefined;
      nested ||= path.some((above) => 'anchor' in above && above.anchor !== undefined);
      return count > mostAliases || nested ? visit.BREAK : undefined;
    },
  });
  if (count <= mostAliases && !nested) return undefined;
  return fault('config/too-many-aliases', {
    place: placeOf(range),
    message: nested ? 'An alias is inside a value that has an anchor.' : `There are more than ${mostAliases} aliases.`,
    remedy: 'Write the values instead of aliases.',
  });
};
