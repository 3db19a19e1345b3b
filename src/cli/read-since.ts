/** Reads the options --since and --at. This file imports nothing heavy, because every start of relais loads it. */
import { InvalidArgumentError } from 'commander';

const secondsOf: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

/** Returns milliseconds since 1970. A time without a zone is in UTC, as the output is. */
export const readSince = (text: string, nowMs: number): number => {
  const [, count, unit = ''] =
    /^(\d{1,5}) ?(s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:ours?)?|d(?:ays?)?)(?: ago)?$/.exec(text) ?? [];
  if (count !== undefined) return nowMs - 1000 * Number(count) * (secondsOf[unit.charAt(0)] ?? 0);
  const [, day, time, zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)?(?:(?:^|[ T])(\d\d:\d\d(?::\d\d(?:\.\d{1,6})?)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(
      text.replace(/(^| )(\d:)/, (_, gap, hour) => `${gap}0${hour}`),
    ) ?? [];
  const ms = Date.parse(`${day ?? new Date(nowMs).toISOString().slice(0, 10)}T${time ?? '00:00'}${zone}`);
  // Date accepts the 31st of February.
  const isDay = day === undefined || new Date(`${day}T00:00Z`).getUTCDate() === Number(day.slice(-2));
  if ((day ?? time) === undefined || Number.isNaN(ms) || !isDay)
    throw new InvalidArgumentError('Enter an age such as 10m, 2h or 3d, or a time in UTC: 07:00, "2026-12-24 07:00".');
  // Without a day, it is the last such time. In another zone, that may be on the next day of UTC.
  return day === undefined ? ms + 86_400_000 * Math.floor((nowMs - ms) / 86_400_000) : ms;
};
