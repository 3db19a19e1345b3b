import { describe, expect, it } from 'vitest';
import type { Lab, LabPlan } from '../lab.ts';
import { layOut } from '../lay-out.ts';
import { planVms, refuseVms, type VmOptions, withVms } from './choose-vms.ts';

const planOf = (wishes: VmOptions): LabPlan => ({
  name: 'shop',
  debian: '13',
  hosts: planVms([{ name: 'web1' }, { name: 'web2' }], wishes),
});

const labOf = (plan: LabPlan): Lab => {
  const ssh = { user: 'admin', port: 22, identityFile: 'key', knownHostsFile: 'known' };
  return withVms({ name: 'shop', engine: 'podman', image: 'image', debian: '13', ssh, ...layOut(plan, []) }, plan);
};

describe('lab up --vm', () => {
  it('makes only the named host virtual, as the installer leaves it', () => {
    const [web1, web2] = labOf(planOf({ vm: ['web2'] })).hosts;
    expect(web1?.vm).toBeUndefined();
    expect(web2?.vm).toMatchObject({ kind: 'installer', memoryMb: 2048 });
  });

  it.for<[VmOptions, string]>([
    [{ vm: ['web3'] }, "names 'web3'"],
    [{ vm: ['web1,web2'] }, "names 'web1,web2'"],
    [{ vm: ['web1='] }, "of the kind ''"],
    [{ vm: ['web1=cloud=1'] }, "of the kind 'cloud=1'"],
    [{ vm: ['web1', 'web1=cloud'] }, 'twice'],
    [{ vm: ['web1'], vmMemory: '1G' }, "'1G' MB"],
    [{ vm: ['web1'], vmMemory: '511' }, "'511' MB"],
    [{ vmMemory: '1024' }, 'needs a virtual machine'],
  ])('refuses %j', ([wishes, message]) => {
    expect(() => planOf(wishes)).toThrow(message);
  });

  it('refuses what it cannot run', () => {
    const plan = planOf({ vm: ['web1'] });
    expect(() => refuseVms(plan, 'docker', undefined, 'x64')).toThrow('need podman');
    expect(() => refuseVms(plan, 'podman', undefined, 'arm64')).toThrow('amd64');
    expect(() => refuseVms(planOf({}), 'docker', undefined, 'arm64')).not.toThrow();
  });

  describe('in a lab that exists', () => {
    const known = labOf(planOf({ vm: ['web2=cloud'], vmMemory: '1024' }));

    it.for<VmOptions>([{}, { vm: ['web2=cloud'] }])('keeps the machine with %j', (wishes) => {
      refuseVms(planOf(wishes), 'podman', known, 'x64');
      expect(withVms(known, planOf(wishes))).toEqual(known);
    });

    it.for<VmOptions>([{ vm: ['web1'] }, { vm: ['web2'] }, { vm: ['web2=cloud'], vmMemory: '2048' }])(
      'replaces no host for %j',
      (wishes) => {
        expect(() => refuseVms(planOf(wishes), 'podman', known, 'x64')).toThrow('exists already');
      },
    );

    it('refuses a provider that comes later', () => {
      const plan: LabPlan = { ...planOf({}), providers: [{ kind: 'hetzner', addresses: [] }] };
      expect(() => refuseVms(plan, 'podman', known, 'x64')).toThrow('providers');
    });
  });
});
