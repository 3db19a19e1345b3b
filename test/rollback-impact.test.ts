/** A rollback foretells what the apply of the former file would: both are judged by their steps, and those by the same code. */

import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../src/config/cluster-config.ts';
import { readConfig } from '../src/config/read-config.ts';
import { corosyncConfFile } from '../src/facts/corosync.ts';
import { desiredState } from '../src/plan/desired.ts';
import type { Element } from '../src/plan/element.ts';
import type { Effect } from '../src/plan/impact/impact.ts';
import { impactOf } from '../src/plan/impact/impact-of.ts';
import { plannedState } from '../src/plan/impact/planned-state.ts';
import { liveCib } from '../src/plan/live-cib.ts';
import { makePlan } from '../src/plan/make-plan.ts';
import type { Observed } from '../src/plan/observed.ts';
import type { Step } from '../src/plan/step.ts';
import { withoutContent } from '../src/subjects/service-kind.ts';
import { backupTargetsOf } from '../src/work/history/journal.ts';
import type { RestoreChange } from '../src/work/rollback/compare-with-backup.ts';
import { cibUndo, type KeptEntry } from '../src/work/rollback/kept-entry.ts';
import { rollbackPlan } from '../src/work/rollback/rollback-plan.ts';
import { caseDigest, readCase } from './plans/read-case.ts';

const file = (sites: string, more = ''): string => `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services:
  web: { address: 192.0.2.20/24, apache: { sites: { ${sites} } } }
${more}`;

const page = 'inform.test: { root: . }';

/** Makes it once for each file, because the cases have most of them in common. */
const once = <From, To>(make: (from: From) => To): ((from: From) => To) => {
  const made = new Map<From, To>();
  return (from) => {
    const known = made.get(from) ?? make(from);
    made.set(from, known);
    return known;
  };
};

const configFor = once((text: string): ClusterConfig => readConfig(text, 'relais.yaml').config!);
const stateOf = once((config: ClusterConfig) =>
  desiredState(config, { ...withoutContent, digestOf: () => caseDigest }),
);
const observedAfter = once((config: ClusterConfig): Observed => readCase('/nowhere', config, config));

const effectsOf = (config: ClusterConfig, observed: Observed, steps: readonly Step[]): readonly Effect[] =>
  impactOf(plannedState(config, stateOf(config), observed, steps), { kind: 'needless' }, new Map()).effects;

/** What an apply keeps before it replaces it, as a node would say it: by its own steps. */
const kept = (former: ClusterConfig, applying: readonly Step[], node: string): readonly RestoreChange[] => {
  const before = new Set([...(stateOf(former).nodes.get(node)?.values() ?? [])].flatMap(pathsOf));
  const backupTargets = applying.filter((step) => step.node === node).flatMap(backupTargetsOf);
  const names = backupTargets.flatMap((backupTarget) =>
    backupTarget.kind === 'path' || backupTarget.kind === 'folder'
      ? [{ kind: backupTarget.kind, name: backupTarget.path }]
      : [],
  );
  return [...new Map(names.map((each) => [each.name, each])).values()].map(({ kind, name }): RestoreChange => {
    const was = before.has(name) || name.startsWith('/var/lib/relais/');
    const entry: KeptEntry = {
      ...{ id: 'x', wave: 'files', name, state: was ? 'kept' : 'absent' },
      kind: kind === 'folder' ? 'new-folder' : 'path',
    };
    return { entry, change: was ? 'change' : 'remove', lines: [] };
  });
};

const pathsOf = (element: Element): readonly string[] => {
  if (element.kind === 'tree') return [element.link, element.link.replace(/\/current$/, '')];
  return 'path' in element ? [element.path] : [];
};

/** What going back is said to do: by a rollback, and by an apply of the former file. */
const bothWays = (before: string, after: string) => judged(`${before}\0${after}`);

const judged = once((files: string) => {
  const [before = '', after = ''] = files.split('\0');
  const [former, present] = [configFor(before), configFor(after)];
  const there = makePlan(present, stateOf(present), observedAfter(former)).plan!;
  const now = observedAfter(present);
  const live = liveCib(present, now);
  const back = makePlan(former, stateOf(former), now).plan!;
  const then = liveCib(former, observedAfter(former))!.cib.configuration;
  const rollback = rollbackPlan({
    ...{ config: former, desired: stateOf(former), observed: now, live },
    changes: new Map([...now.keys()].map((node) => [node, kept(former, there.steps, node)])),
    corosyncConf: observedAfter(former).get('one')?.corosyncConf,
    cib: cibUndo(live!.cib.configuration, [{ before: then, after: live!.cib.configuration }]),
  });
  const sorted = (effects: readonly Effect[]) => effects.toSorted((a, b) => a.name.localeCompare(b.name));
  return {
    rollback: sorted(effectsOf(former, now, rollback.steps)),
    apply: sorted(effectsOf(former, now, back.steps)),
  };
});

describe('what a rollback is said to do is what the apply of the former file is', () => {
  it.each([
    ['a site came', file(page), file(`${page}, other.test: { root: . }`)],
    ['a site went', file(`${page}, other.test: { root: . }`), file(page)],
    ['a site changed its kind', file(page), file('inform.test: { proxy: "http://127.0.0.1:3000" }')],
    ['the failover became faster', file(page), file(page, 'failover: fast\n')],
    ['a resource came', file(page), file(page, 'resources: { db: { agent: ocf:pacemaker:Dummy } }\n')],
  ])('where %s', (_, before, after) => {
    const { rollback, apply } = bothWays(before, after);
    expect(rollback).toEqual(apply);
  });

  it.each([
    ['root: .', ['web no longer serves it']],
    ['proxy: "http://127.0.0.1:3000"', ['the cluster no longer serves it']],
    ['redirect: "https://www.example.org"', ['the cluster no longer serves it']],
    ['conf: ./other.conf', ['the cluster no longer serves it']],
  ])('says that a site stops which the file has no more: %s', (kind, says) => {
    const { rollback, apply } = bothWays(file(page), file(`${page}, other.test: { ${kind} }`));
    for (const effects of [rollback, apply])
      expect(effects).toContainEqual({ of: 'site', name: 'other.test', effect: 'stops', says });
  });

  it('says that nothing stops where a site changes its kind, or becomes another name of one', () => {
    const other = file(`${page}, other.test: { root: . }`);
    for (const after of [
      file(`${page}, other.test: { redirect: "https://www.example.org" }`),
      file('inform.test: { root: ., aliases: [other.test] }'),
    ]) {
      const effects = bothWays(after, other);
      expect([...effects.apply, ...effects.rollback].filter(({ effect }) => effect === 'stops')).toEqual([]);
    }
  });

  it('says that a site stops which there was none of then', () => {
    const { rollback } = bothWays(file(page), file(`${page}, other.test: { root: . }`));
    expect(rollback).toContainEqual({
      ...{ of: 'site', name: 'other.test', effect: 'stops' },
      says: ['web no longer serves it'],
    });
  });
});

it(`keeps ${corosyncConfFile} in what is compared`, () => {
  const { rollback } = bothWays(file(page), file(page, 'failover: fast\n'));
  expect(rollback.map(({ name }) => name)).toEqual(['the cluster']);
});
