/** podman as a lab engine. */
import { existsSync } from 'node:fs';
import type { LabEngine } from '../engine.ts';
import { askTool } from '../tool.ts';
import { containerEngine } from './container-engine.ts';
import { machineRights } from './machine-rights.ts';

/** An installed podman may have come without it. */
export const lacksRunc = 'runc is not installed, and podman needs it on this machine';

export const isBusy = 'podman info gave no answer for a minute';

/** Containers run inside a host, and a host sees no cgroup but its own. Docker allows /dev/console (5:1) to each container. */
const forContainers = ['--cgroupns', 'private', '--device-cgroup-rule', 'c 5:1 rwm'];

/** An overlay does not work on the host's own overlay, so the folders of images are volumes. */
const imageFolders = ['--volume', '/var/lib/containers', '--volume', '/var/lib/docker'];

const ownCgroupsAndNetwork = [
  // With cgroup v1, podman mounts the whole machine's hierarchy of systemd over the host's own.
  'if [ -e /sys/fs/cgroup/systemd/release_agent ]; then',
  '  umount /sys/fs/cgroup/systemd/release_agent; umount /sys/fs/cgroup/systemd',
  'fi',
  'for d in /sys/fs/cgroup /sys/fs/cgroup/*/; do mountpoint -q "$d" && mount -o remount,bind,rw "$d"; done',
  // These settings belong to the host's own network. The rest of /proc/sys stays read-only.
  'mkdir /run/own-proc && mount -t proc proc /run/own-proc && mount --bind /run/own-proc/sys/net /proc/sys/net',
  'umount /run/own-proc; rmdir /run/own-proc',
];

/** @returns the engine, or why it does not work on this machine */
export const podman = async (): Promise<LabEngine | string> => {
  const asked = await askTool(['podman', 'info', '--format', 'json']);
  if (asked.exitCode === 127) return 'podman is not installed';
  if (asked.exitCode === 124) return isBusy;
  if (asked.exitCode !== 0) return `podman info failed: ${asked.stderr.trim().split('\n').at(-1)}`;
  const info = JSON.parse(asked.stdout) as PodmanInfo;
  const runtime = runtimeFor(info);
  if (runtime === undefined) return lacksRunc;
  const engine = containerEngine({
    kind: 'podman',
    global: runtime,
    systemd: ['--systemd', 'always', '--no-hosts', ...forContainers],
    onImage: imageFolders,
    rights: await machineRights(),
    beforeInit: ownCgroupsAndNetwork,
    unpack: ['--archive=false'],
    listedLabel: (name) => `{{index .Labels "${name}"}}`,
  });
  const runc = runtime[1] ?? (info.host.ociRuntime.name === 'runc' ? 'runc' : undefined);
  return runc === undefined ? engine : { ...engine, exec: execByRunc(runc, engine.exec) };
};

/**
 * `podman exec` starts runc, too, but needs three times the processor time, and labs ask their hosts all the time.
 * Where runc can't start the command, podman gets it: the host may be new, off or frozen.
 */
const execByRunc = (runc: string, byPodman: LabEngine['exec']): LabEngine['exec'] => {
  const ids = new Map<string, string>();
  return async (container, words, options) => {
    const idOf = ['podman', 'container', 'inspect', '--format', '{{.Id}}', container];
    const id = ids.get(container) ?? (await askTool(idOf)).stdout.trim();
    if (id === '') return byPodman(container, words, options);
    ids.set(container, id);
    const answer = await askTool([runc, 'exec', id, ...words], options);
    if (answer.exitCode !== 255 || !/^time=\S+ level=error msg="exec failed/.test(answer.stderr)) return answer;
    ids.delete(container);
    return byPodman(container, words, options);
  };
};

interface PodmanInfo {
  readonly host: { readonly cgroupVersion: string; readonly ociRuntime: { readonly name: string } };
}

/** crun does not support hybrid cgroups (cgroup v1 with an additional unified folder), but runc does. */
const runtimeFor = ({ host }: PodmanInfo): readonly string[] | undefined => {
  const hybrid = host.cgroupVersion === 'v1' && existsSync('/sys/fs/cgroup/unified');
  if (host.ociRuntime.name !== 'crun' || !hybrid) return [];
  const runc = ['/usr/sbin/runc', '/usr/bin/runc', '/usr/local/sbin/runc'].find((path) => existsSync(path));
  return runc === undefined ? undefined : ['--runtime', runc];
};
