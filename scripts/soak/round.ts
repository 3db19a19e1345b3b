/** One round of a soak: a fault or two, mostly on the node that serves, sometimes in the midst of an admin's work; then all is healed and judged. */
import { writeFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { watchHolders } from '../../src/extras/lab/watch-holders.ts';
import { enterLostEntries } from './enter-lost.ts';
import type { Fault } from './faults.ts';
import { type Injected, judgeRound, type Look, mostGapOf, type Round, type Violation } from './oracle.ts';
import { type Node, nodes, type Place, runRelais } from './place.ts';
import type { Chance } from './random.ts';
import type { StatusWatch } from './status-watch.ts';
import { type Gap, longestGap, type Visitors } from './visitors.ts';
import { bootOf } from './watch-power.ts';
import type { Writer } from './writers.ts';

export interface Watched {
  readonly site: Visitors;
  readonly status: StatusWatch;
  readonly writers: readonly Writer[];
}

interface Hit {
  readonly fault: Fault;
  readonly node: Node;
  /** Seconds after the beginning of the round. */
  readonly fromS: number;
  readonly untilS: number;
}

interface RoundPlan {
  readonly hits: readonly Hit[];
  readonly verb?: { readonly name: (typeof verbs)[number]; readonly node: Node; readonly afterS: number };
}

export interface Played {
  readonly title: string;
  readonly gap: Gap;
  /** Without an accepted write; absent where the site has no database. */
  readonly writeGap?: Gap | undefined;
  readonly round: Round;
  readonly violations: readonly Violation[];
}

const verbs = ['move', 'standby', 'reboot', 'apply'] as const;

/** All that chance decides is drawn here, so that a round does not depend on how the one before it went. */
export const drawRound = (
  chance: Chance,
  holder: Node,
  faults: readonly Fault[],
  only: readonly string[],
): RoundPlan => {
  const allowed = only.length === 0 ? faults : faults.filter(({ name }) => only.includes(name));
  const fault = chance.pick(allowed, weightOf);
  const other = chance.pick(faults, weightOf);
  const onHolder = chance.next() < 0.65;
  const [second, secondNode, fromS] = [chance.next() < 0.25, chance.pick(nodes), chance.between(0, 8)];
  const verb = { name: chance.pick(verbs), node: chance.pick(nodes), afterS: chance.between(0, 4) };
  const isWorkedOn = chance.next() > 0.55;
  const untilS = chance.between(...fault.lastsS);
  const node = onHolder ? holder : (nodes.find((each) => each !== holder) ?? holder);
  return {
    hits: [
      { fault, node, fromS: 0, untilS },
      ...(second && other !== fault && only.length === 0
        ? [{ fault: other, node: secondNode, fromS, untilS: Math.max(fromS, untilS) }]
        : []),
    ],
    ...(isWorkedOn && only.length === 0 && { verb }),
  };
};

/** Faults that follow each other, and partly overlap, before the cluster is healthy again: whatever they meet, no acknowledged write may be lost. */
export const drawSeries = (
  chance: Chance,
  count: number,
  faults: readonly Fault[],
  only: readonly string[],
): RoundPlan => {
  const allowed = only.length === 0 ? faults : faults.filter(({ name }) => only.includes(name));
  const hits: Hit[] = [];
  let fromS = 0;
  while (hits.length < count) {
    const fault = chance.pick(allowed, weightOf);
    hits.push({ fault, node: chance.pick(nodes), fromS, untilS: fromS + chance.between(...fault.lastsS) });
    fromS += chance.between(3, 20);
  }
  return { hits };
};

const weightOf = ({ weight }: Fault): number => weight;

const titleOf = ({ hits, verb }: RoundPlan, holder: Node): string =>
  [
    ...hits.map(({ fault, node }) => `${fault.name} on ${node}${node === holder ? ', which serves' : ''}`),
    ...(verb === undefined
      ? []
      : [`relais ${verb.name}${verb.name === 'standby' || verb.name === 'reboot' ? ` ${verb.node}` : ''}`]),
  ].join('; ');

/** Longer than a boot, a fence device that is asked again after a minute, and what Pacemaker does after it. */
const healthyWithinMs = 150_000;

export const playRound = async (
  plan: RoundPlan,
  place: Place,
  { site, status, writers }: Watched,
  say: (text: string) => void,
): Promise<Played> => {
  const holder = status.holder();
  const title = titleOf(plan, holder);
  say(`${title}, for ${Math.max(...plan.hits.map(({ untilS }) => untilS)).toFixed(0)} s`);
  const holders = await watchHolders(place.lab, place.ip);
  const fromMs = Date.now();
  const working = workMeanwhile(plan, place, say);
  const [injected, worked] = await Promise.all([injectAll(plan, place, holder), working]).catch(async (error) => {
    await holders.stop();
    throw error;
  });
  const healedMs = Date.now();
  const entering = enterLostEntries(place, status, (number) =>
    writers.some(({ isAcknowledged }) => isAcknowledged?.(number)),
  );
  const green = await untilGreen(healedMs, plan.verb?.name === 'apply' ? worked : 'nothing', place, status);
  const untilMs = Date.now();
  const { longestOverlapMs } = await holders.stop();
  // Only fencing takes the address from a node that is frozen or cut off.
  const bothMs = place.fencing === 'none' && injected.some(({ fault }) => fault.losesNode) ? 0 : longestOverlapMs;
  const planLeft = green === undefined ? '' : await changesLeft(worked, place);
  const seen: Round = {
    ...{ injected, fromMs, untilMs, bothMs, planLeft },
    verb: plan.verb?.name,
    healthyMs: green?.fromMs,
    visits: site.between(fromMs - 5000, untilMs),
    writes: writesOf(writers, fromMs - 5000, untilMs),
    programVisits: writers.flatMap(({ visitsBetween }) => visitsBetween?.(fromMs - 15_000, untilMs) ?? []),
    accepted: writers.flatMap(({ name, writesBetween }) =>
      writesBetween === undefined ? [] : [{ name, writes: writesBetween(fromMs - 20_000, untilMs) }],
    ),
    looks: status.between(fromMs, untilMs),
    told: await newestMove(place),
    slowness: slowness(),
    handOverS: place.fileProbes.length > 0 ? 3.3 : 0,
  };
  const isBudgeted = plan.hits.length === 1 && plan.verb === undefined;
  const found = await Promise.all(
    writers.map(async (writer) => {
      const wrong = await writer.check(fromMs, untilMs, isBudgeted ? mostGapOf(seen) : Number.POSITIVE_INFINITY);
      return wrong.map((says): Violation => ({ rule: writer.name, says }));
    }),
  );
  // What a node had alone is named a moment after it is back, and only then can it be entered: the writers wait for that.
  const round = { ...seen, entered: await entering.stop() };
  const gap = longestGap(round.visits, fromMs, green?.fromMs ?? untilMs);
  const writeGap = round.writes && longestGap(round.writes, fromMs, green?.fromMs ?? untilMs);
  return { title, gap, writeGap, round, violations: [...judgeRound(round), ...found.flat()] };
};

/** An apply that a fault cut off is done again once the nodes are back, as status asks for. */
const untilGreen = async (
  healedMs: number,
  applied: 'done' | 'failed' | 'nothing',
  place: Place,
  status: StatusWatch,
): Promise<Look | undefined> => {
  const limitMs = healthyWithinMs * slowness();
  if (applied !== 'failed') return await status.untilGreen(healedMs, limitMs);
  const green = await status.untilGreen(healedMs, limitMs / 3);
  if (green !== undefined) return green;
  await runRelais(place, ['apply', '--yes', '--output', 'plain'], 400_000);
  return await status.untilGreen(Date.now(), limitMs);
};

const writesOf = (writers: readonly Writer[], fromMs: number, untilMs: number): Round['writes'] =>
  writers.find(({ writesBetween }) => writesBetween !== undefined)?.writesBetween?.(fromMs, untilMs);

/** The load of others on this machine makes all slower: budgets are those of a quiet one. */
const slowness = (): number => Math.min(4, Math.max(1, (loadavg()[0] ?? 0) / cpus().length / 1.5));

/** Returns those that were really caused: one may have taken what the next one is about. All is healed at the end, also of a run that is interrupted. */
const injectAll = async ({ hits, verb }: RoundPlan, place: Place, holder: Node): Promise<readonly Injected[]> => {
  const mustWork = hits.length === 1 && verb === undefined;
  const ended = await Promise.allSettled(hits.map((hit) => inject(hit, place, holder)));
  // A node that another fault had frozen could not be healed before.
  if (hits.length > 1) for (const { fault, node } of hits) await fault.heal?.(place, node).catch(() => {});
  const failure = ended.find((each) => each.status === 'rejected');
  if (failure !== undefined && (mustWork || place.signal.aborted)) throw failure.reason;
  return ended.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
};

const inject = async ({ fault, node, fromS, untilS }: Hit, place: Place, holder: Node): Promise<Injected> => {
  await pass(fromS * 1000, undefined, { signal: place.signal });
  const fromMs = Date.now();
  const bootBefore = await bootOf(place, node);
  let endedItself = false;
  try {
    await fault.inject(place, node);
    await pass(Math.max(0, (untilS - fromS) * 1000 - (Date.now() - fromMs)), undefined, { signal: place.signal });
    const boot = fault.endsWithBoot ? await bootOf(place, node) : undefined;
    endedItself = boot !== undefined && boot !== bootBefore;
  } finally {
    // A frozen process is gone after a reboot. What stays broken keeps the cluster from getting healthy, which is a violation.
    await fault.heal?.(place, node).catch(() => {});
  }
  return { fault, node, served: node === holder || fault.hitsBoth === true, fromMs, untilMs: Date.now(), endedItself };
};

const workMeanwhile = async (
  { verb }: RoundPlan,
  place: Place,
  say: (text: string) => void,
): Promise<'done' | 'failed' | 'nothing'> => {
  if (verb === undefined) return 'nothing';
  await pass(verb.afterS * 1000, undefined, { signal: place.signal });
  if (verb.name === 'apply') renewSite(place);
  const words = {
    move: ['move'],
    standby: ['standby', verb.node],
    reboot: ['reboot', verb.node],
    apply: ['apply', '--output', 'plain'],
  };
  const { exitCode, said } = await runRelais(place, [...words[verb.name], '--yes'], 400_000);
  if (exitCode !== 0) say(`  relais ${verb.name} ended with ${exitCode}: ${errorIn(said)}`);
  if (verb.name === 'standby') await runRelais(place, ['resume', verb.node, '--yes'], 300_000);
  return exitCode === 0 ? 'done' : 'failed';
};

/** The first error, without the line of the file and the remedy that follow it. */
const errorIn = (said: string): string => {
  const lines = said.trim().split('\n');
  return (lines.find((line) => /error\[/.test(line)) ?? lines.at(-1) ?? '').trim().slice(0, 300);
};

const renewSite = ({ folder }: Place): void =>
  writeFileSync(path.join(folder, 'site/version.txt'), `v${Math.round(Date.now() / 1000)}\n`);

/** What a fault kept an apply from doing is done first. */
const changesLeft = async (worked: 'done' | 'failed' | 'nothing', place: Place): Promise<string> => {
  const apply = (): Promise<unknown> => runRelais(place, ['apply', '--yes', '--output', 'plain'], 400_000);
  if (worked === 'failed') await apply();
  const plan = () => runRelais(place, ['plan', '--detailed-exitcode'], 240_000);
  const first = await plan();
  // 1 is for what went wrong, and 2 for changes. A machine that has no time may not even get its page.
  const { exitCode, said } = first.exitCode === 1 ? await plan() : first;
  if (exitCode === 0) return '';
  await apply();
  return said.trim().slice(0, 1500);
};

const newestMove = async (place: Place): Promise<Round['told']> => {
  const { stdout } = await runRelais(place, ['why', 'web', '--output', 'json'], 120_000);
  try {
    const { moves } = JSON.parse(stdout) as { readonly moves?: readonly NonNullable<Round['told']>[] };
    return moves?.[0];
  } catch {
    return undefined;
  }
};
