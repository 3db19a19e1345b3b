/** Decides from the record what an option means. See docs/decisions/backups.md */
import type { RestoreRecord } from '../../subjects/offsite/site-restores.ts';

export type Wish = { readonly to: string } | 'undo' | 'continue' | 'abandon';

export type Work =
  | { readonly kind: 'replace'; readonly target: RestoreRecord['target'] | string }
  /** The data are as they should be. */
  | { readonly kind: 'open' | 'abandon'; readonly record: RestoreRecord }
  | { readonly kind: 'refuse'; readonly why: string; readonly instead: string };

export const chooseWork = (wish: Wish, record: RestoreRecord | undefined): Work => {
  if (typeof wish !== 'string')
    return record?.stage === 'opening'
      ? { kind: 'refuse', why: 'is restored, and may have new orders', instead: '--continue' }
      : { kind: 'replace', target: wish.to };
  if (record === undefined || record.stage === 'done')
    return wish === 'undo' ? undo(record) : { kind: 'refuse', why: 'has no unfinished restore', instead: '--to TIME' };
  if (wish === 'abandon') return { kind: 'abandon', record };
  // An undo that is typed again is continued.
  if (wish === 'continue' || record.target.node !== undefined)
    return record.stage === 'opening' ? { kind: 'open', record } : { kind: 'replace', target: record.target };
  return record.stage === 'closing' ? { kind: 'open', record } : undo(record);
};

const undo = (record: RestoreRecord | undefined): Work =>
  record?.kept === undefined
    ? { kind: 'refuse', why: 'has no restore to undo', instead: '--to TIME' }
    : { kind: 'replace', target: record.kept };
