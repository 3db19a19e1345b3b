/** People who use the applications of a server through HTTPS, and remember what these have acknowledged. */
import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

export interface Office {
  readonly ip: string;
  /** Has the ssh key `key`, and gets `known_hosts` and working copies. */
  readonly folder: string;
}

/** Stores something, and returns how to see whether it is there. */
export type Task = (office: Office, name: string) => Promise<(office: Office) => Promise<boolean>>;

export interface Sent {
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export const askSite = async (
  { ip }: Office,
  servername: string,
  path: string,
  wanted: number,
  { body, headers }: Sent = {},
) => {
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = { host: ip, path, servername, rejectUnauthorized: false, signal: AbortSignal.timeout(90_000) };
    request(
      { ...options, agent: false, method: body ? 'POST' : 'GET', headers: { ...headers, host: servername } },
      resolve,
    )
      .on('error', reject)
      .end(body);
  });
  const content = await text(answer);
  if (answer.statusCode !== wanted) throw new Error(`${servername}${path}: HTTP ${answer.statusCode}`);
  return { content, cookies: (answer.headers['set-cookie'] ?? []).map((each) => each.split(';')[0] ?? '') };
};

export const form = (fields: Record<string, string>, cookie = ''): Sent => ({
  body: new URLSearchParams(fields).toString(),
  headers: { 'content-type': 'application/x-www-form-urlencoded', cookie },
});

export interface Done {
  readonly failures: readonly string[];
  /** Returns the acknowledged writes that the office lacks. */
  readonly findMissing: (office: Office) => Promise<readonly string[]>;
}

/** Each of them has succeeded before `work`, goes on during it, and succeeds again after it. */
export const doDuring = async (
  byName: Readonly<Record<string, Task>>,
  office: Office,
  work: () => Promise<unknown>,
  pauseMs = 1000,
): Promise<Done> => {
  const tasks = Object.entries(byName);
  const [failures, stored] = [[] as string[], new Map<string, (office: Office) => Promise<boolean>>()];
  const attempt = async (kind: string, task: Task): Promise<boolean> => {
    const [name, at] = [`${kind.toLowerCase()}${randomUUID().slice(0, 8)}`, new Date().toISOString()];
    try {
      stored.set(name, await task(office, name));
      return true;
    } catch (error) {
      failures.push(`${at} ${kind}: ${error}`);
      return false;
    }
  };
  await Promise.all(tasks.map(([kind, task]) => attempt(kind, task)));
  if (failures.length > 0) throw new Error(failures.join('\n'));
  let endedMs = Number.POSITIVE_INFINITY;
  const people = tasks.map(async ([kind, task]) => {
    for (let isOver = false; !isOver;) {
      await pause(pauseMs);
      const sinceEndMs = Date.now() - endedMs;
      isOver = (await attempt(kind, task)) && sinceEndMs > 0;
      if (!isOver && sinceEndMs > 180_000) throw new Error(`It fails for good: ${failures.at(-1)}`);
    }
  });
  await Promise.all([work().finally(() => (endedMs = Date.now())), ...people]);
  const findMissing = async (later: Office): Promise<readonly string[]> => {
    const missing: string[] = [];
    for (const [name, isThere] of stored) if (!(await isThere(later))) missing.push(name);
    return missing;
  };
  return { failures, findMissing };
};
