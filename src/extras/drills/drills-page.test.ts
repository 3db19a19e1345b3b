import { expect, test } from 'vitest';
import type { DrillResult, Passage } from '../../work/drill-result.ts';
import { drills } from './drill-list.ts';
import { drillsPage } from './drills-page.ts';

const passage = (longestGapMs: number, more: Partial<Passage> = {}): Passage => ({
  ...{ servedBefore: 'web1', servedAfter: 'web2', longestGapMs, gapEnded: 'answered' },
  requests: { sent: 900, succeeded: 900, failed: 0, undecided: 0, delayed: 0, failedBy: {} },
  ...{ failedOutsideGap: 0, gapStallMs: 0 },
  ...more,
});

const result = (more: Partial<DrillResult>): Partial<DrillResult> => ({
  ...{ drill: 'power-off', cluster: 'shop', node: 'web1', startedAt: '2026-12-20T10:11:12.000Z', verdict: 'passed' },
  ...{ reasons: [], budgetMs: 6000, takeover: passage(3210), back: passage(40, { servedAfter: 'web1' }) },
  ...more,
});

const textOf = (page: string): string =>
  page
    .replace(/<style>.*<\/style>/s, '')
    .replaceAll(/<[^>]*>/g, ' ')
    .replaceAll(/\s+/g, ' ');

test('shows every drill of the record, the newest first, and what visitors noticed in all of them', () => {
  const page = textOf(
    drillsPage('shop', [
      result({ entries: { acknowledged: 60, missingMeanwhile: 0, lost: [] } }),
      result({ drill: 'isolate', startedAt: '2026-12-22T08:00:00.000Z', takeover: passage(900) }),
    ]),
  );
  expect(page).toContain(
    '2 failures were caused on purpose from 2026-12-20 to 2026-12-22. Visitors waited 3.2 s at most. Of 60 entries that the site had confirmed, none was lost. All results were within the limits',
  );
  expect(page.indexOf('Connection between the machines cut')).toBeLessThan(page.indexOf('Power cut'));
  expect(page).toContain('No answer for 3.2 s. Then web2 answered. Up to 6.0 s are allowed.');
});

test('never hides a drill that failed, a page that did not come back, or a lost entry', () => {
  const lost = { acknowledged: 60, missingMeanwhile: 0, lost: [58, 59] };
  const reasons = ['2 of 60 entries that the site had acknowledged are lost (number 58, 59).'];
  const never = passage(0, { gapEnded: 'never', servedAfter: undefined } as Partial<Passage>);
  const page = textOf(drillsPage('shop', [result({ verdict: 'failed', reasons, entries: lost, takeover: never })]));
  expect(page).toContain('the page did not come back until the repair. Of 60 entries');
  expect(page).toContain('2 were lost. 1 of the drills did not pass: see below.');
  expect(page).toContain(reasons[0]);
});

test('text from files and nodes stays text', () => {
  const hostile = `</title><script>alert("1")</script><img src=x onerror='a'>`;
  const page = drillsPage(hostile, [
    result({
      ...{ drill: hostile, node: hostile, startedAt: hostile, verdict: hostile as 'failed', reasons: [hostile] },
      takeover: passage(5, { servedBefore: hostile, servedAfter: hostile }),
    }),
  ]);
  expect(page).not.toMatch(/<script|<img/);
  expect(page.match(/onerror=/g)).toHaveLength(page.match(/onerror=&#39;a&#39;/g)?.length ?? 0);
});

test('needs nothing from elsewhere', () => {
  expect(drillsPage('shop', [result({})])).not.toMatch(/https?:|\bsrc=|url\(|@import|<link/);
});

test('reads results of earlier versions, which lack some keys', () => {
  expect(textOf(drillsPage('shop', [{ drill: 'power-off' }, {}]))).toContain('Nothing was measured.');
});

test('each drill has its own title', () => {
  expect(new Set(drills.map(({ title }) => title)).size).toBe(drills.length);
});
