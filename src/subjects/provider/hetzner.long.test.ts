import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { startProvider } from '../../../test/support/provider-for-tests.ts';
import { faultsOf, providerProgram } from '../../../test/support/run-provider.ts';
import { hetzner } from '../../extras/lab/providers/hetzner.ts';

// Each case starts a dozen programs, which a busy machine takes its time for.
vi.setConfig({ testTimeout: 120_000 });

const [ip, ip6, alias] = ['203.0.113.10', '2001:db8:7::10', '10.0.0.100'] as const;
const token = 'very-secret-token';

type Provider = Awaited<ReturnType<typeof startProvider>>;
let provider: Provider;
let program: ReturnType<typeof providerProgram>;

const server = (id: number, address: string, network: 'public' | 'private') => ({
  ...{ id, name: `node${id}`, ip: address, mac: '02:00:00:00:00:01', network },
});

/** More servers than a page has come before those of the cluster. */
const others = Array.from({ length: 60 }, (_, at) => server(at + 1, `198.51.100.${at + 1}`, 'public'));

/** In another private network of the project, with the same address as one of the nodes. */
const copy = [{ ...server(90, '10.0.0.3', 'private'), networkId: 815 }];

const begin = async (network: 'public' | 'private'): Promise<void> => {
  const nodes = network === 'public' ? ['192.0.2.11', '192.0.2.12'] : ['10.0.0.2', '10.0.0.3'];
  const [one = '', two = ''] = nodes;
  provider = await startProvider({
    api: hetzner,
    servers: [...others, ...copy, server(101, one, network), server(102, two, network)],
    addresses: [
      { id: 7, ip, network: 'public' },
      { id: 8, ip: '2001:db8:7::/64', network: 'public' },
      { id: 9, ip: alias, network: 'private' },
    ],
  });
  program = providerProgram({
    ...{ kind: 'hetzner', login: { token, url: provider.url }, nodes: { one, two } },
    addresses: network === 'public' ? [ip, ip6] : [alias],
  });
};

const end = async (): Promise<void> => {
  expect(provider.requests.length).toBeGreaterThan(0);
  expect(faultsOf(provider.requests, 'hetzner')).toEqual([]);
  expect(program.seenArguments()).not.toContain(token);
  program.remove();
  await provider.close();
};

describe('Hetzner Cloud', () => {
  beforeEach(() => begin('public'));
  afterEach(end);

  it('moves a floating IPv4 and IPv6 address, and names the holder', async () => {
    expect(await program.run('one', 10, 'holder', ip)).toBe('0 nobody');
    expect(await program.run('one', 10, 'take', ip)).toBe('0');
    expect(await program.run('two', 10, 'holder', ip)).toBe('0 one');
    expect(await program.run('two', 10, 'take', ip)).toBe('0');
    expect(await program.run('two', 10, 'take', ip)).toBe('0');
    expect(await program.run('two', 10, 'take', ip6)).toBe('0');
    expect(await program.run('one', 10, 'holder', ip6)).toBe('0 two');
    expect(provider.routes.get(ip)).toBe('node102');
  });

  it.each(['busy', 'limit'] as const)('tries again while the interface says %s', async (mode) => {
    provider.setMode(mode);
    expect(await program.run('one', 20, 'take', ip)).toBe('0');
    expect(await program.run('one', 10, 'holder', ip)).toBe('0 one');
  });

  it.each([
    ['down', /^75 Hetzner Cloud: its interface does not answer/],
    ['error', /^75 Hetzner Cloud: its interface is busy: 503/],
    ['readonly', /^1 Hetzner Cloud: .* 403 token_readonly/],
    ['wrong-token', /^1 Hetzner Cloud: .* 401 unauthorized/],
  ] as const)('gives up in time if it is %s, and says why', async (mode, said) => {
    provider.setMode(mode);
    // A refusal ends it at once, so it may have the time that a busy machine needs.
    const limitS = mode === 'down' || mode === 'error' ? 3 : 20;
    expect(await program.run('one', limitS, 'take', ip)).toMatch(said);
  });

  it('switches servers off and on, and is done when the provider reports so', async () => {
    expect(await program.run('one', 10, 'state', 'two')).toBe('0 on');
    expect(await program.run('one', 10, 'off', 'two')).toBe('0');
    expect([...provider.off]).toEqual(['node102']);
    expect(await program.run('one', 10, 'state', 'two')).toBe('0 off');
    expect(await program.run('one', 10, 'off', 'two')).toBe('0');
    expect(await program.run('one', 10, 'on', 'two')).toBe('0');
    expect([...provider.off]).toEqual([]);
  });

  it('repeats a refusal to cut the power, because a takeover waits for it and the token may get its right', async () => {
    provider.setMode('readonly');
    const off = program.run('one', 20, 'off', 'two');
    await expect.poll(() => provider.requests.join('\n'), { timeout: 10_000 }).toMatch(/poweroff.*: 403/);
    await expect.poll(() => program.run('one', 10, 'status'), { timeout: 10_000 }).toContain('token_readonly');
    provider.setMode('ok');
    expect(await off).toBe('0');
    expect([...provider.off]).toEqual(['node102']);
  });

  it('proves that the token may write, and changes nothing by that', async () => {
    await program.run('two', 10, 'take', ip);
    expect(await program.run('one', 10, 'prove')).toBe('0');
    expect(provider.routes.get(ip)).toBe('node102');
    provider.setMode('readonly');
    expect(await program.run('one', 10, 'prove')).toMatch(/token_readonly/);
  });

  it('knows before a move whether the address may leave, and reports a refusal until a change is accepted', async () => {
    await program.run('two', 10, 'take', ip);
    const refusals = async () =>
      /"refused":"the login may not do this: 403/.test(await program.run('two', 10, 'status'));
    expect([await program.run('two', 10, 'ready', ip), await refusals()]).toEqual(['0', false]);
    provider.setMode('readonly');
    expect(await program.run('two', 10, 'ready', ip)).toMatch(/^1 Hetzner Cloud: the login may not do this/);
    expect(await refusals()).toBe(true);
    provider.setMode('down');
    expect(await program.run('two', 2, 'ready', ip)).toMatch(/^75 Hetzner Cloud: its interface does not answer/);
    provider.setMode('ok');
    expect([await program.run('two', 10, 'ready', ip), await refusals()]).toEqual(['0', false]);
    expect(provider.routes.get(ip)).toBe('node102');
  });

  it('reports all addresses as JSON, and does not ask again within a minute', async () => {
    await program.run('two', 10, 'take', ip);
    const said = JSON.parse((await program.run('one', 10, 'status')).slice(2)) as readonly object[];
    expect(said).toMatchObject([
      { ip, holder: 'two' },
      { ip: ip6, holder: 'nobody' },
    ]);
    const asked = provider.requests.length;
    await program.run('one', 10, 'status');
    expect(provider.requests).toHaveLength(asked);
  });
});

describe('a private network at Hetzner Cloud', () => {
  beforeAll(() => begin('private'));
  afterAll(end);

  it('moves an alias address from one server to the other', async () => {
    expect(await program.run('one', 10, 'take', alias)).toBe('0');
    expect(await program.run('two', 10, 'holder', alias)).toBe('0 one');
    expect(await program.run('two', 10, 'take', alias)).toBe('0');
    expect(await program.run('one', 10, 'holder', alias)).toBe('0 two');
    expect(await program.run('one', 10, 'prove')).toBe('0');
  });

  it('leaves the servers of another network with the same addresses alone', async () => {
    await fetch(`${provider.url}/servers/90/actions/change_alias_ips`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify({ network: 815, alias_ips: [alias] }),
    });
    await expect.poll(() => provider.routes.get(alias)).toBe('node90');
    expect(await program.run('one', 10, 'holder', alias)).toBe('0 nobody');
    expect(await program.run('one', 10, 'take', alias)).toBe('0');
    expect(await program.run('one', 10, 'off', 'two')).toBe('0');
    expect([...provider.off]).toEqual(['node102']);
    expect(provider.requests.filter((one) => one.includes('/servers/90/actions'))).toHaveLength(1);
  });
});
