/** Two machines from different images: what counts as the machine's, and what as the admin's. */
import { mkdirSync, readFileSync, utimesSync } from 'node:fs';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { debian, type Machine, machinesForTests, packageOf } from '../../../test/support/machine-folders.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { compareNodes } from '../../subjects/setup/findings.ts';

const machine = machinesForTests();

const unit = '[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n';

const image = (name: string, more = '') => ({
  ...debian(
    [packageOf(`${name}d`), packageOf(`${name}-cli`, `Depends: ${name}d (>= 1)\n`), packageOf(`${name}zip`), more].join(
      '',
    ),
  ),
  [`/var/lib/dpkg/info/${name}d.list`]: `/lib/systemd/system/${name}d.service\n/etc/${name}\n`,
  [`/var/lib/dpkg/info/${name}-cli.list`]: '',
  [`/var/lib/dpkg/info/${name}zip.list`]: `/usr/bin/${name}zip\n`,
  [`/lib/systemd/system/${name}d.service`]: unit,
  [`/etc/systemd/system/multi-user.target.wants/${name}d.service`]: `→ /lib/systemd/system/${name}d.service`,
  ...Object.fromEntries(
    ['/etc/rc.local', `/etc/cron.d/${name}`, `/opt/${name}/run`, `/usr/local/bin/${name}`].map((file) => [file, name]),
  ),
});

const machines = {
  south: machine(image('south')),
  fresh: machine(image('north')),
  worked: machine(image('north')),
  edited: machine(image('north')),
  cloned: machine({ ...image('north'), '/var/www/shop/index.php': 'shop' }),
  paris: machine({
    ...image('north', packageOf('php-common')),
    '/var/lib/dpkg/info/php-common.list': '',
    '/etc/localtime': '→ /usr/share/zoneinfo/Europe/Paris',
  }),
};

// The first boot counts in whole seconds, and the kernel's clock for files lags a little.
beforeAll(async () => {
  const born = Math.floor(Date.now() / 1000) + 1;
  await vi.waitUntil(() => Date.now() > born * 1000 + 20, { timeout: 5000 });
  for (const { write, root } of Object.values(machines)) {
    write({ '/etc/machine-id': 'abc\n' });
    utimesSync(`${root}/etc/machine-id`, born, born);
  }
});

const found = (serving: Machine, spare: Machine, site = 'conf: ./shop.conf'): readonly string[] => {
  const text = `cluster: shop\nnodes: { one: 192.0.2.1, two: 192.0.2.2 }\nfencing: none
services: { web: { address: 192.0.2.10/24, apache: { sites: { shop.test: { ${site} } } } } }\n`;
  return compareNodes(
    readConfig(text, 'relais.yaml').config as ClusterConfig,
    { node: 'one', setup: serving.look() },
    { node: 'two', setup: spare.look() },
  ).map(({ severity, message }) => `${severity}${message.replace(/^[^:]*/, '')}`);
};

describe('two images', () => {
  const { south, fresh, worked, edited, cloned, paris } = machines;

  it('are no difference, and only their harmless packages are for another machine', () => {
    expect(found(fresh, south)).toEqual([]);
    expect(fresh.look().origin).toEqual({
      machine: ['/etc/cron.d/north', '/etc/rc.local', '/opt/north', '/usr/local/bin/north', 'north-cli', 'northd'],
      ...{ image: ['northzip'], preinstalled: [], bound: [] },
    });
    mkdirSync(`${fresh.root}/var/lib/relais`);
    fresh.run('refresh');
    expect(readFileSync(`${fresh.root}/var/lib/relais/origin`, 'utf8')).toContain('machine\tnorthd\n');
  });

  it('differ in what the admin calls, names or sets up', () => {
    worked.write({ '/etc/cron.d/bills': '0 4 * * * root /opt/north/run | northzip\n', '/etc/north/shop': 'on' });
    expect(found(worked, south)).toEqual([
      'warning: /opt/north, the package northd, the package northzip, /etc/cron.d/bills, /etc/north/shop.',
    ]);
  });

  it('differ in a file of the image that the admin changes on the spare, whatever its date is', () => {
    edited.look();
    edited.write({ '/etc/rc.local': 'start-shop', '/usr/local/bin/bills': 'new' });
    utimesSync(`${edited.root}/etc/rc.local`, 1, 1);
    expect(found(south, edited)).toEqual(['warning: /usr/local/bin.', 'warning: /etc/rc.local.']);
  });

  it('do not differ in a program of one image that the other node has got as a copy', () => {
    expect(found(machine({ '/usr/local/bin/south': 'south' }), south)).toEqual([]);
  });

  it('are compared in full if one is the clone of a server', () => {
    expect(cloned.look().origin).toMatchObject({ machine: [], image: [] });
  });

  it('give a note for their time zones, and nothing for a PHP that no site runs', () => {
    expect(found(paris, south, 'root: ./site')).toEqual(['note: /etc/localtime.']);
    expect(found(paris, south)).toEqual(['warning: the package php-common, /etc/localtime.']);
  });
});

describe('a machine of any age', () => {
  it('keeps what sets up its network and disks, or switches a unit off', () => {
    const own = machine({
      ...debian(packageOf('wires') + packageOf('clock', 'Provides: time-daemon\n')),
      '/var/lib/dpkg/info/wires.list': '/lib/systemd/system/wires.service\n',
      '/lib/systemd/system/wires.service': '[Unit]\nBefore=network.target\n',
      '/etc/rc.local': 'ip route add default via 192.0.2.254\n',
      '/etc/systemd/system/disk.mount': '[Mount]\nWhat=/dev/sdb\n',
      '/etc/systemd/system/nas.mount': '[Mount]\nWhat=nas:/shop\n',
      '/etc/systemd/system/certbot.timer': '→ /dev/null',
    });
    expect(found(own, machine({}))).toEqual(['warning: /etc/systemd/system/nas.mount.']);
  });

  it('may bind to its own address, and is compared by the rest of that file', () => {
    const bound = (ip: string, more = '') =>
      machine({
        '/addresses': `2: eth0    inet ${ip}/24\n2: eth0    inet 192.0.2.10/24\n`,
        '/etc/mysql/own.cnf': `bind-address = ${ip}\n${more}`,
        '/etc/shop/env': 'ALLOWED=192.0.2.1\nLISTEN=192.0.2.10\n# listen 192.0.2.1\n',
      });
    const one = bound('192.0.2.1');
    expect(one.look().origin?.bound).toEqual(['/etc/mysql/own.cnf']);
    expect(found(one, bound('192.0.2.2'))).toEqual([]);
    expect(found(one, bound('192.0.2.2', 'sql_mode =\n'))).toEqual(['warning: /etc/mysql/own.cnf.']);
  });
});
