import { expect, it } from 'vitest';
import { findDecisiveLines } from './decisive-lines.ts';

const at = (second: number, text: string): string => `2027-01-01T13:24:${second}.460172+00:00 ${text}\n`;

it('has the decisions and errors of all hosts in their order, without chatter and repetitions', () => {
  const web1 =
    at(10, 'web1 patroni[4100]: 2027-01-01 13:24:10,309 INFO: no action. I am (web1), the leader with the lock') +
    at(12, 'web1 pacemaker-schedulerd[6538]:  notice: Actions: Migrate web-ip ( web1 -> web2 )') +
    at(15, 'web1 pacemaker-schedulerd[6538]:  notice: Actions: Migrate web-ip ( web2 -> web1 )');
  const web2 =
    at(11, 'web2 relais[5359]: PostgreSQL is ready here') +
    at(13, 'web2 stack[71]: TimeoutError: after 5 s') +
    at(14, 'web2 stack[72]: TimeoutError: after 10 s');
  expect(findDecisiveLines([web1, web2, '-- No entries --'])).toEqual([
    '13:24:11.460 web2 relais: PostgreSQL is ready here',
    '13:24:12.460 web1 pacemaker-schedulerd: notice: Actions: Migrate web-ip ( web1 -> web2 )',
    '13:24:13.460 web2 stack: TimeoutError: after 5 s (2 times)',
    '13:24:15.460 web1 pacemaker-schedulerd: notice: Actions: Migrate web-ip ( web2 -> web1 )',
  ]);
});

it('keeps both ends of many, and counts the rest', () => {
  const lines = findDecisiveLines(Array.from({ length: 100 }, (_, n) => at(10, `web1 relais[1]: step${100 + n}`)));
  expect([lines.length, lines[0]?.slice(-7), lines[30], lines[60]?.slice(-7)]).toEqual([
    61,
    'step100',
    '… 40 more',
    'step199',
  ]);
});
