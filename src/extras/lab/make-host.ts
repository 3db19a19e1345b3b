/** Creates one host of a lab, powered off, with the files that make it different from the others. */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { packTar, type SmallFile } from '../../hosts/tar.ts';
import { archivesPath, openArchives } from './deb-cache.ts';
import { copyDisk, mountDisk, rootOf, unmountDisk } from './disks/own-disk.ts';
import { prepareImage } from './disks/prepared-image.ts';
import type { LabEngine } from './engine.ts';
import { labUser } from './image-recipe.ts';
import { isVm, type Lab, type LabHost } from './lab.ts';
import { clientKeyPath, hostKeyFiles } from './lab-folder.ts';
import { apiNames } from './providers/provider-list.ts';
import { runTool } from './tool.ts';
import { makeVm } from './vm/make-vm.ts';

/**
 * Its container must not exist. An earlier disk is replaced.
 * @param prepared the result of `prepareImage` for the lab's image, if the caller has it. @throws LabError
 */
export const makeHost = async (engine: LabEngine, lab: Lab, host: LabHost, prepared?: string): Promise<void> => {
  // The client needs this machine's until it has installed the lab's own.
  const hasOwnDns = lab.sites?.delegation !== undefined && host.name !== lab.client.name;
  const resolvers = hasOwnDns ? [lab.client.address] : await nameServersHere();
  const files = await firstFiles(lab, host, resolvers);
  if (isVm(host)) return await makeVm(engine, lab, host, { files, resolvers });
  const { container, disk } = host;
  const mounts = [{ from: await openArchives(lab.debian, container), to: archivesPath }];
  const creation = { container, lab: lab.name, host: host.name, image: lab.image, mounts };
  if (disk === undefined) {
    await engine.createHost(creation);
    return await engine.unpack(container, packTar(files));
  }
  await unmountDisk(disk);
  await copyDisk(prepared ?? (await prepareImage(lab.image, () => {})), disk);
  await mountDisk(disk);
  // The engine's own `cp` would write into a layer that the host never sees. The mount at power-on writes these files to the disk.
  await runTool(['tar', '--extract', '--numeric-owner', '--directory', rootOf(disk)], { stdin: packTar(files) });
  await engine.createHost({ ...creation, root: rootOf(disk) });
};

/** The uid that useradd gives the first user. */
const labUserId = 1000;

/** Files that are different on each host, written before its first boot. */
const firstFiles = async (lab: Lab, host: LabHost, resolvers: readonly string[]): Promise<readonly SmallFile[]> => {
  const keys = await hostKeyFiles(lab.name, host.name);
  const authorized = await readFile(`${clientKeyPath(lab.name)}.pub`, 'utf8');
  const home = `home/${labUser}`;
  return [
    { path: 'etc/hostname', mode: 0o644, content: `${host.name}\n` },
    { path: 'etc/hosts', mode: 0o644, content: hostsFile(host.name, lab) },
    { path: 'etc/resolv.conf', mode: 0o644, content: resolvers.map((server) => `nameserver ${server}\n`).join('') },
    { path: 'etc/machine-id', mode: 0o444, content: `${machineId()}\n` },
    ...keys.map(({ name, text }) => ({
      path: `etc/ssh/${name}`,
      mode: name.endsWith('.pub') ? 0o644 : 0o600,
      content: text,
    })),
    { path: `${home}/.ssh/`, mode: 0o700, uid: labUserId },
    { path: `${home}/.ssh/authorized_keys`, mode: 0o600, uid: labUserId, content: authorized },
    // A file for rented servers often has `user: root`.
    { path: 'root/.ssh/', mode: 0o700 },
    { path: 'root/.ssh/authorized_keys', mode: 0o600, content: authorized },
    ...(host.disk === undefined ? [] : [{ path: 'usr/local/bin/sync', mode: 0o755, content: syncOfOneHost }]),
  ];
};

const syncOfOneHost = `#!/bin/sh
# Made by relais lab. All hosts share one kernel, so a plain sync would also save the disks of the others.
[ $# -gt 0 ] || set -- --file-system /
exec /bin/sync "$@"
`;

/**
 * Like Debian's installer for a host with a dynamic address. The last line keeps lab hosts away from the real APIs of providers, where a
 * token from the environment could switch off machines in production.
 */
const hostsFile = (name: string, { networks }: Lab): string =>
  [
    '127.0.0.1\tlocalhost',
    `127.0.1.1\t${name}`,
    '',
    '# The following lines are desirable for IPv6 capable hosts',
    '::1     localhost ip6-localhost ip6-loopback',
    'ff02::1 ip6-allnodes',
    'ff02::2 ip6-allrouters',
    '',
    `${networks[0]?.gateway}\t${apiNames.join(' ')}`,
    '',
  ].join('\n');

/** This machine's DNS servers, without those on its loopback interface, which lab hosts can't reach. */
export const nameServersHere = async (): Promise<readonly string[]> => {
  for (const path of ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf']) {
    const text = await readFile(path, 'utf8').catch(() => '');
    const servers = [...text.matchAll(/^nameserver\s+(\d[\d.]+)/gm)].map((match) => match[1] ?? '');
    const reachable = servers.filter((server) => !server.startsWith('127.'));
    if (reachable.length > 0) return reachable;
  }
  return ['9.9.9.9', '1.1.1.1'];
};

const machineId = (): string => randomBytes(16).toString('hex');
