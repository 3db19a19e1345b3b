/** The common part of the engines podman and docker, which have almost the same command line. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EngineHost, HostCreation, LabEngine } from '../engine.ts';
import { type EngineKind, LabError } from '../lab.ts';
import { labLabel } from '../lab-names.ts';
import { askTool, runTool } from '../tool.ts';

interface EngineQuirks {
  readonly kind: EngineKind;
  /** Options before the subcommand: podman --runtime …. */
  readonly global: readonly string[];
  /** Options that allow systemd as the first process. */
  readonly systemd: readonly string[];
  /** Options for a host without its own disk. */
  readonly onImage: readonly string[];
  /** Additional capabilities, resource limits and security options. */
  readonly rights: readonly string[];
  /** Shell lines that run in the host before init, with the engine's own /sys/fs/cgroup. */
  readonly beforeInit: readonly string[];
  /** Options that make `cp` keep the owners in the archive. */
  readonly unpack: readonly string[];
  /** Returns the template with which `ps` prints a label. */
  readonly listedLabel: (name: string) => string;
}

const states: Readonly<Record<string, EngineHost['state']>> = {
  created: 'new',
  configured: 'new',
  running: 'running',
  paused: 'frozen',
};

const hostLabel = 'relais.host';

interface Inspected extends EngineHost {
  readonly id: string;
  /** 0 when there is none. */
  readonly pid: number;
}

const inspectFormat = [
  '{{.Id}}|{{.Name}}|{{.State.Status}}|{{.State.Pid}}',
  `{{index .Config.Labels "${labLabel}"}}|{{index .Config.Labels "${hostLabel}"}}`,
].join('|');

const readInspected = (line: string): readonly Inspected[] => {
  const [id = '', name, status = '', pid, lab, host] = line.split('|');
  if (name === undefined || lab === undefined || host === undefined) return [];
  const told = states[status] ?? 'off';
  const state = told === 'new' && Number(pid) > 0 ? 'off' : told;
  return [{ id, container: name.replace(/^\//, ''), state, pid: Number(pid), lab, host }];
};

/** Whether the process really belongs to the host: after a reboot of this machine, its pid may belong to another one. */
const isOf = async ({ id, pid }: Inspected): Promise<boolean> =>
  pid > 0 && (await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(() => '')).includes(id);

/**
 * Script that runs before init. Unmounts the engine's own /etc/hosts and similar files, so that the host has real files on its disk.
 * Restores the mode of /. Keeps the journal over a power cycle. Then waits for the network cable.
 */
const powerOnScript = (beforeInit: readonly string[]): string =>
  [
    'for f in /etc/hosts /etc/hostname /etc/resolv.conf /var/log/journal; do',
    '  umount "$f" 2>/dev/null',
    'done',
    'chmod 0755 /',
    // Its own boot id, as with systemd-nspawn, because the journal uses it to distinguish boots.
    'cat /proc/sys/kernel/random/uuid > /run/boot-id && chmod 0444 /run/boot-id',
    'mount --bind /run/boot-id /proc/sys/kernel/random/boot_id',
    // For wireguard-go, where this machine's kernel has no WireGuard.
    'mkdir -p /dev/net && mknod /dev/net/tun c 10 200 2>/dev/null',
    ...beforeInit,
    'until read -r plugged < /sys/class/net/eth0/ifalias; do sleep 0.02; done 2>/dev/null',
    'exec "$@"',
  ].join('\n');

/** FUSE and loop devices. The rules can't be added later, so each host has them, but only one with a second kernel has the nodes in /dev. */
const forSecondKernel = ['c 10:229', 'c 10:237', 'b 7:*'].flatMap((device) => [
  '--device-cgroup-rule',
  `${device} rwm`,
]);

/** 128 and the number of SIGKILL. */
const killedExitCode = '137';

export const containerEngine = (quirks: EngineQuirks): LabEngine => {
  const { kind, global, systemd, onImage, rights, beforeInit, unpack, listedLabel } = quirks;
  const argv = (...words: string[]): string[] => [kind, ...global, ...words];
  const inspect = async (containers: readonly string[]): Promise<readonly Inspected[]> => {
    if (containers.length === 0) return [];
    const { exitCode, stdout } = await askTool(argv('container', 'inspect', '--format', inspectFormat, ...containers));
    // When another lab has just removed one container, podman may omit others, too. So each is queried alone.
    if (exitCode !== 0 && containers.length > 1)
      return (await Promise.all(containers.map((container) => inspect([container])))).flat();
    return stdout.split('\n').flatMap(readInspected);
  };
  /** Also finds a host whose removal was interrupted, which podman can't inspect. It has no disk any more, so it counts as new. */
  const list = async (): Promise<readonly EngineHost[]> => {
    const format = `{{.Names}}|{{.Status}}|${listedLabel(labLabel)}|${listedLabel(hostLabel)}`;
    const lines = await runTool(argv('ps', '--all', '--filter', `label=${hostLabel}`, '--format', format));
    return lines.split('\n').flatMap((line) => {
      const [container = '', status, lab = '', host] = line.split('|');
      return host === undefined ? [] : [{ container, lab, host, state: status === 'Removing' ? 'new' : 'off' }];
    });
  };
  const pidOf = async (container: string): Promise<number | undefined> => {
    const [host] = await inspect([container]);
    return host?.state === 'running' || host?.state === 'frozen' ? host.pid : undefined;
  };
  const killHost = async (container: string): Promise<void> => {
    const [host] = await inspect([container]);
    if (host === undefined || !(await isOf(host))) return;
    await askTool(['kill', '-KILL', String(host.pid)]);
    // A frozen process dies at the thaw, before it runs.
    if (host.state === 'frozen') await askTool(argv('unpause', container));
    if (host.state !== 'off') await askTool(argv('wait', container), { timeoutMs: 15_000 });
  };

  return {
    kind,
    version: async () => (await runTool([kind, '--version'])).trim(),

    imageExists: async (tag) => (await askTool(argv('image', 'inspect', '--format', 'x', tag))).exitCode === 0,
    importImage: async (tarFile, tag, options) => {
      await runTool(argv('import', '--change', `LABEL ${labLabel}=image`, tarFile, tag), {
        timeoutMs: 300_000,
        ...options,
      });
    },
    pullImage: async (reference, options) =>
      (await askTool(argv('pull', '--quiet', reference), { timeoutMs: 120_000, ...options })).exitCode === 0,
    commitImage: async (from, script, tag, options) => {
      const container = `relais-image-${process.pid}`;
      try {
        await runTool(
          argv(
            'run',
            '-i',
            '--name',
            container,
            '--label',
            `${labLabel}=image`,
            '--network',
            'host',
            ...rights,
            from,
            'sh',
            '-e',
          ),
          { timeoutMs: 600_000, ...options, stdin: script },
        );
        await runTool(argv('commit', '--change', `LABEL ${labLabel}=image`, container, tag), { timeoutMs: 300_000 });
      } finally {
        await askTool(argv('rm', '--force', container));
      }
    },
    listImages: async () => {
      const format = '{{.Repository}}:{{.Tag}}';
      const listed = await runTool(argv('images', '--filter', `label=${labLabel}`, '--format', format));
      return listed.split('\n').filter((line) => line !== '' && !line.includes('<none>'));
    },
    removeImage: async (tag) => {
      await runTool(argv('rmi', tag));
    },

    createHost: async ({
      container,
      lab,
      host,
      image,
      root,
      mounts,
      devices = [],
      init = ['/sbin/init'],
    }: HostCreation) => {
      const labels = ['--label', `${labLabel}=${lab}`, '--label', `${hostLabel}=${host}`];
      const volumes = mounts.flatMap(({ from, to }) => ['--volume', `${from}:${to}`]);
      const fixed = ['--name', container, '--hostname', host, '--network', 'none', '--shm-size', '256m'];
      // systemd gives each service 15 % of this, 4,915 as on a machine. With podman's 2,048, Apache gets only 307 threads.
      const tasks = ['--pids-limit', '32768'];
      // Without an image, podman does not tell systemd that it runs in a container.
      const disk = root === undefined ? [...onImage, image] : ['--env', `container=${kind}`, '--rootfs', root];
      await runTool(
        argv(
          'create',
          ...fixed,
          ...tasks,
          ...labels,
          ...volumes,
          ...devices.flatMap((device) => ['--device', device]),
          ...forSecondKernel,
          ...systemd,
          ...rights,
          ...disk,
          ...['sh', '-c', powerOnScript(beforeInit), 'sh', ...init],
        ),
      );
    },
    unpack: async (container, tar) => {
      // podman 4.3.1 does not delete its copy of the standard input, which contains keys.
      const folder = await mkdtemp(join(tmpdir(), 'relais-lab-disk-'));
      try {
        await runTool(argv('cp', ...unpack, '-', `${container}:/`), { stdin: tar, env: { TMPDIR: folder } });
      } finally {
        await rm(folder, { recursive: true, force: true });
      }
    },
    startHost: async (container, mountRoot) => {
      // An engine that was killed during the start reports the host as off, although its first process waits for the cable.
      await killHost(container);
      await mountRoot?.();
      await runTool(argv('start', container));
      const pid = await pidOf(container);
      if (pid !== undefined) return pid;
      const ended = await askTool(argv('container', 'inspect', '--format', '{{.State.ExitCode}}', container));
      if (ended.stdout.trim() === killedExitCode) return undefined;
      const logs = await askTool(argv('logs', '--tail', '20', container));
      throw new LabError('lab/host-ended', {
        message: `${container} stopped immediately after it was powered on.`,
        remedy: `To see its output: ${kind} logs ${container}.`,
        detail: `${logs.stdout}${logs.stderr}`.trim(),
      });
    },
    killHost,
    freezeHost: async (container) => {
      await runTool(argv('pause', container));
    },
    thawHost: async (container) => {
      const [host] = await inspect([container]);
      if (host?.state === 'frozen') await runTool(argv('unpause', container));
    },
    removeHost: async (container) => {
      await killHost(container);
      const answer = await askTool(argv('rm', '--force', '--volumes', container));
      if (answer.exitCode === 0 || !(await list()).some((host) => host.container === container)) return;
      throw new LabError('lab/tool-failed', {
        message: `${kind} could not remove ${container}.`,
        remedy: 'Fix the error below, then type the same command again.',
        detail: answer.stderr.trim(),
      });
    },
    listHosts: async () => {
      const listed = await list();
      const inspected = await inspect(listed.map(({ container }) => container));
      return listed.map((host) => ({
        ...host,
        state: inspected.find(({ container }) => container === host.container)?.state ?? host.state,
      }));
    },
    pidOf,
    execWords: (container, words, streams) =>
      argv('exec', '--interactive', ...(streams === 'terminal' ? ['--tty'] : []), container, ...words),
    exec: (container, words, options = {}) =>
      askTool(argv('exec', ...(options.stdin === undefined ? [] : ['-i']), container, ...words), options),
  };
};
