/** From bare hosts to the page at the address, on each Debian. */

import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { clusterXmlAnswer } from '../../src/facts/cib.ts';
import { clusterView } from '../../src/work/status/queries/cluster-view.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf } from './admin.ts';
import { visit } from './ask-page.ts';
import { isAll } from './extent.ts';
import { nodeState } from './node-state.ts';
import { refusedApplyCases } from './refused-apply-cases.ts';
import { runRelais } from './run-relais.ts';
import { type Project, twoNodes } from './two-nodes.ts';

const impossible = await realHostsImpossible();

/** The journey begins with bare hosts of Debian 13, and most other files have that release. */
const tried = isAll ? (['13', '12'] as const) : (['12'] as const);

describe.skipIf(impossible !== undefined).each(tried)('relais apply on Debian %s', (debian) => {
  const { lab } = labForTests({ name: 'apply', debian, nodes: ['one', 'two'] });
  let project: Project;
  const { run, tryOn } = adminOf(lab, () => project.folder);
  const relaisYaml = (): string => path.join(project.folder, 'relais.yaml');
  let yaml: string;

  const lineOf = (words: string): number =>
    readFileSync(relaisYaml(), 'utf8')
      .split('\n')
      .findIndex((line) => line.includes(words)) + 1;
  /** The file again, with this at its end, after a resource. */
  const withMore = (lines: string): void => writeFileSync(relaisYaml(), `${yaml.trimEnd()}\n${lines}`);

  beforeAll(() => {
    project = twoNodes(lab());
    // Its operations are known only when its agent is there.
    appendFileSync(
      relaisYaml(),
      'resources:\n  files: { agent: ocf:heartbeat:symlink, params: { target: /etc/hosts, link: /run/hosts } }\n',
    );
    yaml = readFileSync(relaisYaml(), 'utf8');
  });
  afterAll(() => {
    rmSync(project.folder, { recursive: true });
  });

  describe('changes nothing and says why', () => refusedApplyCases(lab));

  it('lets Pacemaker check the CIB before anything is started with it, and names the line', async () => {
    const twice = '        - { interval: 10s }\n        - { interval: 10s, id: db-again }\n';
    withMore(`  db:\n    agent: ocf:pacemaker:Dummy\n    operations:\n      monitor:\n${twice}`);
    const { exitCode, stderr } = await run('apply', '--output', 'plain');
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/relais\.yaml:\d+:11: \[\w+\] error\[apply\/refused-by-pacemaker\]/);
    expect(stderr).toContain(`relais.yaml:${lineOf('db-again')}: Operation db-again is duplicate`);
    for (const host of ['one', 'two']) {
      expect(await tryOn(host, 'ls /var/lib/pacemaker/cib; systemctl is-active corosync pacemaker')).toBe(
        'inactive\ninactive',
      );
    }
    withMore('');
  });

  it("waits for dpkg's lock, and makes two bare hosts a cluster whose page answers at the address", async () => {
    const hold =
      'open(F, ">>", "/var/lib/dpkg/lock-frontend"); my $l = pack("ssx4qqlx4", 1, 0, 0, 0, 0); fcntl(F, 6, $l) or die; open(U, ">", "/run/held"); sleep 30';
    await tryOn(
      'two',
      `setsid perl -e '${hold}' </dev/null >/dev/null 2>&1 & for turn in $(seq 100); do [ -e /run/held ] && break; sleep 0.1; done`,
    );
    const { exitCode, stderr } = await run('apply', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toMatch(/\[two\] warning\[check\/dpkg-locked\]: perl .*\(process \d+\) holds dpkg's lock/);
    const answer = await visit(project.ip);
    expect(answer).toMatchObject({ kind: 'answered', status: 200, node: 'one', bytes: project.page.length });
  });

  it('orders nothing in a circle: where the nodes change places, Pacemaker finds a way', async () => {
    const standby = (host: string, value: string): string =>
      `crm_attribute --type nodes --node ${host} --name standby --update ${value}`;
    const said = await tryOn(
      'one',
      `export CIB_file=/tmp/places.xml; env -u CIB_file cibadmin --query >$CIB_file
       ${standby('two', 'on')}; crm_simulate --simulate --xml-file $CIB_file --save-output $CIB_file >/dev/null
       ${standby('one', 'on')}; ${standby('two', 'off')}; crm_simulate --simulate --xml-file $CIB_file 2>&1; rm $CIB_file`,
    );
    expect(said).toMatch(/Resource action: web-ip +stop on one/);
    expect(said).toMatch(/Resource action: web-ip +(start|migrate_from) on two/);
    expect(said).not.toContain('nvalid transition');
  });

  it('never let the one-node cluster of the packages start', async () => {
    for (const host of ['one', 'two']) {
      expect(await tryOn(host, 'grep -c . /var/lib/pacemaker/cib/cib.xml')).not.toBe('0');
      expect(
        await tryOn(host, 'journalctl -q -u corosync -o cat | grep -c "Corosync Cluster Engine.*starting up"'),
      ).toBe('1');
      expect(await tryOn(host, 'cibadmin --query | grep -c node1; :')).toBe('0');
    }
  });

  it('writes what this Pacemaker knows, by its names, and says what it does not know', async () => {
    const properties = (names: readonly string[]) => names.map((line) => `  ${line}\n`).join('');
    withMore(`properties:\n${properties(['fencing-timeout: 70s', 'node-pending-timeout: 2h'])}`);
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
    const isTooNew = stderr.includes(
      `relais.yaml:${lineOf('node-pending')}:3: warning[cib/property-too-new]: Pacemaker 2.1.5`,
    );
    expect(isTooNew).toBe(debian === '12');
    expect(await tryOn('one', 'cibadmin --query --scope crm_config')).toContain('name="stonith-timeout" value="70s"');
    withMore(`properties:\n${properties(['stonith-timeout: 70s', 'node-pending-timeout: 2h'])}`);
    expect((await run('plan', '--detailed-exitcode')).exitCode).toBe(0);

    // What came to be stays in the file.
    yaml = readFileSync(relaisYaml(), 'utf8');
    withMore('templates:\n  job: { agent: upstart:job }\n');
    const job = await run('plan');
    expect(job.stderr.includes(`relais.yaml:${lineOf('upstart')}:3: error[cib/gone-in-3.0]`)).toBe(debian === '13');
    withMore('');
  });

  it('gives every node the same key, which root alone may read', async () => {
    const keys = await Promise.all(
      ['one', 'two'].map((host) =>
        tryOn(host, 'stat -c "%a %U" /etc/corosync/authkey; sha256sum < /etc/corosync/authkey'),
      ),
    );
    expect(keys[0]).toMatch(/^400 root\n/);
    expect(keys[1]).toBe(keys[0]);
  });

  it('gave a resource that states no operations those that its agent advises', async () => {
    const operations = await tryOn('one', 'cibadmin --query --xpath "//primitive[@id=\'files\']/operations"');
    expect(operations).toContain('name="stop" interval="0s" timeout="15s"');
    expect(operations).toContain('name="monitor" interval="60s" timeout="15s"');
  });

  it('names a parameter that an agent does not have at its line, and later without the nodes too', async () => {
    const right = readFileSync(relaisYaml(), 'utf8');
    writeFileSync(relaisYaml(), right.replace('target:', 'taget:'));
    const cache = { XDG_CACHE_HOME: path.join(project.folder, 'cache') };
    const codes = async (...words: readonly string[]): Promise<unknown> => {
      const { stdout } = await runRelais(project.folder, ['check', '--output', 'json', ...words], undefined, cache);
      const { diagnostics } = JSON.parse(stdout) as {
        diagnostics: { code: string; message: string; place?: { line: number } }[];
      };
      return diagnostics
        .filter(({ code }) => code.startsWith('agent/'))
        .map(({ code, message, place }) => [code, place?.line, message]);
    };
    const line = right.split('\n').findIndex((each) => each.includes('target:')) + 1;
    const message = 'ocf:heartbeat:symlink has no parameter "taget". Did you mean "target"?';
    expect(await codes('--offline')).toEqual([['agent/not-seen', line, expect.any(String)]]);
    expect(await codes()).toContainEqual(['agent/unknown-parameter', line, message]);
    expect(await codes('--offline')).toContainEqual(['agent/unknown-parameter', line, message]);
    const planned = await runRelais(project.folder, ['plan'], undefined, cache);
    expect(planned.exitCode).toBe(1);
    expect(planned.stderr).toContain(`relais.yaml:${line}:`);
    expect(planned.stderr).toContain(`error[agent/unknown-parameter]: ${message}`);
    writeFileSync(relaisYaml(), right);
  });

  it('changes nothing the second time, and says so', async () => {
    const before = await nodeState(lab(), 'one');
    const epoch = await tryOn('one', 'cibadmin --query | head -n 1 | grep -o " epoch=.[0-9]*"');
    const { exitCode, stderr } = await run('apply', '--output', 'plain');
    expect(exitCode).toBe(0);
    expect(stderr).toContain('nothing to change');
    expect(await tryOn('one', 'cibadmin --query | head -n 1 | grep -o " epoch=.[0-9]*"')).toBe(epoch);
    expect(await nodeState(lab(), 'one')).toBe(before);
  });

  it('asks every host once to find that nothing is to be changed, and how the services are', async () => {
    const { stdout } = await run('apply', '--output', 'json');
    expect(JSON.parse(stdout)).toMatchObject({
      outcome: 'unchanged',
      verdict: 'green',
      roundTrips: { one: 1, two: 1 },
    });
    const plan = await run('plan', '--output', 'json');
    // An older Pacemaker has more to be warned of.
    const unfenced: unknown = expect.objectContaining({ severity: 'warning', code: 'config/no-fencing' });
    expect(JSON.parse(plan.stdout)).toMatchObject({ differences: [], diagnostics: expect.arrayContaining([unfenced]) });
  });

  it('sees the cluster as a crm_mon does that holds the CIB against all schemas first', async () => {
    const saying = async (words: readonly string[]) => {
      const { exitCode, stdout } = await runOn(lab(), 'one', words);
      return { exitCode, stdout, stderr: '', elapsedMs: 0 };
    };
    const seen = await saying(clusterView.ask.argv);
    const plain = await saying(['crm_mon', '--one-shot', '--inactive', '--output-as=xml']);
    expect(clusterView.read(seen)?.nodes).toHaveLength(2);
    expect(clusterView.read(seen)).toEqual(
      clusterView.read({ ...plain, stdout: clusterXmlAnswer({ view: plain.stdout }) }),
    );
    // Who asks no daemon but the CIB's is not told how pacemakerd is.
    expect(seen.stdout).toContain('<resource id="apache2"');
    expect(seen.stdout).not.toContain('pacemakerd-state');
  });

  it('leads visitors away from a node whose site answers with an error, and back when it is well', async () => {
    const servedBy = async (node: string): Promise<void> => {
      await vi.waitFor(async () => expect(await visit(project.ip)).toMatchObject({ status: 200, node }), {
        timeout: 30_000,
        interval: 200,
      });
    };
    await servedBy('one');
    const broken = '/etc/apache2/conf-enabled/broken.conf';
    await tryOn('one', `echo 'Redirect 500 /' > ${broken}; apache2ctl graceful`);
    await servedBy('two');
    const status = await run('status');
    expect(status.stdout).toContain('Apache runs on one, but does not answer as expected');
    await tryOn('one', `rm ${broken}; apache2ctl graceful`);
    await servedBy('one');
    await tryOn('one', 'crm_resource --cleanup >/dev/null 2>&1; crm_resource --wait --timeout 30s');
  });

  it('has Apache write to the new log once logrotate has turned it, and not of its own health', async () => {
    await tryOn('one', 'command -v logrotate >/dev/null || apt-get install -qq logrotate >/dev/null 2>&1');
    const log = '/var/log/apache2/inform.test-access.log';
    for (const turn of ['first', 'second']) {
      await tryOn('one', 'logrotate --force /etc/logrotate.d/apache2; sleep 0.5');
      expect(await visit(project.ip), turn).toMatchObject({ status: 200, node: 'one' });
      const lines = (await tryOn('one', `cat ${log}`)).split('\n');
      expect(lines, turn).toHaveLength(1);
    }
  });

  it('shows what was changed by hand, and mends it', async () => {
    await tryOn('two', 'echo "# by hand" >> /etc/apache2/sites-available/relais-inform.test.conf');
    expect((await run('status')).stdout).toContain(
      'Changed on two since the last finished apply: /etc/apache2/sites-available/relais-inform.test.conf.',
    );
    await tryOn('two', 'echo oops > /srv/relais/inform.test/current/index.html; systemctl -q disable pacemaker');
    await tryOn('one', 'crm_attribute --name dc-deadtime --update 7s');
    expect((await run('status')).stdout).toContain(
      'Changed in the CIB since the last finished apply: property dc-deadtime.',
    );
    const { stdout } = await run('plan', '--detailed-exitcode', '--verbose');
    expect(stdout).toContain('-# by hand');
    expect(stdout).toContain('changed by hand on the node');
    expect(stdout).toContain('-    dc-deadtime = 7s');
    expect(stdout).toContain('enable pacemaker.service');
    const { exitCode, stderr } = await run('apply', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
    expect((await run('plan', '--detailed-exitcode')).exitCode).toBe(0);
    expect((await run('status')).stdout).not.toContain('since the last finished apply');
    expect(await tryOn('two', 'cat /srv/relais/inform.test/current/index.html')).toContain('It is here.');
  });

  it('is not done while nobody serves, run again or not, and names the hand that keeps Pacemaker from it', async () => {
    const standby = (how: string): string => `for node in one two; do crm_standby --node $node ${how}; done`;
    const settled = 'crm_resource --wait --timeout 60';
    await tryOn('one', `${standby('--update on')}; ${settled}`);
    await tryOn('one', `crm_attribute --name maintenance-mode --update true; ${standby('--delete')}; ${settled}`);
    writeFileSync(relaisYaml(), yaml.replace(/^failover: .*/m, 'failover: patient'));
    for (const turn of [1, 2]) {
      const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
      expect(exitCode, stderr).toBe(1);
      expect(stderr).toContain('because the cluster is in maintenance mode');
      expect(stderr).toContain('relais maintenance off');
      expect(stderr, `apply ${turn}`).not.toContain(': applied, ');
    }
    expect((await run('status')).stdout).toContain('RED');
    await tryOn('one', `crm_attribute --name maintenance-mode --delete; ${settled}`);
    writeFileSync(relaisYaml(), yaml);
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
    expect(await visit(project.ip)).toMatchObject({ kind: 'answered', status: 200, node: 'one' });
  });
});
