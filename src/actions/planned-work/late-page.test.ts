import { expect, test } from 'vitest';
import { recordedConfig, recordingOf, servedBy, statusOf } from '../../../test/status-of-recording.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { checkWork } from './check-work.ts';
import { untilNodesAgree } from './late-page.ts';

const healthy = await statusOf(recordingOf('healthy'), servedBy('lan-master'));
const late = warning('status/late-page', { message: '', remedy: '' });
const silent = (host: string): Diagnostic => warning('status/instance-silent', { host, message: '', remedy: '' });

/** The last findings stay. */
const answerAfter = async (...findings: readonly (readonly Diagnostic[])[]) => {
  skipWaits();
  let looks = 0;
  const look = async () => ({ ...healthy, findings: findings[Math.min(looks++, findings.length - 1)] ?? [] });
  const status = await untilNodesAgree(look, new AbortController().signal);
  return { answer: checkWork({ kind: 'standby', node: 'lan-master' }, recordedConfig(), status).kind, looks };
};

const half = [late, silent('lan-slave')];

test('work waits until the node with the visitors has noticed a late page, too', async () => {
  expect(await answerAfter(half, half, [...half, silent('lan-master')])).toEqual({ answer: 'fit', looks: 3 });
});

test('a node that stays worse is no successor', async () => {
  expect(await answerAfter(half)).toEqual({ answer: 'refused', looks: 15 });
});

test('nothing waits where visitors get their pages in time, or all nodes count as healthy', async () => {
  expect(await answerAfter([silent('lan-slave')])).toEqual({ answer: 'refused', looks: 1 });
  expect(await answerAfter([late])).toEqual({ answer: 'fit', looks: 1 });
});
