/** Visitors who write with probes through the service address all the time, note each answer, and afterwards look for their data on each node. */
import { setTimeout as pass } from 'node:timers/promises';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { type Cut, cutBetween, describeDamages, type Judgement, judge, type Write } from './judge.ts';
import type { Probe } from './probe.ts';
import { ask } from './request.ts';

export interface ProbedSite {
  readonly lab: Lab;
  readonly nodes: readonly string[];
  readonly ip: string;
  /** The name of the site that has the probes' pages. */
  readonly site: string;
}

export interface Visitors {
  /** All writes that may have happened, in the order in which they were sent. */
  readonly writes: (probe: Probe) => readonly Write[];
  /** What visitors got instead of the probe's last acknowledgement; '' after one. */
  readonly lastError: (probe: Probe) => string;
  /**
   * The requests since then that got no connection, no answer, an error, or not what they had stored. Each text begins with the time of its request.
   * Waits for the requests that are open now.
   */
  readonly failures: (probe: Probe, sinceMs: number) => Promise<readonly string[]>;
  /** Stores one more value, of this size. Returns after the answer. */
  readonly store: (probe: Probe, bytes: number) => Promise<void>;
  /** Deletes the oldest value. Returns after the answer. */
  readonly deleteOldest: (probe: Probe) => Promise<void>;
  /** Notes that the hosts lost their power at some moment between the two times. */
  readonly noteCut: (hosts: readonly string[], fromMs: number, untilMs: number) => Cut;
  /** Notes that all nodes were lost for good, with what they had stored after `savedMs`. */
  readonly noteLoss: (savedMs: number) => void;
  /** Looks on each node for all that was written until now, again and again until nothing is wrong or the time is over. Each damage is reported once. */
  readonly check: (probe: Probe, patienceMs: number) => Promise<Checked>;
  /** Returns when the last request has ended. */
  readonly pause: () => Promise<void>;
  readonly resume: () => void;
}

export interface Checked {
  /** Broken promises, in a sentence each. */
  readonly problems: readonly string[];
  readonly lost: Judgement['lost'];
}

interface Diary {
  readonly writes: Write[];
  /** Acknowledged values that nobody has changed yet, the oldest first. A key is changed only once, so that no two writes of it can overtake each other. */
  readonly unchanged: Write[];
  /** Keys with a damage that was reported. */
  readonly reported: Set<string>;
  readonly failures: { readonly atMs: number; readonly text: string }[];
  count: number;
  error: string;
  /** Who gave the last acknowledgement. */
  node?: string;
  /** The visit for which the probe's client is running. */
  running?: Promise<void> | undefined;
}

/**
 * Starts them. Call `pause` at the end.
 * @param everyMs between two writes of a probe
 * @throws Error if a page does not work within a minute
 */
export const startVisitors = async (site: ProbedSite, probes: readonly Probe[], everyMs = 400): Promise<Visitors> => {
  await Promise.all(probes.map((probe) => prepare(site, probe)));
  // By the clock: keys of a later run on the same hosts never meet those of an earlier one.
  const firstKey = Date.now();
  const diaries = new Map<Probe, Diary>();
  const diaryOf = (probe: Probe): Diary => {
    const diary = diaries.get(probe) ?? {
      writes: [],
      unchanged: [],
      reported: new Set(),
      failures: [],
      count: 0,
      error: '',
    };
    diaries.set(probe, diary);
    return diary;
  };
  const cuts: Cut[] = [];
  const open = new Set<Promise<void>>();
  const visit = (probe: Probe, wish = nextWish(probe, diaryOf(probe).count)): Promise<void> => {
    const diary = diaryOf(probe);
    if (diary.running !== undefined) return diary.running;
    const one = write(site, probe, diary, firstKey, wish)
      .then(async (node) => {
        const former = diary.node;
        if (node !== undefined) diary.node = node;
        // The first visitor of another node looks for the last thing that the former one has stored.
        if (former !== undefined && former !== diary.node)
          await write(site, probe, diary, firstKey, { act: 'replace', of: 'newest', from: former });
      })
      .finally(() => {
        open.delete(one);
        diary.running = undefined;
      });
    if (probe.runClient !== undefined) diary.running = one;
    open.add(one);
    return one;
  };
  let timer: NodeJS.Timeout | undefined;
  let turn = 0;
  const resume = (): void => {
    timer ??= setInterval(() => {
      const probe = probes[turn++ % probes.length];
      if (probe !== undefined) void visit(probe);
    }, everyMs / Math.max(1, probes.length));
  };
  resume();
  return {
    writes: (probe) => diaryOf(probe).writes,
    lastError: (probe) => diaryOf(probe).error,
    failures: async (probe, sinceMs) => {
      await Promise.all(open);
      return diaryOf(probe).failures.flatMap(({ atMs, text }) => (atMs < sinceMs ? [] : [text]));
    },
    store: (probe, bytes) => visit(probe, { act: 'store', bytes }),
    deleteOldest: (probe) => visit(probe, { act: 'delete', of: 'oldest' }),
    noteCut: (hosts, fromMs, untilMs) => {
      const cut = cutBetween(
        hosts,
        fromMs,
        untilMs,
        probes.flatMap((probe) => diaryOf(probe).writes),
      );
      cuts.push(cut);
      return cut;
    },
    noteLoss: (savedMs) => {
      cuts.push({ hosts: site.nodes, atMs: Date.now(), mayLoseMs: Date.now() - savedMs });
    },
    check: (probe, patienceMs) => check(site, probe, diaryOf(probe), { cuts, firstKey, patienceMs }),
    pause: async () => {
      clearInterval(timer);
      timer = undefined;
      await Promise.all(open);
    },
    resume,
  };
};

const prepare = async (site: ProbedSite, probe: Probe): Promise<void> => {
  const limitMs = Date.now() + 60_000;
  for (;;) {
    const answer = await ask(site, probe, 'do=prepare&key=0');
    if (answer.kind === 'acknowledged') return;
    if (Date.now() > limitMs) throw new Error(`${probe.name}.php does not work: ${answer.error}`);
    await pass(1000);
  }
};

type Wish =
  | { readonly act: 'store'; readonly bytes?: number }
  | { readonly act: 'replace' | 'delete'; readonly of: 'oldest' | 'newest'; readonly from?: string };

/** Most visitors store a value. The others change the oldest one and the newest one in turn. */
const nextWish = ({ deletesOneIn = 6 }: Probe, n: number): Wish => {
  const of = n % 12 < 6 ? 'oldest' : 'newest';
  if (n % 6 === 2) return { act: 'replace', of };
  return n % deletesOneIn === 5 ? { act: 'delete', of } : { act: 'store' };
};

/** @returns the node that has acknowledged it */
const write = async (
  site: ProbedSite,
  probe: Probe,
  diary: Diary,
  firstKey: number,
  wish: Wish,
): Promise<string | undefined> => {
  const n = diary.count++;
  const old = wish.act === 'store' || probe.isAppendOnly ? undefined : takeOld(diary.unchanged, wish.of, wish.from);
  const act = old === undefined ? 'store' : wish.act;
  const sent = act === 'delete' ? undefined : probe.make(n, wish.act === 'store' ? wish.bytes : undefined);
  const asked: Write = { key: old?.key ?? String(firstKey + n), value: sent?.value, sentMs: Date.now() };
  diary.writes.push(asked);
  const answer = await (probe.runClient?.(site, act, asked) ?? ask(site, probe, `do=${act}&key=${asked.key}`, sent));
  const at = diary.writes.lastIndexOf(asked);
  diary.error = answer.kind === 'acknowledged' ? '' : answer.error;
  if (answer.kind === 'not sent' || answer.kind === 'absent') diary.writes.splice(at, 1);
  if (answer.kind !== 'acknowledged') {
    const time = new Date(asked.sentMs).toISOString().slice(11, 23);
    diary.failures.push({
      atMs: asked.sentMs,
      text: `${time} ${titleOf(probe)}: ${act} ${asked.key}: ${answer.error}`,
    });
    return undefined;
  }
  const done = { ...asked, acknowledged: { atMs: Date.now(), node: answer.node } };
  diary.writes[at] = done;
  if (act === 'store') diary.unchanged.push(done);
  return answer.node;
};

/** Two sites may have a probe of the same name. */
const titleOf = ({ name, site }: Probe): string => (site === undefined ? name : `${name} of ${site}`);

/** A large value goes first after two minutes, so that comparisons stay quick. */
const takeOld = (unchanged: Write[], of: 'oldest' | 'newest', from?: string): Write | undefined => {
  const isLarge = ({ value }: Write): boolean => (value?.bytes ?? 0) >= 1_000_000;
  const large = unchanged.findIndex((one) => from === undefined && isLarge(one) && Date.now() - one.sentMs > 120_000);
  const isSmall = (one: Write): boolean => !isLarge(one) && (from === undefined || one.acknowledged?.node === from);
  const small = of === 'oldest' ? unchanged.findIndex(isSmall) : unchanged.findLastIndex(isSmall);
  const at = large < 0 ? small : large;
  return at < 0 ? undefined : unchanged.splice(at, 1)[0];
};

const check = async (
  { lab, nodes }: ProbedSite,
  probe: Probe,
  { writes, reported, unchanged }: Diary,
  { cuts, firstKey, patienceMs }: { cuts: readonly Cut[]; firstKey: number; patienceMs: number },
): Promise<Checked> => {
  const untilMs = Date.now();
  const isJudged = ({ key }: { readonly key: string }): boolean =>
    !(Number.parseInt(key, 10) < firstKey) && !reported.has(key);
  for (let lastLookMs = 0; ;) {
    // Reading all values takes the processor from their replication.
    await pass(Math.max(2000, lastLookMs));
    const beganMs = Date.now();
    const isLast = beganMs > untilMs + patienceMs;
    const unread: string[] = [];
    const read = await Promise.all(
      nodes.map((node) =>
        probe.read(lab, node).then(
          (items) => [[node, items.filter(isJudged)] as const],
          ({ message }: Error) => {
            unread.push(`${probe.name}: ${node} can't be read: ${message}`);
            return [];
          },
        ),
      ),
    );
    lastLookMs = Date.now() - beganMs;
    const evidence = { writes: writes.filter(isJudged), cuts, items: new Map(read.flat()), untilMs };
    const { damages, lost } = judge(probe, evidence);
    const problems = [...unread, ...describeDamages(titleOf(probe), damages, cuts)];
    if (problems.length > 0 && !isLast) continue;
    for (const { key } of damages) reported.add(key);
    // A visitor who changes a value that was rightly lost would count as a failure of a later event.
    const present = new Set(read.flat().flatMap(([, items]) => items.map(({ key }) => key)));
    const isGone = ({ key, acknowledged }: Write): boolean => (acknowledged?.atMs ?? 0) < untilMs && !present.has(key);
    if (unread.length === 0) unchanged.splice(0, unchanged.length, ...unchanged.filter((one) => !isGone(one)));
    return { problems, lost };
  }
};
