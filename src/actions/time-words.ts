/** Converts a typed time to arguments of date(1), which reads it in the time zone of the node. */

const units: Readonly<Record<string, string>> = { s: 'seconds', m: 'minutes', min: 'minutes', h: 'hours', d: 'days' };

/** @returns candidates; the first one that is not in the future is meant (23:00 typed at noon is yesterday's). Undefined for invalid text. */
export const timeWords = (text: string): readonly string[] | undefined => {
  const typed = text.trim().replaceAll(/\s+/g, ' ');
  const [, count, unit = ''] = /^(\d{1,6}) ?(s|m|min|h|d|seconds?|minutes?|hours?|days?)(?: ago)?$/.exec(typed) ?? [];
  if (count !== undefined) return [`${count} ${units[unit] ?? unit} ago`];
  if (/^\d{1,2}(:\d{2}){1,2}$/.test(typed)) return [`today ${typed}`, `yesterday ${typed}`];
  if (/^(today|yesterday)( \d{1,2}(:\d{2}){1,2})?$/.test(typed))
    return [typed.includes(':') ? typed : `${typed} 00:00`];
  return /^\d{4}-\d{2}-\d{2}([ T]\d{1,2}:\d{2}(:\d{2})?)?$/.test(typed) ? [typed.replace('T', ' ')] : undefined;
};
