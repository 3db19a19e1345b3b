import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import {
  adviseRecords,
  type Delegation,
  type DnsRecord,
  delegationOf,
  dnsRecordsOf,
  printRecords,
} from '../../config/dns-records.ts';
import { pagesOf } from '../../config/pages.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Observed } from '../../plan/observed.ts';
import type { AskDns, DnsAnswer } from './ask-dns.ts';
import { judgeDistances } from './checks.ts';
import { judgePorts, judgeRecords } from './dns-check.ts';
import { endOfNameServers, zoneText } from './name-servers.ts';

const file = `cluster: shop
nodes:
  web1: 203.0.113.10
  Web_2: { address: 198.51.100.20 }
arbiter: 192.0.2.30
fencing: none
services:
  web:
    address: { name: At.example.org }
    database: mariadb
    apache: { sites: { www.example.org: { root: ./site, aliases: [example.org, a.at.example.org] } } }
`;

const configOf = (text: string): ClusterConfig => {
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(diagnostics[0]?.message);
  return config;
};

const config = configOf(file);
const delegation = delegationOf(config) as Delegation;

describe('the file', () => {
  const two = '{ address: 198.51.100.20 }';
  it.each([
    ['a bare domain as name', 'At.example.org', 'example.org', 'config/bad-delegated-name', 9],
    ['an address as name', 'At.example.org', '192.0.2.1', 'config/bad-delegated-name', 9],
    ['a third node', 'nodes:', 'nodes:\n  web3: 192.0.2.3', 'config/door-nodes', 10],
    ['no arbiter', 'arbiter: 192.0.2.30', '', 'config/door-without-arbiter', 9],
    ['a second address', 'services:', 'services:\n  b: { address: 192.0.2.9/24 }', 'config/door-twice', 8],
    ['the port of ssh', 'database: mariadb', 'ports: [80, 22]', 'config/door-port', 10],
    ['the port of its name server', 'database: mariadb', 'ports: [53/udp]', 'config/door-port', 10],
    ['IPv6 on one node', two, '{ address: 198.51.100.20, public: "2001:db8::2" }', 'config/bad-public-address', 4],
    ['the other’s address', two, '{ address: 198.51.100.20, public: 203.0.113.10 }', 'config/bad-public-address', 4],
    ['NAT with IPv6', two, '{ address: 198.51.100.20, private: "fd00::2" }', 'config/bad-private-address', 4],
  ])('is refused with %s', (_, from, to, code, line) => {
    const { diagnostics } = readConfig(file.replace(from, to), 'relais.yaml');
    expect(diagnostics.map((each) => [each.code, each.place?.line])).toContainEqual([code, line]);
  });

  it('has no use for public in one network', () => {
    const text = file.replace(two, '{ address: 198.51.100.20, public: 192.0.2.7 }');
    const { diagnostics } = readConfig(text.replace('{ name: At.example.org }', '192.0.2.9/24'), 'relais.yaml');
    expect(diagnostics.map(({ code }) => code)).toContain('config/field-without-door');
  });

  it.each(['nodes', '{ name: at.example.org }'])('has pages requested at the nodes with address: %s', (address) => {
    const { services } = configOf(file.replace('{ name: At.example.org }', address));
    expect(services.flatMap(pagesOf).map(({ doors }) => doors)).toEqual([['203.0.113.10', '198.51.100.20']]);
  });
});

it('names the records to enter, and keeps names below the delegated one in the nodes’ zones', () => {
  expect(printRecords(dnsRecordsOf(delegation))).toEqual([
    'at-web1.example.org.   A      203.0.113.10',
    'at-web-2.example.org.  A      198.51.100.20',
    'at.example.org.        NS     at-web1.example.org.',
    'at.example.org.        NS     at-web-2.example.org.',
    'www.example.org.       CNAME  at.example.org.',
    'example.org.           A      203.0.113.10',
    'example.org.           A      198.51.100.20',
  ]);
  expect(config.nodes.map((node) => zoneText(delegation, node, 10).match(/^.* A .*$/gm))).toEqual(
    ['203.0.113.10', '198.51.100.20'].map((ip) => [`at.example.org. 10 A ${ip}`, `a.at.example.org. 10 A ${ip}`]),
  );
});

describe('the check of the records', () => {
  const all = dnsRecordsOf(delegation);
  const parent: readonly DnsRecord[] = [
    { name: 'example.org', type: 'NS', value: 'ns.host.test' },
    { name: 'ns.host.test', type: 'A', value: '192.0.2.53' },
  ];
  const dnsWith =
    (records: readonly DnsRecord[], silent = ''): AskDns =>
    async (questions) =>
      questions.map(({ name, type }): DnsAnswer => {
        const found = [...parent, ...records].filter(
          (each) => each.name === name && [type, 'CNAME'].includes(each.type),
        );
        return name === silent ? { kind: 'silent' } : { kind: 'records', records: found };
      });
  const judge = (ask: AskDns) => judgeRecords(delegation, config.place, ask);

  it('is content with all of them, and with an ALIAS for the bare domain', async () => {
    expect(await judge(dnsWith(all))).toEqual([]);
    expect(await judge(dnsWith(all.slice(0, -1)))).toEqual([]);
  });

  it.each(all.slice(0, 5))('misses $name $type $value', async (record) => {
    const [found, ...more] = await judge(dnsWith(all.filter((each) => each !== record)));
    expect([found?.code, more]).toEqual(['check/dns-records', []]);
    expect(found?.remedy).toMatch(new RegExp(`${record.name}. +${record.type} +${record.value}`));
  });

  it('names the old server’s record, which has to go', async () => {
    const old: DnsRecord = { name: 'www.example.org', type: 'A', value: '203.0.113.10' };
    const [found] = await judge(dnsWith([...all.filter(({ name }) => name !== old.name), old]));
    expect(found?.remedy).toMatch(/CNAME +at.example.org.\nDelete:\n +www.example.org. +A +203.0.113.10$/);
  });

  it.each(['example.org', 'at.example.org'])('does not take silence about %s for a missing record', async (name) => {
    expect((await judge(dnsWith(all, name))).map(({ code }) => code)).toEqual(['check/dns-not-tested']);
  });

  const adviceFor = async (site: string, ...records: readonly DnsRecord[]): Promise<string> => {
    const found = await judgeRecords(
      { ...delegation, sites: [...delegation.sites, site] },
      config.place,
      dnsWith([...all, ...records]),
    );
    return found.map(({ code, remedy }) => `${code} ${remedy}`).join('\n');
  };

  it.each(['NS', 'MX'] as const)('asks for no CNAME next to an %s record', async (type) => {
    const name = 'shop.region.test';
    const other = { name, type, value: 'server.host.test' };
    expect(await adviceFor(name)).toMatch(/shop.region.test. +CNAME/);
    expect(await adviceFor(name, other)).toMatch(/shop.region.test. +A +198.51.100.20/);
    expect(await adviceFor(name, other, { name, type: 'A', value: '203.0.113.10' })).toBe('');
  });

  it('leaves the address of a mail server alone, and warns if it is a CNAME', async () => {
    const name = 'post.example.org';
    const mx: DnsRecord = { name: 'example.org', type: 'MX', value: name };
    expect(await adviceFor(name, mx, { name, type: 'A', value: '203.0.113.10' })).toBe('');
    expect(await adviceFor(name, mx, { name, type: 'CNAME', value: 'at.example.org' })).toMatch(/^check.dns-mail .*$/);
    expect(await adviceFor('mail.example.org')).toMatch(/mail.example.org. +CNAME/);
  });

  it('prints no CNAME for likely domains and mail servers before it has asked', () => {
    const advice = adviseRecords({ ...delegation, sites: ['shop.co.uk', 'www.shop.co.uk', 'mail.example.org'] });
    expect(advice.match(/\S+(?=\. +CNAME)/g)).toEqual(['www.shop.co.uk']);
    expect(advice).toContain('mail.example.org keeps its address');
  });

  it('takes a refusal for an open port, and silence for a closed one', async () => {
    const ask: AskDns = async (questions) =>
      questions.map(({ server, protocol }) => ({
        kind: server === '203.0.113.10' && protocol === 'tcp' ? 'silent' : 'refused',
      }));
    const found = await judgePorts(delegation, ['web1', 'Web_2'], config.place, ask);
    expect(found.map(({ message }) => message)).toEqual([expect.stringContaining('web1 (203.0.113.10) by TCP,')]);
    expect(await judgePorts(delegation, ['Web_2'], config.place, ask)).toEqual([]);
  });

  it('says that a port was not tested if the arbiter has no route to it', async () => {
    const ask: AskDns = async (questions) =>
      questions.map(({ server }) => ({ kind: server === '203.0.113.10' ? 'no-route' : 'refused' }));
    const found = await judgePorts(delegation, ['web1', 'Web_2'], config.place, ask);
    expect(found.map(({ code, host }) => [code, host])).toEqual([['check/dns-not-tested', 'web1']]);
  });
});

it.each([
  [0.4, 'balanced', []],
  [50, 'balanced', ['check/commit-time']],
  [51, 'balanced', ['check/too-far-for-failover']],
  [100, 'patient', ['check/commit-time']],
  [101, 'patient', ['check/too-far']],
  [undefined, 'balanced', ['check/distance-unknown']],
])('judges %s ms to the arbiter with failover: %s', (ms, profile, codes) => {
  const trips = [
    { from: 'web1', to: 'web2', ms: 0.3 },
    { from: 'web1', to: 'the arbiter', ms },
  ];
  expect(judgeDistances(configOf(`failover: ${profile}\n${file}`), trips).map(({ code }) => code)).toEqual(codes);
});

it('counts the end of the name servers as a stop of the service', () => {
  const seen = (...ids: readonly string[]) =>
    new Map([['web1', { elements: new Map(ids.map((id) => [id, {}])) }]]) as unknown as Observed;
  const observed = seen('file /etc/relais/name/own.zone');
  const withoutName = configOf(file.replace('{ name: At.example.org }', 'nodes'));
  expect(endOfNameServers({ config: withoutName, observed })).toMatchObject([
    { node: 'web1', serviceImpact: { of: { service: 'web' }, effect: 'stops' } },
  ]);
  expect(endOfNameServers({ config: withoutName, observed: seen() })).toEqual([]);
  expect(endOfNameServers({ config, observed })).toEqual([]);
});
