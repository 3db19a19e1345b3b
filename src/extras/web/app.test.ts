import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { beforeEach, expect, it, vi } from 'vitest';
import { makeWebApp, type WebWork } from './app.ts';
import { Sessions } from './sessions.ts';

const host = '127.0.0.1:8631';
let now = 0;
let sessions: Sessions;
let app: ReturnType<typeof makeWebApp>;
let done: unknown[];

beforeEach(() => {
  now = 0;
  done = [];
  sessions = new Sessions(() => now);
  const work: WebWork = {
    predict: async () => ({ kind: 'fit', says: ['web: moves'], digest: 'd' }),
    carryOut: async (wish) => {
      done.push(wish);
      return { kind: 'done', says: [] };
    },
  };
  app = appWith(work);
});

const appWith = (work: WebWork | undefined): ReturnType<typeof makeWebApp> => {
  const files = new Map([['page.js', { type: 'text/javascript', text: '//' }]]);
  return makeWebApp({
    hosts: [host],
    sessions,
    feed: { read: async () => ({ version: 0, agesMs: {} }) },
    lookBack: async (atMs) => `${atMs}`,
    offerAddress: () => {},
    work,
    files,
  });
};

/** The cookie that a browser has after it opened the printed address, and what stands in its page. */
const logIn = async (): Promise<{ readonly cookie: string; readonly csrf: string }> => {
  const opened = await app.request(`/?token=${sessions.token}`, { headers: { host } });
  const cookie = opened.headers.get('set-cookie')?.split(';')[0] ?? '';
  const page = await (await app.request('/', { headers: { host, cookie } })).text();
  return { cookie, csrf: /name="csrf" content="([^"]+)"/.exec(page)?.[1] ?? '' };
};

const wish = { kind: 'standby', node: 'one' };

const good = async (): Promise<Record<string, string>> => {
  const { cookie, csrf } = await logIn();
  return {
    ...{ host, cookie, origin: `http://${host}`, 'sec-fetch-site': 'same-origin' },
    ...{ 'content-type': 'application/json', 'x-relais-csrf': csrf },
  };
};

const post = (path: string, headers: Record<string, string>, body: unknown): Promise<Response> =>
  Promise.resolve(app.request(path, { method: 'POST', headers, body: JSON.stringify(body) }));

it('opens by the printed address, once', async () => {
  const { token } = sessions;
  const first = await app.request(`/?token=${token}`, { headers: { host } });
  expect(first.status).toBe(302);
  expect((await app.request(`/?token=${token}`, { headers: { host } })).status).toBe(401);
});

const cookieFor = async (userAgent: string, authority = host): Promise<string> => {
  const headers = { host: authority, 'user-agent': userAgent };
  return (await app.request(`/?token=${sessions.token}`, { headers })).headers.get('set-cookie') ?? '';
};

it('gives its cookie to this page alone, whichever else is on this machine', async () => {
  expect(await cookieFor('Mozilla/5.0 Chrome/140 Safari/537.36')).toMatch(
    /^__Host-relais-8631=[\w-]{43}; Path=\/; HttpOnly; Secure; SameSite=Strict$/,
  );
  // Which would not keep a Secure one.
  expect(await cookieFor('Mozilla/5.0 Version/18.0 Safari/605.1')).toMatch(
    /^relais-8631=[\w-]{43}; Path=\/; HttpOnly; SameSite=Strict$/,
  );
});

it('makes a session of its own at each login, and lets nobody in by a link of another site', async () => {
  const [first, second] = [await logIn(), await logIn()];
  expect(first.cookie).not.toBe(second.cookie);
  expect(first.csrf).not.toBe(second.csrf);
  const headers = { host, 'sec-fetch-site': 'cross-site' };
  expect((await app.request(`/?token=${sessions.token}`, { headers })).status).toBe(401);
});

it('looks at five wrong addresses a minute', async () => {
  const open = async (token: string): Promise<number> =>
    (await app.request(`/?token=${token}`, { headers: { host } })).status;
  for (let count = 0; count < 5; count += 1) await open('wrong');
  expect(await open(sessions.token)).toBe(401);
  now = 61_000;
  expect(await open(sessions.token)).toBe(302);
});

it('ends a session after 8 hours, however busy it is', async () => {
  const headers = await good();
  for (now = 0; now < 8 * 3_600_000; now += 10 * 60_000)
    expect((await app.request('/status', { headers })).status).toBe(200);
  now += 1;
  expect((await app.request('/status', { headers })).status).toBe(401);
});

it('ends a session when it is told to', async () => {
  const headers = await good();
  expect((await post('/end', headers, {})).status).toBe(204);
  expect((await app.request('/status', { headers })).status).toBe(401);
});

it('looks back at a time, and at nothing else', async () => {
  const headers = await good();
  expect(await (await app.request('/why?at=60', { headers })).text()).toBe('60000');
  for (const at of ['', '-1', '1e99', '1;id'])
    expect((await app.request(`/why?at=${at}`, { headers })).status).toBe(400);
});

it('has nothing that changes anything where it is to be looked at alone', async () => {
  app = appWith(undefined);
  const headers = await good();
  expect(await (await app.request('/', { headers })).text()).toContain('name="work" content="no"');
  for (const path of ['/predict', '/work']) expect((await post(path, headers, { wish, digest: 'd' })).status).toBe(404);
});

it('does what the page asks for, and nothing that is no work', async () => {
  const headers = await good();
  expect((await post('/work', headers, { wish, digest: 'd' })).status).toBe(200);
  expect(done).toEqual([wish]);
  for (const odd of [
    { kind: 'run', command: 'id' },
    { kind: 'standby', node: 'a;id' },
    { ...wish, more: 1 },
  ]) {
    expect((await post('/work', headers, { wish: odd, digest: 'd' })).status).toBe(400);
  }
  expect(done).toHaveLength(1);
});

it('reboots the node whose name was typed, and no other', async () => {
  const headers = await good();
  const reboot = { kind: 'reboot', node: 'one' };
  for (const typed of [undefined, '', 'two'])
    expect((await post('/work', headers, { wish: reboot, digest: 'd', typed })).status).toBe(400);
  expect(done).toEqual([]);
  expect((await post('/work', headers, { wish: reboot, digest: 'd', typed: 'one' })).status).toBe(200);
  expect(done).toEqual([reboot]);
});

it('takes the cookie alone for a session, be it for what is told on and on', async () => {
  const { cookie } = await logIn();
  const id = cookie.split('=')[1] ?? '';
  for (const path of [`/status?token=${sessions.token}`, `/status?session=${id}`])
    expect((await app.request(path, { headers: { host, authorization: `Bearer ${id}` } })).status).toBe(401);
});

it('compares secrets in constant time', async () => {
  const compare = vi.spyOn(crypto, 'timingSafeEqual');
  syncBuiltinESMExports();
  try {
    const headers = await good();
    const before = compare.mock.calls.length;
    await app.request('/?token=wrong-but-as-long-as-the-right-one-is-43-ch', { headers: { host } });
    await post('/end', { ...headers, 'x-relais-csrf': `${headers['x-relais-csrf']?.slice(1)}x` }, {});
    expect(compare.mock.calls.length - before).toBe(2);
  } finally {
    compare.mockRestore();
    syncBuiltinESMExports();
  }
});

const paths = [
  ['GET', '/page/page.js'],
  ['GET', '/status'],
  ['GET', '/why'],
  ['POST', '/predict'],
  ['POST', '/work'],
  ['POST', '/end'],
] as const;

it('has no way in beside these', () => {
  const routes = app.routes.filter(({ method }) => method !== 'ALL').map(({ method, path }) => `${method} ${path}`);
  const known = paths.map(([method, path]) => `${method} ${path.replace('page.js', ':file')}`);
  expect([...new Set(routes)].toSorted()).toEqual(['GET /', ...known].toSorted());
});

it.each(paths)(
  'refuses %s %s to whoever has no session, an ended one, or another host’s name',
  async (method, path) => {
    const headers = await good();
    const asked = (changed: Record<string, string>): Promise<Response> =>
      Promise.resolve(
        app.request(path, {
          method,
          headers: { ...headers, ...changed },
          ...(method === 'POST' && { body: JSON.stringify({ wish, digest: 'd' }) }),
        }),
      );
    expect((await asked({ cookie: '' })).status).toBe(401);
    expect((await asked({ cookie: 'relais=made-up' })).status).toBe(401);
    expect((await asked({ host: 'evil.example' })).status).toBe(421);
    now = 16 * 60_000;
    expect((await asked({})).status).toBe(401);
    expect(done).toEqual([]);
  },
);

it.each([
  ['another origin', { origin: 'http://evil.example' }],
  ['no origin', { origin: '' }],
  ['another site', { 'sec-fetch-site': 'cross-site' }],
  ['a form', { 'content-type': 'application/x-www-form-urlencoded' }],
  ['no word from the page', { 'x-relais-csrf': '' }],
])('changes nothing for %s', async (_what, changed) => {
  const headers = { ...(await good()), ...changed };
  for (const path of ['/work', '/predict', '/end']) {
    expect((await post(path, headers, { wish, digest: 'd' })).status).toBe(403);
  }
  expect(done).toEqual([]);
});

it('changes nothing by a GET', async () => {
  const headers = await good();
  for (const path of ['/work', '/predict', '/end']) expect((await app.request(path, { headers })).status).toBe(404);
});

it.each(['/', '/none', '/status'])('allows no script, frame or form of others on %s, refused or not', async (path) => {
  const { headers } = await app.request(path, { headers: path === '/' ? await good() : { host: 'evil.example' } });
  expect(headers.get('content-security-policy')).toBe(
    "default-src 'self'; img-src data:; frame-ancestors 'none'; base-uri 'none'; form-action 'self'",
  );
  expect([headers.get('x-content-type-options'), headers.get('referrer-policy'), headers.get('cache-control')]).toEqual(
    ['nosniff', 'no-referrer', 'no-store'],
  );
});
