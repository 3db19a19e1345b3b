/** Load, memory and troubles of a node in a past minute, for `relais why --at`: src/node/relais/freshness/load.py records them. */
import type { LookBackPart } from '../status-part.ts';

export const machineThen: LookBackPart = ({ records }) => {
  const record = records.findLast((each) => each.kind === 'machine');
  if (record === undefined) return [['load', 'not recorded, nor were memory, disks and late work']];
  const { load, processors, totalMb, availableMb, waitedPercent, busiest, troubles } = record;
  const waited = (name: string, what: string): string => {
    const percent = Math.round(waitedPercent[name] ?? 0);
    return percent === 0 ? '' : `; programs waited for ${what} ${percent} % of the time`;
  };
  const units = busiest.map(({ unit, percent }) => `${unit} ${percent} %`).join(', ');
  return [
    ...troubles.map((text) => ['findings', text] as const),
    [
      'load',
      `${load.toFixed(2)} on ${processors} ${processors === 1 ? 'processor' : 'processors'}${waited('cpu', 'a processor')}${waited('io', 'a disk')}`,
    ],
    ...(units === '' ? [] : [['load', `used of one processor: ${units}`] as const]),
    ['memory', `${availableMb} of ${totalMb} MB available${waited('memory', 'memory')}`],
  ];
};
