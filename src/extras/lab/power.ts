/** Switches the power of lab hosts. */

import { existsSync } from 'node:fs';
import { setTimeout as pass } from 'node:timers/promises';
import { openEngine } from './choose-engine.ts';
import { cutCables } from './cut-cable.ts';
import { mountDisk } from './disks/own-disk.ts';
import { startWriteBack } from './disks/write-back.ts';
import type { LabEngine } from './engine.ts';
import { isVm, type Lab, LabError, type LabHost } from './lab.ts';
import { lockPower } from './lab-lock.ts';
import { aliasOf } from './lab-names.ts';
import { awaitLogin, hostOfLab } from './log-in.ts';
import { diskRunsOn, type Loss, losePower, type RunningHost } from './power-program.ts';
import { endRebootWatcher, startRebootWatcher } from './reboot-watcher.ts';
import { networkOfProvider } from './route-address.ts';
import { networkOfSite } from './sites/routes.ts';
import { askTool, runTool } from './tool.ts';
import { freezeGuest, thawGuest } from './vm/in-guest.ts';
import { giveWatchdog } from './watchdog.ts';

/**
 * Cuts the power: loses what was not synced, kills every process without warning, and removes the network namespace, which could still
 * answer for the host's addresses.
 */
export const cutPower = (engine: LabEngine, lab: Lab, host: LabHost): Promise<void> =>
  cutPowerOfAll(engine, lab, [host]);

const cutPowerOfAll = async (engine: LabEngine, lab: Lab, hosts: readonly LabHost[], loss?: Loss): Promise<void> => {
  await Promise.all(hosts.map(({ name }) => endRebootWatcher(lab.name, name)));
  const pids = await Promise.all(hosts.map(({ container }) => engine.pidOf(container)));
  const running = hosts.flatMap((host, at) => (pids[at] === undefined ? [] : [{ host, pid: String(pids[at]) }]));
  try {
    if (running.length > 0) await killAllAtOnce(running, loss);
  } finally {
    await Promise.all(running.map(({ host }) => engine.killHost(host.container)));
    await Promise.all(hosts.map(unplug));
  }
};

/** The loss of power itself, without the engine, which takes a part of a second. A frozen host dies only at its thaw. @param pid its first process */
export const killAtOnce = (host: LabHost, pid: number): Promise<void> => killAllAtOnce([{ host, pid: String(pid) }]);

const killAllAtOnce = async (hosts: readonly RunningHost[], loss?: Loss): Promise<void> => {
  const { stderr } = await askTool(['sh'], { stdin: losePower(hosts, loss) });
  if (!stderr.includes(diskRunsOn)) return;
  throw new LabError('lab/tool-failed', {
    message: 'The power is off, but a disk could not be stopped: it keeps what was not synced.',
    remedy: 'See the reason below. To continue anyway: relais lab up',
    detail: stderr.trim(),
  });
};

/** Powers on a host with its disk and network, and replaces a lost cable. No effect on a healthy host. */
export const givePower = async (engine: LabEngine, lab: Lab, host: LabHost): Promise<'done' | 'unchanged'> => {
  const lock = await lockPower(lab.name, host.name);
  try {
    return await startAndPlugIn(engine, lab, host);
  } finally {
    await lock.release();
  }
};

const startAndPlugIn = async (engine: LabEngine, lab: Lab, host: LabHost): Promise<'done' | 'unchanged'> => {
  const running = await engine.pidOf(host.container);
  const cable = running === undefined ? 'missing' : await cableOf(host, running);
  if (cable !== 'missing' && running !== undefined) await startPrograms(lab, host, running);
  if (cable === 'well') return 'unchanged';
  const pid = running ?? (await start(engine, host));
  if (pid === undefined) return 'done';
  try {
    await (cable === 'loose' ? attachToSwitches(lab, host) : plugIn(lab, host, pid));
  } catch (error) {
    // A BMC or a provider may cut the power at any moment. The host was on, and is off again, like a real one.
    if (!(await endsSoon(pid))) throw error;
  }
  return 'done';
};

/** @returns its first process; undefined if its power was cut at once */
const start = async (engine: LabEngine, { container, disk }: LabHost): Promise<number | undefined> =>
  engine.startHost(container, disk === undefined ? undefined : () => mountDisk(disk));

/** A cut stops the disk a moment before it kills the processes. */
const endsSoon = async (pid: number): Promise<boolean> => {
  const hasEnded = (): boolean => !existsSync(`/proc/${pid}/ns/net`);
  for (let count = 0; count < 20 && !hasEnded(); count += 1) await pass(100);
  return hasEnded();
};

/** Starts the programs that run on this machine as long as the host does. @param pid its first process */
const startPrograms = async (lab: Lab, host: LabHost, pid: number): Promise<void> => {
  // Its kernel and QEMU do all of this.
  if (isVm(host)) return;
  if (host.disk !== undefined) await startWriteBack(host.disk, pid);
  await giveWatchdog(lab, host, pid);
  await startRebootWatcher(lab, host, pid);
};

/** Connects the cables of a host that waits for them. @param pid its first process */
const plugIn = async (lab: Lab, host: LabHost, pid: number): Promise<void> => {
  await unplug(host);
  const outside = host.links.flatMap((link, index) => [
    `link add name ${link.outside} type veth peer name relais${index} netns ${pid}`,
    `link set dev ${link.outside} alias "${aliasOf(lab.name, `${host.name} ${link.interface}`)}"`,
  ]);
  await runTool(['ip', '-batch', '-'], { stdin: outside.join('\n') });
  await attachToSwitches(lab, host);
  await startPrograms(lab, host, pid);
  // The values of a Debian server. Without the second one, hosts would inherit this machine's forwarding, and a node that has released the
  // address would forward visitors to the next holder, which hides the interruption.
  await inNetworkOf(pid, ['sysctl', '-q', 'net.ipv4.ping_group_range=0 2147483647', 'net.ipv4.ip_forward=0']);
  const inside = [
    'link set dev lo up',
    ...(isVm(host) ? bareCables(host) : networkOfContainer(lab, host)),
    // The host boots when it sees this (container-engine.ts).
    'link set dev eth0 alias plugged-in',
  ];
  await inNetworkOf(pid, ['ip', '-batch', '-'], inside.join('\n'));
};

/** A virtual machine has its own network cards, and sets their addresses itself. */
const bareCables = ({ links }: LabHost): readonly string[] =>
  links.map((link, index) => `link set dev relais${index} name ${link.interface} up`);

const networkOfContainer = (lab: Lab, host: LabHost): readonly string[] => [
  ...host.links.flatMap((link, index) => [
    `link set dev relais${index} name ${link.interface} address ${link.mac}`,
    ...link.addresses.map((address) => `addr add ${address} brd + dev ${link.interface}`),
    `link set dev ${link.interface} up`,
  ]),
  ...(lab.sites === undefined && host.links[0]?.bridge === lab.networks[0]?.bridge
    ? [`route add default via ${lab.networks[0]?.gateway} dev eth0`, ...networkOfProvider(lab, host)]
    : []),
  ...(lab.sites === undefined ? [] : networkOfSite(lab, host)),
];

/** Connects the outside ends to their switches. Cut cables stay down. */
const attachToSwitches = async (lab: Lab, host: LabHost): Promise<void> => {
  const cut = await cutCables(lab);
  const lines = host.links.map(
    ({ outside, bridge }) => `link set dev ${outside} master ${bridge} ${cut.has(outside) ? 'down' : 'up'}`,
  );
  await runTool(['ip', '-batch', '-'], { stdin: lines.join('\n') });
};

/** `loose`: an outside end has no switch, because that was removed during that time. @param pid the host's first process */
const cableOf = async (host: LabHost, pid: number): Promise<'well' | 'loose' | 'missing'> => {
  const asked = ['nsenter', '--target', String(pid), '--net', 'ip', '-j', 'link', 'show', 'dev', 'eth0'];
  const inside = await askTool(asked);
  if (!inside.stdout.includes('"plugged-in"')) return 'missing';
  const ends = await Promise.all(host.links.map((link) => askTool(['ip', '-j', 'link', 'show', 'dev', link.outside])));
  if (ends.some((end) => end.exitCode !== 0)) return 'missing';
  return ends.every((end, index) => end.stdout.includes(`"master":"${host.links[index]?.bridge}"`)) ? 'well' : 'loose';
};

const inNetworkOf = (pid: number, argv: readonly string[], stdin = ''): Promise<string> =>
  runTool(['nsenter', '--target', String(pid), '--net', ...argv], { stdin });

/** Removes the cables, so that nothing of the host can answer for an address. */
const unplug = async (host: LabHost): Promise<void> => {
  for (const { outside } of host.links) await askTool(['ip', 'link', 'delete', 'dev', outside]);
};

/** Cuts the power without warning. No effect if the host is off. @throws LabError lab/no-such-host */
export const powerOff = async (lab: Lab, hostName: string): Promise<void> => {
  await cutPower(await openEngine(lab.engine), lab, hostOfLab(lab, hostName));
};

/** Like `powerOff`, for several hosts at the same moment. @param loss default: `unsynced`. @throws LabError lab/no-such-host */
export const powerOffAll = async (lab: Lab, hostNames: readonly string[], loss?: Loss): Promise<void> => {
  const hosts = [...new Set(hostNames)].map((name) => hostOfLab(lab, name));
  await cutPowerOfAll(await openEngine(lab.engine), lab, hosts, loss);
};

/** Powers on the host, and returns when it starts to boot. @throws LabError lab/no-such-host */
export const powerOn = async (lab: Lab, hostName: string): Promise<void> => {
  await givePower(await openEngine(lab.engine), lab, hostOfLab(lab, hostName));
};

/** Waits until the host accepts an ssh login. @throws LabError lab/no-login */
export const waitForLogin = async (lab: Lab, hostName: string, limitMs: number, signal?: AbortSignal): Promise<void> =>
  awaitLogin(lab, hostOfLab(lab, hostName), limitMs, signal);

/** @throws LabError lab/no-such-host */
export const freeze = async (lab: Lab, hostName: string): Promise<void> => {
  const [engine, host] = [await openEngine(lab.engine), hostOfLab(lab, hostName)];
  await (isVm(host) ? freezeGuest(engine, host) : engine.freezeHost(host.container));
};

/** @throws LabError lab/no-such-host */
export const thaw = async (lab: Lab, hostName: string): Promise<void> => {
  const [engine, host] = [await openEngine(lab.engine), hostOfLab(lab, hostName)];
  await (isVm(host) ? thawGuest(engine, host) : engine.thawHost(host.container));
};
