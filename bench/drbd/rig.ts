/** Up to three kernels in one container without a route out. Each has the whole stack of a mirrored volume. */
import { cp, mkdtemp, readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { chooseEngine } from '../../src/extras/lab/choose-engine.ts';
import { ensureImage } from '../../src/extras/lab/image.ts';
import { runTool } from '../../src/extras/lab/tool.ts';
import { ensureVmImages } from '../../src/extras/lab/vm/vm-images.ts';

export const kernels = ['uml-12', 'uml-13', 'qemu-13'] as const;
export type Kernel = (typeof kernels)[number];

export interface Node {
  readonly id: number;
  readonly kernel: Kernel;
  /** Runs a script with the functions of volume.sh and load.sh. @throws if a command fails, or after the time */
  run(script: string, timeoutMs?: number): Promise<string>;
  /** Cuts the power first. */
  boot(): Promise<void>;
  cutPower(): Promise<void>;
  readConsole(): Promise<string>;
}

export interface Rig extends AsyncDisposable {
  /** Has the console logs, and stays. */
  readonly folder: string;
  /** Boots a node with an empty disk. @param id 1 to 3; replaces the node that had it */
  newNode(id: number, kernel: Kernel, sizes: { readonly memoryMb: number; readonly diskMb: number }): Promise<Node>;
}

const packages = ['dmsetup', 'drbd-utils', 'e2fsprogs', 'kmod', 'socat', 'user-mode-linux'];

/** @param cores a limit for all kernels together */
export const startRig = async (cores?: string): Promise<Rig> => {
  const quiet = (): void => {};
  const engine = await chooseEngine(quiet);
  if (engine.kind !== 'podman') throw new Error('This bench needs podman.');
  const image = await ensureImage(engine, '13', packages, quiet);
  const { guest, qemu } = await ensureVmImages(engine, { image, debian: '13' }, 'installer', quiet);
  const images = { 'uml-12': await ensureImage(engine, '12', packages, quiet), 'uml-13': image, 'qemu-13': guest };
  const folder = await mkdtemp(path.join(tmpdir(), 'relais-drbd-'));
  await cp(import.meta.dirname, folder, { recursive: true, filter: (file) => !file.endsWith('.ts') });

  await using undo = new AsyncDisposableStack();
  const mounts = [{ from: folder, to: '/rig' }];
  for (const kernel of kernels) {
    mounts.push({ from: (await runTool(['podman', 'image', 'mount', images[kernel]])).trim(), to: `/roots/${kernel}` });
    undo.defer(async () => void (await runTool(['podman', 'image', 'unmount', images[kernel]])));
  }
  const lab = `bench-drbd-${process.pid}`;
  const container = `relais-${lab}-rig`;
  const init = ['sh', '/rig/host.sh', 'start'];
  await engine.createHost({ container, lab, host: 'rig', image: qemu, mounts, devices: ['/dev/net/tun'], init });
  undo.defer(() => engine.removeHost(container));
  const pid = await engine.startHost(container);
  if (cores !== undefined) await runTool(['podman', 'update', '--cpus', cores, container]);
  await runTool(['nsenter', `--net=/proc/${pid}/ns/net`, 'ip', '-batch', '-'], {
    stdin: 'link add eth0 type bridge\nlink set eth0 alias rig\n',
  });
  await waitUntil('the container answers', () => answers(path.join(folder, 'host.socket')));
  const started = undo.move();
  return {
    folder,
    newNode: (...words) => newNode(folder, ...words),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
};

const newNode = async (folder: string, ...[id, kernel, sizes]: Parameters<Rig['newNode']>): Promise<Node> => {
  const socket = path.join(folder, `${id}.socket`);
  const read = (file: string): Promise<string> => readFile(path.join(folder, file), 'utf8');
  const onHost = async (words: string): Promise<void> => {
    await send(path.join(folder, 'host.socket'), `sh /rig/host.sh ${words}`, 300_000);
  };
  const node: Node = {
    id,
    kernel,
    run: (script, timeoutMs = 180_000) => send(socket, `. /run/functions\n${script}`, timeoutMs),
    boot: async () => {
      await node.cutPower();
      await onHost(`boot ${id} ${kernel} ${sizes.memoryMb}`);
      await waitUntil(`${kernel} has booted`, () => answers(socket), 600_000);
      await send(socket, `cat >/run/functions <<'EOF'\n${await read('volume.sh')}${await read('load.sh')}EOF`, 60_000);
    },
    cutPower: () => onHost(`cut_power ${id}`),
    readConsole: () => read(`${id}.log`),
  };
  await node.cutPower();
  await onHost(`new_disk ${id} ${sizes.diskMb}`);
  await node.boot();
  return node;
};

const answers = (socket: string): Promise<boolean> =>
  send(socket, 'true', 3_000).then(
    () => true,
    () => false,
  );

/** The last line has the exit code, because programs in the background may keep the connection open. */
const send = (socket: string, script: string, timeoutMs: number): Promise<string> =>
  new Promise((resolve, reject) => {
    let output = '';
    const connection = connect(socket).setEncoding('utf8').setTimeout(timeoutMs);
    const fail = (reason: string): void => {
      connection.destroy();
      reject(new Error(`${path.basename(socket)}: ${reason}\n${script}\n${output}`));
    };
    connection.on('error', ({ message }) => fail(message));
    connection.on('timeout', () => fail(`no answer in ${timeoutMs} ms`));
    connection.on('end', () => fail('the connection ended'));
    connection.on('data', (text: string) => {
      output += text;
      const end = /script ended with (\d+)\n$/.exec(output);
      if (end === null) return;
      if (end[1] !== '0') return fail('a command failed');
      connection.destroy();
      resolve(output.slice(0, end.index).trim());
    });
    connection.write(`(set -e\n${script}\n) </dev/null 2>&1; echo "script ended with $?"; exit\n`);
  });

/** @returns the seconds that it took */
export const waitUntil = async (what: string, holds: () => Promise<boolean>, timeoutMs = 180_000): Promise<number> => {
  const startedAt = performance.now();
  while (!(await holds())) {
    if (performance.now() - startedAt > timeoutMs) throw new Error(`Waited ${timeoutMs} ms in vain until ${what}.`);
    await pause(500);
  }
  return Math.round((performance.now() - startedAt) / 1000);
};
