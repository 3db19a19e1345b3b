/** An admin asks why a minute was slow, and watches a power cut in a browser. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { chromiumPath, startBrowser, textOf } from '../support/browser.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { syncedFolder } from '../support/probes/probe.ts';
import { databaseName, rowsIn } from '../support/probes/tables.ts';
import { adminOf, patiently } from './admin.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';

const impossible = await realHostsImpossible();

const orders = `<?php
$db = new PDO('mysql:host=localhost;dbname=${databaseName}', posix_getpwuid(posix_geteuid())['name'], null);
echo $db->query("SELECT COUNT(*) FROM orders WHERE id > 4711 AND mail = 'SECRET@shop.test'")->fetchColumn();`;

describe.skipIf(impossible !== undefined || chromiumPath === undefined)('a slow minute and a power cut', () => {
  const hosts = [...nodes, arbiter].map((name, at) => ({ name, addresses: [`10.233.71.${11 + at}`] }));
  const { lab } = labForTests({ name: 'look-back', nodes: hosts, hosts: 'mariadb' });
  let project: ReturnType<typeof siteWithData>;
  const { relais, on, serving } = adminOf(lab, () => project.folder);
  let [web, browser]: [ChildProcess?, Browser?] = [];
  let page: Page;
  let slowMinute = '';

  const request = (target: string) =>
    execa('curl', [
      '-sm',
      '60',
      '--noproxy',
      '*',
      '-w',
      ' %{http_code}',
      '-H',
      `Host: ${project.site}`,
      `http://${project.ip}${target}`,
    ]);
  const shows = (selector: string, text: RegExp, timeout = 120_000) =>
    expect.poll(() => textOf(page, selector), { timeout, interval: 500 }).toMatch(text);

  beforeAll(async () => {
    const service = [`database: { engine: mariadb, names: [${databaseName}] }`];
    project = siteWithData(lab(), { probes: [rowsIn.mariadb], top: ['backups: none'], service });
    writeFileSync(path.join(project.folder, 'site', 'orders.php'), orders);
    writeFileSync(path.join(project.folder, 'site', 'broken.php'), '<?php http_response_code(500);');
    await relais('apply', '--output', 'plain');
  }, 1_200_000);
  afterAll(async () => {
    web?.kill('SIGKILL');
    await browser?.close();
    rmSync(project.folder, { recursive: true });
  });

  it('names the lock, the query and the page that waited, and keeps no secret of a visitor', async () => {
    const node = await serving();
    const sql = (text: string) => on(node, `mariadb ${databaseName} -e "$1"`, text);
    await sql('CREATE TABLE IF NOT EXISTS orders (id INT PRIMARY KEY, mail TEXT)');
    // The share of each unit needs a record before this one.
    await on(node, 'until [ -s /var/lib/relais/look-back/processor-times ]; do sleep 1; done');
    await expect.poll(() => new Date().getUTCSeconds(), { timeout: 70_000 }).toBeLessThan(30);
    slowMinute = new Date().toISOString().slice(11, 16);
    const lock = sql('LOCK TABLES orders WRITE; DO SLEEP(18)');
    await expect.poll(() => sql('SHOW OPEN TABLES WHERE In_use > 0'), { timeout: 30_000 }).toContain('orders');
    await request('/broken.php');
    const waited = await Promise.all([1, 2, 3].map((n) => request(`/orders.php/SECRET${n}?mail=SECRET`)));
    expect(waited.map(({ stdout }) => stdout)).toEqual(Array(3).fill('0 200'));
    await lock;
    const text = await vi.waitFor(
      async () => {
        const printed = await relais('why', '--at', slowMinute);
        expect(printed).not.toContain('ask again');
        return printed;
      },
      { timeout: 120_000, interval: 8000 },
    );
    process.stdout.write(text);
    expect(text).toMatch(/slowest +\d\d\.\d s for inform\.test\/orders\.php\/\*: 3 requests/);
    expect(text).toMatch(/inform\.test\/broken\.php: 1 request, 1 failed/);
    expect(text).toMatch(/locks +3 statements have waited .* on the table probes\.orders in MariaDB/);
    expect(text).toContain('waiting for a lock: SELECT COUNT(*) FROM orders WHERE id > ? AND mail = …');
    expect(text.match(/load +\d+\.\d\d on \d+ processor|memory +\d+ of \d+ MB/g)).toHaveLength(4);
    expect(text).toMatch(/used of one processor: \S+ \d+ %/);
    const kept = '/var/lib/relais/look-back /var/lib/relais/visitors /var/log/apache2/relais-visitors.log';
    expect(await on(node, `grep -r -e SECRET -e 'id > 4711' ${kept}; [ $? = 1 ]`)).toBe('');
  });

  it('shows what is safe, and the same minute at a click on the chart of errors', async () => {
    const program = path.join(import.meta.dirname, '../../bin/relais');
    const started = spawn(program, ['web'], { cwd: project.folder, stdio: ['ignore', 'pipe', 'ignore'] });
    [web, browser] = [started, await startBrowser()];
    page = await browser.newPage();
    await page.goto(String((await once(started.stdout, 'data'))[0]).trim());
    await shows('.safeties', /Site: safe .* Databases: safe .* Files: safe .* Backups: at risk .* Spare: not proven/);
    await shows('.safeties', new RegExp(`${syncedFolder} is replicated on one, two`));
    await page.locator('.charts .errors .bar').last().click();
    await shows('.look-back', /waiting for a lock/);
    expect(await page.locator('.look-back pre').textContent()).toBe(await relais('why', '--at', slowMinute));
    expect(await textOf(page, '.visitors')).not.toContain('does not count');
  });

  it('shows a power cut as a move and as time that was not counted, and the boot as YELLOW', async () => {
    const lost = await serving();
    // Corosync is back before Pacemaker. On a quick machine, that is over before anybody looks.
    const folder = '/etc/systemd/system/pacemaker.service.d';
    await on(lost, `printf '[Service]\\nExecStartPre=/bin/sleep 12\\n' >$1/slow.conf; sync $1/slow.conf $1`, folder);
    await powerOff(lab(), lost);
    await shows('[aria-label="Last moves"] details:first-of-type summary', new RegExp(`web moved from ${lost} to`));
    await shows('header', new RegExp(`YELLOW .*${lost} is offline`));
    await shows('.safeties', /Databases: at risk .* Files: at risk .* Spare: not ready/);
    const headers = new Set<string>();
    await powerOn(lab(), lost);
    await vi.waitFor(
      async () => {
        const header = (await textOf(page, 'header')).replace(/^.* ago /, '');
        headers.add(header);
        expect(header).toContain('GREEN');
      },
      { timeout: 400_000, interval: 150 },
    );
    process.stdout.write(`${[...headers].join('\n')}\n`);
    expect([...headers].join()).toContain(`${lost} is joining the cluster`);
    expect([...headers].filter((header) => /RED|unplug/.test(header))).toEqual([]);
    await shows('.visitors', /Last hour: \d+ (s|min) not counted/);
    await vi.waitFor(async () => expect(await relais('status')).toContain('GREEN'), patiently(120_000));
  });

  it('knows nothing while relais web hangs, and after it has ended', async () => {
    web?.kill('SIGSTOP');
    await shows('header', /UNKNOWN relais web has not answered since/, 10_000);
    web?.kill('SIGCONT');
    await shows('header', /GREEN/);
    web?.kill('SIGINT');
    await shows('header', /UNKNOWN/, 10_000);
    await expect.poll(() => web?.exitCode, { timeout: 30_000 }).not.toBeNull();
  });
});
