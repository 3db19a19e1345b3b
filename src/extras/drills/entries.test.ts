import { beforeEach, expect, test } from 'vitest';
import { aContext, aStatus, configFor } from '../../../test/support/sample-cluster.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { drills } from './drill-list.ts';
import { type AskEntryPage, writeEntries } from './entries.ts';
import { makeResult } from './make-result.ts';
import { printResult } from './print-result.ts';

beforeEach(skipWaits);

/** A guestbook that keeps what it is told to. */
const guestbook = (keeps: (number: number) => boolean, status = 303) => {
  const stored: string[] = [];
  const ask: AskEntryPage = async (form) => {
    if (form === undefined) return { status: 200, text: `<li>${stored.join('</li><li>')}</li>` };
    const [, entry = '', number] = /^name=x&text=(drill-7-(\d+))$/.exec(form) ?? [];
    if (keeps(Number(number))) stored.push(entry);
    return { status, text: '' };
  };
  return { ask, stored };
};

const writeUntil = async (count: number, { ask, stored }: ReturnType<typeof guestbook>) => {
  const entries = writeEntries(ask, 'name=x&text=', 'drill-7-');
  while (stored.length < count) await new Promise((resolve) => setTimeout(resolve, 10));
  await entries.stop();
  return entries;
};

test('finds every entry that a sound site acknowledged', async () => {
  const entries = await writeUntil(
    3,
    guestbook(() => true),
  );
  expect(entries.acknowledged.length).toBeGreaterThanOrEqual(3);
  expect(await entries.findMissing(0)).toEqual([]);
});

test('names the entry that a site acknowledged and does not show', async () => {
  const entries = await writeUntil(
    3,
    guestbook((number) => number !== 2),
  );
  expect(await entries.findMissing(0)).toEqual([2]);
});

test('takes no redirection to another address for an acknowledgement', async () => {
  const entries = await writeUntil(
    2,
    guestbook(() => true, 301),
  );
  expect(entries.acknowledged.length).toBe(0);
});

test.each([
  [{ acknowledged: 412, missingMeanwhile: 0, lost: [] }, 'PASSED', '412 entries acknowledged, 0 lost'],
  [{ acknowledged: 412, missingMeanwhile: 3, lost: [] }, 'PASSED', '3 were visible only after the repair'],
  [{ acknowledged: 412, missingMeanwhile: 1, lost: [17] }, 'FAILED', '1 of 412 entries that the site had acknowledged'],
  [{ acknowledged: 0, missingMeanwhile: 0, lost: [] }, 'FAILED', 'The site accepted no entry'],
])('of %o a drill says %s', (entries, verdict, words) => {
  const [drill] = drills;
  if (drill === undefined) throw new Error('There is no drill.');
  const records = Array.from({ length: 300 }, (_, slot) => ({
    ...{ kind: 'answered' as const, slot, sentUs: slot * 10_000, connectedUs: slot * 10_000, firstUs: slot * 10_000 },
    ...{ doneUs: slot * 10_000 + 900, status: 200, node: slot < 100 ? 'lan-master' : 'lan-slave' },
  }));
  const result = makeResult({
    ...{ drill, context: { ...aContext, config: configFor }, client: 'client', holder: 'lan-master', before: aStatus },
    ...{
      startedAt: new Date(0),
      records,
      restored: { outcome: 'as-before', tookMs: 1, missing: [] },
      interrupted: 'no',
    },
    log: { actionUs: 1_000_000, restoreUs: 2_000_000, endUs: 3_000_000, timeline: [] },
    ...{ diagnostics: [], judgeBody: () => 'unknown', entries },
  });
  const text = printResult(result).join('\n');
  expect(text).toContain(verdict);
  expect(text).toContain(words);
});
