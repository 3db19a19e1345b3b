/** The page in Chromium, served by relais web from nodes as they were recorded. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, type TestContext, vi } from 'vitest';
import { recordedConfig, recordingOf, servedBy } from '../../../test/status-of-recording.ts';
import { chromiumPath, startBrowser, textOf } from '../../../test/support/browser.ts';
import { commandKey, type Recording, recordedHost } from '../../../test/support/recorded-host.ts';
import { reportTo } from '../../actions/action-context.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { journalQuery } from '../../work/read-journal.ts';
import { serveWeb } from './serve.ts';

const minuteS = Math.floor(Date.now() / 60_000) * 60;

/** Five errors ten minutes ago, and two minutes that no node has counted. */
const minutes = Array.from({ length: 30 }, (_, at) => at - 20)
  .filter((at) => at !== -6 && at !== -5)
  .map((at) => `${minuteS + 60 * at} 50 ${at === -10 ? 5 : 0} 0 0 0 20 60\n`);

const record = {
  ...{ minute: minuteS - 600, kind: 'machine', load: 7, processors: 2, totalMb: 9, availableMb: 1 },
  ...{ waitedPercent: {}, busiest: [], troubles: ['<img src=x> is late.'] },
};

const moveTo = (node: string, agoS: number): string =>
  `${minuteS - agoS}.0 ${node} pacemaker-controld[9]:  notice: Result of start operation for web-ip on ${node}: OK\n`;

/** Nodes whose state and journal a test can change. */
const pretendNodes = () => {
  const journal = [6, 5, 4, 3, 2, 1].map((at) => moveTo(at % 2 === 0 ? 'lan-slave' : 'lan-master', 400 * at)).join('');
  const now = { recording: 'healthy', journal };
  const bells = new Set<(line: string) => void>();
  const answersOf = (name: string): Recording => [
    ...(recordingOf(now.recording)[name] ?? []).filter(({ asked }) => asked !== 'copies'),
    { asked: commandKey(journalQuery(30, ['apache2.service'])), stdout: name === 'lan-master' ? now.journal : '' },
    { asked: 'visitors-by-minute', stdout: `${minuteS + 60}\n${name === 'lan-master' ? minutes.join('') : ''}` },
    { asked: 'look-back', stdout: JSON.stringify(record) },
    { asked: 'copies', stdout: JSON.stringify({ troubles: [], folders: [{ ...idle, folder: '/srv/uploads' }] }) },
  ];
  const current = (name: string): Host => {
    if (name === 'lan-slave' && now.recording === 'node-off') throw new HostError(name, 'unreachable', '');
    return recordedHost(name, answersOf(name));
  };
  const hostOf = (name: string): Host =>
    Object.assign(recordedHost(name, []), {
      ask: async (...question: Parameters<Host['ask']>) => current(name).ask(...question),
      run: async (...[command, options]: Parameters<Host['run']>) => {
        if (command.name !== 'news') return await current(name).run(command, options);
        if (options?.onLine !== undefined) bells.add(options.onLine);
        return await recordedHost(name, [{ asked: 'news', error: { reason: 'cancelled', detail: '' } }]).run(
          command,
          options,
        );
      },
    });
  const change = (changes: Partial<typeof now>): void => {
    Object.assign(now, changes);
    for (const ring of bells) ring('news');
  };
  return { hostOf, change, journal };
};

const idle = { user: 'www-data', state: 'idle', items: 3, missing: 0, names: [] };

const soon = (check: () => unknown) => vi.waitFor(check, { timeout: 30_000, interval: 200 });

describe.skipIf(chromiumPath === undefined).concurrent('the page of relais web', { timeout: 90_000 }, () => {
  let folder: string;
  let browser: Browser;
  beforeAll(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'relais-page-'));
    const build = execa('node', [path.join(import.meta.dirname, '../../../scripts/build.mjs'), folder]);
    [browser] = await Promise.all([startBrowser(), build]);
  }, 120_000);
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true });
  });

  const openPage = async ({ onTestFinished }: TestContext) => {
    const [ended, nodes, addresses] = [new AbortController(), pretendNodes(), [] as string[]];
    const services = recordedConfig().services.map((service) => ({ ...service, sync: ['/srv/uploads'] }));
    const served = serveWeb(
      { ...recordedConfig(), services },
      { work: 'offered', pageFolder: folder, onAddress: (url) => addresses.push(url) },
      {
        ...{ ...reportTo(), cwd: folder, env: { XDG_STATE_HOME: folder }, signal: ended.signal },
        startHost: (name) => ({ host: nodes.hostOf(name), ready: Promise.resolve() }),
        askPage: async () => servedBy('lan-master'),
      },
    );
    const stop = (): Promise<unknown> => {
      ended.abort();
      return served;
    };
    const context = await browser.newContext({ viewport: { width: 1280, height: 720 } });
    onTestFinished(async () => void (await Promise.all([context.close(), stop()])));
    const page = await context.newPage();
    await soon(() => expect(addresses).toHaveLength(1));
    await page.goto(addresses[0] ?? '');
    await shows(page, 'header', /as of \d+ s ago .*GREEN/);
    return { page, stop, addresses, ...nodes };
  };

  const shows = (page: Page, selector: string, text: RegExp) =>
    soon(async () => expect(await textOf(page, selector)).toMatch(text));

  const knowsNothing = async (page: Page, why: RegExp): Promise<void> => {
    await shows(page, 'header', why);
    expect(await textOf(page, 'main')).not.toMatch(/GREEN|safe|ready to take over/);
    await soon(async () => expect(await page.title()).toMatch(/^\? hand/));
  };

  it('knows nothing when relais web has ended, and says since when', async (test) => {
    const { page, stop } = await openPage(test);
    await stop();
    await knowsNothing(page, /UNKNOWN relais web has not answered since \d\d:\d\d:\d\d UTC.* is \d+ s old/);
  });

  it('knows nothing while relais web hangs, or has only an old status', async (test) => {
    const { page } = await openPage(test);
    const woken = Promise.withResolvers<void>();
    await page.route('**/status?*', async (route) => {
      await woken.promise;
      await route.fulfill({ json: { version: 0, agesMs: { live: 90_000 } } }).catch(() => {});
    });
    await knowsNothing(page, /UNKNOWN relais web has not answered/);
    woken.resolve();
    await knowsNothing(page, /UNKNOWN relais web has learned nothing about the nodes since/);
  });

  it('has what is safe on its first screen, and follows the loss of a node and a move', async (test) => {
    const { page, change, journal } = await openPage(test);
    await shows(page, '.safeties', /Site: safe .* Files: safe \/srv\/uploads is replicated on .* Spare: not proven/);
    const { y = 0, height = 999 } = (await page.locator('.safeties').boundingBox()) ?? {};
    expect(y + height).toBeLessThan(720);
    await shows(page, '[aria-label="Last moves"]', /^Last moves as of \d+ s ago web moved from lan-slave/);
    change({ recording: 'node-off', journal: journal + moveTo('lan-slave', 0) });
    await shows(page, 'header', /YELLOW .* lan-slave is offline/);
    await shows(page, '.safeties', /Files: at risk \/srv\/uploads is not replicated to lan-slave .* Spare: not ready/);
    await shows(page, '[aria-label="Last moves"]', /No answer from lan-slave.* charts\. web moved from lan-master/);
    await shows(page, '.visitors', /lan-slave does not answer/);
  });

  it('charts errors, each move and the time that was not counted, and explains a minute at a click', async (test) => {
    const { page } = await openPage(test);
    await shows(page, '.visitors', /The figures begin on .* Last hour: 2 min not counted: .* 5 with an error/);
    await soon(async () => expect(await page.locator('.charts .errors line.move').count()).toBeGreaterThan(4));
    expect(await page.locator('.charts .errors .uncounted').count()).toBe(2);
    await page.locator('.charts .errors .bar').click();
    await shows(page, '.look-back', /lan-master findings <img src=x> is late\. .*load 7\.00 on 2 processors/);
  });

  it('never shows the answer for one action in the dialog of another', async (test) => {
    const { page } = await openPage(test);
    const asked: (() => Promise<void>)[] = [];
    await page.route('**/predict', (route) => {
      asked.push(() => route.fulfill({ json: { kind: 'fit', digest: 'd', says: [route.request().postData()] } }));
    });
    await page.getByRole('button', { name: 'Standby: lan-slave' }).click();
    await page.getByRole('button', { name: 'Close' }).click();
    await page.getByRole('button', { name: 'Reboot: lan-master' }).click();
    await soon(() => expect(asked).toHaveLength(2));
    await asked[1]?.();
    await shows(page, 'dialog', /"reboot"/);
    await Promise.all([page.waitForEvent('requestfinished', (each) => each.url().endsWith('/predict')), asked[0]?.()]);
    // The page has handled that answer when it asks for the next status.
    await page.waitForRequest('**/status?*');
    expect(await textOf(page, 'dialog')).not.toContain('standby');
  });

  it('works in a fifth tab and at its used address, and offers a new address after a logout', async (test) => {
    const { page, addresses } = await openPage(test);
    const tabs = await Promise.all([2, 3, 4, 5].map(() => page.context().newPage()));
    await Promise.all(tabs.map((tab) => tab.goto(addresses[0] ?? '').then(() => shows(tab, 'header', /GREEN/))));
    expect(addresses).toHaveLength(1);
    await page.getByRole('button', { name: 'Log out' }).click();
    for (const tab of tabs) await knowsNothing(tab, /logged out\. To log in, open the last address in the terminal/);
    expect(addresses).toHaveLength(2);
    await page.goto(addresses[1] ?? '');
    await shows(page, 'header', /GREEN/);
  });
});
