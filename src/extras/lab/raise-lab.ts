/** Creates a lab: all hosts in parallel, until each accepts a login. Existing hosts stay unchanged. */

import { connect } from 'node:net';
import { holds, parseSubnet, type Subnet } from '../../net/ip.ts';
import type { Report } from '../../progress/progress.ts';
import { runStep } from '../../progress/run-step.ts';
import { ensureBmcs } from './bmc.ts';
import { chooseEngine, needPackage, openEngine } from './choose-engine.ts';
import { refuseTaken, takenSubnets } from './choose-subnets.ts';
import { cutCables } from './cut-cable.ts';
import { limitOfPowerCuts, withDisks } from './disks/choose-disks.ts';
import { prepareImage } from './disks/prepared-image.ts';
import type { LabEngine } from './engine.ts';
import { growLab, isNamed } from './grow-lab.ts';
import { ensureImage } from './image.ts';
import { labUser } from './image-recipe.ts';
import { isVm, type Lab, LabError, type LabHost, type LabPlan, usualDistance, type VmHost } from './lab.ts';
import { clientKeyPath, ensureKeys, knownHostsPath, readLab, writeLab } from './lab-folder.ts';
import { lockLab, lockNetworks } from './lab-lock.ts';
import { listInterfaces } from './lab-names.ts';
import { layOut } from './lay-out.ts';
import { awaitLogin } from './log-in.ts';
import { makeHost } from './make-host.ts';
import { layNetworks } from './networks.ts';
import { givePower } from './power.ts';
import { ensureProviders, refuseMovingAddresses } from './provider-host.ts';
import { giveSecondKernel, needsSecondKernel } from './second-kernel/second-kernel.ts';
import { ensureNameServers } from './sites/name-servers.ts';
import { layRoutes } from './sites/routes.ts';
import { refuseVms, withVms } from './vm/choose-vms.ts';
import { thawGuest } from './vm/in-guest.ts';
import { limitOfEmulation } from './vm/kvm.ts';
import { ensureVmImages } from './vm/vm-images.ts';

/**
 * Creates the hosts of the plan, and adds missing ones to an existing lab. Other hosts of the lab stay unchanged. After an interruption,
 * call it again to continue, or `downLab` to remove the lab.
 * @throws LabError
 */
export const raiseLab = async (plan: LabPlan, report: Report = () => {}, signal?: AbortSignal): Promise<Lab> => {
  const known = await readLab(plan.name);
  const kind = known?.engine ?? plan.engine;
  const engine = kind === undefined ? await chooseEngine(report, signal) : await openEngine(kind);
  refuseVms(plan, engine.kind, known);
  for (const [program, name] of programs) await needPackage(program, name, report, signal);
  // Time::HiRes is in the same package.
  if (plan.sites !== undefined) await needPackage('prove', 'perl', report, signal);
  const lock = await lockLab(plan.name, 60_000);
  try {
    const states = new Map((await engine.listHosts()).map((host) => [host.container, host.state]));
    const lab = await prepare(plan, engine, new Set(states.keys()), report, signal);
    await ensureKeys(lab.name, [...lab.hosts, lab.client]);
    const cut = await cutCables(lab);
    const hosts = [...lab.hosts.filter((host) => isNamed(plan, host)), lab.client];
    const isMissing = ({ container }: LabHost): boolean => (states.get(container) ?? 'new') === 'new';
    const isPluggedIn = ({ links }: LabHost): boolean => !cut.has(links[0]?.outside ?? '');
    const needsDisk = hosts.some((host) => isMissing(host) && host.disk !== undefined);
    const prepared = needsDisk ? await prepareImage(lab.image, report, signal) : undefined;
    await prepareVms(engine, lab, hosts.filter(isMissing).filter(isVm), report, signal);
    await Promise.all(
      hosts.map((host) =>
        step(report, host, async () => {
          const state = states.get(host.container);
          if (state === 'frozen') await engine.thawHost(host.container);
          if (isVm(host)) await thawGuest(engine, host);
          if (state === 'new') await engine.removeHost(host.container);
          if (isMissing(host)) await makeHost(engine, lab, host, prepared);
          const outcome = await givePower(engine, lab, host);
          // Nobody can log in to a host whose cable was cut on purpose.
          if (isPluggedIn(host)) await awaitLogin(lab, host, 60_000, signal);
          return outcome;
        }),
      ),
    );
    const limit = limitOfPowerCuts(lab.hosts);
    if (limit !== undefined) report({ kind: 'said', text: limit });
    await ensureNameServers(lab, report);
    // After the name servers, which apt may need.
    const withDrbd = hosts.filter((host) => needsSecondKernel(lab, host) && isPluggedIn(host));
    await giveSecondKernels(engine, withDrbd, report, signal);
    await ensureProviders(lab);
    const bmcs = plan.bmcs ?? lab.bmcs;
    return bmcs === undefined ? lab : await ensureBmcs(lab, bmcs, report, signal);
  } finally {
    await lock.release();
  }
};

const prepareVms = async (
  engine: LabEngine,
  lab: Lab,
  hosts: readonly VmHost[],
  report: Report,
  signal?: AbortSignal,
): Promise<void> => {
  if (hosts.length === 0) return;
  const limit = limitOfEmulation();
  if (limit !== undefined) report({ kind: 'said', text: limit });
  await needPackage('mkfs.ext4', 'e2fsprogs', report, signal);
  for (const { vm } of hosts) await ensureVmImages(engine, lab, vm.kind, report, signal);
};

export const giveSecondKernels = async (
  engine: LabEngine,
  hosts: readonly LabHost[],
  report: Report,
  signal?: AbortSignal,
): Promise<void> => {
  await Promise.all(
    hosts.map((host) =>
      runStep(
        report,
        { id: `lab/second-kernel/${host.name}`, host: host.name, title: `Give ${host.name} a kernel with DRBD` },
        () => giveSecondKernel(engine, host, signal),
        (outcome) => outcome,
      ),
    ),
  );
};

const programs = [
  ['ip', 'iproute2'],
  ['nft', 'nftables'],
  ['ssh', 'openssh-client'],
] as const;

/** Checks an existing lab first, so that impossible plans are refused before an image is built. */
const prepare = async (
  plan: LabPlan,
  engine: LabEngine,
  fingerprint: ReadonlySet<string>,
  report: Report,
  signal: AbortSignal | undefined,
): Promise<Lab> => {
  const known = await readLab(plan.name);
  const grown = known && growLab(plan, known, fingerprint);
  // New hosts use the same image, even if a newer relais would build another one.
  const kept = known !== undefined && (await engine.imageExists(known.image));
  const image = kept ? known.image : await ensureImage(engine, plan.debian, plan.packages ?? [], report, signal);
  return lay(async () => {
    const lab = grown === undefined ? await newLab(plan, engine, image) : { ...grown, ...wishesOf(plan, grown), image };
    return withDisks(withVms(lab, plan), known);
  });
};

/** Chooses addresses and creates the networks, under a lock, so that two labs never choose the same. */
const lay = async (choose: () => Promise<Lab>): Promise<Lab> => {
  const lock = await lockNetworks();
  try {
    const lab = await choose();
    await refuseNetworks(lab);
    await refuseMovingAddresses(lab);
    await writeLab(lab);
    await layNetworks(lab);
    await layRoutes(lab);
    return lab;
  } finally {
    await lock.release();
  }
};

const newLab = async (plan: LabPlan, engine: LabEngine, image: string): Promise<Lab> => ({
  name: plan.name,
  engine: engine.kind,
  image,
  debian: plan.debian,
  ...layOut(plan, await takenSubnets()),
  ssh: {
    user: labUser,
    port: 22,
    identityFile: clientKeyPath(plan.name),
    knownHostsFile: knownHostsPath(plan.name),
  },
  ...wishesOf(plan),
});

const wishesOf = (
  { file, watchdogs, volumes, providers, sites }: LabPlan,
  known?: Lab,
): Pick<Lab, 'file' | 'watchdogs' | 'volumes' | 'providers' | 'sites'> => ({
  ...(sites !== undefined && { sites: { ...sites, distance: known?.sites?.distance ?? usualDistance } }),
  ...(file !== undefined && { file }),
  ...(watchdogs !== undefined && { watchdogs }),
  ...(volumes !== undefined && { volumes }),
  ...(providers !== undefined && { providers }),
});

const step = (report: Report, { name, address }: LabHost, work: () => Promise<'done' | 'unchanged'>) =>
  runStep(
    report,
    { id: `lab/raise/${name}`, host: name, title: `Create ${name} at ${address}` },
    work,
    (outcome) => outcome,
  );

/** Refuses new networks that this machine needs. Skips existing ones. @throws LabError lab/subnet-taken, lab/machine-answers */
const refuseNetworks = async (lab: Pick<Lab, 'networks' | 'hosts'>): Promise<void> => {
  const fingerprint = new Set((await listInterfaces()).map(({ name }) => name));
  const missing = lab.networks.filter(({ bridge }) => !fingerprint.has(bridge));
  if (missing.length === 0) return;
  const taken = await takenSubnets();
  const subnets = missing.map(({ subnet }) => parseSubnet(subnet) as Subnet);
  for (const subnet of subnets) refuseTaken(subnet, taken);
  await refuseMachines(lab.hosts.filter(({ address }) => subnets.some((subnet) => holds(subnet, address))));
};

/** The hosts in the file may be real machines behind a router or a VPN. */
const refuseMachines = async (hosts: readonly { readonly name: string; readonly address: string }[]): Promise<void> => {
  const answering = await Promise.all(hosts.map(async (host) => ((await hasSshd(host.address)) ? [host] : [])));
  const [machine] = answering.flat();
  if (machine === undefined) return;
  throw new LabError('lab/machine-answers', {
    message: `A real machine answers at ${machine.address}, the address of ${machine.name}. With this lab, you could no longer reach it from here.`,
    remedy: `Create the lab on a machine that can't reach ${machine.address}, or use other addresses in a separate file for the lab.`,
  });
};

const patienceMs = 1000;

/** Waits for the greeting of an ssh server (RFC 4253, 4.2). A connection alone proves nothing, because some networks accept all of them. */
export const hasSshd = (address: string, port = 22): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host: address, port });
    const end = (answer: boolean): void => {
      clearTimeout(limit);
      socket.destroy();
      resolve(answer);
    };
    const limit = setTimeout(() => end(false), patienceMs);
    socket.once('data', (bytes) => end(bytes.toString('latin1').startsWith('SSH-')));
    socket.on('error', () => end(false)).on('close', () => end(false));
  });
