/** A cluster made by hand, as tutorials have it: imported while it runs, its file changes nothing, and later changes by hand show. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf } from './admin.ts';
import { visit } from './ask-page.ts';
import { isAll } from './extent.ts';
import type { RelaisFile } from './relais-file.ts';
import { releases } from './releases.ts';

const impossible = await realHostsImpossible();

const nodes = ['lan-master', 'lan-slave'] as const;

const corosyncConf = ([master = '', slave = '']: readonly string[]): string => `# by hand
totem {
  version: 2
  cluster_name: cluster-ha
  secauth: on
  interface {
    ringnumber: 0
    bindnetaddr: ${master.replace(/\d+$/, '0')}
    mcastport: 5405
  }
}
nodelist {
  node {
    ring0_addr: ${master}
    name: lan-master
    nodeid: 1
  }
  node {
    ring0_addr: ${slave}
    name: lan-slave
    nodeid: 2
  }
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
logging {
  to_syslog: yes
}
`;

describe.skipIf(impossible !== undefined).each(releases)('a cluster made by hand on Debian %s', (debian) => {
  const { lab } = labForTests({ name: `by-hand-${debian}`, debian, nodes });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-by-hand-'));
  const { run } = adminOf(lab, () => folder);
  const file = path.join(folder, 'relais.yaml');
  let addresses: readonly string[];
  let vip: string;
  let tutorial: string;

  const on = async (node: string, script: string, stdin = ''): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), node, ['sh', '-ec', script], { stdin, timeoutMs: 200_000 });
    if (exitCode !== 0) throw new Error(`${script}\n${stderr}${stdout}`);
    return stdout;
  };
  const onBoth = (script: string, stdin = ''): Promise<readonly string[]> =>
    Promise.all(nodes.map((node) => on(node, script, stdin)));
  const crm = (words: string): Promise<string> => on('lan-master', `crm configure ${words}`);

  beforeAll(async () => {
    addresses = nodes.map((node) => lab().hosts.find(({ name }) => name === node)?.address ?? '');
    vip = (addresses[0] ?? '').replace(/\d+$/, '139');
    await onBoth(
      'apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends pacemaker corosync crmsh',
    );
    await onBoth('cat >> /etc/hosts', nodes.map((node, index) => `${addresses[index]} ${node}\n`).join(''));
    await onBoth('systemctl stop pacemaker corosync; rm -f /var/lib/pacemaker/cib/*');
    await onBoth('cat > /etc/corosync/corosync.conf', corosyncConf(addresses));
    const key = await on('lan-master', 'corosync-keygen > /dev/null; base64 -w 0 /etc/corosync/authkey');
    await on('lan-slave', 'base64 -d > /etc/corosync/authkey; chmod 400 /etc/corosync/authkey', key);
    await onBoth('systemctl start corosync; systemctl start pacemaker');
    await vi.waitFor(
      async () => expect(await on('lan-master', 'crm_mon -1')).toMatch(/Online: \[ lan-master lan-slave/),
      {
        timeout: 90_000,
        interval: 500,
      },
    );
    await crm('property stonith-enabled=false');
    await crm('property no-quorum-policy=ignore');
    await crm(`primitive failover-ip ocf:heartbeat:IPaddr2 params ip=${vip} op monitor interval=10s`);
    await crm(
      `primitive httpd ocf:heartbeat:apache params configfile=/etc/apache2/apache2.conf statusurl=http://${vip.replace('139', '140')}/server-status ` +
        'op start timeout=60s op stop timeout=60s op monitor interval=10s',
    );
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('is imported as it is: its plan leaves the cluster as it is, and its check names what is wrong with it', async () => {
    const imported = await run('import', '--from', 'live', ...addresses);
    expect(imported.exitCode, imported.stderr).toBe(0);
    tutorial = imported.stdout;
    writeFileSync(file, tutorial);
    const plan = await run('plan');
    expect(plan.exitCode, plan.stderr).toBe(0);
    // Only the programs of relais itself are added.
    expect(plan.stdout.split('\n').filter((line) => /^ +[+~-] /.test(line) && !line.includes('relais'))).toEqual([]);
    expect(plan.stdout).toContain('httpd could not start');
    const check = await run('check', '--offline', '--output', 'plain');
    const lines = imported.stdout.split('\n');
    const at = (words: string): number => lines.findIndex((line) => line.includes(words)) + 1;
    for (const [line, code] of [
      [at('statusurl'), 'pacemaker/address-nobody-holds'],
      [at('httpd:'), 'pacemaker/server-without-address'],
      [at('stonith-enabled'), 'pacemaker/fencing-off'],
      [at('no-quorum-policy'), 'pacemaker/quorum-ignored'],
    ] as const) {
      expect(check.stdout + check.stderr).toMatch(new RegExp(`^relais\\.yaml:${line}:\\d+: warning\\[${code}\\]`, 'm'));
    }
  });

  it('shows what is changed by hand later, with both sides', async () => {
    const other = vip.replace('139', '141');
    await crm(`set failover-ip.ip ${other}`);
    await crm('property cluster-delay=61s');
    await crm('primitive queue ocf:pacemaker:Dummy');
    const plan = await run('plan', '--detailed-exitcode', '--verbose');
    expect(plan.exitCode, plan.stdout + plan.stderr).toBe(2);
    const both = ['primitive failover-ip', `- params ip = ${other}`, `+ params ip = ${vip}`];
    expect(plan.stdout.replaceAll(/ +/g, ' ')).toMatch(new RegExp(both.map(escaped).join('\\s+'), 'm'));
    expect(plan.stdout).toMatch(/not managed by relais\n {4}primitive queue, property cluster-delay\n/);
  });

  /** Held by test/plans/secrets-kept-elsewhere too: with the true cibsecret(8) only where all is tried. */
  it.skipIf(!isAll)('keeps what cibsecret keeps, and shows it nowhere', async () => {
    const publicKey = await on(
      'lan-master',
      'test -e ~/.ssh/id_ed25519 || ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519; cat ~/.ssh/id_ed25519.pub',
    );
    await on('lan-slave', 'mkdir -p -m 700 ~/.ssh; cat >> ~/.ssh/authorized_keys', publicKey);
    // One that was in the CIB, one that never was.
    await crm('set httpd.statusurl http://user:canary-one@192.0.2.1/');
    await on('lan-master', 'cibsecret stash httpd statusurl; cibsecret set failover-ip passwd canary-two');
    const imported = await run('import', '--from', 'live', ...addresses);
    expect(imported.exitCode, imported.stderr).toBe(0);
    expect(imported.stdout).toContain('statusurl: lrm://');
    expect(imported.stdout).toContain('passwd: lrm://');
    writeFileSync(file, imported.stdout);
    const same = await run('plan', '--detailed-exitcode');
    expect(same.exitCode, same.stdout + same.stderr).toBe(0);
    writeFileSync(
      file,
      imported.stdout.replace(', passwd: lrm://', '').replace('statusurl: lrm://', 'statusurl: http://canary-three/'),
    );
    const refused = await run('plan');
    expect(refused.exitCode).toBe(1);
    expect(refused.stderr.match(/error\[plan\/secret-would-be-lost\]/g)).toHaveLength(2);
    const status = await run('status', '--output', 'json');
    for (const { stdout, stderr } of [imported, same, refused, status]) expect(stdout + stderr).not.toContain('canary');
    expect(await on('lan-slave', 'cat /var/lib/pacemaker/lrm/secrets/failover-ip/passwd')).toContain('canary-two');
  });

  it.skipIf(!isAll)('changes its corosync.conf, and keeps the comments in it', async () => {
    // It can't start, and its fault would be told as one of the apply.
    await on('lan-master', 'crm -F configure delete httpd; crm -F configure delete queue || true');
    const imported = await run('import', '--from', 'live', ...addresses);
    const slower = imported.stdout.replace('failover: patient', 'failover: { token: 4s, consensus: 5s }');
    writeFileSync(file, slower);
    const hidden = await run('check', '--offline');
    expect(hidden.stderr).toContain('warning[config/failover-hidden]');
    writeFileSync(file, slower.replaceAll(/^ +(token|consensus): null\n/gm, ''));
    const applied = await run('apply', '--yes', '--output', 'plain');
    expect(applied.exitCode, applied.stdout + applied.stderr).toBe(0);
    for (const conf of await onBoth('cat /etc/corosync/corosync.conf')) {
      expect(conf).toContain('# by hand\n');
      expect(conf).toContain('    bindnetaddr:');
      expect(conf).toContain('token: 4000\n');
    }
    for (const token of await onBoth('corosync-cmapctl -g runtime.config.totem.token')) expect(token).toContain('4000');
    const again = await run('plan', '--detailed-exitcode');
    expect(again.exitCode, again.stdout + again.stderr).toBe(0);
  });

  it('serves by ocf:heartbeat:apache, once it has all that its check names', async () => {
    const { resources, ...rest } = parse(tutorial) as Pick<RelaisFile, 'resources'>;
    const { httpd, ...others } = resources;
    const params = { ...httpd?.params, statusurl: 'http://127.0.0.1/server-status', testregex: 'Server uptime' };
    const web = { group: ['failover-ip', 'httpd'] };
    writeFileSync(file, stringify({ ...rest, resources: { ...others, httpd: { ...httpd, params }, web } }));
    const check = await run('check', '--output', 'plain');
    expect((check.stdout + check.stderr).match(/\[check\/apache-agent-lacks\]/g)).toHaveLength(2);
    await onBoth(
      'DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends apache2 curl; systemctl disable --now apache2',
    );
    const applied = await run('apply', '--yes', '--output', 'plain');
    expect(applied.exitCode, applied.stdout + applied.stderr).toBe(0);
    expect(await visit(vip)).toMatchObject({ kind: 'answered', status: 200 });
    expect((await run('check', '--output', 'plain')).exitCode).toBe(0);
  });
});

const escaped = (text: string): string => RegExp.escape(text);
