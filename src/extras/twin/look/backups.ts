/** Backups that `relais backup start` has set up. */
import { offsiteFolder } from '../../../subjects/offsite/node-files.ts';
import { lookBy, numberOf } from './rows.ts';

const program = `row('store', text_of('${offsiteFolder}/store.json') =~ /"name": "(.*?)"/, text_of('${offsiteFolder}/settings.json') =~ /"keepDays": (\\d+)/);
row('engine', $_) for text_of('${offsiteFolder}/settings.json') =~ /"engine": "(\\w+)"/;
row('also', $_) for text_of('${offsiteFolder}/settings.json') =~ /"path": "([^"]*)",\\s*"kind": "also"/g;`;

export interface SentBackups {
  readonly store: string;
  readonly keepDays: number;
  readonly also: readonly string[];
  /** That of their first database. */
  readonly engine?: string | undefined;
}

export const backups = lookBy('backups', program, (rows): SentBackups | undefined => {
  const [[store = '', keep = ''] = []] = rows('store', 2);
  return store === ''
    ? undefined
    : { store, keepDays: numberOf(keep), also: rows('also', 1).flat(), engine: rows('engine', 1)[0]?.[0] };
});
