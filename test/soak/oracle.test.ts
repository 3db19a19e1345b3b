/** The oracle of `npm run soak` is itself proven: a round in which all is as it should be, and one for each way in which it is not. */
import { expect, it } from 'vitest';
import { databases } from '../../scripts/soak/databases.ts';
import { faultsFor } from '../../scripts/soak/faults.ts';
import { judgeRound, type Look, type Round } from '../../scripts/soak/oracle.ts';
import { chanceOf } from '../../scripts/soak/random.ts';
import { drawSeries } from '../../scripts/soak/round.ts';
import type { Visit } from '../../scripts/soak/visitors.ts';

/** A page each 100 ms, but for the seconds in between. */
const visitsBut = (fromS: number, untilS: number): readonly Visit[] =>
  Array.from({ length: 600 }, (_, at) => at * 100).map((askedMs) => ({
    askedMs,
    doneMs: askedMs + 5,
    outcome: askedMs >= fromS * 1000 && askedMs < untilS * 1000 ? 'nothing' : 'page',
  }));

const look = (atS: number, verdict: Look['verdict'], ...faults: readonly string[]): Look => {
  return { fromMs: atS * 1000, untilMs: atS * 1000 + 500, verdict, headline: `it is ${verdict}`, faults };
};

const powerOff = {
  fault: { name: 'power-off', mostGapS: 6.9, seenAfterS: 10, losesNode: true, why: /power was cut/ },
  ...{ node: 'na', served: true, fromMs: 0, untilMs: 20_000 },
};

/** The node that served lost its power at 0, and had it back after 20 s. */
const sound: Round = {
  ...{ injected: [powerOff], fromMs: 0, healthyMs: 30_000, untilMs: 35_000, bothMs: 0, planLeft: '', slowness: 1 },
  visits: visitsBut(0.2, 3),
  looks: [look(2, 'red', 'status/no-holder'), look(12, 'yellow'), look(30, 'green'), look(33, 'green')],
  told: { atMs: 3000, title: 'web moved from na to nb', cause: 'na went down without a word: its power was cut' },
};

it('finds nothing wrong with a takeover in time', () => {
  expect(judgeRound(sound)).toEqual([]);
});

it.each<[string, Partial<Round>]>([
  ['two holders', { bothMs: 900 }],
  ['gap', { visits: visitsBut(0.2, 9) }],
  ['not healthy', { healthyMs: undefined }],
  ['false GREEN', { looks: [look(1, 'green')] }],
  ['false GREEN', { looks: [look(15, 'green')] }],
  ['false RED', { looks: [look(15, 'red', 'status/active-twice')] }],
  [
    'false GREEN while refused',
    { accepted: [{ name: 'uploads', writes: visitsBut(20, 60).filter(({ outcome }) => outcome === 'page') }] },
  ],
  ['entered', { entered: { count: 1, failed: ['rm: no such file'] } }],
  [
    'entered',
    {
      entered: { count: 1, failed: [] },
      injected: [{ ...powerOff, fault: { ...powerOff.fault, losesNode: false } }],
    },
  ],
  ['plan', { planLeft: 'the service moves' }],
  ['why', { told: { atMs: 3000, title: 'web moved from na to nb', cause: 'relais move of relais.yaml' } }],
  ['why', { told: { atMs: -9, title: 'web moved from na to nb', cause: 'undefined was put in standby' } }],
])('sees a breach of its rule: %s', (rule, broken) => {
  expect(judgeRound({ ...sound, ...broken }).map((each) => each.rule)).toEqual([rule]);
});

it('allows what a busy machine takes longer for, and what a fault is RED for', () => {
  expect(judgeRound({ ...sound, visits: visitsBut(0.2, 9), slowness: 2 })).toEqual([]);
  const silent = { ...powerOff, fault: { name: 'bmc-silent', mostGapS: 0.6, red: /device-failed/ }, served: false };
  const looks = [look(15, 'red', 'status/fence-device-failed')];
  expect(judgeRound({ ...sound, injected: [silent], looks, visits: visitsBut(0, 0) })).toEqual([]);
});

it('allows GREEN before the end of a fault that a reboot has ended', () => {
  const looks = [look(15, 'green')];
  expect(judgeRound({ ...sound, looks, injected: [{ ...powerOff, endedItself: true }] })).toEqual([]);
});

it('allows RED for a database that refuses rows while pages are served, and no other', () => {
  const looks = [look(15, 'red', 'status/database-no-writes')];
  const written = visitsBut(9, 20).filter(({ outcome }) => outcome === 'page');
  expect(judgeRound({ ...sound, looks, writes: written })).toEqual([]);
  expect(judgeRound({ ...sound, looks, writes: visitsBut(0, 0) }).map(({ rule }) => rule)).toEqual(['false RED']);
});

it('allows RED for errors that the visitors of the program got, and for no others', () => {
  const looks = [look(25, 'red', 'status/visitors-get-errors')];
  expect(judgeRound({ ...sound, looks, programVisits: visitsBut(16, 23) })).toEqual([]);
  expect(judgeRound({ ...sound, looks, programVisits: visitsBut(0, 0) }).map(({ rule }) => rule)).toEqual([
    'false RED',
  ]);
});

it('draws a series of as many faults as were asked for, each after the one before', () => {
  const { hits } = drawSeries(chanceOf(7), 6, faultsFor({ database: databases.mariadb, fencing: 'bmc' }), []);
  expect(hits).toHaveLength(6);
  expect(hits.map(({ fromS }) => fromS)).toEqual(hits.map(({ fromS }) => fromS).toSorted((a, b) => a - b));
  expect(hits.every(({ fromS, untilS }) => untilS > fromS)).toBe(true);
  expect(faultsFor({ fencing: 'bmc' }).some(({ needs }) => needs === 'database')).toBe(false);
});

it('draws the same from the same seed', () => {
  const drawn = (seed: number): readonly string[] => {
    const chance = chanceOf(seed);
    return Array.from({ length: 9 }, () => chance.pick(['a', 'b', 'c'], (one) => (one === 'a' ? 3 : 1)));
  };
  expect(drawn(7)).toEqual(drawn(7));
  expect(drawn(7)).not.toEqual(drawn(8));
});
