/** A site with every kind of data, made by a released relais, takes today's while visitors write. Then it survives power cuts as a new site does. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOffAll, powerOn, waitForLogin } from '../../src/extras/lab/power.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { logins } from '../support/probes/logins.ts';
import { databaseName, rowsIn, sqlite } from '../support/probes/tables.ts';
import { uploads } from '../support/probes/uploads.ts';
import { valkey } from '../support/probes/valkey.ts';
import { startVisitors, type Visitors } from '../support/probes/visitors.ts';
import { adminOf, patiently } from './admin.ts';
import { checkOutRelais, isEarlierRelaisThere } from './earlier-relais.ts';
import { keepLogs } from './keep-logs.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';

const impossible = (await realHostsImpossible()) ?? (isEarlierRelaisThere ? undefined : 'no history of relais is here');

/** The first release with Valkey and sessions. */
const released = '100ab147';

/** These only end a wait for something that will not come. */
const limitMs = 240_000;
const copyLimitMs = 60_000;

/** Debian 12 has no Valkey. */
const sites = [
  { debian: '12', engine: 'mariadb', hosts: 'bare', more: [] },
  { debian: '13', engine: 'postgresql', hosts: 'postgresql-and-all', more: [valkey] },
] as const;

describe.skipIf(impossible !== undefined).each(sites)(
  '$engine on Debian $debian',
  ({ debian, engine, hosts, more }) => {
    const { lab } = labForTests({ name: `released-${engine}`, nodes: [...nodes, arbiter], debian, hosts });
    const probes = [rowsIn[engine], uploads, sqlite, logins, ...more];
    let site: ReturnType<typeof siteWithData>;
    let visitors: Visitors;
    const { on, run, relais, status, serving } = adminOf(lab, () => site.folder);

    const untilStored = async (count: number): Promise<void> => {
      const sinceMs = Date.now();
      await vi.waitFor(
        () => {
          for (const probe of probes) {
            const stored = visitors
              .writes(probe)
              .filter(({ acknowledged, sentMs }) => acknowledged && sentMs >= sinceMs);
            expect(stored.length, `${probe.name}: ${visitors.lastError(probe)}`).toBeGreaterThanOrEqual(count);
          }
        },
        { timeout: limitMs, interval: 200 },
      );
    };

    /** @param forgiven matches the problems that the manual names for this event */
    const expectAllWellAfter = async (event: () => Promise<void>, forgiven?: RegExp): Promise<void> => {
      const fromMs = Date.now();
      try {
        await untilStored(5);
        await event();
        await untilStored(2);
        await vi.waitFor(async () => {
          const { verdict, findings } = await status();
          expect(verdict, findings.map(({ message }) => message).join('\n')).toBe('green');
        }, patiently(limitMs));
        const checked = await Promise.all(probes.map((probe) => visitors.check(probe, copyLimitMs)));
        expect(checked.flatMap(({ problems }) => problems).filter((text) => !forgiven?.test(text))).toEqual([]);
        await relais('plan', '--detailed-exitcode');
      } catch (error) {
        const folder = await keepLogs(lab(), fromMs, { 'status.txt': (await run('status')).stdout });
        process.stdout.write(`The logs are in ${folder}\n`);
        throw error;
      }
    };

    const cutPower = async (cut: readonly string[]): Promise<void> => {
      const fromMs = Date.now();
      await powerOffAll(lab(), cut, 'data');
      visitors.noteCut(cut, fromMs, Date.now());
      if (cut.length === 1) await untilStored(3);
      await Promise.all(cut.map((host) => powerOn(lab(), host)));
      await Promise.all(cut.map((host) => waitForLogin(lab(), host, limitMs)));
    };

    beforeAll(async () => {
      const service = [`database: { engine: ${engine}, names: [${databaseName}] }`, ...more.map(() => 'valkey: yes')];
      site = siteWithData(lab(), { probes, service });
      const earlier = checkOutRelais(released);
      const { exitCode, stderr } = await earlier.run(site.folder, ['apply', '--yes']);
      earlier[Symbol.dispose]();
      expect(exitCode, stderr).toBe(0);
      visitors = await startVisitors(site, probes, 1000);
    }, 1_800_000);
    afterAll(async () => {
      await visitors?.pause();
      if (site !== undefined) rmSync(site.folder, { recursive: true });
    });

    // What is deleted while the programs that copy restart may come back: docs/daily-work.md.
    it('takes the new version, and loses nothing that was stored', () =>
      expectAllWellAfter(async () => {
        const starts = () =>
          Promise.all(nodes.map((node) => on(node, 'head -qn 1 /var/lib/postgresql/*/main/postmaster.pid || :')));
        const [sinceMs, before] = [Date.now(), await starts()];
        const stopped = await run('apply', '--yes');
        expect([stopped.exitCode, stopped.stderr]).toEqual([1, expect.stringContaining('at the site: user: www-data')]);
        // The pages log in as the account that runs them.
        const file = path.join(site.folder, 'relais.yaml');
        writeFileSync(
          file,
          readFileSync(file, 'utf8').replace('php: yes', `php: yes, ${/user: site_\w+/.exec(stopped.stderr)}`),
        );
        // The address may move: MariaDB restarts on one node after the other, for its sizes.
        await relais('apply', '--yes', '--output', 'plain');
        for (const probe of probes) expect(await visitors.failures(probe, sinceMs)).toEqual([]);
        expect(await starts(), 'PostgreSQL keeps running').toEqual(before);
      }, /^(uploads|logins): \d back from the dead/));

    it('survives a power cut of the serving node', () => expectAllWellAfter(async () => cutPower([await serving()])));

    it('survives a power cut of all machines', () => expectAllWellAfter(() => cutPower([...nodes, arbiter])));
  },
);
