import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '../../../test/fuzz/runs.ts';
import { parseSubnet, type Subnet } from '../../net/ip.ts';
import type { TakenSubnet } from './choose-subnets.ts';
import type { LabPlan } from './lab.ts';
import { layOut, layOutServices, planFromOutline } from './lay-out.ts';

const plan = (rest: Partial<LabPlan>): LabPlan => ({
  name: 'try',
  debian: '13',
  hosts: [{ name: 'one' }, { name: 'two' }],
  ...rest,
});

const taken = (text: string, by = 'a route of eth0'): TakenSubnet => ({ subnet: parseSubnet(text) as Subnet, by });

const faultOf = (rest: Partial<LabPlan>, busy: readonly TakenSubnet[] = []): unknown => {
  try {
    return layOut(plan(rest), busy);
  } catch (error) {
    return (error as { readonly diagnostic: { readonly code: string } }).diagnostic.code;
  }
};

describe('laying out a lab', () => {
  it('finds a free network and addresses for all that have none', () => {
    const { networks, hosts, client, services } = layOut(plan({ services: [{ name: 'web' }] }), [
      taken('10.213.0.0/24'),
    ]);
    expect(networks).toMatchObject([{ subnet: '10.213.1.0/24', gateway: '10.213.1.1' }]);
    expect(hosts.map((host) => host.address)).toEqual(['10.213.1.11', '10.213.1.12']);
    expect(client.address).toBe('10.213.1.254');
    expect(services).toEqual([{ name: 'web', address: '10.213.1.100/24' }]);
    expect(hosts[0]?.links).toMatchObject([{ interface: 'eth0', addresses: ['10.213.1.11/24'] }]);
  });

  it("takes the network from the file's addresses and keeps clear of all of them", () => {
    const hosts = [
      { name: 'lan-master', addresses: ['192.168.78.1'] },
      { name: 'lan-slave', addresses: ['192.168.78.254'] },
    ];
    const laid = layOut(plan({ hosts, services: [{ name: 'web', address: '192.168.78.2/24' }, { name: 'db' }] }), []);
    expect(laid.networks).toMatchObject([{ subnet: '192.168.78.0/24', gateway: '192.168.78.253' }]);
    expect(laid.client.address).toBe('192.168.78.252');
    expect(laid.services.map((one) => one.address)).toEqual(['192.168.78.2/24', '192.168.78.100/24']);
  });

  it("takes a service's prefix for the size of the network", () => {
    const hosts = [
      { name: 'one', addresses: ['10.20.1.5'] },
      { name: 'two', addresses: ['10.20.9.5'] },
    ];
    const laid = layOut(plan({ hosts, services: [{ name: 'web', address: '10.20.3.3/16' }] }), []);
    expect(laid.networks.map((network) => network.subnet)).toEqual(['10.20.0.0/16']);
    expect(laid.hosts[1]?.links[0]?.addresses).toEqual(['10.20.9.5/16']);
  });

  it('gives each further Corosync link a network and an interface of its own', () => {
    const hosts = [
      { name: 'one', addresses: ['192.168.78.133', '10.0.0.1'] },
      { name: 'two', addresses: ['192.168.78.134', '10.0.0.2'] },
    ];
    const laid = layOut(plan({ hosts }), []);
    expect(laid.networks.map((network) => network.subnet)).toEqual(['192.168.78.0/24', '10.0.0.0/24']);
    expect(laid.hosts[1]?.links).toMatchObject([
      { interface: 'eth0', addresses: ['192.168.78.134/24'], bridge: laid.networks[0]?.bridge },
      { interface: 'eth1', addresses: ['10.0.0.2/24'], bridge: laid.networks[1]?.bridge },
    ]);
  });

  it('says which network is taken and by what', () => {
    const hosts = [{ name: 'one', addresses: ['192.168.78.133'] }];
    expect(() => layOut(plan({ hosts }), [taken('192.168.0.0/16', 'a route of tun0')])).toThrow(
      'needs 192.168.78.0/24, but this machine already uses 192.168.0.0/16: a route of tun0',
    );
  });

  it('takes no network wider than /16 from this machine', () => {
    const hosts = [{ name: 'one', addresses: ['10.20.1.5'] }];
    expect(faultOf({ hosts, services: [{ name: 'web', address: '10.20.3.3/15' }] })).toBe('lab/network-too-wide');
    expect(faultOf({ hosts, services: [{ name: 'web', address: '10.20.3.3/0' }] })).toBe('lab/network-too-wide');
  });

  it('refuses names and addresses that can not be', () => {
    expect(faultOf({ name: 'a b' })).toBe('lab/bad-name');
    expect(faultOf({ hosts: [{ name: 'one' }, { name: 'one' }] })).toBe('lab/bad-name');
    expect(faultOf({ hosts: [{ name: 'client' }] })).toBe('lab/bad-name');
    expect(faultOf({ hosts: [{ name: '-x' }] })).toBe('lab/bad-name');
    expect(faultOf({ hosts: [{ name: 'one', addresses: ['fd00::1'] }] })).toBe('lab/bad-address');
    expect(faultOf({ services: [{ name: 'web', address: '10.0.0.1/30' }] })).toBe('lab/network-full');
    expect(faultOf({}, [taken('10.213.0.0/16')])).toBe('lab/subnet-taken');
  });

  it('never gives an address twice', async () => {
    const last = fc.integer({ min: 1, max: 254 });
    await fc.assert(
      fc.property(
        fc.uniqueArray(last, { minLength: 1, maxLength: 20 }),
        fc.integer({ min: 0, max: 10 }),
        (written, more) => {
          const hosts = written.map((number, index) => ({ name: `w${index}`, addresses: [`10.5.5.${number}`] }));
          const free = Array.from({ length: more }, (_, index) => ({ name: `f${index}` }));
          const laid = layOut(plan({ hosts: [...hosts, ...free], services: [{ name: 'a' }, { name: 'b' }] }), []);
          const all = [
            ...[...laid.hosts, laid.client].map((host) => host.address),
            ...laid.networks.map((network) => network.gateway),
            ...laid.services.map((service) => service.address.split('/')[0]),
          ];
          expect(new Set(all).size).toBe(all.length);
        },
      ),
      { numRuns: runs(100) },
    );
  });

  it('gives an address to a service that the file has gained, and keeps those of the others', () => {
    const first = layOut(plan({ services: [{ name: 'web' }] }), []);
    const again = layOutServices(plan({ services: [{ name: 'db' }, { name: 'web' }] }), first);
    expect(again).toEqual([
      { name: 'db', address: '10.213.0.101/24' },
      { name: 'web', address: '10.213.0.100/24' },
    ]);
  });
});

describe('the lab that a file asks for', () => {
  it('has its nodes, links and services, and the name of the cluster', () => {
    const outline = {
      cluster: 'cluster-ha',
      nodes: [{ name: 'one', address: '10.0.0.1', links: ['10.0.0.1', '10.1.0.1'] }, { name: 'two' }],
      services: [{ name: 'web', address: '10.0.0.9/24' }, { name: 'db' }],
    };
    expect(planFromOutline(outline, { debian: '12', file: '/x/relais.yaml' })).toEqual({
      name: 'cluster-ha',
      debian: '12',
      file: '/x/relais.yaml',
      hosts: [{ name: 'one', addresses: ['10.0.0.1', '10.1.0.1'] }, { name: 'two' }],
      services: [{ name: 'web', address: '10.0.0.9/24' }, { name: 'db' }],
    });
    expect(planFromOutline(outline, { name: 'mine', debian: '13', file: '/x' }).name).toBe('mine');
  });

  it('has the providers that the lab can answer for, and refuses others', () => {
    const planned = (kind: string): LabPlan => {
      const outline = { cluster: 'c', nodes: [], services: [], providers: [{ kind, addresses: ['10.213.0.1'] }] };
      return planFromOutline(outline, { debian: '13', file: '/x' });
    };
    const { providers } = planned('hetzner');
    expect(providers).toEqual([{ kind: 'hetzner', addresses: ['10.213.0.1'] }]);
    // The gateway would otherwise have the first address of the network.
    expect(layOut(plan({ providers }), []).networks[0]?.gateway).toBe('10.213.0.254');
    expect(() => planned('nobody')).toThrow('nobody');
  });
});
