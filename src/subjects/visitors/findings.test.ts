import { expect, it } from 'vitest';
import { aStatus, configFor } from '../../../test/support/sample-cluster.ts';
import type { Trouble } from '../../contracts/visitors.ts';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { pages } from '../websites/service-findings.ts';
import { visitorsNotServed } from './findings.ts';
import { type Visited, visited } from './visitors-fact.ts';
import { visitorRows } from './visitors-status.ts';

const services = configFor.services.map((service) => ({
  ...service,
  server: service.server && { ...service.server, sites: service.server.sites.map((site) => ({ ...site, php: true })) },
}));
const config = { ...configFor, services };
const site = services[0]?.server?.sites[0]?.serverName ?? '';
const serving = aStatus.services[0]?.carriers[0] ?? '';
const spare = config.nodes.find(({ name }) => name !== serving)?.name ?? '';

const minute = { requests: 1500, errors: 0, refused: 0, abandoned: 0, late: 0, p90Ms: 40 };

const observe = (state: Partial<Visited> | string, node = serving): Observed => {
  const all = { minute, recent: null, troubles: [], queues: [] };
  const stdout = typeof state === 'string' ? state : JSON.stringify({ ...all, ...state });
  const answer = { kind: 'reached', visited: visited.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 }) };
  return { config, answers: new Map([[node, answer]]) } as unknown as Observed;
};

const found = (state: Partial<Visited> | string, node = serving): readonly string[] =>
  visitorsNotServed(observe(state, node), aStatus as unknown as Judged).map(
    ({ severity, code, message }) => `${severity} ${code}: ${message}`,
  );

const orders: Trouble = {
  ...{ site, kind: 'forms', what: 'errors', failed: 20, requests: 20, seconds: 30 },
  ...{ status: 500, path: '/order.php' },
};

const full = (answersPerS: number, refused: number, longestS: number): Partial<Visited> => ({
  recent: { ...minute, refused },
  queues: [{ name: 'php', waiting: 90, answersPerS, workers: { all: 16, script: '/a.php', inScript: 15, longestS } }],
});

it('finds nothing where visitors are served, or where an older relais counts nothing', () => {
  expect([found({}), found('')]).toEqual([[], []]);
});

it('is RED if most orders fail, YELLOW if some do, and names the page', () => {
  expect(found({ troubles: [orders] })).toEqual([
    `error status/visitors-get-errors: Visitors of ${site} get errors on ${serving}: 20 of 20 forms in the last 30 s failed, most often with HTTP 500 for /order.php.`,
  ]);
  expect(found({ troubles: [{ ...orders, requests: 100 }] })).toEqual([expect.stringMatching(/^warning/)]);
});

it('is YELLOW for the last forms of a quiet site, which may have been repaired since', () => {
  expect(found({ troubles: [{ ...orders, failed: 3, requests: 3, isRare: true }] })).toEqual([
    expect.stringMatching(/^warning .* the last 3 forms failed, the newest with HTTP 500 for \/order\.php\.$/),
  ]);
});

it('is YELLOW for a quiet site whose last visitors all gave up', () => {
  expect(found({ troubles: [{ ...orders, kind: 'pages', what: 'waits', failed: 5, isRare: true }] })).toEqual([
    expect.stringMatching(/^warning status\/visitors-wait: .* the last 5 requests got no page/),
  ]);
});

it('is never GREEN next to a line with many refusals, or with mostly failures', () => {
  const after = (figures: object, node = serving) => found({ minute: { ...minute, requests: 110, ...figures } }, node);
  expect(after({ refused: 70, abandoned: 3, late: 30 })).toEqual([
    `warning status/visitors-lost: 73 of 110 requests got no page on ${serving} in the last minute.`,
  ]);
  expect([after({ refused: 6 }, spare), after({ errors: 30, abandoned: 25 })].flat()).toHaveLength(2);
  expect([after({ errors: 20, refused: 1 }), after({ late: 100 }), after({ errors: 99 }, spare)].flat()).toEqual([]);
});

it('is not GREEN while nginx has no connection for visitors, although all requests in its log were served', () => {
  expect(found({ lacksConnections: true })).toEqual([expect.stringMatching(/^warning status\/connections-full/)]);
});

it('leaves out errors on a node that the visitors have left', () => {
  expect(found({ troubles: [orders] }, spare)).toEqual([]);
});

it('is only YELLOW for workers that are still held on a node that the visitors have left', () => {
  expect(found(full(0, 8, 50), spare)).toEqual([
    `warning status/queue-blocked: ${spare} does not have the service address now, but 15 of PHP's 16 workers are held by /a.php, for up to 50 s.`,
  ]);
  expect(found(full(30, 600, 0), spare)).toEqual([]);
});

it('tells a traffic spike from a script that blocks, and says each once', () => {
  expect(found({ ...full(30, 600, 0), troubles: [orders] })).toEqual([
    expect.stringMatching(/^error status\/rush: .* PHP answers 30 requests a second, and 120 more are refused.*a\.php/),
  ]);
  expect(found(full(30, 20, 0))).toEqual([expect.stringMatching(/^warning status\/rush/)]);
  expect(found(full(0.4, 8, 19))).toEqual([
    expect.stringMatching(
      /^error status\/queue-blocked: .* 15 of PHP's 16 workers are held by \/a\.php, for up to 19 s/,
    ),
  ]);
});

it("does not send the admin to the web server's log because its own request was refused", () => {
  const refused = { address: '192.0.2.1', site, answer: { kind: 'answered', status: 503, node: serving } };
  const asked = aStatus.services.map((service) => ({ ...service, pages: [refused] }));
  const judged = { ...aStatus, services: asked, unapplied: { sites: new Set() } } as unknown as Judged;
  expect([pages(observe({}), judged).length, pages(observe(full(30, 600, 0)), judged).length]).toEqual([1, 0]);
  expect(pages(observe(full(0, 8, 50), spare), judged), 'the queue of another node explains nothing').toHaveLength(1);
});

it('does not take a counter that has stopped for a site without trouble', () => {
  expect(found('stopped\n')).toEqual([expect.stringMatching(/^warning status\/visitors-not-counted/)]);
});

it('has a line for the last minute', () => {
  const idle = { ...minute, node: 'web2', requests: 0, p90Ms: 0 };
  expect(visitorRows([{ ...minute, node: 'web1', errors: 2, refused: 1100 }, idle])).toEqual([
    ['web1', '1,500 requests in the last minute, 2 with an error, 1,100 refused, 9 in 10 pages within 40 ms'],
  ]);
  expect(visitorRows([idle])).toEqual([['none in the last minute']]);
});
