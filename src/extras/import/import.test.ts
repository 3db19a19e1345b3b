import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { renderDiagnostics } from '../../diagnostic/render.ts';
import { rememberedSource } from '../../diagnostic/source-texts.ts';
import { desiredState } from '../../plan/desired.ts';
import { desiredCorosync } from '../../plan/desired-corosync.ts';
import { seedCib } from '../../plan/seed-cib.ts';
import { importFile, type LiveAnswer, liveFile } from './import.ts';

/** What is made of etc/keepalived.conf, and what is said of it. */
const imported = async (files: Readonly<Record<string, string>>) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-import-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  const context = { cwd: folder, env: {}, signal: new AbortController().signal };
  const { text = '', diagnostics } = await importFile('etc/keepalived.conf', { from: 'keepalived' }, context);
  return { text, said: renderDiagnostics(diagnostics, { sourceOf: rememberedSource, colour: false }) };
};

const instance = (address: string): string =>
  `vrrp_instance V${address.at(-1)} {\n  interface eth0\n  virtual_router_id 5\n  virtual_ipaddress {\n    ${address}/24\n  }\n  frob 1\n}\n`;

it('reads the files that a keepalived.conf takes in, seen from it, and names their lines', async () => {
  const { text, said } = await imported({
    'etc/keepalived.conf': 'include conf.d/*.conf\n',
    'etc/conf.d/b.conf': instance('192.0.2.8'),
    'etc/conf.d/a.conf': `include more/c.conf\n${instance('192.0.2.7')}`,
    'etc/conf.d/more/c.conf': instance('192.0.2.9'),
  });
  expect(text.match(/address: 192[\d./]+/g)).toEqual(
    ['192.0.2.9', '192.0.2.7', '192.0.2.8'].map((ip) => `address: ${ip}/24`),
  );
  expect(said).toContain('etc/conf.d/b.conf:7:3: ');
  expect(said).toContain('  7 |   frob 1');
  expect(said).not.toContain('is not there');
});

it('says which one is not there, and stops at one that takes in itself', async () => {
  const lost = await imported({ 'etc/keepalived.conf': `include conf.d/*.conf\n${instance('192.0.2.8')}` });
  expect(lost.said).toContain('conf.d/*.conf is included, but does not exist.');
  expect(lost.text).toContain('192.0.2.8/24');
  const endless = await imported({ 'etc/keepalived.conf': 'include keepalived.conf\ninclude keepalived.conf\n' });
  expect(endless.said).toContain('error[keepalived/too-much]');
});

const text = `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services: { web: { address: 192.0.2.20/24, apache: { sites: { inform.test: { root: ./site } } } } }
`;

const answered = (): LiveAnswer => {
  const { config } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error('The file has faults.');
  const { configuration } = desiredState(config);
  return { host: 'one', name: 'one', conf: desiredCorosync(config), cib: seedCib(configuration!) };
};

it('says of a cluster that relais made how to get the very file, on top and as a warning', () => {
  const { text: made = '', diagnostics } = liveFile([answered()], new Map());
  const said = diagnostics.filter(({ code }) => code === 'import/applied-before');
  expect(said.map(({ severity, remedy }) => `${severity} ${remedy}`)).toEqual([
    expect.stringMatching(/^warning .*relais history show in-force THIS_FILE --file/),
  ]);
  const top = made.split('\n').filter((line) => line.startsWith('#'));
  expect(top.join('\n')).toMatch(
    /relais has already applied another[\s\S]*relais history show in-force THIS_FILE --file/,
  );
  expect(made.indexOf('relais has applied')).toBeLessThan(made.indexOf('\ncluster:'));
  expect(readConfig(made, 'live.yaml').diagnostics.filter(isFault)).toEqual([]);
});

it('says nothing of it of a cluster that others made', () => {
  const own = answered();
  const { text: made = '', diagnostics } = liveFile(
    [{ ...own, cib: own.cib.replace(/<tag id="relais">[\s\S]*?<\/tag>/, '') }],
    new Map(),
  );
  expect(made).not.toContain('relais has applied');
  expect(diagnostics.map(({ code }) => code)).not.toContain('import/applied-before');
});

it.each([
  '#!/bin/bash\n\npcs cluster setup web n1 n2\npcs resource create ip ocf:heartbeat:IPaddr2 ip=192.0.2.100\n',
  '[root@n1 ~]# pcs property set stonith-enabled=false\n',
  'sudo pcs constraint order start a then b\n',
  'Resource: ip (class=ocf provider=heartbeat type=IPaddr2)\n  Attributes: ip-instance_attributes\n    ip=192.0.2.21\n',
  'Cluster Name: web\nCorosync Nodes:\n n1 n2\n',
])('of pcs is said once that it is, and where to read instead: %j', async (text) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-import-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'x'), text);
  for (const from of ['crm', 'corosync', 'keepalived'] as const) {
    const { diagnostics } = await importFile(
      'x',
      { from },
      { cwd: folder, env: {}, signal: new AbortController().signal },
    );
    expect(diagnostics).toMatchObject([{ code: 'import/of-pcs', remedy: expect.stringContaining('--from live HOST') }]);
  }
});

it('a corosync.conf as Windows saves it is read', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-import-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const text = '\uFEFFtotem {\r\n  version: 2\r\n  cluster_name: web\r\n}\r\n';
  writeFileSync(path.join(folder, 'given'), text);
  const context = { cwd: folder, env: {}, signal: new AbortController().signal };
  expect((await importFile('given', { from: 'corosync' }, context)).text).toContain('\ncluster: web\n');
});

it.each([
  ['root@n1:~# cibadmin -Q\n', 'root@n1:~#\n', []],
  ['[root@n1 ~]# cat cib.xml\r\n<?xml version="1.0"?>\n', '[root@n1 ~]# ', []],
  ['$ sudo cibadmin -Q\n', '', []],
  ['Signon to CIB failed\n', '', [1]],
])('imports a CIB that was copied with the prompts of a shell, and no other text: %j', async (before, after, lines) => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'relais-import-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const resources = '<resources><primitive id="app" class="systemd" type="app"/></resources>';
  const cib = `<cib epoch="1" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9">
<configuration><crm_config/><nodes/>${resources}<constraints/></configuration>\n</cib>\n`;
  writeFileSync(path.join(cwd, 'cib.xml'), before + cib + after);
  const context = { cwd, env: {}, signal: new AbortController().signal };
  const { text = '', diagnostics } = await importFile('cib.xml', { from: 'cib' }, context);
  expect(diagnostics.filter(isFault).map(({ place }) => place?.line)).toEqual(lines);
  expect(text.includes('systemd:app')).toBe(lines.length === 0);
});
