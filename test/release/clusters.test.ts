/** What a released version left on the nodes of each cluster in clusters/, against today's plan: see scripts/record-clusters.ts. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { secret } from '../../src/command/secret.ts';
import { arbiterHost } from '../../src/config/cluster-config.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { isFault } from '../../src/diagnostic/diagnostic.ts';
import { arbiterState } from '../../src/plan/arbiter-state.ts';
import { desiredState } from '../../src/plan/desired.ts';
import { makePlan } from '../../src/plan/make-plan.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { planSummary } from '../../src/plan/plan-summary.ts';
import { type Paint, planText } from '../../src/plan/plan-text.ts';
import { withoutContent } from '../../src/subjects/service-kind.ts';
import { caseDigest } from '../plans/read-case.ts';
import { lookAt, observedIn, readRecorded } from './read-cluster.ts';

const clusters = path.join(import.meta.dirname, 'clusters');

const planFor = (name: string): Plan => {
  const folder = path.join(clusters, name);
  const text = readFileSync(path.join(folder, 'relais.yaml'), 'utf8');
  const { config: read } = readConfig(text, 'relais.yaml');
  if (read === undefined) throw new Error(`${name} has a broken file.`);
  const config = { ...read, ...(read.backups && { backups: { ...read.backups, password: secret('of a test') } }) };
  const recorded = readRecorded(folder);
  const desired = desiredState(config, { ...withoutContent, digestOf: () => caseDigest });
  const arbiter = arbiterState(config).nodes.get(arbiterHost);
  const { plan, diagnostics } = makePlan(
    config,
    desired,
    observedIn(recorded, config, desired, text),
    new Map(),
    'none',
    recorded.arbiter && arbiter && { look: lookAt(arbiterHost, recorded.arbiter.look, config, arbiter) },
  );
  expect(diagnostics.filter(isFault)).toEqual([]);
  if (plan === undefined) throw new Error(`${name} has no plan.`);
  return plan;
};

const plain: Paint = (_, words) => words;

const names = readdirSync(clusters).toSorted();

describe('a cluster that a released version made', () => {
  it.each(names)('%s is changed only in what this version does differently, and no service stops for it', (name) => {
    const plan = planFor(name);
    const otherwise = plan.differences.filter(({ cause }) => cause !== undefined && cause !== 'new-in-relais');
    expect(otherwise, planText(plan, plain)).toEqual([]);
    const noticed = plan.steps.filter(({ serviceImpact }) => (serviceImpact?.effect ?? 'unnoticed') !== 'unnoticed');
    expect(noticed, planText(plan, plain)).toEqual([]);
  });

  it.each(names)('%s gets a plan of a few plain words, without a path', (name) => {
    const summary = planSummary(planFor(name), ['one'], plain);
    expect(summary).not.toContain('/usr/');
    expect(summary).not.toContain('/etc/');
  });
});
