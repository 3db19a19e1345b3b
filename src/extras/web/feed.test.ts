import { expect, it, onTestFinished, vi } from 'vitest';
import { Feed } from './feed.ts';

/** A feed whose live value is set by the test, and whose one part counts how often it was asked for. */
const startFeed = () => {
  vi.useFakeTimers();
  const [log, ended] = [[] as string[], new AbortController()];
  const now = { asked: 0, isBroken: false, change: (_: string) => {} };
  const ask = async (): Promise<number> => (now.isBroken ? Promise.reject(new Error('broken')) : ++now.asked);
  const feed = new Feed<string, { part: number }>({ part: { ask, everyMs: 600_000, keyOf: (live) => live } });
  const supplied = feed.supply(async function* (signal) {
    log.push('begun');
    signal.addEventListener('abort', () => now.change(''));
    for (let live = `news ${log.length}`; live !== '';) {
      const next = Promise.withResolvers<string>();
      now.change = next.resolve;
      yield live;
      live = await next.promise;
    }
    log.push('over');
  }, ended.signal);
  onTestFinished(async () => {
    ended.abort();
    await supplied;
    vi.useRealTimers();
  });
  const readFor = async (seconds: number) => {
    for (let count = 0; count < seconds; count += 1)
      await feed.read(undefined).then(() => vi.advanceTimersByTimeAsync(1000));
    return await feed.read(undefined);
  };
  return { log, now, readFor };
};

it('asks the nodes only while a page reads, and gives a later page no old status', async () => {
  const { log, now, readFor } = startFeed();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(log).toEqual([]);
  expect(await readFor(20)).toMatchObject({ values: { live: 'news 1', part: 1 }, agesMs: { live: 20_000 } });
  await vi.advanceTimersByTimeAsync(60_000);
  expect([log, now.asked]).toEqual([['begun', 'over'], 1]);
  expect((await readFor(0)).values?.live).toBeUndefined();
  expect((await readFor(1)).values?.live).toBe('news 3');
});

it('asks for a part when the cluster changes, and once more for journals that were late', async () => {
  const { now, readFor } = startFeed();
  await readFor(2);
  now.change('moved');
  expect([(await readFor(2)).values?.part, (await readFor(30)).values?.part]).toEqual([2, 3]);
});

it('lets a part grow old if it can’t be asked for', async () => {
  const { now, readFor } = startFeed();
  await readFor(2);
  now.isBroken = true;
  now.change('moved');
  expect(await readFor(30)).toMatchObject({ values: { part: 1 }, agesMs: { part: 31_000 } });
});
