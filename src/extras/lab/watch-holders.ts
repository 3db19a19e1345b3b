/** Watches from outside which hosts have an address, by kernel events. All times are those of this machine. */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setTimeout as pass } from 'node:timers/promises';
import { openEngine } from './choose-engine.ts';
import type { LabEngine } from './engine.ts';
import type { Lab, LabHost } from './lab.ts';
import { askTool } from './tool.ts';
import { throughContainer } from './vm/in-guest.ts';

export interface HoldersWatched {
  /** Longest time in which two hosts had the address. */
  readonly longestOverlapMs: number;
  /** Names of these hosts; empty if this never happened. */
  readonly hosts: readonly string[];
  /** Holders over time, in ms since the epoch. */
  readonly turns: readonly { readonly atMs: number; readonly hosts: readonly string[] }[];
}

export interface HolderWatch {
  readonly stop: () => Promise<HoldersWatched>;
}

export interface HolderEvent {
  readonly host: string;
  readonly atMs: number;
  readonly has: 'yes' | 'no';
}

/** Interval for checking whether a host has power, in /proc, which needs no process. */
const everyMs = 20;
/** Interval for asking the engine whether a host without power is back. */
const lookAgainMs = 200;
const lookAgainAtVmMs = 2000;

export const watchHolders = async (lab: Lab, ip: string): Promise<HolderWatch> => {
  const engine = await openEngine(lab.engine);
  const events: HolderEvent[] = [];
  const watchers = await Promise.all(
    lab.hosts.map((host) => watchHost(engine, host, ip, (atMs, has) => events.push({ host: host.name, atMs, has }))),
  );
  const stopLeases = watchLeases(engine, lab, events);
  return {
    stop: async () => {
      await Promise.all([...watchers, stopLeases].map((stop) => stop()));
      return readHolders(events, Date.now());
    },
  };
};

/**
 * A frozen host keeps the address, but its kernel drops all packets of it when the lease has ended: src/subjects/address/lease.ts. That causes no event,
 * so hosts are asked while several have the address. Adds to `events`.
 */
const watchLeases = (engine: LabEngine, lab: Lab, events: HolderEvent[]): (() => Promise<void>) => {
  let isOver = false;
  const own = new Set<HolderEvent>();
  const following = (async () => {
    for (; !isOver; await pass(lookAgainMs)) {
      const lastOf = (name: string, among = events) => among.findLast(({ host }) => host === name)?.has;
      const ofKernel = () => events.filter((event) => !own.has(event));
      const holders = lab.hosts.filter(({ name }) => lastOf(name, ofKernel()) === 'yes');
      const isAnySilent = holders.some(({ name }) => lastOf(name) === 'no');
      for (const { name, container, vm } of holders.length > 1 || isAnySilent ? holders : []) {
        const pid = vm === undefined ? await engine.pidOf(container) : undefined;
        if (pid === undefined) continue;
        const { stdout } = await askTool(['nsenter', '--target', String(pid), '--net', '--mount', ...listLease]);
        const has = stdout.includes('set lease') && !stdout.includes('expires') ? 'no' : 'yes';
        // It may have removed the address meanwhile, also while another host was asked.
        if (has === lastOf(name) || lastOf(name, ofKernel()) !== 'yes') continue;
        const event = { host: name, atMs: Date.now(), has } as const;
        own.add(event);
        events.push(event);
      }
    }
  })();
  return async () => {
    isOver = true;
    await following;
  };
};

/** With the host's own nft: an older one can't read its sets. */
const listLease = ['nft', 'list', 'set', 'inet', 'relais_lease', 'lease'];

const watchHost = async (
  engine: LabEngine,
  host: LabHost,
  ip: string,
  note: (atMs: number, has: HolderEvent['has']) => void,
): Promise<() => Promise<void>> => {
  let watched = await watchNetwork(engine, host, ip, note);
  let isOver = false;
  const following = (async () => {
    while (!isOver) {
      if (watched.isUp()) {
        await pass(everyMs);
        continue;
      }
      // A host without power has lost its network and the address. It gets a new network when it is back.
      note(Date.now(), 'no');
      await watched.close();
      watched = await watchNetwork(engine, host, ip, note);
      if (!watched.isUp()) await pass(host.vm === undefined ? lookAgainMs : lookAgainAtVmMs);
    }
  })();
  return async () => {
    isOver = true;
    await following;
    await watched.close();
  };
};

/** @param pid its first process; a zombie has no root folder */
const hasPower = (pid: number): boolean => existsSync(`/proc/${pid}/root`);

interface WatchedNetwork {
  readonly isUp: () => boolean;
  readonly close: () => Promise<void>;
}

const inContainer = 'ip -o address show; echo seen; exec ip -ts -o monitor address';

/** Its clock is another one, so a line counts from its arrival. No signal reaches it, so it ends with its input. */
const inVm = 'ip -o monitor address & ip -o address show; echo seen; read -r _; kill $!';

const watchNetwork = async (
  engine: LabEngine,
  host: LabHost,
  ip: string,
  note: (atMs: number, has: HolderEvent['has']) => void,
): Promise<WatchedNetwork> => {
  const pid = await engine.pidOf(host.container);
  if (pid === undefined) return { isUp: () => false, close: async () => {} };
  const enter =
    host.vm === undefined
      ? ['--net', 'sh', '-c', inContainer]
      : ['--mount', '--pid', ...throughContainer(host, ['sh', '-c', inVm])];
  const child = spawn('nsenter', ['--target', String(pid), ...enter], { stdio: ['pipe', 'pipe', 'ignore'] });
  const gone = new Promise<void>((resolve) => child.once('close', () => resolve()));
  const seen = Promise.withResolvers<void>();
  let rest = '';
  child.stdout.on('data', (bytes: Buffer) => {
    const lines = (rest + bytes.toString()).split('\n');
    rest = lines.pop() ?? '';
    if (lines.includes('seen')) seen.resolve();
    for (const line of lines.filter((each) => each.includes(` ${ip}/`))) {
      const at = /^\[([^\]]+)\]/.exec(line)?.[1];
      note(at === undefined ? Date.now() : Date.parse(`${at}Z`), isLetGo(line) ? 'no' : 'yes');
    }
  });
  await Promise.race([seen.promise, gone]);
  return {
    // The reset of a virtual machine ends only the connection to it.
    isUp: () => hasPower(pid) && (host.vm === undefined || child.exitCode === null),
    close: async () => {
      child.stdin.destroy();
      child.stdout.destroy();
      child.kill();
      await gone;
    },
  };
};

/** Whether a host has released the address and only finishes open requests: see give_up in address-actions.sh. */
const isLetGo = (line: string): boolean => /Deleted|valid_lft \d+sec preferred_lft 0sec/.test(line);

/** @param endMs end of the watch */
export const readHolders = (events: readonly HolderEvent[], endMs: number): HoldersWatched => {
  const holding = new Set<string>();
  const turns: HoldersWatched['turns'][number][] = [];
  for (const { host, atMs, has } of events.toSorted((a, b) => a.atMs - b.atMs)) {
    if (holding.has(host) === (has === 'yes')) continue;
    if (has === 'yes') holding.add(host);
    else holding.delete(host);
    turns.push({ atMs, hosts: [...holding].toSorted() });
  }
  const overlaps = turns.flatMap(({ atMs, hosts }, at) =>
    hosts.length > 1 ? [{ longestOverlapMs: (turns[at + 1]?.atMs ?? endMs) - atMs, hosts }] : [],
  );
  const [longest = { longestOverlapMs: 0, hosts: [] }] = overlaps.toSorted(
    (a, b) => b.longestOverlapMs - a.longestOverlapMs,
  );
  return { ...longest, turns };
};
