/** Backups that `relais backup start` has set up. */
import { offsiteFolder } from '../../../subjects/offsite/node-files.ts';
import { lookBy, numberOf } from './rows.ts';

const program = `row('store', text_of('${offsiteFolder}/store.json') =~ /"name": "(.*?)"/, text_of('${offsiteFolder}/settings.json') =~ /"keepDays": (\\d+)/);
row('also', $_) for text_of('${offsiteFolder}/settings.json') =~ /"path": "([^"]*)",\\s*"kind": "also"/g;`;

export interface SentBackups {
  readonly store: string;
  readonly keepDays: number;
  readonly also: readonly string[];
}

export const backups = lookBy('backups', program, (rows): SentBackups | undefined => {
  const [[store = '', keep = ''] = []] = rows('store', 2);
  return store === '' ? undefined : { store, keepDays: numberOf(keep), also: rows('also', 1).flat() };
});
