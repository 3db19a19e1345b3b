/** Each way to write a time is what systemd understands, and nothing else is accepted. */
import { execFileSync, spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';
import { calendarOfAt, calendarOfEvery } from './job-times.ts';

/** The first times after Tuesday, 22 December 2026, 12:00, as systemd itself finds them. */
const nextOf = (calendar: string | undefined, count = 2): readonly string[] => {
  const words = ['calendar', `--iterations=${count}`, '--base-time=2026-12-22 12:00:00 UTC', calendar ?? ''];
  const said = execFileSync('systemd-analyze', words, { encoding: 'utf8', env: { ...process.env, TZ: 'UTC' } });
  return [...said.matchAll(/(?:elapse|#\d+): (\w+ \S+ \S+) UTC$/gm)].map(([, time = '']) => time);
};

it.each([
  ['07:00', ['Wed 2026-12-23 07:00:00', 'Thu 2026-12-24 07:00:00']],
  ['Mon..Fri 18:30', ['Tue 2026-12-22 18:30:00', 'Wed 2026-12-23 18:30:00']],
  ['*-01 04:00', ['Fri 2027-01-01 04:00:00', 'Mon 2027-02-01 04:00:00']],
  ['07:00 Europe/Berlin', ['Wed 2026-12-23 06:00:00', 'Thu 2026-12-24 06:00:00']],
  ['hourly', ['Tue 2026-12-22 13:00:00', 'Tue 2026-12-22 14:00:00']],
  ['@daily', ['Wed 2026-12-23 00:00:00', 'Thu 2026-12-24 00:00:00']],
  ['weekly', ['Mon 2026-12-28 00:00:00', 'Mon 2027-01-04 00:00:00']],
  ['@weekly', ['Sun 2026-12-27 00:00:00', 'Sun 2027-01-03 00:00:00']],
  ['Sat..Mon 07:00', ['Sat 2026-12-26 07:00:00', 'Sun 2026-12-27 07:00:00']],
  ['Sun..Tue 07:00', ['Sun 2026-12-27 07:00:00', 'Mon 2026-12-28 07:00:00']],
  ['*/60 * * * *', ['Tue 2026-12-22 13:00:00', 'Tue 2026-12-22 14:00:00']],
  ['0 */24 * * *', ['Wed 2026-12-23 00:00:00', 'Thu 2026-12-24 00:00:00']],
  ['0 0 1 */12 *', ['Fri 2027-01-01 00:00:00', 'Sat 2028-01-01 00:00:00']],
  ['*/10 8-18 * * 1-5', ['Tue 2026-12-22 12:10:00', 'Tue 2026-12-22 12:20:00']],
  ['0 7 * * 7', ['Sun 2026-12-27 07:00:00', 'Sun 2027-01-03 07:00:00']],
  ['15 3 1 jan,jul *', ['Fri 2027-01-01 03:15:00', 'Thu 2027-07-01 03:15:00']],
  ['0 0 */15 * *', ['Thu 2026-12-31 00:00:00', 'Fri 2027-01-01 00:00:00']],
])('reads at: %s', (text, times) => {
  expect(nextOf(calendarOfAt(text))).toEqual(times);
});

it.each([
  ['10 seconds', ['Tue 2026-12-22 12:00:10', 'Tue 2026-12-22 12:00:20']],
  ['1 minute', ['Tue 2026-12-22 12:01:00', 'Tue 2026-12-22 12:02:00']],
  ['12 hours', ['Wed 2026-12-23 00:00:00', 'Wed 2026-12-23 12:00:00']],
])('reads every: %s', (text, times) => {
  expect(nextOf(calendarOfEvery(text))).toEqual(times);
});

it('accepts no range or step that systemd refuses', () => {
  const numbers = [0, 1, 7, 12, 23, 24, 31, 59, 60];
  const parts = numbers.flatMap((first) =>
    numbers.flatMap((second) => [`${first}/${second}`, `${first}..${second}`, `1..${first}/${second}`]),
  );
  const days = ['Mon', 'Wed', 'Sat', 'Sun'];
  const texts = [
    ...parts.flatMap((part) => [`${part}:00`, `*:${part}`, `*:*:${part}`, `*-${part} 7:00`, `*-${part}-1 7:00`]),
    ...numbers.flatMap((step) => [`*/${step} */${step} * * *`, `0 0 */${step} */${step} *`]),
    ...days.flatMap((first) => days.map((last) => `${first}..${last} 7:00`)),
  ];
  const calendars = texts.flatMap((text) => calendarOfAt(text) ?? []);
  expect(calendars.length).toBeGreaterThan(300);
  const { status, stderr } = spawnSync('systemd-analyze', ['calendar', ...calendars], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
});

it.each([
  ['Africa/Abidjan', 7],
  ['Europe/London', 7],
  ['Europe/Berlin', 6],
  ['UTC', 7],
])('is due on a node in the time zone %s', (zone, hourInUtc) => {
  const program = `from relais.jobs.times import list_times
print(*list_times('07:00', ${Date.UTC(2026, 11, 22, 12) / 1000}, 2), end='')`;
  const env = { ...process.env, TZ: zone, PYTHONPATH: path.join(import.meta.dirname, '../node') };
  const printed = execFileSync('python3', ['-B', '-c', program], { encoding: 'utf8', env });
  expect(printed).toBe([23, 24].map((day) => Date.UTC(2026, 11, day, hourInUtc) / 1000).join(' '));
});

it('runs in each hour, also in the one that is repeated when summer time ends', () => {
  const words = [
    'calendar',
    '--iterations=40',
    '--base-time=2026-10-24 23:55:00 UTC',
    calendarOfEvery('5 minutes') ?? '',
  ];
  const env = { ...process.env, TZ: 'Europe/Berlin' };
  const said = execFileSync('systemd-analyze', words, { encoding: 'utf8', env });
  const minutes = [...said.matchAll(/(\d\d):(\d\d):00 UTC$/gm)].map(
    ([, hour, minute]) => Number(hour) * 60 + Number(minute),
  );
  expect(minutes).toEqual(Array.from({ length: 40 }, (_, at) => at * 5));
});

it.each([
  '7 Uhr',
  '25:00',
  '07:60',
  '07:00; reboot',
  '',
  '0 7 * *',
  '0 7 1 * 1',
  '60 7 * * *',
  '* * * * 8',
  '2026-12-24 07:00',
  '@reboot',
  '07:00:00:00',
  'Mon-Fri 07:00',
  '07:00 local time',
  '07:00 Europe/Berlim',
  '*/0 * * * *',
  '18..8:00',
])('refuses at: %j', (text) => {
  expect(calendarOfAt(text)).toBeUndefined();
});

it.each(['7 minutes', '90 minutes', '0 minutes', '1 day', 'minutes', '5 s', '5 seconds'])(
  'refuses every: %j',
  (text) => {
    expect(calendarOfEvery(text)).toBeUndefined();
  },
);
