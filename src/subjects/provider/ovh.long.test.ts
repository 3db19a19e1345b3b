import { createHash } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { providerProgram } from '../../../test/support/run-provider.ts';

// Each case starts a dozen programs, which a busy machine takes its time for.
vi.setConfig({ testTimeout: 120_000 });

const ip = '203.0.113.10';
const [vps, dedicated] = ['vps-1a2b.vps.ovh.net', 'ns123.ip-192-0-2.eu'] as const;
const secrets = { application_secret: 'very-secret', consumer_key: 'also-secret' } as const;

/** What api.ovh.com/console accepts: the names in the query or the body of each request, the required ones with a `!`. */
const known: Readonly<Record<string, readonly string[]>> = {
  'GET /auth/time': [],
  'GET /auth/currentCredential': [],
  'GET /ip': ['ip'],
  'GET /ip/*': [],
  'POST /ip/*/move': ['to!', 'nexthop'],
  'GET /ip/*/task/*': [],
  'POST /dedicated/server/*/reboot': [],
  'GET /dedicated/server/*/task/*': [],
  'GET /vps/*': [],
  'POST /vps/*/start': [],
  'POST /vps/*/stop': [],
  'GET /vps/*/tasks/*': [],
};

const faultsOf = (method: string, url: string, body: string): readonly string[] => {
  const { pathname, searchParams } = new URL(url, 'http://ovh');
  const [, names] =
    Object.entries(known).find(([request]) =>
      new RegExp(`^${request.replaceAll('*', '[^/]+')}$`).test(`${method} ${pathname}`),
    ) ?? [];
  if (names === undefined) return [`${method} ${pathname} is unknown`];
  const given = [...searchParams.keys(), ...Object.keys(body === '' ? {} : (JSON.parse(body) as object))];
  return [
    ...given.filter((name) => !names.some((one) => one.replace('!', '') === name)),
    ...names.flatMap((name) => (name.endsWith('!') && !given.includes(name.slice(0, -1)) ? [`no ${name}`] : [])),
  ];
};

let routes: Record<string, string>;
let stopped: Set<string>;
let faults: string[];
let asked: string[];
let tasks: number;
let lastState: 'done' | 'ovhError';
/** Of the login; null for one without an end. */
let expiration: string | null;

/** How far the provider's clock is ahead of this machine's, in s. */
const ahead = 7200;
const providerSeconds = (): number => Math.floor(Date.now() / 1000) + ahead;

/** docs.ovh.com, "First steps with the OVHcloud APIs". The request for the time needs no signature. */
const isSigned = ({ headers, method, url }: IncomingMessage, body: string): boolean => {
  if (url === '/auth/time') return true;
  if (Math.abs(Number(headers['x-ovh-timestamp']) - providerSeconds()) > 30) return false;
  const whole = `http://${headers.host}${url}`;
  const text = [secrets.application_secret, secrets.consumer_key, method, whole, body, headers['x-ovh-timestamp']];
  return headers['x-ovh-signature'] === `$1$${createHash('sha1').update(text.join('+')).digest('hex')}`;
};

const answer = (method: string, url: string, body: string): unknown => {
  const [, kind, name = '', action] = decodeURIComponent(url).replace('/32', '').split(/[/?]/);
  if (url === '/auth/time') return providerSeconds();
  if (url === '/auth/currentCredential') return { credentialId: 7, status: 'validated', expiration };
  if (url.startsWith('/ip?')) return [`${name.replace('ip=', '')}/32`];
  // A task is done when it is asked for the second time.
  if (/\/tasks?\//.test(url)) {
    tasks += 1;
    const state = tasks % 2 === 0 ? lastState : 'doing';
    return { taskId: 5, id: 5, status: state, state };
  }
  if (method === 'POST') {
    if (action === 'move') routes[name] = (JSON.parse(body) as { readonly to: string }).to;
    if (action === 'stop') stopped.add(name);
    if (action === 'start') stopped.delete(name);
    return { taskId: 5, id: 5, status: 'todo', state: 'todo' };
  }
  return kind === 'ip'
    ? { routedTo: { serviceName: routes[name] } }
    : { state: stopped.has(name) ? 'stopped' : 'running' };
};

const server = createServer((request, response) => {
  let body = '';
  request.on('data', (chunk: Buffer) => (body += chunk));
  request.on('end', () => {
    const { method = '', url = '' } = request;
    asked.push(`${method} ${url}`);
    faults.push(...faultsOf(method, url, body), ...(isSigned(request, body) ? [] : ['wrong signature']));
    // Nothing published says what it answers for a server that is off: the least helpful refusal.
    const isRefused = url.endsWith('/stop') && stopped.has(url.split('/')[2] ?? '');
    if (isRefused) response.writeHead(409).end('{"message":"Not possible in this state"}');
    else response.end(JSON.stringify(answer(method, url, body)));
  });
});

let program: ReturnType<typeof providerProgram>;

beforeEach(async () => {
  [routes, stopped, faults, asked, tasks] = [{ '192.0.2.11': vps, '192.0.2.12': dedicated }, new Set(), [], [], 0];
  lastState = 'done';
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  program = providerProgram({
    ...{ kind: 'ovh', nodes: { one: '192.0.2.11', two: '192.0.2.12' }, addresses: [ip] },
    login: { ...secrets, application_key: 'key', region: 'eu', url },
  });
});

afterEach(async () => {
  expect(faults).toEqual([]);
  for (const secret of Object.values(secrets)) expect(program.seenArguments()).not.toContain(secret);
  program.remove();
  await new Promise((resolve) => server.close(resolve));
});

it('moves an additional IP between a VPS and a dedicated server, with signed requests that the description allows', async () => {
  expect(await program.run('one', 10, 'holder', ip)).toBe('0 nobody');
  for (const node of ['one', 'two']) {
    expect(await program.run(node, 10, 'take', ip)).toBe('0');
    expect(await program.run('one', 10, 'holder', ip)).toBe(`0 ${node}`);
  }
});

it('reports when its login expires, and asks again after a new one', async () => {
  expiration = '2027-01-02T03:04:05+01:00';
  expect(await program.run('one', 10, 'logins')).toBe(`0 ovh ${Date.UTC(2027, 0, 2, 2, 4, 5) / 1000}`);
  expect(await program.run('one', 10, 'logins')).toBe(`0 ovh ${Date.UTC(2027, 0, 2, 2, 4, 5) / 1000}`);
  expect(asked.filter((line) => line === 'GET /auth/currentCredential')).toHaveLength(1);
  expiration = null;
  expect(await program.run('two', 10, 'logins')).toBe('0');
});

it('counts a VPS as off that was stopped before', async () => {
  stopped.add(vps);
  expect(await program.run('two', 5, 'off', 'one')).toBe('0');
});

it('stops a VPS, and resets a dedicated server', async () => {
  expect(await program.run('two', 10, 'off', 'one')).toBe('0');
  expect([...stopped]).toEqual([vps]);
  expect(await program.run('two', 10, 'on', 'one')).toBe('0');
  expect([...stopped]).toEqual([]);
  expect(await program.run('one', 10, 'off', 'two')).toBe('0');
  expect(asked).toContain(`POST /dedicated/server/${dedicated}/reboot`);
});

it('does not count a dedicated server as fenced whose reset has failed', async () => {
  lastState = 'ovhError';
  expect(await program.run('one', 6, 'off', 'two')).toMatch(/^75 /);
  expect(asked).toContain(`POST /dedicated/server/${dedicated}/reboot`);
});
