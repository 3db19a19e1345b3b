/** Takes the lock on all nodes, or on none. The first node in sorted order decides between two commands that start at once. */
import { type Command, command, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { historyFolder, lockFile } from '../../facts/last-apply.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { printableLine } from '../../hosts/printable.ts';
import { type LockHolder, readHolder, sinceText } from './lock-holder.ts';

export interface Lock {
  /** The newest apply in each node's history, or ''. */
  readonly newest: ReadonlyMap<string, string>;
  /** Nodes whose lock was lost because their connection broke. */
  readonly lost: () => readonly string[];
  /** For each lost lock, the error of ssh or of the runner. */
  readonly whyLost: () => readonly string[];
  /** Aborted when the first lock is lost. */
  readonly whenLost: AbortSignal;
  /** Releases the lock on all nodes. Resolves when it is free there. */
  readonly release: () => Promise<void>;
}

interface LockOptions {
  /** How long to wait for another holder. The default is 0. */
  readonly waitMs?: number;
  /** Called once for each other holder, with a sentence about it. */
  readonly onWait?: (text: string) => void;
  readonly signal: AbortSignal;
}

/** @throws HostError if a connection is lost */
export const takeLock = async (
  hosts: ReadonlyMap<string, Host>,
  holder: LockHolder,
  { waitMs = 0, onWait, signal }: LockOptions,
): Promise<Lock | Diagnostic> => {
  const deadline = performance.now() + waitMs;
  const inOrder = [...hosts.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  for (let reported = ''; ;) {
    const taken = await tryAll(inOrder, holder);
    if (!('kind' in taken)) return taken;
    if (performance.now() >= deadline || signal.aborted) return waitMs > 0 ? stillHeld(taken, waitMs) : heldBy(taken);
    if (taken.holder?.id !== reported) onWait?.(`${describe(taken)}. Waiting for it to end.`);
    reported = taken.holder?.id ?? '';
    await pause(signal);
  }
};

interface Held {
  readonly node: string;
  readonly newest: string;
  readonly lost: () => boolean;
  readonly whyLost: () => string;
  readonly release: () => Promise<void>;
}

interface Busy {
  readonly kind: 'busy';
  readonly node: string;
  readonly holder: LockHolder | undefined;
  readonly sinceSeconds: number;
}

const tryAll = async (hosts: readonly Host[], holder: LockHolder): Promise<Lock | Busy> => {
  const held: Held[] = [];
  const lost = new AbortController();
  const release = async (): Promise<void> => {
    await Promise.all(held.map((one) => one.release()));
  };
  // The holder of the first lock normally gets the others too, so these are requested at the same time.
  for (const some of [hosts.slice(0, 1), hosts.slice(1)]) {
    const answers = await Promise.all(some.map((host) => tryOne(host, holder, () => lost.abort())));
    held.push(...answers.filter((one) => 'release' in one));
    const refusal = answers.find((one): one is Busy | HostError => !('release' in one));
    if (refusal === undefined) continue;
    await release();
    if (refusal instanceof HostError) throw refusal;
    return refusal;
  }
  return {
    newest: new Map(held.map(({ node, newest }) => [node, newest])),
    lost: () => held.filter((one) => one.lost()).map(({ node }) => node),
    whyLost: () => held.filter((one) => one.lost()).map((one) => `${one.node}: ${one.whyLost()}`),
    whenLost: lost.signal,
    release,
  };
};

/** Resolves when the host reports that the lock is held, by this process or another one. An interruption does not release it. */
const tryOne = (host: Host, holder: LockHolder, onLost: () => void): Promise<Held | Busy | HostError> =>
  new Promise((resolve, reject) => {
    const letGo = new AbortController();
    let isHeld = false;
    let isOver = false;
    let why = '';
    const end = (detail: string): void => {
      isOver = true;
      why = detail;
      if (isHeld && !letGo.signal.aborted) onLost();
    };
    const run = host.run(holdLock(holder), {
      signal: letGo.signal,
      onLine: (line) => {
        const newest = readHeld(line);
        if (newest === undefined) return;
        isHeld = true;
        const release = async (): Promise<void> => {
          letGo.abort();
          await over;
        };
        resolve({ node: host.name, newest, lost: () => isOver, whyLost: () => why, release });
      },
    });
    const over = run.then(
      ({ exitCode, stdout, stderr }) => {
        end(`the process that held the lock ended with exit code ${exitCode}`);
        const busy = readBusy(stdout);
        if (busy !== undefined) resolve({ kind: 'busy', node: host.name, ...busy });
        else resolve(new HostError(host.name, 'file-refused', `the lock could not be taken: ${stderr.trim()}`));
      },
      (error: unknown) => {
        end(error instanceof HostError ? error.detail : String(error));
        if (error instanceof HostError) resolve(error);
        else reject(error);
      },
    );
  });

const describe = ({ node, holder, sinceSeconds }: Busy): string => {
  const since = sinceText(sinceSeconds);
  if (holder === undefined) return `Another relais command has been running on ${node} for ${since}`;
  const { who, from, doing, file, id } = holder;
  return `A relais ${doing} for ${file} has been running on ${node} for ${since}, started by ${who} on ${from} (${id})`;
};

const heldBy = (busy: Busy): Diagnostic =>
  fault('apply/locked', {
    message: `${describe(busy)}.`,
    remedy:
      'Try again when it has ended. To wait up to 60 s for it, add --wait 60. If that command was killed or lost its connection, its lock is released within 15 s.',
    host: busy.node,
  });

const stillHeld = (busy: Busy, waitMs: number): Diagnostic => ({
  ...heldBy(busy),
  message: `${describe(busy)}. It did not end within ${waitMs / 1000} s, so nothing was changed.`,
});

const pauseMs = 300;

const pause = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, pauseMs);
    signal.addEventListener('abort', done);
  });

const program = programText(import.meta.url, './hold-lock.pl');

/** Longer than any apply. The lock is released earlier, when its holder ends. */
const timeoutMs = 14 * 24 * 3_600_000;

/**
 * Holds a host's lock while it runs. The process ends with its connection, and the kernel then releases the lock,
 * so a lock never outlives its holder.
 */
const holdLock = (holder: LockHolder): Command => {
  const { doing, file, who, from, id } = holder;
  const reported = printableLine(`${doing} of ${file} by ${who} at ${from} (${id})`, 300);
  return withTimeout(
    command('perl', '-e', program, lockFile, JSON.stringify(holder), historyFolder, reported),
    timeoutMs,
  );
};

/** Reads a host's answer that its lock is held. Never throws: an invalid line gives an unknown holder. */
export const readBusy = (
  stdout: string,
): { readonly holder: LockHolder | undefined; readonly sinceSeconds: number } | undefined => {
  const [, seconds, line = ''] = /^busy (\d+)\n(.*)/.exec(stdout) ?? [];
  return seconds === undefined ? undefined : { holder: readHolder(line), sinceSeconds: Number(seconds) };
};

/** Reads the newest apply from the host's answer, or '' if there was none yet. */
export const readHeld = (line: string): string | undefined => {
  const id = /^held (\S+)$/.exec(line)?.[1];
  return id === '-' ? '' : id;
};

/** @param suffix four hex digits. @param after existing ids: the new one sorts after them, even if the controller's clock is slow. */
export const applyId = (now: Date, suffix: string, after: readonly string[]): string => {
  const newest = after.toSorted().at(-1) ?? '';
  const stamp = stampOf(now);
  return stamp > newest.slice(0, stamp.length) ? `${stamp}-${suffix}` : `${stampOf(secondAfter(newest))}-${suffix}`;
};

const stampOf = (time: Date): string => time.toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');

const secondAfter = (id: string): Date => {
  const [, year, month, day, hour, minute, second] = /^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)/.exec(id) ?? [];
  return new Date(
    Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second) + 1),
  );
};
