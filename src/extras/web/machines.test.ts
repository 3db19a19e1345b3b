import { expect, test } from 'vitest';
import type { CommandResult } from '../../command/command.ts';
import { machineOf, waitingUpdates } from './machines.ts';

const answer = (stdout: string, exitCode = 0): CommandResult => ({ exitCode, stdout, stderr: '', elapsedMs: 1 });

test('counts waiting updates, and those that repair a security problem', () => {
  // As printed by apt 3.0 on Debian 13.
  const printed = `Inst libc6 [2.41-11] (2.41-12 Debian:13.1/stable [amd64])
Inst openssl [3.5.1-1] (3.5.1-1+deb13u1 Debian-Security:13/stable-security [amd64]) []
Inst linux-image-6.12.48 (6.12.48-1 Debian-Security:13/stable-security [amd64])
Conf libc6 (2.41-12 Debian:13.1/stable [amd64])
`;
  expect(waitingUpdates.read(answer(printed))).toEqual({ count: 2, security: 1 });
  expect(waitingUpdates.read(answer(''))).toEqual({ count: 0, security: 0 });
});

test('does not take a missing answer about updates for none', () => {
  expect(waitingUpdates.read(answer('', 1))).toBeUndefined();
  expect(machineOf('web1', [])).not.toHaveProperty('updates');
});

test('names the versions of installed programs, and each disk once', () => {
  const machine = machineOf('web1', [
    answer('PRETTY_NAME="Debian GNU/Linux 13 (trixie)"\n'),
    answer('corosync\t3.1.9-2\tinstalled\nnginx\t1.26.3-3\tconfig-files\npatroni\t\tnot-installed\n'),
    answer(''),
    answer('/var/lib/pacemaker 1048576 524288 - - /\n/var 1048576 524288 - - /\n/srv 2097152 1048576 - - /srv\n'),
  ]);
  expect(machine).toMatchObject({
    system: 'Debian GNU/Linux 13 (trixie)',
    versions: { corosync: '3.1.9-2' },
    disks: [{ mount: '/', sizeMb: 1024, freeMb: 512 }, { mount: '/srv' }],
  });
  expect(Object.keys(machine.versions)).toEqual(['corosync']);
});
