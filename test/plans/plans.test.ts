/**
 * Every folder here is a case: relais.yaml, was.yaml (the file applied last, when it's another one) and observed.json
 * (what is otherwise on the nodes) → plan.txt. What Pacemaker would say is in transition.xml, where it is asked and matters.
 * Where a summary.txt lies beside it, that is the same plan in one screen.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../../src/config/cluster-config.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { renderDiagnostics } from '../../src/diagnostic/render.ts';
import { parseTransition } from '../../src/formats/transition/parse-transition.ts';
import { desiredState } from '../../src/plan/desired.ts';
import { impactOf, type Predicted } from '../../src/plan/impact/impact-of.ts';
import { plannedState, predictionQuery } from '../../src/plan/impact/planned-state.ts';
import { makePlan } from '../../src/plan/make-plan.ts';
import type { Observed } from '../../src/plan/observed.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { planSummary } from '../../src/plan/plan-summary.ts';
import { type Paint, planText } from '../../src/plan/plan-text.ts';
import type { State } from '../../src/plan/state.ts';
import { withoutContent } from '../../src/subjects/service-kind.ts';
import { caseDigest, readArbiter, readCase } from './read-case.ts';

const here = import.meta.dirname;
const cases = readdirSync(here, { withFileTypes: true }).filter((entry) => entry.isDirectory());

const configFor = (text: string): ClusterConfig => {
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(renderDiagnostics(diagnostics, { sourceOf: () => text, colour: false }));
  return config;
};

/** Lines of a terminal. */
const screen = 30;

const plain: Paint = (_, words) => words;

interface Planned {
  readonly config: ClusterConfig;
  readonly plan?: Plan | undefined;
  /** What is wrong, as people read it. */
  readonly said: string;
}

const planned = new Map<string, Planned>();

/** A case with a summary is planned once for both texts. */
const planOf = (folder: string, textOf: (plan: Plan, config: ClusterConfig) => string): string => {
  const { config, plan, said } = planned.get(folder) ?? makePlanOf(folder);
  return `${plan === undefined ? '' : textOf(plan, config)}${said}`.replaceAll(process.cwd(), '.');
};

const makePlanOf = (folder: string): Planned => {
  const text = readFileSync(path.join(folder, 'relais.yaml'), 'utf8');
  const wasFile = path.join(folder, 'was.yaml');
  const config = configFor(text);
  const was = existsSync(wasFile) ? configFor(readFileSync(wasFile, 'utf8')) : config;
  const desired = desiredState(config, { ...withoutContent, digestOf: () => caseDigest });
  const seen = [...readCase(folder, was, config)];
  const isNamed = ([node]: (typeof seen)[number]): boolean => config.nodes.some(({ name }) => name === node);
  const observed = new Map(seen.filter(isNamed));
  const removedNodes = new Map(seen.filter((one) => !isNamed(one)));
  const { plan, diagnostics } = makePlan(config, desired, observed, removedNodes, 'none', readArbiter(folder, config));
  const said = diagnostics.length === 0 ? '' : renderDiagnostics(diagnostics, { sourceOf: () => text, colour: false });
  const made = { config, said, plan: plan && predictImpact(folder, plan, { config, desired, observed }) };
  planned.set(folder, made);
  return made;
};

interface PredictionInput {
  readonly config: ClusterConfig;
  readonly desired: State;
  readonly observed: Observed;
}

/** With its impact, unless Pacemaker would have to be asked and the case does not say what it answers. */
const predictImpact = (folder: string, plan: Plan, { config, desired, observed }: PredictionInput): Plan => {
  const planned = plannedState(config, desired, observed, plan.steps);
  const { kind } = predictionQuery(planned);
  const answer = path.join(folder, 'transition.xml');
  if (kind === 'ask' && !existsSync(answer)) return plan;
  const { transition } = kind === 'ask' ? parseTransition(readFileSync(answer, 'utf8')) : {};
  const predicted: Predicted =
    kind !== 'ask' ? { kind } : transition === undefined ? { kind: 'failed' } : { kind: 'asked', transition };
  return { ...plan, impact: impactOf(planned, predicted, new Map()) };
};

describe('a plan', () => {
  it.each(cases.map(({ name }) => name))('says what it is to say: %s', async (name) => {
    const folder = path.join(here, name);
    await expect(planOf(folder, (plan) => planText(plan, plain))).toMatchFileSnapshot(path.join(folder, 'plan.txt'));
  });

  const inShort = cases.filter(({ name }) => existsSync(path.join(here, name, 'summary.txt')));
  it.each(inShort.map(({ name }) => name))('is told in one screen: %s', async (name) => {
    const folder = path.join(here, name);
    const said = planOf(folder, (plan, { nodes }) => {
      const names = nodes.map((node) => node.name);
      const text = planSummary(plan, names, plain);
      expect(text.split('\n').length).toBeLessThanOrEqual(screen);
      return text;
    });
    await expect(said).toMatchFileSnapshot(path.join(folder, 'summary.txt'));
  });
});
