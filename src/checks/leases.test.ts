import { expect, it } from 'vitest';
import { recordedConfig } from '../../test/status-of-recording.ts';
import { recordedHost } from '../../test/support/recorded-host.ts';
import { valuesOf } from '../facts/fact.ts';
import { hostFacts } from '../facts/fact-list.ts';
import { checksFor } from './check-list.ts';

const check = async (stdout: string) => {
  const config = recordedConfig();
  const host = recordedHost('lan-master', [{ asked: 'leases', stdout }]);
  const nodes = [{ node: config.nodes[0]!, host, facts: valuesOf(hostFacts, []), agents: new Map(), clockAheadMs: 0 }];
  const leases = checksFor(config).find(({ id }) => id === 'leases');
  return await leases?.run({ config, nodes, options: {}, unreachable: [] });
};

it('says nothing of a static address', async () => {
  expect(await check('')).toEqual([]);
});

it.each([
  ['192.0.2.1/24|ens3|192.0.2.9||ifupdown', 'iface ens3 inet static\n  address 192.0.2.1/24\n  gateway 192.0.2.9\n'],
  [
    '192.0.2.1/24|ens3|192.0.2.9|192.0.2.8|10-netplan-ens3.network',
    "Address=192.0.2.1/24 'DNS=192.0.2.8' '[Route]' Gateway=192.0.2.9",
  ],
  ['192.0.2.1/24|ens4|||a.network', 'Address=192.0.2.1/24 >/etc/systemd/network/a.network.d/static.conf'],
  ['192.0.2.1/24|ens3|||', 'nmtui'],
  ['192.0.2.1/24|ens3|||$(id).network', 'Enter it for ens3'],
  ['2001:db8::1/64|ens3|192.0.2.9||ifupdown', 'Enter it for ens3'],
])('warns of the lease %s', async (line, remedy) => {
  expect(await check(`${line}\n`)).toMatchObject([
    { severity: 'warning', code: 'check/address-from-dhcp', remedy: expect.stringContaining(remedy) },
  ]);
});
