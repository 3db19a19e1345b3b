/** Answers for the providers of a lab until the lab is gone: the program of its provider host. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as pass } from 'node:timers/promises';
import { openEngine } from './choose-engine.ts';
import type { LabEngine } from './engine.ts';
import type { Lab, LabHost } from './lab.ts';
import { hostOfLab } from './log-in.ts';
import { cutPower, givePower, killAtOnce } from './power.ts';
import { holdersFile, providerFolder, providerMode, providerPort, readHolders } from './provider-host.ts';
import { answerRequests } from './providers/answer-request.ts';
import { type Machines, type MovingAddress, makeProject, type RentedServer } from './providers/project.ts';
import { providerApis } from './providers/provider-list.ts';
import { serveProviders } from './providers/provider-server.ts';
import { isInNetwork, movingAddresses, routeAddresses } from './route-address.ts';

const lookAgainMs = 5000;

/** @param note called with each request and each change, and the time */
export const serveLabProviders = async (lab: Lab, note: (line: string) => void): Promise<void> => {
  const engine = await openEngine(lab.engine);
  const holders = new Map(await readHolders(lab.name));
  const routes = new Map(holders);
  let applied = Promise.resolve();
  // One after the other, so that an earlier change never overwrites a later one.
  const applyRoutes = (): Promise<void> => {
    applied = applied.catch(() => {}).then(() => routeAddresses(lab, routes));
    return applied;
  };
  await applyRoutes();
  const firstProcess = processReader(engine, lab);
  const machines: Machines = {
    hasPower: async (name) => (await firstProcess(name)) !== undefined,
    cutPower: async (name) => {
      const host = hostOfLab(lab, name);
      const process = await firstProcess(name);
      if (process !== undefined) await killAtOnce(host, process.pid);
      for (let count = 0; count < 20 && lives(process); count += 1) await pass(20);
      // A host without a process may be in the middle of a reboot.
      if (process === undefined || lives(process)) await cutPower(engine, lab, host);
    },
    givePower: async (name) => void (await givePower(engine, lab, hostOfLab(lab, name))),
    route: async (ip, name) => {
      if (name === undefined) routes.delete(ip);
      else routes.set(ip, name);
      await applyRoutes();
      note(`${ip} goes to ${name ?? 'nobody'}`);
    },
  };
  const clock = {
    nowMs: () => Date.now(),
    after: (ms: number, work: () => Promise<void>) => {
      setTimeout(() => void work().catch((error: unknown) => note(`failed: ${String(error)}`)), ms);
    },
  };
  const save = (): void => writeFileSync(holdersFile(lab.name), `${JSON.stringify(Object.fromEntries(holders))}\n`);
  const served = (lab.providers ?? []).map(({ kind, addresses }) => {
    const parts = { servers: lab.hosts.map((host, at) => rentedServer(lab, host, at)), machines, clock, holders, save };
    const project = makeProject({ ...parts, addresses: addresses.map((ip, at) => movingAddress(lab, ip, at)) });
    const api = providerApis[kind];
    return { api, answer: answerRequests(api, project), mode: () => providerMode(lab.name, kind) };
  });
  const server = serveProviders(served, note);
  const { gateway } = lab.networks[0] ?? {};
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(providerPort, gateway, resolve);
  });
  while (existsSync(providerFolder(lab.name))) await pass(lookAgainMs);
};

const firstServer = 101;
const firstAddress = 201;

const rentedServer = (lab: Lab, { name, address: ip, links }: LabHost, at: number): RentedServer => ({
  ...{ id: firstServer + at, name, ip, mac: links[0]?.mac ?? '' },
  // The nodes are in a private network if one of its own addresses moves.
  network: movingAddresses(lab).some((one) => isInNetwork(lab, one)) ? 'private' : 'public',
});

const movingAddress = (lab: Lab, ip: string, at: number): MovingAddress => ({
  ...{ id: firstAddress + at, ip },
  network: isInNetwork(lab, ip) ? 'private' : 'public',
});

interface HostProcess {
  readonly pid: number;
  /** In ticks since the boot of this machine: later, the pid may belong to another process. */
  readonly startedAt: string;
}

/** @returns undefined for a process that has ended, even if its parent has not noticed yet: proc_pid_stat(5) */
const processOf = (pid: number): HostProcess | undefined => {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const [state = 'X', ...fields] = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return 'ZX'.includes(state) ? undefined : { pid, startedAt: fields[18] ?? '' };
  } catch {
    return undefined;
  }
};

const lives = (process: HostProcess | undefined): boolean =>
  process !== undefined && processOf(process.pid)?.startedAt === process.startedAt;

/**
 * Returns the first process of a host, or undefined while it has no power. Asks the engine only if that process has ended since: that takes a
 * part of a second.
 */
const processReader = (engine: LabEngine, lab: Lab): ((name: string) => Promise<HostProcess | undefined>) => {
  const known = new Map<string, HostProcess>();
  return async (name) => {
    const before = known.get(name);
    if (lives(before)) return before;
    const pid = await engine.pidOf(hostOfLab(lab, name).container);
    const found = pid === undefined ? undefined : processOf(pid);
    if (found === undefined) known.delete(name);
    else known.set(name, found);
    return found;
  };
};
