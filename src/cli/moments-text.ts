/** Prints which moments the backups off the site can bring back. */
import { visible } from '../diagnostic/text-width.ts';
import type { Moments, Span } from '../subjects/offsite/offsite-commands.ts';

export const momentsText = ({ store, database, stored, files }: Moments): string => {
  const [newest] = stored?.slice(-1) ?? [];
  const lines = [
    `In ${store}:`,
    ...(database === null ? [] : databaseLines(database)),
    ...(stored === null
      ? []
      : [`            ${newest ? `the store has it until ${newest.toText}` : 'none of it is in the store yet'}`]),
    `  files     ${files === null ? 'none yet' : `${files.count} ${files.count === 1 ? 'state' : 'states'} from ${files.fromText} to ${files.toText}`}`,
  ];
  return lines.map((line) => `${visible(line)}\n`).join('');
};

const databaseLines = (spans: readonly Span[]): readonly string[] => {
  const [first, last] = [spans[0], spans.at(-1)];
  if (first === undefined || last === undefined) return ['  database  no moment yet'];
  return [
    `  database  every moment from ${first.fromText} to ${last.toText}`,
    ...spans.slice(1).map((after, at) => `            except from ${spans[at]?.toText} to ${after.fromText}`),
  ];
};
