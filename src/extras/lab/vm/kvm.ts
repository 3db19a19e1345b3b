/** Decides between KVM and emulation. */
import { existsSync, readFileSync } from 'node:fs';

export const kvmDevice = '/dev/kvm';

/** Some cloud servers have the device without Intel VT-x or AMD-V. Their KVM (PVM) is for kernels that were built for it. */
export const hasVirtualization = (cpuinfo: string): boolean => /^flags\s*:.* (vmx|svm)( |$)/m.test(cpuinfo);

export const hasKvm = (): boolean => existsSync(kvmDevice) && hasVirtualization(readFileSync('/proc/cpuinfo', 'utf8'));

/** One line on what to expect; undefined with KVM. */
export const limitOfEmulation = (): string | undefined =>
  hasKvm()
    ? undefined
    : 'There is no KVM with VT-x or AMD-V, so virtual machines are emulated: each needs an idle core, and minutes to boot. Use failover: patient.';
