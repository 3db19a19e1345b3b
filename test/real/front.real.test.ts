/** Trusted proxies, wildcards, a password and a maintenance page on real hosts, with each server. The lab's client stands for the proxy. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';

const impossible = await realHostsImpossible();

const forwarded = (address: string) => ['-H', `X-Forwarded-For: ${address}`, '-H', 'X-Forwarded-Proto: https'];

describe.skipIf(impossible !== undefined)('the front of a site', { timeout: 600_000 }, () => {
  // CI has built this image already. It has nginx and PHP.
  const { lab } = labForTests({ name: 'front', nodes: ['one', 'two'], hosts: 'both-databases-and-stacks' });

  describe.each([
    { server: 'nginx', unit: 'nginx', lastByte: '101' },
    { server: 'apache', unit: 'apache2', lastByte: '100' },
  ])('with $server', ({ server, unit, lastByte }) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-front-'));
    afterAll(() => rmSync(folder, { recursive: true }));
    const { run, relais, readAll, status, on } = adminOf(lab, () => folder);
    const [open, locked, shop] = [`${server}.test`, `staging.${server}.test`, `z-shop.${server}.test`];
    const ip = (): string => (lab().hosts[0]?.address ?? '').replace(/\d+$/, lastByte);
    const write = (name: string, text: string): void => writeFileSync(path.join(folder, name), text);
    const setPassword = (input: string): void =>
      write('users', `anna:${execFileSync('openssl', ['passwd', '-6', '-stdin'], { input, encoding: 'utf8' })}`);
    const options = () => ['-sS', '-m30', '--noproxy', '*', '--connect-to', `::${ip()}:`, '-w', ' [%{http_code}]'];
    const visit = async (...words: string[]): Promise<string> =>
      (await execa('curl', [...options(), '--cacert', path.join(folder, 'ca.pem'), ...words])).stdout;
    const byProxy = (...words: string[]): Promise<string> => on(lab().client.name, 'curl "$@"', ...options(), ...words);

    const expectFront = async (): Promise<void> => {
      expect(await byProxy(`http://a.${open}/`, ...forwarded('192.0.2.66, 203.0.113.7'))).toBe('203.0.113.7 on [200]');
      expect(await byProxy(`http://${open}/`, ...forwarded('203.0.113.7:4711'))).toBe('203.0.113.7 on [200]');
      for (const name of ['orders.sqlite', 'orders.sqlite.bak'])
        expect(await visit(`https://${open}/${name}`)).toMatch(/\[40[34]\]$/);
      expect(await visit(`http://${open}/`, ...forwarded('203.0.113.7'))).toContain('[301]');
      expect(await visit('https://a.xn--bcher-kva.test/', ...forwarded('203.0.113.7'))).toMatch(
        /^(?!203)\S+ on \[200\]/,
      );
      expect(await visit(`https://${locked}/`, '-A', 'relais')).toContain('[401]');
      expect(await byProxy(`http://${locked}/`, '-A', 'relais', ...forwarded('127.0.0.1'))).toContain('[401]');
      const asNeighbour = `runuser -u nobody -- curl -sk -A relais --connect-to ::127.0.0.1: -w ' [%{http_code}]' "$1"`;
      expect(await on(lab().hosts[0]?.name ?? '', asNeighbour, `https://${locked}/`)).toContain('[401]');
      expect(await visit(`https://${locked}/`, '-iu', 'anna:first')).toMatch(/^cache-control: private.*\[200\]/ims);
    };

    it('believes only the proxy, serves wildcards, and asks for the password', async () => {
      await on(lab().client.name, 'command -v curl || { apt-get -qq update && apt-get -qq install curl; }');
      mkdirSync(path.join(folder, 'site'));
      write('site/index.php', '<?php echo $_SERVER["REMOTE_ADDR"], " ", $_SERVER["HTTPS"] ?? "off";');
      for (const name of ['orders.sqlite', 'orders.sqlite.bak']) write(`site/${name}`, '');
      write('site/.htaccess', '<If "%{REQUEST_URI} !~ /sqlite/">\n<If true>\nRequire all granted\n</If>\n</If>\n');
      setPassword('first');
      const nodes = lab().hosts.map(({ name, address }) => `${name}: ${address}`);
      write(
        'relais.yaml',
        `cluster: front
nodes: { ${nodes.join(', ')} }
fencing: none
accept: [split-brain]
services:
  web:
    address: ${ip()}/24
    tls: own
    ${server}:
      trusted-proxies: [${lab().client.address}]
      sites:
        ${open}: { root: ./site, php: yes, aliases: ["*.${open}", "*.bücher.test"] }
        ${locked}: { root: ./site, php: yes, basic-auth: ./users, expect: { status: 200 } }
        ${shop}: { root: ./site, php: yes, expect: { text: 127.0.0.1 }, maintenance: no }
`,
      );
      expect(await readAll('apply', '--yes')).not.toContain('$6$');
      write('ca.pem', await relais('ca'));
      await expectFront();
    });

    it('moves, and status sees the page behind the password', async () => {
      await relais('move', '--yes');
      await expectFront();
      const { services, findings } = await status();
      expect(findings.map(({ code }) => code)).not.toContain('status/not-applied');
      const [service] = services;
      expect(service?.pages).toMatchObject([open, locked, shop].map(() => ({ answer: { status: 200 } })));
      const serving = service?.carriers[0] ?? '';
      await on(serving, 'grep -q "^203.0.113.7 " "$1"', `/var/log/${unit}/${open}-access.log`);
      expect(await on(serving, 'curl -sk https://127.0.0.1/server-status')).not.toContain('Server Status');
      const fromOther = on(
        serving === 'one' ? 'two' : 'one',
        'curl -kA relais --netrc-file /etc/relais/health.netrc "$@"',
        ...options(),
        `https://${locked}/`,
      );
      expect(await fromOther).toContain('[200]');
    });

    it('changes the password, and a rollback restores it', async () => {
      setPassword('second');
      expect(await readAll('apply', '--yes')).not.toContain('$6$');
      expect(await visit(`https://${locked}/`, '-u', 'anna:first')).toContain('[401]');
      expect(await visit(`https://${locked}/`, '-u', 'anna:second')).toContain('[200]');
      expect(await readAll('rollback', '--yes')).not.toContain('$6$');
      await expectFront();
    });

    const setMaintenance = (value: string): Promise<string> => {
      const text = readFileSync(path.join(folder, 'relais.yaml'), 'utf8');
      write('relais.yaml', text.replace(/maintenance: \S+/, `maintenance: ${value}`));
      return relais('apply', '--yes');
    };

    it('closes one site for maintenance, and opens it, without a move or a warning', async () => {
      const before = await status();
      setPassword('first');
      write('closed.html', 'Fermé: 100 %{HTTP_HOST} $uri');
      await setMaintenance('./closed.html');
      const pages = await visit(`https://${shop}/index.php?[1-60]`, '-d', 'order=1');
      expect(pages).toBe('\ufeffFermé: 100 %{HTTP_HOST} $uri [503]'.repeat(60));
      expect(await visit(`https://${shop}/`, '-I')).toMatch(/retry-after: 300/i);
      await expectFront();
      const { findings, services } = await status();
      const added = findings.filter(({ code }) => !before.findings.some((each) => each.code === code));
      expect(added).toMatchObject([{ code: 'status/maintenance-page', severity: 'note' }]);
      expect(services[0]?.pages.flatMap(({ site, isClosed }) => (isClosed ? site : []))).toEqual([shop]);
      expect(services[0]?.carriers).toEqual(before.services[0]?.carriers);
      await on(
        services[0]?.carriers[0] ?? '',
        'grep -F "$1" "$2"; [ $? = 1 ]',
        shop,
        `/var/log/${unit}/relais-visitors.log`,
      );
      expect((await run('leave', '--keep', 'one', '--yes')).stderr).toContain('leave/maintenance-page');
      await setMaintenance('no');
      expect(await visit(`https://${shop}/`)).toMatch(/ on \[200\]/);
      expect((await status()).services[0]?.carriers).toEqual(before.services[0]?.carriers);
    });

    it('keeps all of it after relais has left', async () => {
      await relais('leave', '--keep', 'one', '--yes');
      await vi.waitFor(expectFront, patiently(10_000));
      for (const node of ['one', 'two']) {
        // The next server needs the ports.
        await on(node, 'systemctl --quiet disable --now "$1"', unit);
        expect(await on(node, 'find "$1" -name "*relais*"', `/etc/${unit}`)).toBe('');
      }
    });
  });
});
