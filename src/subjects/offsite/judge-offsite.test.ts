import { expect, it } from 'vitest';
import type { OffsiteState } from '../../contracts/offsite.ts';
import { judgeOffsite, type Seen, statusOf } from './judge-offsite.ts';
import { offsiteRows } from './offsite-status.ts';

/** A Monday. */
const nowS = Date.UTC(2026, 11, 21, 12) / 1000;
const ago = (seconds: number) => ({ at: nowS - seconds });
const test = { ...ago(86_400), seconds: 190, rows: 1200, missing: 0, files: 300 };
const trouble = (seconds: number, why: string) => ({ since: nowS - seconds, why });

const seen = (two: Partial<OffsiteState>, one: Partial<OffsiteState> = {}): Seen => ({
  ...{ store: 'arbiter://192.0.2.13/shop', engines: [{ name: 'mariadb' }], nowS },
  nodes: [
    { host: 'one', beganAt: nowS - 864_000, role: 'waits', troubles: {}, ...one },
    { host: 'two', beganAt: nowS - 864_000, role: 'sends', troubles: {}, files: ago(9), log: ago(15), test, ...two },
  ],
});

const messages = (...nodes: Parameters<typeof seen>) =>
  judgeOffsite(seen(...nodes), undefined).map((each) => each.message);

it('shows the older of files and log, and the last test', () => {
  expect(offsiteRows(statusOf(seen({ room: { free: 9e9, used: 1.2e9 } }))).flat()).toEqual([
    'off-site, in arbiter://192.0.2.13/shop: complete 15 s ago, from two, 1.2 GB',
    'last test: restored on Sunday: 3 min 10 s, 0 rows missing of 1,200, 300 files',
  ]);
  expect(messages({})).toEqual([]);
});

it('does not call a backup complete that has files and no database', () => {
  expect(statusOf(seen({ log: undefined })).whole).toBeUndefined();
  expect(messages({ log: undefined })).toEqual(['arbiter://192.0.2.13/shop has no whole backup yet.']);
});

it('names a store that is away after 90 seconds, with the reason once', () => {
  const troubles = { log: trouble(80, 'The store does not answer') };
  expect(messages({ log: ago(80), troubles }, { troubles })).toEqual([]);
  expect(messages({ log: ago(100), troubles }, { troubles })).toEqual([
    'The backup in arbiter://192.0.2.13/shop is 100 s old. On one and two: The store does not answer.',
  ]);
});

it('says nothing where the other node has gone on, and notices a sender that is silent', () => {
  const troubles = { log: trouble(300, 'The database is not ready') };
  expect(messages({ log: ago(300), troubles }, { log: ago(5), files: ago(5) })).toEqual([]);
  expect(messages({ log: ago(1000) })).toEqual(['The backup in arbiter://192.0.2.13/shop is 16 minutes old.']);
});

it('does not believe a date in the future, and names the clock', () => {
  const ahead = { log: ago(-864_000), files: ago(-864_000) };
  expect(messages(ahead, { log: ago(7200), files: ago(7200) })).toEqual([
    'The backup in arbiter://192.0.2.13/shop is 2 hours old.',
    'Off-site backups, on two: Its backups have a date that is 10 days in the future.',
  ]);
});

it('names a test that missed rows, failed, or is overdue', () => {
  expect(messages({ test: { ...test, missing: 3, tables: ['shop.orders'] } })).toEqual([
    'The test of the backup failed on two: 3 rows were missing, in shop.orders.',
  ]);
  expect(messages({ test: { ...ago(5), seconds: 1, why: 'No room.' } })).toHaveLength(1);
  expect(messages({ test: undefined })).toEqual(['The off-site backup has not been tested for 10 days.']);
});

it('names a store that is nearly full once', () => {
  const troubles = { room: trouble(1, 'The store is nearly full') };
  expect(messages({ troubles }, { troubles })).toEqual(['Off-site backups, on two: The store is nearly full.']);
});

it('does not call a backup complete while a volume fails, and names that volume', () => {
  const troubles = { volume: trouble(100, '/srv/volumes/chat is not backed up: It has no room.') };
  expect(statusOf(seen({ troubles })).whole?.ageSeconds).toBe(100);
  expect(messages({ troubles })).toEqual([expect.stringContaining('On two: /srv/volumes/chat is not backed up')]);
});
