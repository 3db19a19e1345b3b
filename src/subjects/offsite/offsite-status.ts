/** Backups off the site as `relais status` shows them: the key `offsite` of its JSON, and its rows. */

import type { RestoreTest } from '../../contracts/offsite.ts';
import { countText } from '../../diagnostic/count-text.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { ageText, sizeText } from '../database/backups/backups-status.ts';

export interface OffsiteStatus {
  /** As `relais restore --from` takes it. */
  readonly store: string;
  /** The last moment at which the store had everything; absent before the first whole backup. */
  readonly whole?: { readonly node: string; readonly at: string; readonly ageSeconds: number };
  readonly usedBytes?: number;
  readonly freeBytes?: number;
  /** The last restore that was made as a test. */
  readonly test?: Omit<RestoreTest, 'at'> & { readonly node: string; readonly at: string; readonly ageSeconds: number };
}

/** A row is a list of cells. */
export const offsiteRows = ({ store, whole, usedBytes, test }: OffsiteStatus): readonly (readonly string[])[] => {
  const size = usedBytes === undefined ? '' : `, ${sizeText(usedBytes)}`;
  const sent =
    whole === undefined ? 'not complete yet' : `complete ${briefAge(whole.ageSeconds)} ago, from ${whole.node}`;
  return [[`off-site, in ${store}: ${sent}${size}`], ...(test === undefined ? [] : [[testText(test)]])];
};

export const briefAge = (seconds: number): string =>
  seconds < 120 ? `${Math.max(0, Math.round(seconds))} s` : ageText(seconds);

const testText = (test: NonNullable<OffsiteStatus['test']>): string => {
  const day = new Date(test.at).toLocaleDateString('en', { weekday: 'long' });
  const when = test.ageSeconds < 6.5 * 86_400 ? `on ${day}` : `${ageText(test.ageSeconds)} ago`;
  return test.why === undefined
    ? `last test: restored ${when}: ${resultText(test)}`
    : `last test: not restored ${when}: ${visible(test.why)}`;
};

/** Such as `3 min 10 s, 0 rows missing of 808,239, 300 files`. */
export const resultText = ({ seconds, rows, missing = 0, files = 0 }: Omit<RestoreTest, 'at'>): string => {
  return [
    seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`,
    ...(rows === undefined ? [] : [`${countText(missing)} rows missing of ${countText(rows + missing)}`]),
    `${countText(files)} files`,
  ].join(', ');
};
