/** A stack survives an admin's firewall, and is restarted only if it hangs. */
import { beforeAll, expect, it, vi } from 'vitest';
import { type On, outside, prepareHost, startStack } from './watched-host.ts';

const ports = { shop: 61000, hung: 61001, closed: 61002, busy: 61003, job: 61004, new: 61005 } as const;
type Name = keyof typeof ports;

export const watchedCases = (on: On): void => {
  const until = <T>(seconds: number, check: () => Promise<T>) =>
    vi.waitFor(check, { timeout: seconds * 1000, interval: seconds > 60 ? 5000 : 500 });
  /** Returns when its program has started. */
  const page = (name: Name) => on(`curl -fsS -m 2 127.0.0.1:${ports[name]}`);
  const pidOf = (name: Name, container = 'app') => `$(cat /run/relais-stacks/.work-${name}/${container}.pid)`;
  const callOut = () => on(`nsenter --net --target=${pidOf('shop', 'worker')} curl -fsS -m 1 ${outside}`);
  const state = async () => JSON.parse(await on('/usr/local/lib/relais/stack state'));
  const withChain = (hook: string, rules: string) =>
    `echo 'flush ruleset; table inet filter { chain ${hook} { type filter hook ${hook} priority 0; ${rules}; }; }' | nft -f -`;
  let started: string;

  beforeAll(async () => {
    await prepareHost(on);
    await startStack(on, 'shop', ports.shop);
    started = await until(60, () => page('shop'));
    await until(60, callOut);
  });

  it.each([
    ['a reload of nftables', 'systemctl start nftables; systemctl reload nftables'],
    ['a restart of nftables, as by its upgrade', 'systemctl restart nftables'],
    ['a firewall that drops forwarded packets', withChain('forward', 'policy drop')],
    ['one that rejects them in its last rule', withChain('forward', 'counter reject')],
    ['the start of ufw', 'systemctl stop nftables; ufw --force enable'],
    ['a reload of ufw', 'ufw reload'],
    ['one that empties all chains', 'sed -i /^MANAGE_BUILTINS/s/no/yes/ /etc/default/ufw; ufw reload'],
    ['the start of firewalld', 'ufw disable; systemctl start firewalld; firewall-cmd --get-zones'],
    ['a reload of firewalld', 'firewall-cmd --reload'],
    ['the end of firewalld', 'systemctl stop firewalld'],
  ])('answers and reaches other machines after %s, without a restart', async (_, change) => {
    await on(change);
    expect(await until(20, () => page('shop'))).toBe(started);
    await until(20, callOut);
  });

  it('does not reach an address that the admin has banned', async () => {
    await on(withChain('forward', 'policy drop; ip daddr 10.250.0.2 counter drop'));
    await until(20, () => on('nft list table inet filter | grep "relais stack"'));
    await expect(callOut()).rejects.toThrow();
    expect(await on('nft list table inet filter')).toMatch(/counter packets [1-9]/);
  });

  it('keeps visitors waiting on the spare after a reload', async () => {
    await startStack(on, 'spare', 61100, { addresses: ['10.250.0.2'] });
    await until(20, () => on('nft list table ip relais_stack_spare'));
    await on('nft flush ruleset');
    await until(20, () => on('nft list table ip relais_stack_spare'));
    await on('systemctl stop compose-spare');
  });

  it('names the node as the cause if only its published port is blocked', async () => {
    await on(withChain('output', 'ct status dnat drop'));
    await until(120, async () => expect((await state()).shop.trouble).toMatchObject({ cause: 'network' }));
    await on('nft delete table inet filter');
    await until(120, async () => expect((await state()).shop).toMatchObject({ trouble: null, restarts: 0 }));
  });

  it('restarts a paused container, leaves its worker alone, and sends alerts', async () => {
    const worker = await on(`: >/srv/alerts; podman pause shop-app >/dev/null; echo ${pidOf('shop', 'worker')}`);
    await until(90, async () => expect(await on('cat /srv/alerts')).toMatch(/Restarting app\..*\n.*answers again/));
    expect(await page('shop')).not.toBe(started);
    expect(await on(`echo ${pidOf('shop', 'worker')}`)).toBe(worker);
  });

  it('restarts a deadlock, but not maintenance, work, a command or a long start', async () => {
    await on('echo waits >/srv/modes/new');
    const names = ['new', 'closed', 'busy', 'job', 'hung'] as const;
    for (const name of names) await startStack(on, name, ports[name]);
    for (const name of names.slice(1)) await until(90, () => page(name));
    await on('podman exec --detach job-app sleep 999');
    await on('cd /srv/modes; echo 503 >closed; echo computes >busy; echo waits >job');
    // The others fail for longer than the one that is restarted.
    await until(90, async () => expect((await state()).job.trouble).not.toBeNull());
    await on('echo deadlock >/srv/modes/hung');
    await until(300, async () => expect((await state()).hung).toMatchObject({ restarts: 1, trouble: null }));
    expect(await state()).toMatchObject({
      new: { restarts: 0, trouble: { cause: 'starting' } },
      closed: { restarts: 0, trouble: { cause: 'maintenance', status: 503 } },
      busy: { restarts: 0, trouble: { detail: 'it is busy' } },
      job: { restarts: 0, trouble: { detail: 'a job or a command runs in it' } },
    });
    expect((await on('cat /srv/alerts')).match(/closed on .* HTTP 503/g)).toHaveLength(1);
  }, 600_000);
};
