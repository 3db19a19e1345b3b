/** Names everything that was set aside on the nodes, with its date, its size and the way to it: nobody finds what is mentioned nowhere. */
import { quote } from '../../../command/quote.ts';
import { type Diagnostic, note, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { Kept } from '../../../subjects/subject.ts';
import type { Find } from '../judged.ts';
import { type KeptThing, keptPlaces } from '../queries/kept.ts';

export const keptData: Find = ({ config, answers }) =>
  config.nodes.flatMap(({ name, place }) => {
    const answer = answers.get(name);
    return answer?.kind === 'reached' ? (answer.kept ?? []).map((thing) => judgeKept(thing, name, place)) : [];
  });

/** For what root has set aside at a place that no subject lists. */
const anything: Omit<Kept, 'patterns'> = {
  code: 'status/set-aside',
  what: 'data that relais has set aside',
  remedy: (path) => `ls -la ${path}`,
};

export const judgeKept = (thing: KeptThing, host: string, place: Place): Diagnostic => {
  const { code, what, remedy, putBack, isNote } = keptPlaces[thing.place ?? -1]?.kept ?? anything;
  const path = quote(thing.path);
  return (isNote ? note : warning)(code, {
    ...{ host, place },
    message: `${visible(thing.path)} on ${host} has ${what} (${[sizeText(thing), `since ${timeOf(thing)}`].join(', ')}).`,
    remedy: `To look into it, type on ${host}: ${remedy(path)}\n${putBack ? `To put back those that the site lacks, type there: ${putBack(path)}\n` : ''}When nothing in it is needed any more, delete it there: rm -r ${path}`,
  });
};

const sizeText = ({ sizeKb }: KeptThing): string =>
  sizeKb === undefined ? 'many files' : sizeKb < 1024 ? `${sizeKb} KB` : `${Math.round(sizeKb / 1024)} MB`;

/** The name has the node's own time. Others, of earlier versions, have none. */
const timeOf = ({ path, at }: KeptThing): string => {
  const [, date, hour, minute] = /\.kept-(\d{4}-\d\d-\d\d)-(\d\d)(\d\d)/.exec(path) ?? [];
  return date === undefined
    ? new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ')
    : `${date} ${hour}:${minute}`;
};
