/**
 * A site with every kind of data loses its power while visitors write. After each event the cluster must become GREEN without help, and each node must have
 * what was acknowledged. RELAIS_RUNS=5 has all events five times, and RELAIS_SNAPSHOT_MINUTES=60 waits until the snapshots are that old.
 * To choose some: npm run test:hosts -- power-cuts -t 'mariadb.*snapshot'
 */
import { randomInt, randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOffAll, powerOn, waitForLogin } from '../../src/extras/lab/power.ts';
import { revertHost, snapshotHost } from '../../src/extras/lab/snapshot.ts';
import { offsiteProgram } from '../../src/subjects/offsite/node-files.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import type { Cut, Write } from '../support/probes/judge.ts';
import { logins } from '../support/probes/logins.ts';
import { type Probe, syncedFolder } from '../support/probes/probe.ts';
import { databaseName, type Engine, rowsIn, sqlite } from '../support/probes/tables.ts';
import { largestUploadBytes, uploads } from '../support/probes/uploads.ts';
import { valkey } from '../support/probes/valkey.ts';
import { startVisitors, type Visitors } from '../support/probes/visitors.ts';
import { adminOf, patiently } from './admin.ts';
import { hasEveryCase, runNumbers } from './extent.ts';
import { keepLogs } from './keep-logs.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';

const impossible = await realHostsImpossible();

const events = ['the serving node', 'the other node', 'the arbiter', 'all machines'] as const;
const kinds = ['unsynced', 'data'] as const;
const casesOf = <Event>(some: readonly Event[]) =>
  runNumbers.flatMap((run) => kinds.flatMap((kind) => some.map((event) => ({ run, kind, event }))));
/** The snapshots are taken first and used last. */
const allCases = [...casesOf(events), ...casesOf(['a snapshot'] as const)];
/** The stories cut the serving node and all machines. Each other event comes with one kind of cut for each engine. */
const casesWith = (engine: Engine) =>
  allCases.filter(
    ({ event, kind }) =>
      hasEveryCase ||
      (event !== 'the serving node' && event !== 'all machines' && (kind === 'data') === (engine === 'mariadb')),
  );
const snapshotAgeMs = 60_000 * Number(process.env.RELAIS_SNAPSHOT_MINUTES ?? 0);
if (!(snapshotAgeMs >= 0)) throw new Error('RELAIS_SNAPSHOT_MINUTES is not a number.');
type Case = (typeof allCases)[number];

interface Span {
  readonly beforeMs: number;
  readonly afterMs: number;
}

/** These only end a wait for something that will not come. How long things took is printed. */
const recoveryLimitMs = 240_000;
const copyLimitMs = 45_000;
/** For each file that a node from a snapshot has to fetch. */
const fileLimitMs = 100;

/** After so many takeovers, Valkey sets aside all keys of a node from a snapshot (docs/sessions.md). An event has at most one. */
const comparableEvents = 16;

const words = `${syncedFolder}/words`;

describe.skipIf(impossible !== undefined).each(['mariadb', 'postgresql'] as const)('power cuts with %s', (engine) => {
  const { lab } = labForTests({ name: `cuts-${engine}`, nodes: [...nodes, arbiter], hosts: `${engine}-and-all` });
  const rows = rowsIn[engine];
  const probes = [rows, uploads, sqlite, valkey, logins];
  let site: ReturnType<typeof siteWithData>;
  let visitors: Visitors;
  let isServing = true;
  let eventCount = 0;
  const reported = new Set<string>();
  /** Lost at an earlier event. */
  const counted = new Set<Write>();
  /** Each node has one. */
  const snapshots = new Map<string, Span>();
  /** A file got this word before a node went back to its snapshot. */
  const waysBack: { readonly word: string; readonly node: string; readonly atMs: number }[] = [];
  const { run, relais, status, on } = adminOf(lab, () => site.folder);

  beforeAll(async () => {
    site = siteWithData(lab(), {
      probes,
      top: ['backups: arbiter'],
      service: [
        `database: { engine: ${engine}, names: [${databaseName}] }`,
        'valkey: yes',
        'jobs: { tidy: { every: 1 minute, run: sleep 5, repeat: yes } }',
      ],
    });
    await relais('apply', '--yes', '--output', 'plain');
    visitors = await startVisitors(site, probes);
    await untilGreen();
    await untilStored(0, 24);
    const fromMs = Date.now();
    try {
      for (const node of nodes) snapshots.set(node, await takeSnapshot(node));
    } catch (error) {
      expect.fail(await withLogs([String(error)], fromMs));
    }
  }, 1_800_000);
  afterAll(async () => {
    await visitors?.pause();
    if (site !== undefined) rmSync(site.folder, { recursive: true });
  });

  const withLogs = async (problems: readonly string[], fromMs: number): Promise<string> => {
    const folder = await keepLogs(lab(), fromMs - 30_000, {
      'status.txt': (await run('status')).stdout,
      'writes.json': JSON.stringify(probes.map((probe) => [probe.name, visitors.writes(probe)])),
    });
    return `${problems.join('\n')}\nThe logs are in ${folder}`;
  };

  const acknowledged = (probe: Probe, sinceMs: number): readonly Write[] =>
    visitors.writes(probe).filter((write) => write.acknowledged !== undefined && write.sentMs >= sinceMs);

  const untilStored = (sinceMs: number, count: number): Promise<void> =>
    vi.waitFor(
      () => {
        const refused = probes.filter((probe) => acknowledged(probe, sinceMs).length < count);
        const errors = refused.map((probe) => `${probe.name} (${visitors.lastError(probe)})`);
        if (errors.length > 0) throw new Error(`Visitors can't store ${errors.join(', ')}.`);
      },
      { timeout: recoveryLimitMs, interval: 100 },
    );

  /** Findings that have failed an event do not fail the later ones, so that a long run shows more than its first failure. */
  const untilGreen = async (filesToFetch = 0): Promise<void> => {
    const limitMs = Date.now() + recoveryLimitMs + filesToFetch * fileLimitMs;
    let [before, sinceMs] = ['', Date.now()];
    for (;;) {
      const { verdict, findings } = await status();
      const all = findings
        .filter(({ severity }) => severity !== 'note')
        .map(({ code, message }) => `${code}: ${message}`);
      const fresh = all.filter((finding) => !reported.has(finding)).join('\n  ');
      if (verdict === 'green' || (all.length > 0 && fresh === '')) return;
      if (fresh !== before) [before, sinceMs] = [fresh, Date.now()];
      if (Date.now() > Math.min(limitMs, sinceMs + recoveryLimitMs / 2)) {
        for (const finding of all) reported.add(finding);
        throw new Error(`The cluster stays ${verdict.toUpperCase()}:\n  ${fresh}`);
      }
      await pass(2000);
    }
  };

  const check = async () => {
    const checked = await Promise.all(
      probes.map(async (probe) => ({ probe, ...(await visitors.check(probe, copyLimitMs)) })),
    );
    return { checked, problems: checked.flatMap(({ problems }) => problems) };
  };

  const cutPower = async (hosts: readonly string[], kind: Case['kind']): Promise<Cut> => {
    const fromMs = Date.now();
    await powerOffAll(lab(), hosts, kind);
    return visitors.noteCut(hosts, fromMs, Date.now());
  };

  /** The cut comes at any moment of a large upload's and a deletion's way to the disks, or just after the time in which that may be lost. */
  const cutWhileWriting = async (hosts: readonly string[], kind: Case['kind']): Promise<Cut> => {
    await visitors.store(uploads, largestUploadBytes);
    await visitors.deleteOldest(uploads);
    await pass(randomInt(3000));
    const cut = await cutPower(hosts, kind);
    // The others go on alone, so that the host returns to data that are newer than its own.
    if (hosts.length === 1) await untilStored(Date.now(), 6);
    return cut;
  };

  const takeSnapshot = async (node: string): Promise<Span> => {
    const beforeMs = Date.now();
    // The lab may freeze the host for the copy. Without fencing, that is another fault than the one of this event.
    await visitors.pause();
    const frozenMs = await snapshotHost(lab(), node);
    process.stdout.write(`${node} was frozen for ${seconds(frozenMs)} for its snapshot\n`);
    await untilGreen();
    visitors.resume();
    return { beforeMs, afterMs: Date.now() };
  };

  /** What only the lost disk had can't come back, so both nodes have everything before it is replaced. */
  const goBackToSnapshot = async (node: string, kind: Case['kind']): Promise<Cut> => {
    const { beforeMs, afterMs } = snapshots.get(node) ?? expect.fail(`${node} has no snapshot.`);
    await visitors.pause();
    await pass(Math.max(0, afterMs + snapshotAgeMs - Date.now()));
    visitors.resume();
    await untilStored(afterMs, 12);
    await visitors.deleteOldest(uploads);
    await vi.waitFor(
      () => {
        for (const probe of probes) {
          const old = new Set(visitors.writes(probe).flatMap(({ key, sentMs }) => (sentMs < beforeMs ? [key] : [])));
          const changes = acknowledged(probe, afterMs).filter(({ key }) => old.has(key));
          const ways = new Set(changes.map(({ value }) => (value === undefined ? 'deleted' : 'replaced')));
          expect([...ways].toSorted(), `${probe.name} of the snapshot`).toEqual(['deleted', 'replaced']);
        }
      },
      { timeout: recoveryLimitMs, interval: 400 },
    );
    const word = randomUUID();
    await on(node, `runuser -u $(stat -c %U ${syncedFolder}) -- sh -c 'echo ${word} >>${words}'`);
    await vi.waitFor(
      () => Promise.all(nodes.map((each) => on(each, `grep -q ${word} ${words}`))),
      patiently(copyLimitMs),
    );
    await visitors.pause();
    expect((await check()).problems, 'before the way back').toEqual([]);
    await powerOffAll(lab(), [node], kind);
    visitors.resume();
    const cut = { hosts: [node], atMs: Date.now() };
    await untilStored(cut.atMs, 3);
    await revertHost(lab(), node);
    waysBack.push({ word, node, atMs: Date.now() });
    process.stdout.write(`${node} goes back by ${Math.round((Date.now() - afterMs) / 60_000)} minutes\n`);
    return cut;
  };

  /** As the admin does who has looked at them. The probe shows that no key is missing. */
  const deleteKeysOfSnapshot = async (node: string): Promise<void> => {
    await vi.waitFor(
      () => on(node, 'valkey-cli info replication | grep -Eq "master_link_status:up|connected_slaves:1"'),
      patiently(recoveryLimitMs),
    );
    await on(node, 'rm -f /var/lib/valkey/dump.rdb.kept-*');
  };

  const cause = ({ run, kind, event }: Case): Promise<Cut> => {
    const serving = visitors.writes(uploads).findLast((write) => write.acknowledged)?.acknowledged?.node ?? '';
    const other = nodes.find((node) => node !== serving) ?? '';
    // Over two runs, each of the nodes goes back after each kind of cut.
    if (event === 'a snapshot') return goBackToSnapshot((run + kinds.indexOf(kind)) % 2 === 1 ? serving : other, kind);
    const hosts = {
      'the serving node': [serving],
      'the other node': [other],
      'the arbiter': [arbiter],
      'all machines': [...nodes, arbiter],
    };
    return cutWhileWriting(hosts[event], kind);
  };

  /** @returns what is wrong afterwards */
  const play = async (one: Case, fromMs: number): Promise<readonly string[]> => {
    await untilStored(fromMs, 3);
    const cut = await cause(one);
    const poweredMs = Date.now();
    await Promise.all(cut.hosts.map((host) => powerOn(lab(), host)));
    await Promise.all(cut.hosts.map((host) => waitForLogin(lab(), host, recoveryLimitMs)));
    await untilStored(poweredMs, 1);
    const isBack = one.event === 'a snapshot';
    if (++eventCount >= comparableEvents && isBack) await deleteKeysOfSnapshot(cut.hosts[0] ?? '');
    const unhealthy = await untilGreen(isBack ? acknowledged(uploads, 0).length : 0).then(
      () => [],
      ({ message }: Error) => [message],
    );
    const greenMs = Date.now();
    const { checked, problems } = await check();
    await untilStored(greenMs, 1);
    isServing = true;
    const counts = checked.map(({ probe, lost }) => {
      const ages = lost.flatMap((write) => (counted.has(write) ? [] : [cut.atMs - (write.acknowledged?.atMs ?? 0)]));
      for (const write of lost) counted.add(write);
      const oldest = ages.length === 0 ? '' : ` (oldest ${seconds(Math.max(...ages))})`;
      return `${probe.name} ${acknowledged(probe, fromMs).length}/${ages.length}${oldest}`;
    });
    const sincePower = (atMs = Number.NaN): string => seconds(atMs - poweredMs);
    const times = [
      ...(cut.hosts.length > 1
        ? [`first order ${sincePower(acknowledged(rows, poweredMs)[0]?.acknowledged?.atMs)}`]
        : []),
      `${reported.size === 0 ? 'GREEN' : 'not GREEN, looked until'} ${sincePower(greenMs)}`,
    ];
    process.stdout.write(
      `${engine}, run ${one.run}, ${one.event} (${cut.hosts.join(' ')}), ${one.kind}: acknowledged/lost ${counts.join(', ')}; after the power: ${times.join(', ')}; ` +
        `${seconds(Date.now() - fromMs)} in all; load ${loadavg()[0]?.toFixed(0)}\n`,
    );
    const refused = cut.hosts.length === 1 ? await visitors.failures(rows, poweredMs) : [];
    const disturbed =
      refused.length === 0 ? [] : [`${refused.length} orders failed after the host's return. First: ${refused[0]}`];
    return [...unhealthy, ...problems, ...disturbed];
  };

  it.for(casesWith(engine))(
    'run $run: $event, cut of kind $kind',
    { timeout: 1_800_000 + snapshotAgeMs },
    async (one, { skip }) => {
      skip(!isServing, 'the site has not come back after an earlier event');
      const fromMs = Date.now();
      isServing = false;
      const problems = await play(one, fromMs).catch(({ message }: Error) => [message]);
      if (problems.length === 0) return;
      const text = await withLogs(problems, fromMs);
      // A long run shows its failures as they come.
      process.stdout.write(`${text}\n`);
      expect.fail(text);
    },
  );

  it('has sent nothing of a snapshot to the store', async ({ skip }) => {
    skip(!isServing || waysBack.length === 0, 'no node has gone back to a snapshot');
    const restic = `${offsiteProgram} restic all`;
    const last = waysBack.at(-1);
    const sent = await vi.waitFor(async () => {
      const text = await on(nodes[0], `${restic} snapshots --json --tag kind=files`);
      const all = (JSON.parse(text) as { id: string; time: string; tags: string[] }[]).map((one) => ({
        ...one,
        atMs: Date.parse(one.time),
      }));
      const byLast = all.filter(({ atMs, tags }) => atMs > (last?.atMs ?? 0) && tags.includes(`node=${last?.node}`));
      expect(byLast, `what ${last?.node} has sent since`).not.toEqual([]);
      return all;
    }, patiently(recoveryLimitMs));
    for (const { id, atMs } of sent) {
      const word = waysBack.findLast((way) => way.atMs < atMs)?.word;
      if (word !== undefined) expect(await on(nodes[0], `${restic} dump ${id} ${words}`), id).toContain(word);
    }
    expect(await relais('backup', 'test')).toMatch(/ 0 rows missing of [1-9]/);
  });

  it('leaves nothing for an apply to do, and the job runs', async ({ skip }) => {
    skip(!isServing, 'the site has not come back after an earlier event');
    await relais('plan', '--detailed-exitcode');
    const sinceMs = Date.now();
    await vi.waitFor(async () => {
      const [job] = (await status()).jobs ?? [];
      expect(job?.state).toBe('ok');
      expect(Date.parse(job?.endedAt ?? '')).toBeGreaterThan(sinceMs - 60_000);
    }, patiently(recoveryLimitMs));
  });
});

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
