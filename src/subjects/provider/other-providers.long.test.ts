import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startProvider } from '../../../test/support/provider-for-tests.ts';
import { faultsOf, providerProgram } from '../../../test/support/run-provider.ts';
import { digitalocean } from '../../extras/lab/providers/digitalocean.ts';
import { hetznerRobot } from '../../extras/lab/providers/hetzner-robot.ts';

// Each case starts a dozen programs, which a busy machine takes its time for.
vi.setConfig({ testTimeout: 120_000 });

const ip = '203.0.113.10';

describe.each([
  ['DigitalOcean', digitalocean, { token: 'very-secret' }],
  ['Hetzner Robot', hetznerRobot, { user: 'K1234', password: 'very-secret' }],
] as const)('%s', (_title, api, login) => {
  let provider: Awaited<ReturnType<typeof startProvider>>;
  let program: ReturnType<typeof providerProgram>;

  beforeEach(async () => {
    const server = (id: number) =>
      ({ id, name: `node${id}`, ip: `192.0.2.${id}`, mac: '02:00:00:00:00:01', network: 'public' }) as const;
    provider = await startProvider({
      api,
      servers: [server(11), server(12)],
      addresses: [{ id: 7, ip, network: 'public' }],
    });
    program = providerProgram({
      ...{ kind: api.kind, login: { ...login, url: provider.url }, addresses: [ip] },
      nodes: { one: '192.0.2.11', two: '192.0.2.12' },
    });
  });

  afterEach(async () => {
    expect(faultsOf(provider.requests, api.kind)).toEqual([]);
    expect(program.seenArguments()).not.toContain('very-secret');
    program.remove();
    await provider.close();
  });

  it('moves the address, and may be told to twice', async () => {
    expect(await program.run('one', 20, 'holder', ip)).toBe('0 nobody');
    for (const node of ['one', 'two', 'two']) expect(await program.run(node, 20, 'take', ip)).toBe('0');
    expect(await program.run('one', 20, 'holder', ip)).toBe('0 two');
    expect(provider.routes.get(ip)).toBe('node12');
    expect(await program.run('one', 20, 'prove')).toBe('0');
    expect(provider.routes.get(ip)).toBe('node12');
  });

  it('tries again while the provider is busy with something else', async () => {
    provider.setMode('busy');
    expect(await program.run('one', 20, 'take', ip)).toBe('0');
    expect(provider.routes.get(ip)).toBe('node11');
  });

  it('switches servers off and on', async () => {
    expect(await program.run('one', 20, 'off', 'two')).toBe('0');
    expect([...provider.off]).toEqual(['node12']);
    expect(await program.run('one', 20, 'state', 'two')).toBe('0 off');
    expect(await program.run('one', 20, 'on', 'two')).toBe('0');
    expect([...provider.off]).toEqual([]);
  });

  it('counts a server as off that was switched off before', async () => {
    for (const _ of ['first', 'again']) expect(await program.run('one', 10, 'off', 'two')).toBe('0');
    expect([...provider.off]).toEqual(['node12']);
  });

  it('does not repeat a login that was refused where this blocks the node', async () => {
    provider.setMode('wrong-token');
    for (const _ of [1, 2, 3, 4]) expect(await program.run('one', 5, 'take', ip)).toMatch(/^1 .* the login is wrong/);
    expect(provider.requests).toHaveLength(api === hetznerRobot ? 1 : 4);
  });
});

it('moves an IPv6 address at Hetzner Robot, which names its servers by their networks', async () => {
  const server = (id: number) =>
    ({ id, name: `node${id}`, ip: `192.0.2.${id}`, mac: '02:00:00:00:00:01', network: 'public' }) as const;
  const addresses = [{ id: 7, ip: '2001:db8:fff1::', network: 'public' }] as const;
  const provider = await startProvider({ api: hetznerRobot, servers: [server(11), server(12)], addresses });
  const [own, login] = ['2001:db8:fff1::10', { user: 'K1234', password: 'very-secret', url: provider.url }];
  const nodes = { one: '192.0.2.11', two: '192.0.2.12' };
  const program = providerProgram({ kind: hetznerRobot.kind, login, addresses: [own], nodes });
  onTestFinished(() => provider.close().then(program.remove));
  for (const node of ['one', 'two']) {
    expect(await program.run(node, 20, 'take', own)).toBe('0');
    expect(await program.run('one', 20, 'holder', own)).toBe(`0 ${node}`);
  }
});
