import { expect, it } from 'vitest';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { failingStacks } from './findings.ts';

const found = (cause: string, { status = 502, missing = [] as readonly string[], state = 'online' } = {}) => {
  const config = {
    services: [],
    backends: [{ name: 'shop', server: { compose: { front: { service: 'web', site: 'shop.test' } } } }],
  };
  const trouble = { status: 0, cause, detail: 'app: no space left on device' };
  const answers = new Map<string, object>([
    ['web1', { kind: 'reached', stacks: { shop: { missing: [], trouble } } }],
    ['web2', { kind: 'reached', stacks: { shop: { missing } } }],
  ]);
  const judged = {
    services: [{ name: 'web', carriers: ['web1'], pages: [{ site: 'shop.test', answer: { status } }] }],
    nodes: [
      { name: 'web1', state: 'online' },
      { name: 'web2', state },
    ],
  };
  return failingStacks({ config, answers } as unknown as Observed, judged as unknown as Judged);
};

it('quotes the error of a stack that fails because of its node, and names the other node', () => {
  const [finding] = found('podman');
  expect(finding?.message).toContain('app: no space left on device');
  expect(finding?.remedy).toMatch(/should run on web2.*: relais move web web2/);
});

it('proposes no move that would not help', () => {
  for (const [finding] of [
    found('maintenance'),
    found('podman', { missing: ['app'] }),
    found('network', { state: 'standby' }),
  ])
    expect(finding?.remedy).toMatch(/^To see its log/);
});

it('is silent as soon as the site answers again', () => {
  expect(found('idle', { status: 200 })).toEqual([]);
});
