/** Reads `lab up --vm`, and decides which hosts of a lab are virtual machines. */
import { diskOf } from '../disks/own-disk.ts';
import { type HostPlan, type Lab, LabError, type LabPlan, type VmKind, vmKinds } from '../lab.ts';

export interface VmOptions {
  /** Each HOST or HOST=KIND. */
  readonly vm?: readonly string[];
  /** In MB. */
  readonly vmMemory?: string;
}

const refusal = (message: string, remedy: string): LabError => new LabError('lab/bad-vm', { message, remedy });

/** @throws LabError lab/bad-vm */
export const planVms = (hosts: readonly HostPlan[], { vm = [], vmMemory }: VmOptions): readonly HostPlan[] => {
  if (vm.length === 0 && vmMemory !== undefined)
    throw refusal('--vm-memory needs a virtual machine.', `Name one, too: --vm ${hosts[0]?.name}`);
  if (vmMemory !== undefined && !(/^\d{3,6}$/.test(vmMemory) && Number(vmMemory) >= 512))
    throw refusal(`A virtual machine can't have '${vmMemory}' MB.`, 'Use a number from 512: --vm-memory 1024');
  const kinds = new Map<string, VmKind>();
  for (const [name, kind] of vm.map((word) => readVm(word, hosts))) {
    if (kinds.has(name)) throw refusal(`--vm names ${name} twice.`, 'Name each host once.');
    kinds.set(name, kind);
  }
  return hosts.map((host) => {
    const kind = kinds.get(host.name);
    if (kind === undefined) return host;
    return { ...host, vm: { kind, ...(vmMemory !== undefined && { memoryMb: Number(vmMemory) }) } };
  });
};

const readVm = (word: string, hosts: readonly HostPlan[]): readonly [string, VmKind] => {
  const [name = '', written = 'installer'] = word.split(/=(.*)/s);
  if (!hosts.some((host) => host.name === name)) {
    const choices = hosts.map((host) => `--vm ${host.name}`).join(', ');
    throw refusal(`--vm names '${name}', which is no node or arbiter of this lab.`, `Use one or more of: ${choices}`);
  }
  const kind = vmKinds.find((one) => one === written);
  if (kind !== undefined) return [name, kind];
  const choices = vmKinds.map((one) => `--vm ${name}=${one}`).join(' or ');
  throw refusal(`There is no virtual machine of the kind '${written}'.`, `Use ${choices}`);
};

/** Before anything is built or changed. @param known the lab, if it exists. @throws LabError lab/bad-vm */
export const refuseVms = (plan: LabPlan, engine: Lab['engine'], known?: Lab, arch = process.arch): void => {
  if (![...plan.hosts, ...(known?.hosts ?? [])].some(({ vm }) => vm !== undefined)) return;
  if (arch !== 'x64') throw refusal(`Virtual machines need an amd64 processor, not ${arch}.`, 'Leave out --vm.');
  if (engine !== 'podman')
    throw refusal('Virtual machines need podman.', 'Install podman, and create a new lab with --engine podman.');
  if ((plan.providers ?? []).length > 0)
    throw refusal("The lab can't simulate providers: for virtual machines.", 'Create this lab without --vm.');
  for (const { name, vm } of plan.hosts) {
    const host = known?.hosts.find((one) => one.name === name);
    if (vm === undefined || host === undefined) continue;
    if (host.vm?.kind === vm.kind && (vm.memoryMb ?? host.vm.memoryMb) === host.vm.memoryMb) continue;
    const what = host.vm ? `a virtual machine of the kind ${host.vm.kind} with ${host.vm.memoryMb} MB` : 'a container';
    throw refusal(`${name} exists already, as ${what}.`, `Remove the lab first: relais lab down --name ${plan.name}`);
  }
};

/** Hosts that are virtual stay so, also without `--vm`. */
export const withVms = (lab: Lab, plan: LabPlan): Lab => ({
  ...lab,
  hosts: lab.hosts.map((host) => {
    const vm = plan.hosts.find(({ name }) => name === host.name)?.vm;
    if (vm === undefined || host.vm !== undefined) return host;
    return { ...host, vm: { memoryMb: 2048, ...vm, folder: diskOf(lab.name, host.name) } };
  }),
});
