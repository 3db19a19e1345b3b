/** podman as a lab engine. */
import { existsSync } from 'node:fs';
import type { LabEngine } from '../engine.ts';
import { askTool } from '../tool.ts';
import { containerEngine } from './container-engine.ts';
import { machineRights } from './machine-rights.ts';

/** An installed podman may have come without it. */
export const lacksRunc = 'runc is not installed, and podman needs it on this machine';

export const isBusy = 'podman info gave no answer for a minute';

/** @returns the engine, or why it does not work on this machine */
export const podman = async (): Promise<LabEngine | string> => {
  const asked = await askTool(['podman', 'info', '--format', 'json']);
  if (asked.exitCode === 127) return 'podman is not installed';
  if (asked.exitCode === 124) return isBusy;
  if (asked.exitCode !== 0) return `podman info failed: ${asked.stderr.trim().split('\n').at(-1)}`;
  const runtime = runtimeFor(JSON.parse(asked.stdout));
  if (runtime === undefined) return lacksRunc;
  return containerEngine({
    kind: 'podman',
    global: runtime,
    systemd: ['--systemd', 'always', '--no-hosts'],
    rights: await machineRights(),
    beforeInit: [],
    unpack: ['--archive=false'],
  });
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
