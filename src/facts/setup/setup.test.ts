/** The program `setup` on two folders that stand for machines, and what one of them lacks. */
import { chmodSync, utimesSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { debian, type Machine, machinesForTests, md5, packageOf } from '../../../test/support/machine-folders.ts';
import { hasPython } from '../../../test/support/python.ts';
import { lackedBy, readSetup } from './setup.ts';

const machine = machinesForTests();

const lacks = (target: Machine, source: Machine, mayDiffer: readonly string[] = []): readonly string[] =>
  lackedBy(target.look(), source.look(), mayDiffer).map(({ name, differs }) => `${name}${differs ? ' differs' : ''}`);

describe.skipIf(!hasPython)('a spare', () => {
  it('lacks the pages, packages, settings, jobs, time zone and firewall that people gave the other node', () => {
    const serving = machine({
      ...debian(
        ['pwgen', 'php8.4-gd', 'libgd3', 'needed', 'linux-image-amd64'].map((each) => packageOf(each)).join(''),
      ),
      '/var/lib/apt/extended_states': ['php8.4-gd', 'needed']
        .map((name) => `Package: ${name}\nArchitecture: amd64\nAuto-Installed: 1\n\n`)
        .join(''),
      '/etc/php/php.ini': 'changed',
      '/etc/town/db.php': 'new password',
      '/etc/localtime': '→ /usr/share/zoneinfo/Europe/Paris',
      '/etc/ufw/ufw.conf': 'ENABLED=yes\n',
      '/etc/apache2/sites-enabled/shop.conf': 'DocumentRoot /home/anna/shop/public\n',
      '/var/spool/cron/crontabs/root': '7 4 * * * true\n',
      '/var/www/town/index.php': 'new',
      '/home/anna/shop/public/index.php': 'shop',
      '/home/anna/letters/one': 'private',
    });
    const spare = machine({ '/etc/town/db.php': 'old password', '/var/www/town/index.php': 'old' });
    expect(lacks(spare, serving)).toEqual([
      ...['/var/www/town differs', '/home/anna/shop', 'php8.4-gd', 'pwgen', '/etc/apache2/sites-enabled/shop.conf'],
      ...['/etc/localtime', '/etc/php/php.ini', '/etc/town/db.php differs', '/var/spool/cron/crontabs/root', 'ufw'],
    ]);
    expect(lacks(spare, serving, ['/var/www', '/home', 'p*', '/etc/*', '/var/spool/cron', 'firewall'])).toEqual([]);
  });

  it('lacks what a package has generated from other answers, but not what ucf has copied from another version', () => {
    const withUcf = (shipped: string, generated: string) => ({
      ...{ '/etc/php/fpm.ini': shipped, '/etc/wiki/apache.conf': generated },
      '/var/lib/dpkg/info/php.md5sums': `${md5(shipped)}  usr/lib/php/php.ini-production\n`,
      '/var/lib/ucf/hashfile': `${md5(shipped)}  /etc/php/fpm.ini\n${md5(generated)}  /etc/wiki/apache.conf\n`,
    });
    const serving = machine(withUcf('8.4.1', 'Allow from all'));
    expect(lacks(machine(withUcf('8.4.2', 'Allow from localhost')), serving)).toEqual([
      '/etc/wiki/apache.conf differs',
    ]);
    const copied = machine({ ...withUcf('8.4.2', 'Allow from localhost'), '/etc/wiki/apache.conf': 'Allow from all' });
    expect([lacks(copied, serving), lacks(serving, copied)]).toEqual([[], []]);
  });

  it('lacks nothing that each machine has for itself, or that something else copies', () => {
    const own = (name: string) => ({
      ...Object.fromEntries(
        [
          ...['/etc/hostname', '/etc/ssh/sshd_config', '/etc/wireguard/wg0.conf', '/etc/default/made', '/etc/munin/a'],
          ...['/srv/uploads/a', '/srv/relais/a', '/srv/disk/mysql/ibdata1', '/var/www/town/data/.stfolder'],
          ...['/var/www/town/error.log', '/var/www/town/cache/a', '/var/www/town/.git/index', '/opt/packaged/a'],
        ].map((file) => [file, name]),
      ),
      ...debian('', `version ${name}`),
      [`/usr/local/lib/relais/python/${name}/relais/__init__.py`]: '',
      '/usr/local/lib/relais/python/current': `→ ${name}`,
      '/var/www/town/index.php': 'the same',
      '/var/lib/dpkg/info/packaged.list': '/opt/packaged/a\n',
      '/var/lib/relais/applied.json': JSON.stringify({ made: { one: { path: '/etc/default/made' } } }),
      '/etc/systemd/system/route.service': `[Service]\nExecStart=/sbin/ip route add default via ${name}\n`,
      '/var/spool/cron/crontabs/root': `# installed on ${name}\n7 4 * * * true\n`,
      '/etc/localtime': `→ /usr/share/zoneinfo/${name === 'one' ? 'Etc/' : ''}UTC`,
    });
    const [one, two] = ['one', 'two'].map((name) => machine(own(name), ['/etc/munin', '/var/www/*/cache'])) as [
      Machine,
      Machine,
    ];
    utimesSync(`${two.root}/var/www/town/index.php`, 1, 1);
    expect([lacks(one, two), lacks(two, one)]).toEqual([[], []]);
    chmodSync(`${two.root}/var/www/town/index.php`, 0o600);
    expect(lacks(one, two)).toEqual(['/var/www/town differs']);
  });

  it('lacks the admin’s files with "relais" in their names, and none of relais', () => {
    const own = ['/etc/cron.d/relais-colis', '/etc/nginx/conf.d/points-relais.conf', '/etc/town/relais.php'];
    const others = [
      ...['/var/www/relais-du-lac/relais.php', '/usr/local/lib/relais/a', '/etc/nginx/relais/web.pem'],
      ...['/etc/php/8.4/fpm/pool.d/zz-relais.conf', '/etc/mysql/conf.d/relais-sizes.cnf', '/etc/a.before-relais'],
      ...['/etc/systemd/system/relais-programs.service', '/etc/systemd/system/a.service.d/relais-beside.conf'],
    ];
    const serving = machine(Object.fromEntries([...own, ...others].map((file) => [file, 'text'])));
    expect(lacks(machine({}), serving)).toEqual(['/var/www/relais-du-lac', ...own]);
  });

  it('lacks the relay of Postfix and its compiled table, but not its name', () => {
    const mail = (name: string) => ({
      '/etc/postfix/main.cf': `myhostname = ${name}\nrelayhost = [relay.test]\n`,
      ...{ '/etc/postfix/sasl_passwd': 'secret', '/etc/postfix/sasl_passwd.db': name },
    });
    const [serving, bare] = [machine(mail('one')), machine({ '/etc/postfix/sasl_passwd': 'secret' })];
    expect(lacks(machine(mail('two')), serving)).toEqual([]);
    expect(lacks(bare, serving)).toEqual(['/etc/postfix/main.cf', '/etc/postfix/sasl_passwd.db']);
  });

  it('has a file that is the package’s on one node and the admin’s on the other', () => {
    expect(lacks(machine(debian('', 'the same')), machine({ '/etc/php/php.ini': 'the same' }))).toEqual([]);
  });

  it('lacks a setting at once, and a page of a large folder after the next refresh', () => {
    const large = Object.fromEntries(Array.from({ length: 3001 }, (_, at) => [`/opt/large/${at}`, '']));
    const [serving, spare] = [machine(large), machine({ '/opt/large/1': '' })];
    expect(lacks(spare, serving)).toEqual([]);
    serving.write({ '/etc/town/name': 'new' });
    expect(lacks(spare, serving)).toEqual(['/etc/town/name']);
    serving.run('refresh');
    expect(lacks(spare, serving)).toEqual(['/opt/large differs', '/etc/town/name']);
    spare.write({ ...large, '/etc/town/name': 'new' });
    for (const text of ['', 'changed']) {
      serving.write({ '/opt/large/7': text });
      for (const each of [serving, spare]) each.run('refresh');
      expect(lacks(spare, serving)).toEqual(text ? ['/opt/large differs'] : []);
    }
  });
});

it.each(['', 'null', '[]', '{"installed":[1]}', '{"own":null}'])('reads %j as no answer', (text) => {
  expect(readSetup(text)).toBeUndefined();
});
