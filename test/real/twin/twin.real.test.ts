/**
 * Three servers as people have them, made by ordinary instructions: from `relais twin` to a drill that passes, while visitors read and write, and back to a
 * plain server. Nobody loses a request or an entry, and each difference that stays on a machine is explained.
 */

import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import type { DrillResult } from '../../../src/work/drill-result.ts';
import { labForTests, networksForTests } from '../../support/lab-for-tests.ts';
import { runAtTerminal } from '../at-a-terminal.ts';
import { isAll } from '../extent.ts';
import { type Role, unexplained } from '../leave/explained.ts';
import { differences, stateOf } from '../leave/machine-state.ts';
import { raisePebble } from '../pebble.ts';
import { runRelais } from '../run-relais.ts';
import type { Entry } from '../wordpress-author.ts';
import { unexplainedOfCopy } from './explained.ts';
import { ordinaryServers } from './ordinary-servers.ts';
import { visitWhile, writeWhile } from './visitors-of.ts';

const impossible = await realHostsImpossible();
const networks = impossible === undefined ? await networksForTests(ordinaryServers.length) : [];
const machines = ['my-server', 'second', 'third'] as const;
const roles: Readonly<Record<(typeof machines)[number], Role>> = {
  ...{ 'my-server': 'kept', second: 'other', third: 'arbiter' },
};

/** Words that only somebody who knows Pacemaker understands. */
const words =
  /\b(pacemaker|corosync|crm\w*|pcs|cib|stonith|ocf|dc|primitives?|clones?|resources?|constraints?|colocation|stickiness|quorum)\b/i;

/** A step under way, such as `[my-server] install corosync … done (12 s)`: nobody has to do anything about it. */
const isProgress = / … (running|done|failed|cut short|unchanged)\b/;

const numberOf = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;

/** The club has PHP, SQLite, a cron job and mail. The others need three times the processor time. */
const tried = ordinaryServers.filter(({ name }) => isAll || name === 'club');

describe.skipIf(impossible !== undefined).each(tried)('a running server: $name', (server) => {
  const { name, site, scheme, everyMs, writeEveryMs } = server;
  const network = networks[ordinaryServers.indexOf(server)];
  const [own, floating] = [
    { ip: `${network}.11`, site },
    { ip: `${network}.10`, site },
  ];
  // Other labs on this machine may have hosts with the same names.
  const servers = [own.ip, `${network}.12`] as const;
  const { lab } = labForTests({
    name: `twin-${name}`,
    volumes: true,
    nodes: machines.map((host, at) => ({ name: host, addresses: [`${network}.${11 + at}`] })),
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-twin-'));
  const before = new Map<string, Awaited<ReturnType<typeof stateOf>>>();
  const met: string[] = [];
  const entries: Entry[] = [];
  let [questions, beganAt] = [0, 0];

  const say = (text: string): void => {
    process.stderr.write(`${name}: ${text}; load ${loadavg()[0]?.toFixed(0)}\n`);
  };
  const read = (text: string): void => {
    met.push(...text.split('\n').filter((line) => words.test(line) && !isProgress.test(line)));
  };
  const relais = async (...command: readonly string[]): Promise<string> => {
    const session = await runAtTerminal(folder, command, [
      // The second one: a new address, while the server keeps its own.
      ['Which address should always', '\u001B[B'],
      ['A free address', floating.ip],
      ['a third Debian', `${network}.13`],
      ['Who gets an alert', ''],
    ]);
    process.stderr.write(`${name}: relais ${command.join(' ')}\n${session.text}\n`);
    const minutes = (session.elapsedMs / 60_000).toFixed(1);
    say(`relais ${command.join(' ')}: ${minutes} minutes, ${numberOf(session.questions, 'question')}`);
    read(session.text);
    questions += session.questions;
    expect(session.exitCode, `${command.join(' ')}: ${session.text}`).toBe(0);
    return session.text;
  };
  /** People read at one address, and write at another one. */
  const visitedWhile = async (
    [reading, writing]: readonly [typeof own, typeof own],
    ...command: readonly string[]
  ): Promise<void> => {
    const { requests, lost, longestMs } = await visitWhile(
      { ip: reading.ip, name: site, scheme, everyMs },
      async () => {
        const { confirmed, refused } = await writeWhile(
          writeEveryMs,
          (text) => server.write(writing, `${command[0]}-${text}`),
          async () => {
            await relais(...command);
          },
        );
        entries.push(...confirmed);
        say(`${command[0]}: ${confirmed.length} entries confirmed, ${refused.length} refused`);
        expect.soft(refused).toEqual([]);
      },
    );
    say(
      `${command[0]}: ${requests} requests, ${lost.length} lost, the longest took ${(longestMs / 1000).toFixed(1)} s`,
    );
    expect.soft(lost).toEqual([]);
  };

  beforeAll(async () => {
    const program = readFileSync(path.join(import.meta.dirname, `${name}.sh`), 'utf8');
    const authority = scheme === undefined ? undefined : await raisePebble(lab(), own.ip);
    const directory = authority && [`https://${lab().client.address}:14000/dir`, authority.ca];
    // What the DNS says.
    for (const host of machines)
      await runOn(lab(), host, ['sh', '-c', 'echo "$1 $2" >>/etc/hosts', 'sh', own.ip, site]);
    const made = await runOn(lab(), 'my-server', ['sh', '-c', program, 'sh', site, ...(directory ?? [])], {
      timeoutMs: 900_000,
    });
    expect(made.exitCode, made.stdout + made.stderr).toBe(0);
    await server.begin?.(own);
    // The web server has just been reloaded.
    await vi.waitFor(async () => entries.push(await server.write(own, 'the first entry')), { timeout: 30_000 });
    for (const host of machines) before.set(host, await stateOf(lab(), host));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('becomes two, and nobody loses a request or an entry', async () => {
    const visitors = { ip: own.ip, name: site, scheme, everyMs };
    const alone = await visitWhile(
      visitors,
      () => new Promise((resolve) => setTimeout(resolve, isAll ? 20_000 : 3000)),
    );
    say(
      `before: ${alone.requests} requests, ${alone.lost.length} lost, the longest took ${(alone.longestMs / 1000).toFixed(1)} s`,
    );
    beganAt = performance.now();
    await visitedWhile([own, own], 'twin', ...servers);
    const written = path.join(folder, 'relais.yaml');
    if (!/^arbiter:/m.test(readFileSync(written, 'utf8')))
      appendFileSync(written, 'accept: [split-brain, asynchronous-files:web]\nbackups: none\n');
    await visitedWhile([own, own], 'apply');
    const file = readFileSync(path.join(folder, 'relais.yaml'), 'utf8');
    process.stderr.write(file);
    read(file);
    if (name === 'club') expect(file).toMatch(/- \/home\/club\/data .*- \/var\/lib\/php\/club-sessions /s);
    expect(await relais('twin', '--compare', ...servers)).toMatch(/^([1-9]\d*) of \1 pages are the same/m);
  });

  /** The page has to come back, with all entries and on one node. The seconds depend on the other labs, and belong to `npm run bench:failover`. */
  const faultsOfDrill = async (fault: string): Promise<readonly string[]> => {
    const { stdout, stderr } = await runRelais(folder, ['drill', fault, '--yes', '--output', 'json']);
    expect(stdout, stderr).toContain('"reasons"');
    const { verdict, reasons } = JSON.parse(stdout) as DrillResult;
    expect(verdict).not.toBe('interrupted');
    return reasons.filter((reason) => !/^No page for [\d.]+ s( during the return)?; at most/.test(reason));
  };

  it('goes on with all entries when its power fails', async () => {
    await vi.waitFor(async () => expect((await runRelais(folder, ['status'])).stdout).toMatch(/^\S+ +GREEN/), {
      timeout: 180_000,
      interval: 5000,
    });
    expect(await faultsOfDrill('power-off')).toEqual([]);
    const minutes = ((performance.now() - beganAt) / 60_000).toFixed(1);
    say(`from relais twin to the end of a drill: ${minutes} minutes, ${numberOf(questions, 'question')}`);
    if (isAll) expect(await faultsOfDrill('stop-cluster')).toEqual([]);
    expect(entries.length).toBeGreaterThan(10);
    expect(await server.findMissing(floating, entries)).toEqual([]);
  });

  it('and nobody had to know Pacemaker for it', () => {
    expect(met).toEqual([]);
  });

  it('becomes a plain server again', async () => {
    await visitedWhile([own, floating], 'leave', '--keep', 'my-server');
    for (const place of [own, floating]) expect(await server.findMissing(place, entries)).toEqual([]);
    const ofServer = before.get('my-server') ?? new Map();
    for (const host of machines) {
      const found = await differences(lab(), host, before.get(host) ?? new Map(), await stateOf(lab(), host));
      expect.soft(unexplainedOfCopy(roles[host], unexplained(roles[host], found), ofServer), host).toEqual([]);
    }
  });

  it('and the second machine an empty one', async () => {
    await relais('twin', '--undo', servers[1]);
    const found = await differences(lab(), 'second', before.get('second') ?? new Map(), await stateOf(lab(), 'second'));
    // What visitors wrote is set aside, not deleted.
    expect(found.filter((difference) => !difference.includes('.kept-'))).toEqual([]);
  });
});
