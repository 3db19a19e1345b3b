/** When a job runs: the ways to write it in relais.yaml, each as a calendar event of systemd.time(7). */

/** A time of day with or without days, a calendar event of systemd, or the five fields of crontab(5). */
export const calendarOfAt = (text: string): string | undefined => {
  const words = text.trim().split(/\s+/);
  if (shorthands.includes(text)) return text;
  // systemd's week begins on Monday, and cron's on Sunday.
  if (text === '@weekly') return 'Sun 00:00';
  if (text.startsWith('@')) return shorthands.find((word) => `@${word}` === text);
  if (words.length === 5) return calendarOfCron(words);
  return calendarOfEvent(words);
};

/**
 * The units of `every`, and the counts that divide the next larger unit: then a job runs at the same times on each node, whenever it began. In UTC, because
 * otherwise nothing would run in the hour that is repeated when summer time ends.
 */
const steps = {
  second: { counts: [10, 12, 15, 20, 30], calendar: (count: number) => `*:*:0/${count} UTC` },
  minute: { counts: [1, 2, 3, 4, 5, 6, 10, 12, 15, 20, 30], calendar: (count: number) => `*:0/${count} UTC` },
  hour: { counts: [1, 2, 3, 4, 6, 8, 12], calendar: (count: number) => `0/${count}:00 UTC` },
} as const;

/** Reads `5 minutes`. */
export const calendarOfEvery = (text: string): string | undefined => {
  const [, number, unit] = /^(\d{1,2}) (second|minute|hour)s?$/.exec(text) ?? [];
  if (unit === undefined) return undefined;
  const { counts, calendar } = steps[unit as keyof typeof steps];
  const count = Number(number);
  return counts.some((each) => each === count) ? calendar(count) : undefined;
};

const shorthands = ['minutely', 'hourly', 'daily', 'weekly', 'monthly', 'quarterly', 'yearly'];

const dayNames = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

const monthNames = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];

const calendarOfEvent = (words: readonly string[]): string | undefined => {
  const rest = [...words];
  const day = '(Mon|Tue|Wed|Thu|Fri|Sat|Sun)';
  const hasDays = new RegExp(`^${day}(\\.\\.${day})?(,${day}(\\.\\.${day})?)*$`).test(rest[0] ?? '');
  const days = hasDays ? [withinWeek(rest.shift() ?? '')] : [];
  const [, year, month, date] = /^(\*-|)([^-]+)-([^-]+)$/.exec(rest[0] ?? '') ?? [];
  const dateParts = year === undefined ? [] : [readPart(month, 1, 12), readPart(date, 1, 31)];
  const [time = '', ...zones] = rest.slice(year === undefined ? 0 : 1);
  const timeParts = time.split(':').map((part, at) => readPart(part, 0, at === 0 ? 23 : 59));
  if (![2, 3].includes(timeParts.length) || [...dateParts, ...timeParts].includes(undefined)) return undefined;
  if (zones.length > 1 || !zones.every(isZone)) return undefined;
  const dates = year === undefined ? [] : [`${year}${dateParts.join('-')}`];
  return [...days, ...dates, timeParts.join(':'), ...zones].join(' ');
};

/** systemd refuses a range that goes past Sunday, so Sat..Tue becomes Sat..Sun,Mon..Tue. */
const withinWeek = (days: string): string => {
  const placeOf = (name: string): number => (dayNames.indexOf(name) + 6) % 7;
  return days.replaceAll(/(\w+)\.\.(\w+)/g, (range, first: string, last: string) =>
    placeOf(first) > placeOf(last) ? `${first}..Sun,Mon..${last}` : range,
  );
};

const isZone = (timeZone: string): boolean => {
  if (!/^[A-Z][A-Za-z_]+(\/[A-Z][A-Za-z_-]+){1,2}$/.test(timeZone)) return timeZone === 'UTC';
  try {
    new Date(0).toLocaleTimeString('en', { timeZone });
    return true;
  } catch {
    return false;
  }
};

/** One component of a date or time: `*`, `7`, `1..5`, `0/15`, and lists of these. systemd refuses a step that is too long to come again, so that is left out. */
const readPart = (text: string | undefined, least: number, most: number): string | undefined => {
  const items = (text ?? '').split(',').map((one) => {
    const [, first, last, step] = /^(\d{1,2})(?:\.\.(\d{1,2}))?(?:\/(\d{1,2}))?$/.exec(one) ?? [];
    if (first === undefined) return one === '*' ? one : undefined;
    const [from, to] = [Number(first), Number(last ?? most)];
    if (from < least || from > to || to > most || Number(step) === 0) return undefined;
    return from + Number(step ?? 0) > to || from === Number(last) ? first : one;
  });
  if (items.includes(undefined)) return undefined;
  return items.includes('*') ? '*' : items.join(',');
};

/**
 * cron runs a job on each day that fits the day of the month or the weekday if both are given. No single calendar event can say this, so the answer is
 * undefined.
 */
const calendarOfCron = ([minute = '', hour = '', day = '', month = '', weekday = '']: readonly string[]):
  | string
  | undefined => {
  if (!day.startsWith('*') && !weekday.startsWith('*')) return undefined;
  const parts = [
    cronPart(month, 1, 12, monthNames),
    cronPart(day, 1, 31),
    cronPart(hour, 0, 23),
    cronPart(minute, 0, 59),
  ];
  const days = weekday === '*' ? '' : weekdaysOf(weekday);
  if (days === undefined || parts.includes(undefined)) return undefined;
  const [months, dates, hours, minutes] = parts;
  return `${days}*-${months}-${dates} ${hours}:${minutes}:00`;
};

const cronPart = (text: string, least: number, most: number, names: readonly string[] = []): string | undefined => {
  const numbers = names.reduce((sum, name, at) => sum.replaceAll(new RegExp(`\\b${name}\\b`, 'gi'), `${at + 1}`), text);
  const part = numbers.replaceAll(/(\d)-(\d)/g, '$1..$2').replaceAll('*/', `${least}/`);
  return readPart(part, least, most);
};

const weekdaysOf = (text: string): string | undefined => {
  const numbers = dayNames.reduce((sum, name, at) => sum.replaceAll(new RegExp(`\\b${name}\\b`, 'gi'), `${at}`), text);
  const days = numbers.split(',').map((one) => {
    const [, all, first, last, step = '1'] = /^(?:(\*)|([0-7])(?:-([0-7]))?)(?:\/([1-7]))?$/.exec(one) ?? [];
    if (all === undefined && first === undefined) return [];
    const [from, to] = all === undefined ? [Number(first), Number(last ?? first)] : [0, 6];
    return dayNames.concat('Sun').filter((_, at) => at >= from && at <= to && (at - from) % Number(step) === 0);
  });
  if (days.some((each) => each.length === 0)) return undefined;
  return `${[...new Set(days.flat())].join(',')} `;
};
