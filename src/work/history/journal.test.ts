import { describe, expect, it } from 'vitest';
import type { FileElement } from '../../plan/element.ts';
import { fileKind } from '../../plan/elements/file.ts';
import { type Step, waves } from '../../plan/step.ts';
import { snapshotRequest } from './journal.ts';

const step = (node: string, wave: Step['wave'], rest: Partial<Step>): Step => ({
  id: `${node}/${wave}/${JSON.stringify(rest)}`,
  node,
  wave,
  title: 'do it',
  action: { kind: 'run', commands: [] },
  ...rest,
});

const write = (path: string, keepAs?: string): Step['action'] => ({
  kind: 'write',
  path,
  content: '',
  mode: 0o644,
  owner: 'root:root',
  keepAs,
});

describe('what is asked to be kept of a node', () => {
  it('is what its own steps replace, each thing once, with the first wave that does', () => {
    const steps = [
      step('one', 'reload', { backupTargets: [{ kind: 'path', path: '/etc/hosts' }] }),
      step('one', 'prepare', { backupTargets: [{ kind: 'path', path: '/etc/hosts' }, { kind: 'firewall' }] }),
      step('two', 'prepare', { backupTargets: [{ kind: 'path', path: '/etc/other' }] }),
      step('cluster', 'settle', { action: { kind: 'settle' } }),
    ];
    expect(snapshotRequest(steps, 'one')).toBe('firewall\tprepare\tall\npath\tprepare\t/etc/hosts\n');
    expect(snapshotRequest(steps, 'three')).toBe('');
  });

  it('is an agent that it has, but not a new one, which Pacemaker needs until it has the former CIB', () => {
    const agent: FileElement = {
      ...{ kind: 'file', node: 'one', origin: { file: '', line: 1, column: 1 }, of: 'agent' },
      ...{ path: '/usr/lib/ocf/resource.d/relais/jobs', content: 'new', mode: 0o755, owner: 'root:root' },
    };
    const over = (actual?: FileElement) => snapshotRequest(fileKind.change(agent, actual)?.steps ?? [], 'one');
    expect([over({ ...agent, content: 'old' }), over()]).toEqual([`path\tfiles\t${agent.path}\n`, '']);
  });

  it('follows from the action where that says it', () => {
    const steps = [
      step('one', 'files', {
        action: write('/etc/corosync/corosync.conf', '/etc/corosync/corosync.conf.before-relais'),
      }),
      step('one', 'files', { action: write('/var/lib/pacemaker/cib/cib.xml') }),
      step('one', 'prepare', { action: { kind: 'authkey', from: 'new' } }),
      step('one', 'files', { action: { kind: 'tree', root: '/x', link: '/srv/relais/a/current', digest: 'd' } }),
      step('one', 'start', { backupTargets: [{ kind: 'unit', unit: 'corosync.service' }] }),
    ];
    expect(snapshotRequest(steps, 'one').split('\n')).toEqual([
      'folder\tfiles\t/var/lib/pacemaker/cib',
      'new-folder\tfiles\t/srv/relais/a',
      'path\tfiles\t/etc/corosync/corosync.conf',
      'path\tfiles\t/etc/corosync/corosync.conf.before-relais',
      'path\tfiles\t/srv/relais/a/current',
      'path\tprepare\t/etc/corosync/authkey',
      'unit\tstart\tcorosync.service',
      '',
    ]);
  });

  it('knows every wave', () => {
    expect(
      waves.map((wave) => snapshotRequest([step('one', wave, { backupTargets: [{ kind: 'firewall' }] })], 'one')),
    ).toEqual(waves.map((wave) => `firewall\t${wave}\tall\n`));
  });
});
