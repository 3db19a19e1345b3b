/** What visitors got in a past minute, for `relais why --at`: src/node/relais/visitors/look_back.py records it. */

import type { MinuteRecord } from '../../contracts/look-back.ts';
import { countText } from '../../diagnostic/count-text.ts';
import type { LookBackPart } from '../status-part.ts';
import { failing, fullQueue, lostIn, withoutConnections } from './findings.ts';
import { timeText, visitorRows } from './visitors-status.ts';
import { webServersOf } from './web-servers.ts';

const ownOf = (records: readonly MinuteRecord[]) => records.filter((each) => each.kind === 'visitors');

type Own = Extract<MinuteRecord, { readonly kind: 'visitors' }>;

export const visitorsThen: LookBackPart = ({ config, host, records, next }) => {
  const own = ownOf(records);
  if (own.length === 0) return webServersOf(config).length === 0 ? [] : [['visitors', 'not recorded']];
  const findings = own.flatMap(({ queues, troubles, lacksConnections, figures }) => [
    ...queues.map(({ queue, recent }) => fullQueue(config, host, queue, { recent })),
    ...troubles.map((trouble) => failing(config, host, trouble)),
    ...(lacksConnections ? [withoutConnections(host)] : []),
    ...lostIn(config, host, figures),
  ]);
  // A request is logged at its end.
  const later = ownOf(next).flatMap(({ minute, paths }) =>
    paths.filter(({ beganS, longestMs }) => beganS < minute && longestMs >= 1000),
  );
  const paths = [...own.flatMap(({ paths }) => paths), ...later].toSorted((a, b) => b.longestMs - a.longestMs);
  return [
    ...findings.map(({ message }) => ['findings', message] as const),
    ...own.map((record) => ['visitors', figuresText(record)] as const),
    ...paths.map(
      (path) => ['slowest', `${pathText(path)}${later.includes(path) ? ', in the next minute' : ''}`] as const,
    ),
  ];
};

const figuresText = ({ minute, fromS, figures }: Own): string => {
  const text =
    visitorRows([{ node: '', ...figures }])[0]
      ?.at(-1)
      ?.replace(' in the last minute', '') ?? '';
  return fromS === minute ? text : `counted from ${new Date(1000 * fromS).toISOString().slice(11, 19)} on: ${text}`;
};

const pathText = ({ site, path, requests, failed, totalMs, longestMs }: Own['paths'][number]): string =>
  [
    `${timeText(longestMs)} for ${site}${path}: ${countText(requests)} ${requests === 1 ? 'request' : 'requests'}`,
    ...(requests === 1 ? [] : [`${timeText(Math.round(totalMs / requests))} on average`]),
    ...(failed === 0 ? [] : [`${countText(failed)} failed`]),
  ].join(', ');
