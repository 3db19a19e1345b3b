import { expect, it } from 'vitest';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { keptFromServing } from '../../subjects/address/findings.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { firstLook, judgeLook, type Look } from './judge-look.ts';

const about = { message: 'It is not there.', remedy: 'Look.' };

const lookWith = (findings: readonly Diagnostic[], endedMs = 1000, idle: 'yes' | 'no' = 'yes'): Look => ({
  status: { findings, services: [] } as unknown as ClusterStatus,
  pending: { findings: [], idle },
  silent: [],
  ...{ beganMs: endedMs - 500, endedMs },
});

const expected = {
  config: { services: [] } as unknown as ClusterConfig,
  absent: new Set<string>(),
  quorum: undefined,
  limitMs: 90_000,
};

it('waits for a warning only for a short time', () => {
  const late = warning('status/fewer-copies', about);
  expect(judgeLook(lookWith([late]), firstLook, expected)).toMatchObject({ kind: 'wait', message: about.message });
  expect(judgeLook(lookWith([late], 15_000), firstLook, expected)).toEqual({ kind: 'settled' });
});

it('waits longer for a slow node to join', () => {
  const look = lookWith([warning('status/node-offline', about)], 60_000);
  expect(judgeLook(look, firstLook, { ...expected, slowness: 5 })).toMatchObject({ kind: 'wait' });
});

it('asks once more for a late page, which may have waited for a restart by this apply', () => {
  const late = [warning('status/late-page', about)];
  const first = judgeLook(lookWith(late, 20_000), firstLook, expected);
  expect(first.kind === 'wait' && judgeLook(lookWith(late), first.before, expected)).toEqual({ kind: 'settled' });
  expect(judgeLook(lookWith(late, 89_000), firstLook, expected)).toEqual({ kind: 'settled' });
});

it('gives up on a resource that will run nowhere, but only after a second look', () => {
  const look = lookWith([fault(keptFromServing, about)]);
  const first = judgeLook(look, firstLook, expected);
  if (first.kind !== 'wait') throw new Error(first.kind);
  expect(judgeLook(look, first.before, expected)).toMatchObject({ kind: 'given up', about: { code: keptFromServing } });
});

it('waits no longer for the place of an address once Pacemaker has finished', () => {
  const away = warning('status/away-from-home', about);
  const first = judgeLook(lookWith([away]), firstLook, expected);
  expect(first).toMatchObject({ kind: 'wait', before: { wasIdle: true } });
  expect(first.kind === 'wait' && judgeLook(lookWith([away]), first.before, expected)).toEqual({ kind: 'settled' });
  const busy = judgeLook(lookWith([away], 1000, 'no'), firstLook, expected);
  expect(busy.kind === 'wait' && judgeLook(lookWith([away]), busy.before, expected)).toMatchObject({ kind: 'wait' });
});

it('says what is missing at the end of the time', () => {
  const verdict = judgeLook(lookWith([fault('status/no-answer', about)], 90_001), firstLook, expected);
  expect(verdict).toMatchObject({ kind: 'given up', why: 'The cluster is not whole after 90 s', open: [about] });
});

it('waits only as for a warning for an error that was there before the work', () => {
  const broken = fault('status/no-page', about);
  const judge = (endedMs: number, known: readonly Diagnostic[]) =>
    judgeLook(lookWith([broken], endedMs), firstLook, { ...expected, known }).kind;
  expect([judge(1000, [broken]), judge(16_000, [broken]), judge(16_000, [])]).toEqual(['wait', 'settled', 'wait']);
});
