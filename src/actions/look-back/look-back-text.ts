/** Prints a past minute. The terminal and the page of `relais web` show the same text. */
import type { LookBack, NodeMinute } from './look-back.ts';

const mostEvents = 40;

export const lookBackText = ({ minute, isTooEarly, nodes, events }: LookBack): string => {
  const local = new Date(minute).toTimeString().slice(0, 5);
  const utc = minute.slice(11, 16);
  return [
    `${minute.slice(0, 10)} ${utc} UTC${local === utc ? '' : `, which is ${local} on this machine`}`,
    ...(isTooEarly ? ['The nodes record a minute after its end, so ask again in a minute.'] : []),
    ...nodes.flatMap((node) => ['', node.node, ...nodeLines(node, isTooEarly).map((line) => `  ${line}`)]),
    '',
    'What relais and the cluster did',
    ...events.slice(0, mostEvents).map(({ atMs, says }) => `  ${new Date(atMs).toISOString().slice(11, 19)}  ${says}`),
    ...(events.length > mostEvents ? [`  and ${events.length - mostEvents} more, which --output json has`] : []),
    ...(events.length === 0 ? ['  The journals that could be read have nothing.'] : []),
    '',
  ].join('\n');
};

const nodeLines = ({ records, lines }: NodeMinute, isTooEarly: boolean): readonly string[] => {
  if (records === undefined) return ['Not known: its records could not be read.'];
  if (records.length === 0)
    return [isTooEarly ? 'No record yet.' : 'No record: it was off, its disk was full, or its relais was too old.'];
  const hasFindings = lines.some(({ topic }) => topic === 'findings' || topic === 'locks');
  const all = hasFindings ? lines : [{ topic: 'findings', text: 'none recorded' }, ...lines];
  return all.map(({ topic, text }, at) => `${(topic === all[at - 1]?.topic ? '' : topic).padEnd(10)}${text}`);
};
