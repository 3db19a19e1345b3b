/**
 * Two nodes and an arbiter: jobs run once through faults and moves, workers follow the address, and no order fails at a planned move. RELAIS_TESTS=all has 20 faults,
 * 100 moves and more than 1,000 runs.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Logs } from '../../../src/actions/logs/logs.ts';
import type { WorkResult } from '../../../src/actions/planned-work/run-work.ts';
import type { Diagnostic } from '../../../src/diagnostic/diagnostic.ts';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import { powerOff, powerOn, waitForLogin } from '../../../src/extras/lab/power.ts';
import type { ClusterStatus } from '../../../src/work/status/cluster-status.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { isAll } from '../extent.ts';
import { runRelais } from '../run-relais.ts';
import { countRuns, type Due, type MinutelyJob, type Run } from './count-runs.ts';
import { orderPage, orderWhile } from './customers.ts';
import { faults } from './faults.ts';

const impossible = await realHostsImpossible();

const nodes = ['one', 'two'] as const;
type Node = (typeof nodes)[number];

const otherThan = (node: Node): Node => (node === 'one' ? 'two' : 'one');

const site = 'shop.test';

/** A round has one fault and some moves, and takes a minute and a half. */
const [jobCount, rounds, movesInRound] = isAll ? [32, 20, 5] : [12, 2, 2];

/** Spread over the minute, so that a fault meets some of them wherever it comes. */
const jobs: readonly MinutelyJob[] = Array.from({ length: jobCount }, (_, at) => {
  return { name: `j${at}`, second: Math.floor((60 * at) / jobCount) };
});

/** Each run writes itself down on its node. */
const noteRun = `woken=$(systemctl show --timestamp=unix --value --property=InactiveExitTimestamp "relais-job-web:$1")
echo "$1 $woken $(date +%s) $(uname -n)" >>/var/tmp/runs
sync /var/tmp/runs
`;

/** With /run/long-task, it needs four seconds to end. */
const queue = (version: string): string => `<?php
pcntl_async_signals(true);
pcntl_signal(SIGTERM, function () {
  if (file_exists('/run/long-task') && sleep(4) == 0) echo "task finished\\n";
  exit(3);
});
echo "queue version ${version}\\n";
while (true) {
  if (file_exists('/run/break-queue') || '${version}' == 'broken') throw new Exception('no queue');
  sleep(1);
}`;

/** Late with /run/late. An error from the time in /run/installing, as while a program makes its tables. */
const firstPage = `<?php
if (file_exists('/run/late')) sleep(4);
if (file_exists('/run/installing') && time() >= (int) file_get_contents('/run/installing')) http_response_code(500);
echo 'Open';`;

const indexer = `[Service]
DynamicUser=yes
ExecStart=sleep infinity
[Install]
WantedBy=multi-user.target`;

/** As admins have them: a timer, a line for cron, and a program that cron runs as a whole. */
const ownSchedules = String.raw`cd /etc; : >/var/tmp/done; chmod 666 /var/tmp/done; mkdir -p cron.d cron.daily
printf '[Service]\nType=oneshot\nExecStart=sh -c "echo report >>/var/tmp/done"\n' >systemd/system/report.service
printf '[Timer]\nOnCalendar=Mon..Fri 06:30\n[Install]\nWantedBy=timers.target\n' >systemd/system/report.timer
systemctl --quiet enable --now report.timer
printf '%s\n' '15 3 * * 1-5 www-data echo "tidy 100\% $(id -un)" >>/var/tmp/done' >cron.d/tidy
printf '#!/bin/sh\necho sweep >>/var/tmp/done\n' >cron.daily/sweep; chmod 755 cron.daily/sweep`;

const say = (text: string): void => {
  process.stderr.write(`${new Date().toTimeString().slice(0, 8)} ${text} (load ${loadavg()[0]?.toFixed(0)})\n`);
};

describe.skipIf(impossible !== undefined)('two nodes with an arbiter', () => {
  const { lab } = labForTests({ name: 'jobs', nodes: [...nodes, 'three'], hosts: 'furnished' });
  const on = async (node: Node, script: string): Promise<string> =>
    (await runOn(lab(), node, ['sh', '-c', script])).stdout;
  const onBoth = async (script: string): Promise<string> =>
    (await Promise.all(nodes.map((node) => on(node, script)))).join('\n');
  const ip = (): string => (lab().hosts[0]?.address ?? '').replace(/\d+$/, '100');
  let folder: string;

  /** Lines of jobs that a test has added. */
  let moreJobs = '';

  const apply = async (server: 'apache' | 'nginx'): Promise<void> => {
    const [one, two, three] = lab().hosts;
    const line = ({ name, second }: MinutelyJob): string =>
      `      ${name}: { at: "*:*:${second}", run: sh note-run.sh ${name} }\n`;
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: jobs
nodes: { one: ${one?.address}, two: ${two?.address} }
arbiter: ${three?.address}
fencing: none
services:
  web:
    address: ${ip()}/24
    tls: { issuer: own, redirect: no }
    jobs:
${jobs.map(line).join('')}${moreJobs}      fails: { at: "07:00", run: test -e /run/fixed || exit 3 }
    workers:
      queue: { run: php queue.php }
      search: { unit: indexer }
      figures: { run: "while sleep 20; do echo figures; done", everywhere: yes }
    ${server}: { sites: { ${site}: { root: ./site, php: yes, user: www-data } } }
`,
    );
    const allowed = server === 'nginx' ? ['--allow', 'stop:apache2'] : [];
    const { exitCode, stderr } = await runRelais(folder, ['apply', ...allowed, '--yes', '--output', 'plain']);
    expect(exitCode, stderr).toBe(0);
  };

  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'relais-jobs-'));
    mkdirSync(path.join(folder, 'site'));
    const files = { 'index.php': firstPage, 'order.php': orderPage, 'note-run.sh': noteRun, 'queue.php': queue('1') };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, 'site', name), text);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const holder = async (): Promise<Node> => {
    for (const node of nodes) if ((await on(node, `ip -o address show to ${ip()} 2>/dev/null`)) !== '') return node;
    throw new Error('No node has the address.');
  };

  const status = async (): Promise<ClusterStatus> =>
    JSON.parse((await runRelais(folder, ['status', '--output', 'json'])).stdout) as ClusterStatus;

  const patiently = { timeout: 180_000, interval: 1000 };

  /** The next fault must find a node that can take over. */
  const untilBothServe = (unit = 'apache2'): Promise<void> =>
    vi.waitFor(async () => {
      const ready = await on(await holder(), `attrd_updater --query --all --name ${unit}-ready`);
      expect(ready.match(/value="1"/g)).toHaveLength(2);
    }, patiently);

  beforeAll(async () => {
    await onBoth(`echo '${indexer}' >/etc/systemd/system/indexer.service; systemctl enable --now indexer`);
    await apply('apache');
  });

  it('report a failed job with a remedy that works when typed', async () => {
    const node = await holder();
    await on(node, 'systemctl start relais-job-web:fails');
    const remedy = await vi.waitFor(async () => {
      const { jobs: shown = [], findings } = await status();
      expect(shown.find(({ name }) => name === 'fails')).toMatchObject({ reason: 'exit status 3', node });
      return findings.find(({ code }) => code === 'status/job-failed')?.remedy ?? '';
    }, patiently);
    await on(node, `touch /run/fixed; ${/To run it again, type on \w+: (.*)/.exec(remedy)?.[1]}`);
    await vi.waitFor(async () => expect((await status()).verdict).toBe('green'), patiently);
  });

  it.runIf(isAll)('turn timers and cron jobs into jobs, by remedies that work when typed', async () => {
    await onBoth(ownSchedules);
    const remedies = async (): Promise<readonly string[]> => {
      const { stdout } = await runRelais(folder, ['check', '--output', 'json']);
      const { diagnostics } = JSON.parse(stdout) as { diagnostics: readonly Diagnostic[] };
      return diagnostics.flatMap(({ code, remedy }) => (code === 'check/same-job' ? [remedy] : []));
    };
    const found = await remedies();
    expect(found).toHaveLength(3);
    moreJobs = found.map((remedy) => `    ${/^jobs:\n(.*)/m.exec(remedy)?.[1]}\n`).join('');
    await apply('apache');
    for (const remedy of found) {
      const [, file] = /delete the line from (\S+)/.exec(remedy) ?? [];
      await onBoth(file === undefined ? (/type on one and two: (.*)/.exec(remedy)?.[1] ?? '') : `: >${file}`);
    }
    expect(await remedies()).toEqual([]);
    const node = await holder();
    await on(node, 'for job in report sweep tidy; do systemctl start relais-job-web:$job; done');
    const done = (): Promise<string> => on(node, 'sort -u /var/tmp/done');
    await vi.waitFor(async () => expect(await done()).toBe('report\nsweep\ntidy 100% www-data\n'), patiently);
  });

  const workers = 'worker-web:queue indexer worker-web:figures';

  const expectWorkersBesideAddress = (): Promise<void> =>
    vi.waitFor(async () => {
      const node = await holder();
      const states = await Promise.all(
        [node, otherThan(node)].map((each) => on(each, `systemctl is-active ${workers}`)),
      );
      expect(states).toEqual(['active\nactive\nactive\n', 'inactive\ninactive\nactive\n']);
    }, patiently);

  const logs = async (...words: readonly string[]): Promise<Logs> =>
    JSON.parse((await runRelais(folder, ['logs', ...words, '--output', 'json'])).stdout) as Logs;

  const lastOfQueue = async (count: number): Promise<readonly string[]> =>
    (await logs('web:queue')).entries
      .filter(({ source }) => source === 'web:queue')
      .map(({ node, text }) => `${node} ${text}`)
      .slice(-count);

  it('let a worker finish its task before a move, and show its output in one order', async () => {
    await expectWorkersBesideAddress();
    const node = await holder();
    await on(node, 'touch /run/long-task');
    const { exitCode, stderr } = await runRelais(folder, ['move', 'web', '--yes']);
    await on(node, 'rm /run/long-task');
    expect(exitCode, stderr).toBe(0);
    await expectWorkersBesideAddress();
    expect(await lastOfQueue(2)).toEqual([`${node} task finished`, `${otherThan(node)} queue version 1`]);
  });

  it('undo a version whose worker fails, and go on serving while one fails', async () => {
    const deploy = (version: string) => {
      writeFileSync(path.join(folder, 'site', 'queue.php'), queue(version));
      return runRelais(folder, ['apply', '--yes', '--output', 'plain']);
    };
    const untilItRuns = (version: string) =>
      vi.waitFor(
        async () => expect(await lastOfQueue(1)).toEqual([`${await holder()} queue version ${version}`]),
        patiently,
      );
    const { failed } = await orderWhile(ip(), site, async () => {
      expect(await deploy('broken')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('no queue') });
      await untilItRuns('1');
      const node = await holder();
      await onBoth('touch /run/break-queue');
      await vi.waitFor(async () => {
        const { verdict, findings } = await status();
        const finding = findings.find(({ code }) => code === 'status/worker-failed');
        expect([verdict, finding?.message, await holder()]).toEqual([
          'yellow',
          expect.stringContaining('in a row'),
          node,
        ]);
      }, patiently);
      // A worker that was failing before keeps no change of the site back.
      const { exitCode, stderr } = await deploy('2');
      expect(exitCode, stderr).toBe(0);
      await onBoth('rm /run/break-queue');
      await untilItRuns('2');
    });
    expect(failed).toEqual([]);
  }, 1_800_000);

  it('keep the address where it is during an installation', async () => {
    const node = await holder();
    const errorsFrom = Math.round(Date.now() / 1000) + 10;
    await onBoth(`echo ${errorsFrom} >/run/installing`);
    while (Date.now() / 1000 < errorsFrom + 20) expect(await pause(1000).then(holder)).toBe(node);
    expect(await on(node, 'cat /run/relais-apache2-ready.answers')).toMatch(/^500 /);
    await onBoth('rm /run/installing');
    await untilBothServe();
    expect(await holder()).toBe(node);
  });

  it('take a page of four seconds for late, and measure it at a move', async () => {
    await onBoth('touch /run/late');
    onTestFinished(async () => {
      await onBoth('rm /run/late');
      await untilBothServe();
    }, 300_000);
    // The node without visitors reports it first. Until the other one does, that one looks better.
    await vi.waitFor(
      async () => expect(await on('one', 'attrd_updater --query --all --name apache2-ready')).toContain('value="0"'),
      { ...patiently, interval: 200 },
    );
    const { exitCode, stdout, stderr } = await runRelais(folder, ['move', 'web', '--yes', '--output', 'json']);
    expect(exitCode, stderr).toBe(0);
    const [saw] = (JSON.parse(stdout) as WorkResult).visitors;
    expect(saw?.failed).toBe(0);
    expect(saw?.keptRequests).toBeGreaterThan(0);
    const { verdict, findings } = await status();
    expect([verdict, findings.map(({ code }) => code)]).toEqual([
      'yellow',
      expect.arrayContaining(['status/late-page']),
    ]);
  });

  const runs = async (): Promise<readonly Run[]> =>
    [...(await onBoth('cat /var/tmp/runs')).matchAll(/^(\w+) @(\d+) (\d+) (\w+)$/gm)].map(
      ([, job = '', wokenAt, ranAt, node = '']) => ({ job, wokenAt: Number(wokenAt), ranAt: Number(ranAt), node }),
    );

  /** A fault may come between the moment at which a run is made known and its first command. That is said to the admin. */
  const cutOff = async (): Promise<readonly Due[]> => {
    const journals = await onBoth('journalctl --output=short-unix --grep "was cut off"');
    return [...journals.matchAll(/^(\d+)\.\d+ \w+ web:(\w+)\[/gm)].map(([, at, job = '']) => ({
      job,
      at: Number(at),
    }));
  };

  /** From this time on, each run counts. Seconds since 1970. */
  let from: number | undefined;

  const strike = async (round: number, unit: string): Promise<void> => {
    const [name, fault] = faults[round % faults.length] ?? [];
    const node = await holder();
    say(`${name} on ${node}`);
    const end = await fault?.(lab(), node);
    // Jobs run during the fault, and while the node comes back.
    await pause(20_000);
    await end?.();
    await pause(5000);
    await untilBothServe(unit);
    await expectWorkersBesideAddress();
  };

  /** Returns what `relais move` has counted itself. */
  const move = async (): Promise<{ readonly requests: number; readonly failed: number }> => {
    const before = await holder();
    const { exitCode, stdout, stderr } = await runRelais(folder, ['move', 'web', '--yes', '--output', 'json']);
    expect.soft(exitCode, stdout + stderr).toBe(0);
    expect.soft(await holder()).not.toBe(before);
    return (exitCode === 0 ? (JSON.parse(stdout) as WorkResult).visitors[0] : undefined) ?? { requests: 0, failed: 0 };
  };

  /** The commands of `relais move`, without the two looks at the cluster that take most of its time. */
  const moveByPacemaker = async (): Promise<void> => {
    const node = await holder();
    const script = `crm_resource --resource web-ip --move --node ${otherThan(node)} && crm_resource --wait
crm_resource --resource web-ip --clear`;
    const { stderr } = await runOn(lab(), node, ['sh', '-c', script], { timeoutMs: 300_000 });
    expect.soft(await on(otherThan(node), `ip -o address show to ${ip()}`), stderr).not.toBe('');
  };

  it.each([
    ['apache', 'apache2', 0],
    ['nginx', 'nginx', rounds / 2],
  ] as const)(
    'lose no order at planned moves of %s, between faults',
    async (server, unit, first) => {
      if (server !== 'apache') await apply(server);
      from ??= Date.now() / 1000;
      const sum = { moves: 0, new: 0, open: 0, own: 0, slowestMs: 0 };
      for (let round = first; round < first + rounds / 2; round++) {
        await strike(round, unit);
        const { sent, failed, slowestMs } = await orderWhile(ip(), site, async () => {
          const own = await move();
          if (own.failed > 0) say(`relais move counted ${own.failed} failed requests`);
          expect.soft(own.failed).toBe(0);
          for (let count = 1; count < movesInRound; count++) await moveByPacemaker();
          [sum.moves, sum.own] = [sum.moves + movesInRound, sum.own + own.requests];
        });
        for (const line of failed) say(line);
        expect.soft(failed).toEqual([]);
        [sum.new, sum.open] = [sum.new + sent.new, sum.open + sent.open];
        sum.slowestMs = Math.max(sum.slowestMs, slowestMs);
        say(`${server}: ${failed.length} orders failed in this round. So far: ${JSON.stringify(sum)}`);
      }
      expect(Math.min(sum.new, sum.open, sum.own)).toBeGreaterThan(10 * sum.moves);
    },
    3_600_000,
  );

  it('have run each job once through all that', async () => {
    const [began, least] = [from ?? 0, isAll ? 1000 : 10];
    // A run may come up to a minute late.
    const until = Math.max(Date.now() / 1000 - 30, began + 60 * (least / jobCount) + 5);
    await pause((until + 60) * 1000 - Date.now());
    const [all, reported] = await Promise.all([runs(), cutOff()]);
    const { due, twice, leftOut, latestS } = countRuns(jobs, all, began, until);
    const unsaid = leftOut.filter(
      ({ job, at }) => !reported.some((each) => each.job === job && each.at >= at && each.at < at + 60),
    );
    say(
      `${due} runs were due: ${twice.length} twice, ${leftOut.length} left out, of which ${unsaid.length} were not reported; the latest came after ${latestS} s`,
    );
    for (const { job, at } of leftOut) say(`left out: ${job} at ${new Date(at * 1000).toTimeString().slice(0, 8)}`);
    expect({ twice, unsaid }).toEqual({ twice: [], unsaid: [] });
    expect(new Set(all.map(({ node }) => node))).toEqual(new Set(nodes));
    expect(due).toBeGreaterThanOrEqual(least);
  }, 3_600_000);

  it('leave jobs and workers to systemd on the node that is kept, also after a boot', async () => {
    const node = await holder();
    const file = path.join(folder, 'relais.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('    jobs:', '    database: mariadb\n$&'));
    const refused = await runRelais(folder, ['leave', '--keep', node, '--yes']);
    expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('Only in the file: MariaDB') });
    expect(refused.stderr).toContain('relais history show in-force --file >former.yaml && relais leave former.yaml');
    const former = await runRelais(folder, ['history', 'show', 'in-force', '--file']);
    writeFileSync(path.join(folder, 'former.yaml'), former.stdout);
    const { exitCode, stdout, stderr } = await runRelais(folder, ['leave', 'former.yaml', '--keep', node, '--yes']);
    expect(exitCode, stderr).toBe(0);
    expect(stdout + stderr).toContain('the worker queue, started by systemd at boot');
    const states = (): Promise<readonly string[]> =>
      Promise.all(
        [node, otherThan(node)].map((each) => on(each, `systemctl is-active ${workers} site-job-web:j0.timer`)),
      );
    const alone = ['active\n'.repeat(4), 'inactive\n'.repeat(4)];
    expect(await states()).toEqual(alone);
    await Promise.all(nodes.map((each) => powerOff(lab(), each)));
    await Promise.all(nodes.map((each) => powerOn(lab(), each)));
    await Promise.all(nodes.map((each) => waitForLogin(lab(), each, 120_000)));
    await onBoth('systemctl is-system-running --wait');
    expect(await states()).toEqual(alone);
  });
});
