/** The part of story C about machines that differ, with a static site: twin, level, a new machine and a restore. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { labForTests, networksForTests } from '../../support/lab-for-tests.ts';
import { adminOf, patiently } from '../admin.ts';
import { addMailAndAcls, bootImages, expectSiteWithoutMachine } from './two-providers.ts';

const impossible = await realHostsImpossible();
const [network = ''] = impossible === undefined ? await networksForTests(1) : [];
const hosts = { web1: `${network}.11`, web2: `${network}.12`, arbiter: `${network}.13` };

const site = `set -e
mkdir /var/www/town /srv/invoices
echo 'the town' | tee /var/www/town/old.html /srv/invoices/1 >/var/www/town/index.html
printf '%s\\n' '<VirtualHost *:80>' 'ServerName town.test' 'DocumentRoot /var/www/town' '</VirtualHost>' >/etc/apache2/sites-available/town.conf
a2dissite -q 000-default
a2ensite -q town
systemctl --quiet enable --now apache2`;

const change = `set -e
apt-get -qq install pwgen >/dev/null
rm /var/www/town/old.html
echo new >/srv/invoices/3
echo "bind-address = $1" >/etc/town/cache.conf
setfacl -m u:nobody:rx /var/www/town
echo '[other.test]:587 other:secret' >>/etc/postfix/sasl_passwd
postmap hash:/etc/postfix/sasl_passwd`;

describe.skipIf(impossible !== undefined)('machines of two providers', () => {
  const { lab } = labForTests({
    name: 'providers',
    volumes: true,
    nodes: Object.entries(hosts).map(([name, address]) => ({ name, addresses: [address] })),
    hosts: 'mariadb-and-all',
  });
  const top = mkdtempSync(path.join(tmpdir(), 'relais-providers-'));
  let folder = top;
  afterAll(() => rmSync(top, { recursive: true }));
  const admin = adminOf(lab, () => folder);
  const { on, readAll, relais, status } = admin;
  const inLab = (...words: readonly string[]) => relais('lab', ...words, '--name', lab().name);
  const expectAllWell = async (): Promise<void> => {
    await expectSiteWithoutMachine(admin, ['web1', 'web2']);
    await vi.waitFor(async () => {
      const { verdict, findings } = await status();
      expect(verdict, findings.map(({ message }) => message).join('\n')).toBe('green');
      expect(findings.filter(({ code }) => code.includes('spare'))).toEqual([]);
    }, patiently(120_000));
  };

  it('are GREEN after relais twin, which names what it leaves', async () => {
    await bootImages(admin);
    await on('web1', site);
    await addMailAndAcls(admin, hosts);
    const words = ['--address', `${network}.100`, '--arbiter', hosts.arbiter, '--yes'];
    expect(await readAll('twin', hosts.web1, hosts.web2, ...words)).toMatch(/level\/of-machine.*north-helper/s);
    expect(await on('web2', 'ls /usr/local/bin')).not.toContain('north');
    const file = path.join(folder, 'relais.yaml');
    writeFileSync(
      file,
      `${readFileSync(file, 'utf8').replace(/^backups:.*/m, '')}\nbackups: { to: arbiter, also: [/var/www, /srv/invoices] }\n`,
    );
    await relais('apply', '--yes');
    await expectAllWell();
  });

  it('get changes by relais level, and keep their data, their address and their certbot', async () => {
    await on(
      'web1',
      'echo paid >/srv/invoices/2; postconf -X relayhost; postconf -e myhostname=mail.town.test; postfix reload',
    );
    await on('web2', change, hosts.web2);
    expect((await status()).verdict).toBe('yellow');
    const output = await readAll('level', '--from', 'web2', '--yes');
    expect(output).toMatch(/own-address.*cache\.conf.*level\/data.*invoices\/2/s);
    const look = `ls /srv/invoices /etc/town /var/www/town /usr/bin/pwgen; postconf -h myhostname; postmap -q '[other.test]:587' hash:/etc/postfix/sasl_passwd`;
    const there = await on('web1', look);
    expect(there).toMatch(/pwgen.*1\n2\n3.*mail\.town\.test\nother:secret/s);
    expect(there).not.toMatch(/old\.html|cache\.conf/);
    await relais('level', '--from', 'web1', '--only', '/srv/invoices/2', '--yes');
    await on('web1', 'echo "bind-address = $1" >/etc/town/cache.conf', hosts.web1);
    await expectAllWell();
  });

  it('give a new machine the site, and the certbot of the lost one', async () => {
    await inLab('reinstall', 'web1');
    await vi.waitFor(
      async () => expect(await on('web2', 'ip -o address')).toContain(`${network}.100`),
      patiently(60_000),
    );
    expect(await readAll('apply', '--yes')).toMatch(/own-address.*cache\.conf/s);
    await on('web1', 'echo "bind-address = $1" >/etc/town/cache.conf', hosts.web1);
    await expectAllWell();
  });

  it('are restored with the site, and without their providers', async () => {
    // Only web2 still has a provider's image.
    await relais('standby', 'web1', '--yes');
    for (const node of ['web1', 'web2'])
      await on(node, 'systemctl start relais-setup.service; touch /var/www/town/saved');
    const fromMs = Date.now();
    const store = await vi.waitFor(async () => {
      const { offsite } = await status();
      expect(Date.parse(offsite?.whole?.at ?? '')).toBeGreaterThan(fromMs + 5000);
      return offsite?.store ?? '';
    }, patiently(180_000));
    await Promise.all(['web1', 'web2'].map((node) => inLab('reinstall', node)));
    const output = await readAll('restore', '--from', store, hosts.web1, hosts.web2, '--folder', 'restored', '--yes');
    expect(output).toMatch(/restore\/of-machine.*south-helper/);
    folder = path.join(top, 'restored');
    for (const node of ['web1', 'web2'] as const)
      expect(await on(node, 'cat /etc/town/cache.conf')).toBe(`bind-address = ${hosts[node]}`);
    await expectAllWell();
  });
});
