import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { aClient, aDrill, aStage, type Stage } from '../../../test/support/pretend-drill.ts';
import { type Recording, recordedHost } from '../../../test/support/recorded-host.ts';
import { configFor } from '../../../test/support/sample-cluster.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { DrillOutcome } from './cause-fault.ts';
import type { Drill } from './drill.ts';
import { runDrill } from './run-drill.ts';

const healthy = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../work/status/recorded/healthy.fixture.json'), 'utf8'),
) as Readonly<Record<string, Recording>>;
const hosts = new Map(configFor.nodes.map(({ name }) => [name, recordedHost(name, healthy[name] ?? [])]));

/** Whatever else this machine does meanwhile: the figures are not what is tried here. */
const config = { ...configFor, failover: { ...configFor.failover, budgetPlannedMs: 60_000 } };

const hold = async (
  stage: Stage,
  drill: Drill,
  onTitle: (title: string) => void = () => {},
  abort = new AbortController(),
  status = 200,
) => {
  const [service] = configFor.services;
  if (service === undefined) throw new Error('no service');
  const events = runDrill({
    drill,
    context: { config, service, hosts },
    client: aClient(() => stage.server),
    nodeHeader: 'Relais-Node',
    askStatus: async () => status,
    steadyMs: 200,
    signal: abort.signal,
  });
  for (;;) {
    const next = await events.next();
    if (next.done === true) return next.value;
    if (next.value.kind === 'started') onTitle(next.value.id);
  }
};

/** With a guestbook that forgets one entry that it acknowledged, or none. */
const holdWithGuestbook = async (forgets?: number) => {
  const stage = aStage();
  const stored: string[] = [];
  const [service] = configFor.services;
  if (service?.server === undefined) throw new Error('no server');
  const sites = service.server.sites.map((site) => ({ ...site, drill: { path: '/book', form: 'entry=' } }));
  const events = runDrill({
    drill: aDrill(stage),
    context: { config, service: { ...service, server: { ...service.server, sites } }, hosts },
    client: aClient(() => stage.server),
    nodeHeader: 'Relais-Node',
    askEntryPage: async (form) => {
      // It forgets it after the peace before the drill.
      if (form === undefined) {
        const shown = stage.done.length === 0 ? stored : stored.filter((entry) => !entry.endsWith(`-${forgets}`));
        return { status: 200, text: shown.join('\n') };
      }
      stored.push(form.slice('entry='.length));
      return { status: 303, text: '' };
    },
    entriesWithinMs: 0,
    steadyMs: 200,
    signal: new AbortController().signal,
  });
  for (;;) {
    const next = await events.next();
    if (next.done === true) return next.value;
  }
};

const resultOf = (outcome: DrillOutcome) => {
  if (outcome.kind !== 'held') throw new Error(`refused: ${outcome.diagnostics.map(({ code }) => code).join()}`);
  return outcome.result;
};

describe('a drill', () => {
  beforeEach(skipWaits);

  test('measures the gap between the old node and the new one, and puts things back', async () => {
    const stage = aStage();
    const result = resultOf(await hold(stage, aDrill(stage)));
    expect(result).toMatchObject({ verdict: 'passed', node: 'lan-master', restored: { outcome: 'as-before' } });
    expect(result.takeover).toMatchObject({ servedBefore: 'lan-master', servedAfter: 'lan-slave' });
    expect(result.takeover?.longestGapMs).toBeGreaterThan(80);
    expect(result.takeover?.longestGapMs).toBeLessThan(2_000);
    expect(result.back).toMatchObject({ servedAfter: 'lan-master' });
    expect(result.oneHolder.verdict).toBe('not-watched');
    expect(stage.done).toEqual(['inject lan-master', 'restore lan-master']);
  });

  test('passes over no entry that was acknowledged and is lost', async () => {
    const sound = resultOf(await holdWithGuestbook());
    expect(sound).toMatchObject({ verdict: 'passed', entries: { lost: [], missingMeanwhile: 0 } });
    expect(sound.entries?.acknowledged).toBeGreaterThan(0);
    const { verdict, entries, reasons } = resultOf(await holdWithGuestbook(1));
    expect({ verdict, lost: entries?.lost }).toEqual({ verdict: 'failed', lost: [1] });
    expect(reasons[0]).toMatch(/^1 of \d+ entries that the site had acknowledged are lost \(number 1\)/);
  });

  test('fails where the page behind a redirect to https is an error on the other node', async () => {
    const stage = aStage();
    const outcome = await hold(stage, aDrill(stage), undefined, undefined, 502);
    expect(resultOf(outcome)).toMatchObject({ verdict: 'failed' });
    expect(resultOf(outcome).reasons).toContain('Visitors got error 502 from the node that took over.');
  });

  test('interrupted after the deed, it puts things back all the same', async () => {
    const stage = aStage();
    const abort = new AbortController();
    const outcome = await hold(stage, aDrill(stage), (id) => id === 'after' && abort.abort(), abort);
    expect(resultOf(outcome)).toMatchObject({ verdict: 'interrupted', restored: { outcome: 'as-before' } });
    expect(stage.done).toEqual(['inject lan-master', 'restore lan-master']);
  });

  test('interrupted before the deed, nothing is done', async () => {
    const stage = aStage();
    const abort = new AbortController();
    const outcome = await hold(stage, aDrill(stage), (id) => id === 'steady' && abort.abort(), abort);
    expect(outcome.kind === 'refused' && outcome.diagnostics[0]?.code).toBe('drill/interrupted');
    expect(stage.done).toEqual([]);
  });

  test('a deed that fails half-way is undone, and fails the drill with its reason', async () => {
    const stage = aStage();
    const message = 'It could not be done.';
    const drill = aDrill(stage, {
      inject: async () => {
        stage.done.push('tried');
        throw new StepFailed(fault('drill/step-failed', { message, remedy: 'Look.' }));
      },
    });
    const outcome = await hold(stage, drill);
    expect(resultOf(outcome)).toMatchObject({ verdict: 'failed', restored: { outcome: 'as-before' } });
    expect(resultOf(outcome).reasons).toContain(message);
    expect(stage.done).toEqual(['tried', 'restore lan-master']);
  });

  test('a page that another node serves than the holder is not steady ground: refused, nothing done', async () => {
    const stage: Stage = { server: 'lan-slave', done: [] };
    const outcome = await hold(stage, aDrill(stage));
    expect(outcome.kind === 'refused' && outcome.diagnostics[0]?.code).toBe('drill/not-steady');
    expect(stage.done).toEqual([]);
  });
});
