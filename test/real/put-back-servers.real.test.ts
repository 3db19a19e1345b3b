/** An apply that is undone leaves files, units, CIB and page as before: one that exchanges the web server, and one that fails in its last steps. */
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { visit } from './ask-page.ts';
import { runRelais } from './run-relais.ts';
import { startRelais } from './start-relais.ts';
import { type Project, serverName, twoNodes } from './two-nodes.ts';

const impossible = await realHostsImpossible();
const nodes = ['one', 'two'] as const;

/** Apache's own files come with its package, which stays. */
const look = `find /etc/nginx /etc/corosync /etc/hosts /etc/systemd/system /srv/relais -type f -exec md5sum {} + | grep -v apache2 | sort -k 2
find /etc/nginx -type l -printf '%p %l\\n' | sort
for unit in nginx apache2 queue; do systemctl is-active $unit; done
ps -o args= -C sleep | grep '^/bin/sleep 10000'
cibadmin --query --scope configuration`;

const program = `printf '[Service]\\nExecStart=/bin/sleep infinity\\n' >/etc/systemd/system/queue.service; systemctl daemon-reload`;

/** Its process shows which version runs. */
const shopUnit = (version: number): string => `[Service]\nExecStart=/bin/sleep 10000${version}\n`;

const badSite = '<VirtualHost *:80>\n  ServerName bad.test\n  Redirect 503 /\n</VirtualHost>\n';

/** Something else on the nodes needs this site. */
const oldSite = 'upstream shop { server 127.0.0.1:9000; }\nserver { listen 80; server_name old.test; return 204; }\n';
const byHand = '/etc/nginx/conf.d/by-hand.conf';
const needsOldSite = 'server { listen 127.0.0.1:9001; location / { proxy_pass http://shop; } }';

describe.skipIf(impossible !== undefined)('an apply that is undone', () => {
  const { lab } = labForTests({ name: 'back-servers', nodes, hosts: 'furnished' });
  let project: Project;
  const onNodes = (script: string): Promise<readonly string[]> =>
    Promise.all(nodes.map(async (node) => (await runOn(lab(), node, ['sh', '-c', script])).stdout));
  const write = (server: string, more: string): void =>
    writeFileSync(
      path.join(project.folder, 'relais.yaml'),
      `cluster: test
nodes: { ${lab()
        .hosts.map(({ name, address }) => `${name}: ${address}`)
        .join(', ')} }
fencing: none
services:
  web:
    address: ${project.ip}/24
    ${server}: { sites: { ${serverName}: { root: ./site }${more} } }
  shop: { unit: { name: shop, file: ./shop.service } }
${server === 'nginx' ? '  queue: { unit: queue }\n' : ''}`,
    );

  beforeAll(async () => {
    project = twoNodes(lab());
    writeFileSync(path.join(project.folder, 'bad.conf'), badSite);
    writeFileSync(path.join(project.folder, 'shop.service'), shopUnit(1));
    await onNodes(program);
    write('nginx', '');
    const { exitCode, stderr } = await runRelais(project.folder, ['apply', '--yes']);
    expect(exitCode, stderr).toBe(0);
  }, 900_000);
  afterAll(() => rmSync(project.folder, { recursive: true }));

  it('leaves the nodes, the CIB, the programs and the page as they were', async () => {
    const before = await onNodes(look);
    for (const each of before) expect(each).toContain('sleep 100001');
    writeFileSync(path.join(project.folder, 'shop.service'), shopUnit(2));
    write('apache', ', bad.test: { conf: ./bad.conf }');
    const words = ['apply', '--yes', '--allow', 'stop:nginx', '--allow', 'stop:queue'];
    const { exitCode, stderr } = await runRelais(project.folder, words);
    writeFileSync(path.join(project.folder, 'shop.service'), shopUnit(1));
    expect(exitCode).toBe(1);
    expect(stderr).toContain('apply/rolled-back');
    for (const log of await onNodes('journalctl -u shop')) expect(log.match(/Started shop/g)).toHaveLength(3);
    expect(stderr).not.toContain('apply/not-as-before');
    expect(await onNodes(look)).toEqual(before);
    expect(await visit(project.ip)).toMatchObject({ kind: 'answered', status: 200, bytes: project.page.length });
  }, 900_000);

  it('is not begun where nginx would refuse its configuration without a former site', async () => {
    writeFileSync(path.join(project.folder, 'old.conf'), oldSite);
    write('nginx', ', old.test: { conf: ./old.conf }');
    const first = await runRelais(project.folder, ['apply', '--yes']);
    expect(first.exitCode, first.stderr).toBe(0);
    await onNodes(`echo '${needsOldSite}' >${byHand}`);
    const before = await onNodes(look);
    write('nginx', ', new.test: { root: ./site }');
    const { exitCode, stderr } = await runRelais(project.folder, ['apply', '--yes', '--allow', 'stop:old.test']);
    expect(exitCode).toBe(1);
    expect(stderr).toContain("could not test nginx's configuration before it is written");
    expect(stderr).toContain('host not found in upstream "shop"');
    expect(await onNodes(look)).toEqual(before);
    await onNodes(`rm ${byHand}`);
  }, 900_000);

  it('does so, too, where nginx refuses its configuration without a former site', async () => {
    writeFileSync(path.join(project.folder, 'old.conf'), oldSite);
    write('nginx', ', old.test: { conf: ./old.conf }');
    const first = await runRelais(project.folder, ['apply', '--yes']);
    expect(first.exitCode, first.stderr).toBe(0);
    const before = await onNodes(look);
    write('nginx', ', new.test: { root: ./site }');
    const apply = startRelais(project.folder, ['apply', '--yes', '--allow', 'stop:old.test', '--output', 'ndjson']);
    await apply.says('"started"', 'two/file /etc/nginx/sites-available/');
    apply.kill('SIGSTOP');
    await onNodes(`echo '${needsOldSite}' >${byHand}`);
    apply.kill('SIGCONT');
    const { exitCode, stderr } = await apply.ended;
    await onNodes(`rm ${byHand}`);
    expect(exitCode).toBe(1);
    expect(stderr).toContain('host not found in upstream "shop"');
    expect(stderr).toContain('apply/rolled-back');
    expect(stderr).not.toContain('apply/not-as-before');
    expect(await onNodes(look)).toEqual(before);
    expect(await visit(project.ip)).toMatchObject({ kind: 'answered', status: 200, bytes: project.page.length });
  }, 900_000);
});
