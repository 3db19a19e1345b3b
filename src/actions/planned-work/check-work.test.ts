import { expect, test } from 'vitest';
import { codes, recordedConfig, recordingOf, servedBy, statusOf } from '../../../test/status-of-recording.ts';
import { warning } from '../../diagnostic/diagnostic.ts';
import type { ClusterStatus, NodeState } from '../../work/status/cluster-status.ts';
import { checkNames, checkWork, completeWish, type WorkWish } from './check-work.ts';

const config = recordedConfig();
const healthy = await statusOf(recordingOf('healthy'), servedBy('lan-master'));

const withState = (name: string, state: NodeState, status: ClusterStatus = healthy): ClusterStatus => ({
  ...status,
  nodes: status.nodes.map((node) => (node.name === name ? { ...node, state } : node)),
});

/** `fit`, `unchanged`, or why not and the way on. */
const answerTo = (wish: WorkWish, status: ClusterStatus = healthy): string => {
  const checked = checkWork(wish, config, status);
  if (checked.kind !== 'refused') return checked.kind;
  return checked.diagnostics.map(({ message, remedy }) => `${message} ${remedy}`).join('\n');
};

test('a node may leave only where another one can serve its visitors', () => {
  for (const kind of ['standby', 'reboot'] as const) {
    expect(answerTo({ kind, node: 'lan-master' })).toBe('fit');
    const alone = answerTo({ kind, node: 'lan-master' }, withState('lan-slave', 'standby'));
    expect(alone).toContain('No other node could serve web without lan-master: lan-slave is in standby.');
    expect(alone).toContain('relais resume lan-slave');
    expect(
      checkWork({ kind, node: 'lan-master' }, { ...config, file: 'own.yaml' }, withState('lan-slave', 'standby')),
    ).toMatchObject({
      diagnostics: [{ remedy: 'Let lan-slave serve first: relais resume lan-slave own.yaml' }],
    });
    // It serves nobody: nobody misses it.
    expect(answerTo({ kind, node: 'lan-slave' }, withState('lan-master', 'online'))).toBe('fit');
  }
});

test('a node whose server does not answer is no successor', () => {
  const silent = warning('status/instance-silent', { host: 'lan-slave', message: 'It is silent.', remedy: 'See why.' });
  const status = { ...healthy, findings: [silent] };
  expect(answerTo({ kind: 'standby', node: 'lan-master' }, status)).toContain('It is silent. See why.');
  expect(answerTo({ kind: 'move', service: 'web', node: 'lan-slave' }, status)).toContain("web can't move");
  // Pages that are late on both nodes are no worse after the move.
  const both = { ...healthy, findings: [silent, { ...silent, host: 'lan-master' }] };
  expect(answerTo({ kind: 'standby', node: 'lan-master' }, both)).toBe('fit');
  expect(answerTo({ kind: 'reboot', node: 'lan-master' }, both)).toBe('fit');
});

test('a reboot that would cost the quorum is refused, and so is one that does not start the cluster again', () => {
  const quorum = { quorate: 'yes', votes: 2, expected: 3, needed: 2, flags: [] } as const;
  expect(answerTo({ kind: 'reboot', node: 'lan-slave' }, { ...healthy, quorum })).toContain(
    '1 of 3 votes would be left',
  );
  expect(answerTo({ kind: 'standby', node: 'lan-slave' }, { ...healthy, quorum })).toBe('fit');
  const nodes = healthy.nodes.map((node) => ({ ...node, startsAtBoot: 'no' as const }));
  expect(answerTo({ kind: 'reboot', node: 'lan-slave' }, { ...healthy, nodes })).toContain('relais apply');
});

test('a service that would go back home at once is not moved away, and is told how to keep it away', () => {
  expect(answerTo({ kind: 'move', service: 'web', node: 'lan-master' })).toBe('unchanged');
  const away = answerTo({ kind: 'move', service: 'web' });
  expect(away).toContain('web prefers lan-master');
  expect(away).toContain('relais standby lan-master');
});

test('what is so already is no work', () => {
  expect(answerTo({ kind: 'resume', node: 'lan-slave' })).toBe('unchanged');
  expect(answerTo({ kind: 'standby', node: 'lan-slave' }, withState('lan-slave', 'standby'))).toBe('unchanged');
  expect(answerTo({ kind: 'maintenance', mode: 'off' })).toBe('unchanged');
  expect(answerTo({ kind: 'maintenance', mode: 'on' })).toBe('fit');
});

test('a node that missed an apply is brought level, not resumed', () => {
  const missed = warning('status/node-missed-apply', { host: 'lan-slave', message: '', remedy: '' });
  const status = { ...withState('lan-slave', 'standby'), findings: [missed] };
  expect(codes(status)).toEqual(['status/node-missed-apply']);
  expect(answerTo({ kind: 'resume', node: 'lan-slave' }, status)).toContain('relais apply');
});

test('a misspelt name is told with the one that was meant', () => {
  const remedies = (wish: WorkWish) => checkNames(config, wish).map(({ remedy }) => remedy);
  expect(remedies({ kind: 'standby', node: 'lan-slav' })).toEqual(['Did you mean lan-slave?']);
  expect(remedies({ kind: 'move', service: 'x', node: 'lan-slave' })).toEqual(['Use one of these: web.']);
});

test('the only service need not be named', () => {
  const web = { kind: 'move', service: 'web' };
  expect(completeWish({ kind: 'move' }, config)).toEqual(web);
  expect(completeWish({ kind: 'move', service: 'lan-slave' }, config)).toEqual({ ...web, node: 'lan-slave' });
  expect(completeWish({ kind: 'move', service: 'web', node: 'lan-slave' }, config)).toEqual({
    ...web,
    node: 'lan-slave',
  });
  expect(completeWish({ kind: 'move', service: 'wbe' }, config)).toEqual({ ...web, service: 'wbe' });
  const two = { ...config, services: [...config.services, ...config.services] };
  expect(completeWish({ kind: 'move', service: 'lan-slave' }, two)).toBe(undefined);
});

test('a node that does not answer still has the address that the cluster gave it', () => {
  const status: ClusterStatus = {
    ...healthy,
    nodes: healthy.nodes.map((node) => (node.name === 'lan-master' ? { ...node, ssh: 'slow' } : node)),
    services: healthy.services.map((service) => ({ ...service, carriers: [] })),
  };
  expect(answerTo({ kind: 'move', service: 'web', node: 'lan-slave' }, status)).toContain('has web on lan-master, but');
  const alone = withState('lan-slave', 'standby', status);
  expect(answerTo({ kind: 'standby', node: 'lan-master' }, alone)).toContain('No other node could serve web');
});
