/** What keeps an apply from beginning is said in words, all at once, and nothing is changed anywhere. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { awaitLogin, hostOfLab } from '../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { adminOf } from './admin.ts';
import { type Project, twoNodes } from './two-nodes.ts';

/** Needs bare hosts, and leaves them so. */
export const refusedApplyCases = (lab: () => Lab): void => {
  let project: Project;
  const { run, tryOn } = adminOf(lab, () => project.folder);
  let yaml: string;
  const look = (): Promise<readonly string[]> =>
    Promise.all(
      ['one', 'two'].map((host) =>
        tryOn(host, 'dpkg -l | sha256sum; find /etc /srv /var/lib/relais -newer /root/began 2>/dev/null; :'),
      ),
    );
  const at = (name: string): string => path.join(project.folder, name);
  /** The second node as `admin` of the lab, with this otherwise. */
  const withSsh = (ssh: Readonly<Record<string, string>>): void => {
    const { address } = lab().hosts[1] ?? { address: '' };
    const words = { ...lab().ssh, ...ssh };
    const fields = ['user', 'identityFile', 'knownHostsFile'] as const;
    const given = fields.map((field) => `${field}: ${words[field]}`).join(', ');
    writeFileSync(
      at('relais.yaml'),
      yaml.replace(/^ {2}two: .*$/m, `  two: { address: ${address}, ssh: { ${given} } }`),
    );
  };
  const refusal = async (): Promise<string> => {
    const before = await look();
    const { exitCode, stderr } = await run('apply', '--output', 'plain');
    expect(exitCode, stderr).toBe(1);
    expect(await look()).toEqual(before);
    return stderr;
  };

  beforeAll(async () => {
    project = twoNodes(lab());
    yaml = readFileSync(at('relais.yaml'), 'utf8');
    await Promise.all(['one', 'two'].map((host) => tryOn(host, 'touch /root/began; sleep 0.1')));
  });
  afterAll(() => rmSync(project.folder, { recursive: true }));

  it('when the key is the wrong one', async () => {
    await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at('other-key')]);
    withSsh({ identityFile: at('other-key') });
    const said = await refusal();
    expect(said).toContain('relais.yaml:4:3: [two] error[host/auth-refused]');
    expect(said).toContain('ssh-copy-id');
  });

  it('when the host key is another one', async () => {
    const other = readFileSync(at('other-key.pub'), 'utf8').split(' ').slice(0, 2).join(' ');
    writeFileSync(at('known_hosts'), `${lab().hosts[1]?.address} ${other}\n`);
    withSsh({ knownHostsFile: at('known_hosts') });
    expect(await refusal()).toContain('[two] error[host/host-key-changed]');
  });

  it('when the user may not become root', async () => {
    await tryOn(
      'two',
      'useradd -m -s /bin/sh plain; cp -r ~admin/.ssh ~plain/; chown -R plain ~plain/.ssh; touch /root/began',
    );
    withSsh({ user: 'plain' });
    expect(await refusal()).toContain('[two] error[host/sudo-refused]');
    writeFileSync(at('relais.yaml'), yaml);
  });

  it('when somebody else has the address', async () => {
    await tryOn('client', `ip address add ${project.ip}/24 dev eth0`);
    const said = await refusal();
    await tryOn('client', `ip address del ${project.ip}/24 dev eth0`);
    expect(said).toContain('error[check/address-in-use]');
    expect(said).toMatch(/([0-9a-f]{2}:){5}[0-9a-f]{2}/);
  });

  it('when a host is dead', async () => {
    await powerOff(lab(), 'two');
    onTestFinished(async () => {
      await powerOn(lab(), 'two');
      await awaitLogin(lab(), hostOfLab(lab(), 'two'), 60_000);
    });
    const { exitCode, stderr } = await run('apply', '--output', 'plain');
    expect(exitCode).toBe(1);
    expect(stderr).toContain('[two] error[host/unreachable]');
    expect(await tryOn('one', 'find /etc /srv -newer /root/began')).toBe('');
  });
};
