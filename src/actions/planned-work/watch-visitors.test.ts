import { assert, beforeEach, expect, test } from 'vitest';
import { recordedConfig, servedBy } from '../../../test/status-of-recording.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Host } from '../../hosts/host.ts';
import type { PageAnswer } from '../../work/status/cluster-status.ts';
import type { PageAsker } from '../page-asker.ts';
import { askBehindPassword, watchVisitors } from './watch-visitors.ts';

beforeEach(skipWaits);

const refused: PageAnswer = { kind: 'failed', reason: 'connection refused', askedFrom: 'this machine' };

test('visitors who get no page for a while are counted, and so is how long they waited', async () => {
  let [turn, tell] = [0, (): void => {}];
  const over = new Promise<void>((resolve) => {
    tell = resolve;
  });
  const askPage = async (): Promise<PageAnswer> => {
    turn += 1;
    if (turn === 12) tell();
    return turn >= 4 && turn < 9 ? refused : servedBy('lan-master');
  };
  const watch = await watchVisitors(recordedConfig(), { everyMs: 5, askPage });
  await over;
  const [saw, ...others] = await watch.end();
  expect(others).toEqual([]);
  expect(saw).toMatchObject({ service: 'web', site: 'inform.test', failed: 5 });
  expect(saw?.longestGapMs).toBeGreaterThanOrEqual(25);
});

test('an application is watched next to a PHP site, because it waits for other things', async () => {
  const { config } = readConfig(
    `cluster: shop
nodes: {one: 192.0.2.11, two: 192.0.2.12}
fencing: none
services:
  web:
    address: 192.0.2.100/24
    nginx:
      sites:
        static.test: {root: ./static}
        blog.test: {root: ./blog, php: yes}
        wiki.test: {root: ./wiki, php: yes}
        app.test: {proxy: "http://127.0.0.1:3000"}
`,
    'relais.yaml',
  );
  assert(config);
  const watch = await watchVisitors(config, { everyMs: 5, askPage: async () => servedBy('one') });
  expect((await watch.end()).map(({ site }) => site)).toEqual(['static.test', 'blog.test', 'app.test']);
});

test('a page that this machine does not get is not judged', async () => {
  const watch = await watchVisitors(recordedConfig(), { everyMs: 5, askPage: async () => refused });
  expect(await watch.end()).toEqual([]);
});

test('a page that takes long is asked for less often, so that measuring it does not bury the server', async () => {
  let [open, mostOpen, asked] = [0, 0, 0];
  const askPage = async (): Promise<PageAnswer> => {
    asked += 1;
    open += 1;
    mostOpen = Math.max(mostOpen, open);
    await new Promise((resolve) => setTimeout(resolve, 50));
    open -= 1;
    return servedBy('lan-master');
  };
  const watch = await watchVisitors(recordedConfig(), { everyMs: 1, askPage });
  while (asked < 6) await askPage();
  await watch.end();
  // One of the watch's own, beside that of the test.
  expect(mostOpen).toBeLessThanOrEqual(3);
});

test('a page that becomes slow later leaves most threads of a server to its visitors', async () => {
  let [open, mostOpen, asked] = [0, 0, 0];
  const askPage = async (): Promise<PageAnswer> => {
    mostOpen = Math.max(mostOpen, ++open);
    if (++asked > 2) await new Promise((resolve) => setTimeout(resolve, 7000));
    open -= 1;
    return servedBy('lan-master');
  };
  const watch = await watchVisitors(recordedConfig(), { everyMs: 20, askPage });
  await new Promise((resolve) => setTimeout(resolve, 15_000));
  expect(await watch.end()).toMatchObject([{ failed: 0 }]);
  expect(mostOpen).toBeLessThan(25);
});

test('a late page is measured, and a request that is cut on the open connection counts', async () => {
  let [kept, tell] = [0, (): void => {}];
  const over = new Promise<void>((resolve) => {
    tell = resolve;
  });
  const askPage: PageAsker = async ({ connection, answerMs = 3000 }) => {
    if (connection === 'kept' && ++kept === 3) tell();
    return answerMs < 5000 || (connection === 'kept' && kept === 2) ? refused : servedBy('lan-master');
  };
  const watch = await watchVisitors(recordedConfig(), { everyMs: 1, askPage });
  await over;
  expect(await watch.end()).toMatchObject([{ failed: 1, keptRequests: 2 }]);
});

test('a visitor whose connection is held back for 4 s has not failed', async () => {
  const { promise: over, resolve: tell } = Promise.withResolvers<void>();
  let asked = 0;
  const askPage: PageAsker = async ({ connectMs = 3000 }) => {
    if (++asked === 30) tell();
    return asked > 2 && connectMs < 4000 ? refused : servedBy('lan-master');
  };
  const watch = await watchVisitors(recordedConfig(), { everyMs: 1, askPage });
  await over;
  expect(await watch.end()).toMatchObject([{ failed: 0 }]);
});

test('a static first site does not hide the wait of a site with PHP', async () => {
  const config = recordedConfig();
  const services = config.services.map(({ server, ...service }) => {
    const sites = server?.sites.flatMap((site) => [site, { ...site, serverName: 'shop.test', php: true as const }]);
    return { ...service, server: server && { ...server, sites: sites ?? [] } };
  });
  const askPage = async (): Promise<PageAnswer> => servedBy('lan-master');
  const watch = await watchVisitors({ ...config, services }, { everyMs: 5, askPage });
  expect((await watch.end()).map(({ site }) => site)).toEqual(['inform.test', 'shop.test']);
});

test('a broken site behind a password counts as failed', async () => {
  const site = 'inform.test: { root: /var/www/html, basic-auth: ./users }';
  const { config } = readConfig(
    `cluster: c\nnodes: { a: 192.0.2.1, b: 192.0.2.2 }\nfencing: none\nservices: { web: { address: 192.0.2.9/24, nginx: { sites: { ${site} } } } }`,
    'relais.yaml',
  );
  assert(config);
  const run = async () => ({ exitCode: 0, stdout: '500 0 0.01 a inform.test', stderr: '', elapsedMs: 1 });
  const ask = askBehindPassword({
    ...{ config, hosts: new Map([['a', { name: 'a', run } as unknown as Host]]) },
    askPage: async () => ({ ...servedBy('a'), status: 401 }),
  });
  const page = { ip: '192.0.2.9', port: 80, path: '/' };
  expect(await ask({ ...page, site: 'inform.test' })).toMatchObject({ status: 500 });
  expect(await ask({ ...page, site: 'own-password.test' })).toMatchObject({ status: 401 });
});
