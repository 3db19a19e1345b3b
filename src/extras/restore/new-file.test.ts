import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { arbiterStore, readStore, type Store } from '../../subjects/offsite/store-address.ts';
import { type NewFileOptions, newFile } from './new-file.ts';
import { whyNotApart } from './rehearsal.ts';

const machine = (name: string, ips: readonly string[], ssh = {}): NewFileOptions['machines'][number] => ({
  ...{ name, ssh: { host: ips[0] ?? '', ...ssh } },
  links: ips.map((ip, at) => ({
    ...{ name: `eth${at}`, mac: '', enabled: true, carrier: true, loopback: false },
    addresses: [{ ip, prefix: 24, family: 4, scope: 'global' }],
  })),
});

const same: NewFileOptions = {
  machines: [machine('one', ['192.0.2.11']), machine('two', ['192.0.2.12'])],
  ...{ sender: 'two', store: arbiterStore('192.0.2.13', 'shop'), addresses: new Map(), findHere: () => undefined },
};

const others = [machine('new1', ['192.0.2.21']), machine('new2', ['192.0.2.22'])];

const shop = `# The shop.
cluster: shop
nodes:
  one: 192.0.2.11 # in the cellar
  two: 192.0.2.12
arbiter: 192.0.2.13
fencing: none
backups: arbiter
services:
  web:
    address: 192.0.2.20/24 # visitors
    prefer: two
    sync: [/srv/a,/srv/b]   # pictures
    apache:
      sites:
        shop.test: { root: ./site, php: yes }
`;

/** Every result has to be a valid file. */
const rewritten = (text: string, options: Partial<NewFileOptions> = {}) => {
  const made = newFile(text, { ...same, ...options });
  const { config, diagnostics } = readConfig(made.text, '/admin/shop/relais.yaml');
  expect(diagnostics.filter(isFault), made.text).toEqual([]);
  return { ...made, config };
};

describe('the file for new machines', () => {
  it('also rewrites the fields that come by <<', () => {
    const sites = '&a { root: /srv/site }\n        b.test: { <<: *a }';
    expect(rewritten(shop.replace('{ root: ./site, php: yes }', sites)).text).not.toContain('/srv/site');
  });

  it('stays as it is for the same names and addresses, in any order', () => {
    const made = rewritten(shop, { machines: same.machines.toReversed() });
    expect(made).toMatchObject({ text: shop, notes: [], moved: {} });
  });

  it('gets other names, addresses and logins, and keeps its comments', () => {
    const { text, moved, oldNodes } = rewritten(shop, {
      machines: [machine('new1', ['198.51.100.1'], { user: 'root' }), machine('new2', ['198.51.100.2'])],
      ...{ addresses: new Map([['', ['198.51.100.20/24']]]), arbiter: '198.51.100.3' },
    });
    expect(text).toContain(`  new1: { address: 198.51.100.1, ssh: { user: root } } # in the cellar
  new2: 198.51.100.2
arbiter: 198.51.100.3`);
    expect(text).toContain('address: 198.51.100.20/24 # visitors\n    prefer: new2\n');
    expect(moved).toEqual({ '192.0.2.11': '198.51.100.1', '192.0.2.12': '198.51.100.2' });
    expect(oldNodes.map(({ addresses }) => addresses)).toEqual([['192.0.2.11'], ['192.0.2.12']]);
  });

  it('takes the address in the network of the old node, and keeps links only where all machines have them', () => {
    const linked = shop
      .replace(/one: .*/, 'one: { address: 192.0.2.11, links: [192.0.2.11, 10.0.0.1], ssh: { host: old, port: 2222 } }')
      .replace(/two: 1.*/, 'two: { address: 192.0.2.12, links: [192.0.2.12, 10.0.0.2] }');
    const first = machine('new1', ['10.0.0.5', '192.0.2.21']);
    const both = rewritten(linked, { machines: [first, machine('new2', ['192.0.2.22', '10.0.0.6'])] });
    expect(both.config?.nodes[0]).toMatchObject({ address: '192.0.2.21', links: ['192.0.2.21', '10.0.0.5'] });
    expect(both.config?.nodes[0]?.ssh).toEqual({ host: '10.0.0.5' });
    expect(both.oldNodes[0]).toEqual({ name: 'one', addresses: ['192.0.2.11', '10.0.0.1'], sshPort: 2222 });
    const one = rewritten(linked, { machines: [first, machine('new2', ['192.0.2.22'])] });
    expect(one.config?.nodes.map(({ links }) => links)).toEqual([['192.0.2.21'], ['192.0.2.22']]);
    expect(one.notes).toEqual([expect.stringContaining('one link')]);
  });

  it('names the store that the backup came from', () => {
    const store = readStore('sftp://backup@192.0.2.50/shop') as Store;
    expect(rewritten(shop, { store }).text).toContain('backups: sftp://backup@192.0.2.50/shop\n');
  });

  it('has no path outside of its folder', () => {
    const outside = shop
      .replace('backups: arbiter', 'backups: { to: arbiter, password: { file: /root/.ssh/authorized_keys } }')
      .replace('prefer: two', 'tls: { cert: ~/a/site.pem, key: ./x/../../b/site.pem }')
      .replace('root: ./site', 'root: { one: ./first, two: .. }');
    const { config, notes } = rewritten(outside, { machines: others });
    const { tls, server } = config?.services[0] ?? {};
    expect([tls?.cert, tls?.key, ...(server?.sites[0]?.roots.values() ?? [])]).toEqual(
      ['restored/site.pem', 'restored-3/site.pem', 'restored/folder', 'restored/folder'].map(
        (to) => `/admin/shop/${to}`,
      ),
    );
    expect(config?.backups?.password).toMatchObject({ path: '/admin/shop/restored/authorized_keys' });
    expect(notes).toEqual([expect.stringContaining('the pages that two had for shop.test')]);
  });

  it('changes a value that an alias shares in one place only', () => {
    const aliased = shop
      .replace(/one: .*/, 'one: { address: 192.0.2.11, ssh: &login { user: admin } }')
      .replace('arbiter: 192.0.2.13', 'arbiter: { address: 192.0.2.13, ssh: *login }');
    const { config } = rewritten(aliased, { machines: others });
    expect([config?.nodes[0]?.ssh.user, config?.arbiter?.ssh?.user]).toEqual([undefined, 'admin']);
  });
});

describe('fence devices of the old machines', () => {
  const ofPacemaker = `resources:
  ipmi: { agent: "stonith:fence_ipmilan", params: { ip: 192.0.2.31, pcmk_host_list: one } }
  dummy: { agent: "ocf:heartbeat:Dummy" }
fencing_topology:
  one: [ipmi]
properties: { stonith-enabled: true }
`;

  it('are removed from the resources', () => {
    const { config, text, notes } = rewritten(shop.replace('fencing: none\n', ofPacemaker), { machines: others });
    expect(config?.fencing.kind).toBe('none');
    expect(text).not.toMatch(/ipmi|192\.0\.2\.31/);
    expect(text).toContain('dummy');
    expect(notes).toEqual([expect.stringContaining('Fencing is off')]);
  });

  const machines = new URL('../../../test/machines/', import.meta.url);
  it.each(readdirSync(machines).filter((name) => name.endsWith('.yaml')))('are not in the new %s', (name) => {
    const text = readFileSync(new URL(name, machines), 'utf8');
    const old = readConfig(text, name).config;
    const { config } = rewritten(text, {
      machines: (old?.nodes ?? []).map(({ links }, at) => machine(`new${at}`, links)),
      ...{ sender: old?.nodes[0]?.name ?? '', store: readStore('sftp://backup@203.0.113.50/shop') as Store },
    });
    expect(config?.fencing).toMatchObject({
      kind: old?.fencing.kind === 'watchdog' ? 'watchdog' : 'none',
      devices: [],
    });
    expect(config?.services.length).toBe(old?.services.length);
  });
});

it('names a store on the arbiter that has another name than the cluster', () => {
  const { text, config } = rewritten(shop, { store: arbiterStore('192.0.2.13', 'shop-2') });
  expect([text.match(/backups: .*/)?.[0], config?.backups?.store.name]).toEqual([
    'backups: arbiter/shop-2',
    'arbiter://192.0.2.13/shop-2',
  ]);
});

describe('the file of a rehearsal', () => {
  const real = `${shop}    tls: { issuer: auto, email: admin@shop.test, redirect: no }
    jobs: { invoices: { at: "07:00", run: php invoices.php } }
    workers: { queue: { run: php queue.php } }
notify: [{ mail: admin@shop.test }]
resources:
  other: { agent: ocf:heartbeat:IPaddr2, params: { ip: 192.0.2.25 } }
`;
  const options = { rehearse: true, machines: others };

  it('has nothing that reaches the real site, its store or its people', () => {
    const made = rewritten(real, { ...options, addresses: new Map([['', ['192.0.2.30/24']]]) });
    expect(made.text).not.toMatch(/192\.0\.2\.(11|12|13|20|25)|backups: (?!none)|admin@|invoices|queue|auto/);
    expect(made.text).toContain('tls: { issuer: own, redirect: no }');
    expect(made.notes[0]).toContain('leaves out: arbiter, backups, notify, resources, jobs, workers.');
    expect(made.config && whyNotApart(made.config, made)).toEqual([]);
  });

  it.each([
    ['192.0.2.20', '192.0.2.33', /--address/],
    ['192.0.2.11', '192.0.2.33', /--address/],
    ['192.0.2.30', '192.0.2.13', /--arbiter/],
  ])('is refused with the address %s and the arbiter %s', (address, arbiter, remedy) => {
    const made = rewritten(real, { ...options, arbiter, addresses: new Map([['', [`${address}/24`]]]) });
    expect(made.config && whyNotApart(made.config, made)).toMatchObject([{ remedy: expect.stringMatching(remedy) }]);
  });
});
