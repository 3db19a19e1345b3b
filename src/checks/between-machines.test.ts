import { expect, it } from 'vitest';
import { configFor } from '../../test/support/sample-cluster.ts';
import type { Host } from '../hosts/host.ts';
import { clonedMachines, largePackets, sameArchitecture } from './between-machines.ts';
import type { Check, CheckInput } from './check.ts';

/** @param answers what each node prints */
const found = async (check: Check, ...answers: readonly string[]) => {
  const nodes = configFor.nodes.map((node, at) => {
    const run = async () => ({ exitCode: 0, stdout: answers[at] ?? '', stderr: '', elapsedMs: 1 });
    return { node, host: { name: node.name, run } as unknown as Host };
  });
  const input = { config: configFor, nodes, options: {} } as unknown as CheckInput;
  return (await check.run(input)).map(({ code, remedy }) => [code, remedy.split('\n')[0]]);
};

const [id, other] = ['0123456789abcdef0123456789abcdef', 'fedcba9876543210fedcba9876543210'];

it('names machines that are copies of one another', async () => {
  expect(await found(clonedMachines, `${id}\nssh-ed25519 AAAA one\n`, `${other}\nssh-ed25519 BBBB two\n`)).toEqual([]);
  expect(await found(clonedMachines, `${id}\n`, '')).toEqual([]);
  expect(await found(clonedMachines, `${id}\nssh-ed25519 AAAA one\n`, `${id}\nssh-ed25519 AAAA one\n`)).toEqual([
    [
      'check/same-machine-id',
      expect.stringMatching(/^Type on lan-slave: rm -f \/etc\/machine-id .*systemd-machine-id-setup/),
    ],
    ['check/same-host-key', expect.stringMatching(/^Type on lan-slave: rm \/etc\/ssh\/ssh_host_\*; ssh-keygen -A/)],
  ]);
});

it('refuses different processors, but only with containers', async () => {
  expect(await found(sameArchitecture, 'arm64\n', 'arm64\n')).toEqual([]);
  expect(await found(sameArchitecture, 'amd64\n', 'arm64\n')).toEqual([
    ['check/other-architecture', expect.stringContaining('Replace lan-slave with an amd64 machine')],
  ]);
  expect(sameArchitecture.isFor?.(configFor)).toBe(false);
});

it('names the size that passes where large packets get lost', async () => {
  expect(await found(largePackets, '', '')).toEqual([]);
  const [, slave] = configFor.nodes;
  expect(await found(largePackets, `${slave?.address} eth0 1500 1400\n`, '')).toEqual([
    ['check/large-packets-lost', 'Type on every node: ip link set dev eth0 mtu 1400'],
  ]);
});
