import { assert, expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { withoutContent } from '../../subjects/service-kind.ts';
import { desiredState } from '../desired.ts';
import type { Step } from '../step.ts';
import { parseApplied } from './applied.ts';
import { recordSteps } from './record-steps.ts';

const { config } = readConfig(
  'cluster: c\nnodes: { one: 192.0.2.11 }\nfencing: none\nservices:\n  web: { address: 192.0.2.20/24, apache: { sites: { a.test: { root: ./site } } } }\n',
  'relais.yaml',
);
if (config === undefined) throw new Error('The test has a broken file.');
const desired = desiredState(config, { ...withoutContent, digestOf: () => 'd'.repeat(64) });
const recordOf = (step: Step | undefined) =>
  step?.action.kind === 'write' ? parseApplied(String(step.action.content)) : undefined;

it('notes before the first change that an apply has begun, and takes that back when it has come true', () => {
  const { before, after } = recordSteps(config, desired, new Map());
  const [begun, ended] = [recordOf(before[0]), recordOf(after[0])];
  expect(begun).toMatchObject({
    apply: 'begun',
    elements: {},
    made: expect.objectContaining({ 'tree /srv/relais/a.test/current': expect.anything() }),
  });
  expect(ended?.apply).toBeUndefined();
  expect(Object.keys(ended?.elements ?? {})).toContain('tree /srv/relais/a.test/current');
});

it('ends what an apply before has begun and nobody ended, though nothing else is to be noted', () => {
  const begun = recordOf(recordSteps(config, desired, new Map()).before[0]);
  const again = recordSteps(config, desired, new Map([['one', begun]]));
  expect(again.before).toEqual([]);
  expect(recordOf(again.after[0])?.apply).toBeUndefined();
  expect(recordSteps(config, desired, new Map([['one', recordOf(again.after[0])]]))).toEqual({ before: [], after: [] });
});

it('keeps the record of a secret that this shell does not have', () => {
  const stateWith = (target: string) => {
    const text = `cluster: c\nnodes: { one: 192.0.2.11 }\nfencing: none\nnotify: [{ ntfy: ${target} }]\nservices: { web: { address: 192.0.2.20/24 } }\n`;
    const read = readConfig(text, 'relais.yaml').config;
    assert(read);
    return desiredState(read, withoutContent);
  };
  const applied = recordOf(recordSteps(config, stateWith('https://ntfy.test/a'), new Map()).after[0]);
  const stepsWith = (target: string) => recordSteps(config, stateWith(target), new Map([['one', applied]])).after;
  expect(stepsWith('{ env: TOPIC }')).toEqual([]);
  expect(stepsWith('https://ntfy.test/b')).toHaveLength(1);
});
