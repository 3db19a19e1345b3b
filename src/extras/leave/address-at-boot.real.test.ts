/**
 * The floating address is there after a boot, beside the machine's own, by each program that may configure the network of a kept node. The machine can also give
 * its own address away, and leave it to a cluster.
 */
import { describe, expect, it, vi } from 'vitest';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import type { Command } from '../../command/command.ts';
import { saveToDisk } from '../../command/save-to-disk.ts';
import { forgetAtBoot } from '../../facts/boot-addresses.ts';
import { realHostsImpossible } from '../lab/choose-engine.ts';
import { runOn } from '../lab/log-in.ts';
import { powerOff, powerOn } from '../lab/power.ts';
import { exchangeCommand } from '../twin/own-address/own-address.ts';
import { addressAtBoot } from './look.ts';

const impossible = await realHostsImpossible();

/** The lab itself sets the addresses of its own interfaces, so the test has one more. */
const makeInterface = `cat >/etc/systemd/system/interface.service <<'END'
[Unit]
DefaultDependencies=no
Before=network-pre.target
Wants=network-pre.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/sbin/ip link add site type veth peer name far
ExecStart=/sbin/ip link set far up
[Install]
WantedBy=sysinit.target
END
systemctl --quiet enable --now interface`;

const configurations = {
  // As Debian's installer has it: other files are read before the machine's own stanza.
  ifupdown: `apt-get -qq install ifupdown >/dev/null
cat >/etc/network/interfaces <<'END'
source /etc/network/interfaces.d/*

auto site
iface site inet static
    address 198.51.100.11/24
END
systemctl --quiet enable networking`,
  'systemd-networkd': `printf '[Match]\\nName=site\\n\\n[Network]\\nAddress=198.51.100.11/24\\n' >/etc/systemd/network/10-site.network
systemctl --quiet enable systemd-networkd`,
  NetworkManager: `apt-get -qq install network-manager >/dev/null
umask 077
cat >/etc/NetworkManager/system-connections/site.nmconnection <<'END'
[connection]
id=site
uuid=5a7c0000-0000-4000-8000-000000000001
type=ethernet
interface-name=site
[ipv4]
method=manual
address1=198.51.100.11/24
END
systemctl --quiet enable NetworkManager`,
} as const;

describe.skipIf(impossible !== undefined)('the address of a kept node', () => {
  const programs = Object.keys(configurations) as (keyof typeof configurations)[];
  const hosts = new Map(programs.map((program) => [program, program.toLowerCase()]));
  const { lab } = labForTests({ name: 'at-boot', nodes: [...hosts.values()] });

  it.each(programs)('is set by %s', async (program) => {
    const host = hosts.get(program) ?? '';
    const on = async (...words: readonly string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await runOn(lab(), host, words, { timeoutMs: 300_000 });
      expect(exitCode, `${stdout}${stderr}`).toBe(0);
      return stdout;
    };
    const runCommand = ({ argv, env = {} }: Command): Promise<string> =>
      on('env', ...Object.entries(env).map(([name, value]) => `${name}=${value}`), ...argv);
    const boot = async (own = '198.51.100.11'): Promise<void> => {
      await powerOff(lab(), host);
      await powerOn(lab(), host);
      await vi.waitFor(async () => expect(await on('ip', 'address', 'show', 'dev', 'site')).toContain(`${own}/24`), {
        timeout: 60_000,
        interval: 1000,
      });
    };
    await on(
      'sh',
      '-ec',
      `export DEBIAN_FRONTEND=noninteractive\napt-get -qq update\n${makeInterface}\n${configurations[program]}\nsync`,
    );
    await boot();
    // As the cluster has set it.
    await on('ip', 'address', 'add', '198.51.100.20/24', 'dev', 'site');
    const address = { ip: '198.51.100.20', prefix: 24 };
    expect(await on(...addressAtBoot('look', address).argv)).toContain(`site\t${program}\t`);
    await on(...addressAtBoot('keep', address).argv);
    // As each step of `relais leave` does.
    await runCommand(saveToDisk);
    await boot();
    await vi.waitFor(async () => expect(await on('ip', 'address')).toContain(' 198.51.100.20/32 '), 30_000);
    expect(await on('ip', 'route', 'get', '198.51.100.99')).toContain(' src 198.51.100.11 ');
    expect(await on('systemctl', '--failed', '--plain', '--no-legend')).toBe('');

    const exchange = { service: '198.51.100.11', own: '198.51.100.13', prefix: 24 };
    for (const step of ['try', 'exchange', 'confirm'] as const) await runCommand(exchangeCommand(step, exchange));
    const addresses = () => on('ip', '-o', 'address', 'show', 'dev', 'site');
    expect(await addresses()).toContain(' 198.51.100.11/32 ');
    await boot(exchange.own);
    await vi.waitFor(async () => expect(await addresses()).toContain(' 198.51.100.11/32 '), 30_000);
    expect(await on('ip', 'route', 'get', '198.51.100.99')).toContain(' src 198.51.100.13 ');
    await runCommand(forgetAtBoot(exchange.service, exchange.prefix));
    // When such a program restarts, it may delete an address that it does not know.
    if (program !== 'ifupdown') {
      await on('systemctl', 'restart', program);
      const state = program === 'NetworkManager' ? 'nmcli device status' : 'networkctl --no-pager list';
      await vi.waitFor(
        async () => expect(await on('sh', '-c', state)).toMatch(/^.*\bsite\b.*\b(configured|connected)\b/m),
        {
          timeout: 30_000,
          interval: 500,
        },
      );
    }
    expect(await addresses()).toContain(' 198.51.100.11/24 ');
  });
});
