import { expect, it } from 'vitest';
import { recordedConfig, recordingOf, statusOf } from '../../../test/status-of-recording.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { DrillResult } from '../../work/drill-result.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { safetyOf } from './safety.ts';

const both = ['lan-master', 'lan-slave'];

const config = {
  ...recordedConfig(),
  backups: {},
  services: recordedConfig().services.map((service) => ({ ...service, sync: ['/srv/uploads'] })),
} as unknown as ClusterConfig;

const healthy: ClusterStatus = {
  ...(await statusOf(recordingOf('healthy'))),
  database: { engine: 'mariadb', writesOn: 'lan-master', nodes: both.map((node) => ({ node, state: 'ready' })) },
  replicatedFolders: [{ folder: '/srv/uploads', nodes: both }],
  offsite: { store: 'arbiter', whole: { node: 'lan-master', at: '', ageSeconds: 9 } },
};

const drill = (verdict: string, daysAgo: number, servedAfter = 'lan-slave') =>
  ({
    ...{ drill: 'power-off', verdict, startedAt: new Date(Date.now() - daysAgo * 86_400_000).toISOString() },
    takeover: { servedBefore: 'lan-master', servedAfter },
  }) as DrillResult;

/** Those that are not as good as they can be. */
const doubts = (changes: Partial<ClusterStatus>, drills = [drill('passed', 3)]): readonly string[] =>
  safetyOf(config, { ...healthy, ...changes }, drills).flatMap(({ title, state }) =>
    state === 'safe' || state === 'proven' ? [] : `${title} ${state}`,
  );

const finding = (code: string) => ({ findings: [fault(code, { host: 'lan-slave', message: '', remedy: '' })] });

it.each<[string, Partial<ClusterStatus>, readonly string[]]>([
  ['a healthy cluster', {}, []],
  [
    'a folder of which one node says nothing',
    { replicatedFolders: [{ folder: '/srv/uploads', nodes: ['lan-master'] }] },
    ['Files not known'],
  ],
  [
    'a database that does not answer',
    { database: { engine: 'mariadb', nodes: [] } },
    ['Databases not known', 'Spare not ready'],
  ],
  ['a store without a whole backup', { offsite: { store: 'arbiter' } }, ['Backups at risk']],
  ['no word about the store', { offsite: undefined }, ['Backups not known']],
  ['visitors who get errors', finding('status/visitors-get-errors'), ['Site failing']],
  ['files that are not replicated', finding('status/not-copied'), ['Files failing']],
  ['a page that fails only on the spare', finding('status/instance-silent'), ['Spare not ready']],
  ['a spare that left a question open', finding('status/not-answered'), ['Spare not known']],
])('judges %s', (_, changes, expected) => {
  expect(doubts(changes)).toEqual(expected);
});

it('calls nothing safe when no node answers', async () => {
  const states = safetyOf(config, await statusOf({}), [drill('passed', 3)]).map(({ state }) => state);
  expect(states).toEqual(['not known', 'none', 'not known', 'not known', 'not known']);
});

it.each([
  ['no drill', []],
  ['a drill of last year', [drill('passed', 300)]],
  ['a drill in which it did not serve', [drill('passed', 1, 'lan-master')]],
  ['a drill that failed after one that passed', [drill('failed', 1), drill('passed', 2)]],
])('does not call the spare proven after %s', (_, drills) => {
  expect(doubts({}, drills)).toEqual(['Spare not proven']);
});
