import { expect, it } from 'vitest';
import { hasVirtualization } from './kvm.ts';

it.each([
  ['Intel VT-x', 'flags\t\t: fpu vme vmx smx\nvmx flags\t: vnmi ept\n', true],
  ['AMD-V', 'flags\t\t: fpu vme svm\nbugs\t\t: spectre_v1\n', true],
  ['a guest without nesting', 'flags\t\t: fpu vme hypervisor svm_lock\n', false],
])('finds virtualization in the processor: %s', (_, cpuinfo, expected) => {
  expect(hasVirtualization(`processor\t: 0\n${cpuinfo}`)).toBe(expected);
});
