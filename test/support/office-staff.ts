/** People who use the applications of test/stories/sites/site-office.sh: by HTTPS, and with git over ssh. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

export interface Office {
  readonly ip: string;
  /** Has the ssh key `key`, and gets `known_hosts` and working copies. */
  readonly folder: string;
}

/** Stores something, and returns how to see whether it is there. */
type Task = (office: Office, name: string) => Promise<(office: Office) => Promise<boolean>>;

interface Sent {
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

const ask = async ({ ip }: Office, site: string, path: string, wanted: number, { body, headers }: Sent = {}) => {
  const servername = `${site}.corp.test`;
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
  if (answer.statusCode !== wanted) throw new Error(`${site}${path}: HTTP ${answer.statusCode}`);
  return { content, cookies: (answer.headers['set-cookie'] ?? []).map((each) => each.split(';')[0] ?? '') };
};

const form = (fields: Record<string, string>, cookie = ''): Sent => ({
  body: new URLSearchParams(fields).toString(),
  headers: { 'content-type': 'application/x-www-form-urlencoded', cookie },
});

const editPage: Task = async (office, id) => {
  const { cookies } = await ask(office, 'wiki', '/doku.php', 302, form({ do: 'login', u: 'admin', p: 'wikipass1' }));
  const cookie = [...new Map(cookies.map((each) => [each.split('=')[0], each])).values()].join('; ');
  const { content } = await ask(office, 'wiki', `/doku.php?id=${id}&do=edit`, 200, { headers: { cookie } });
  const sectok = /name="sectok" value="(\w+)"/.exec(content)?.[1] ?? '';
  await ask(office, 'wiki', '/doku.php', 302, form({ id, sectok, 'do[save]': '1', wikitext: id, prefix: '.' }, cookie));
  return async (later) => (await ask(later, 'wiki', `/doku.php?id=${id}&do=export_raw`, 200)).content.trim() === id;
};

const toRedmine = (body?: string, type = 'application/json'): Sent => ({
  ...(body !== undefined && { body }),
  headers: { authorization: `Basic ${btoa('admin:admin')}`, 'content-type': type },
});

export const addProject = (office: Office): Promise<unknown> =>
  ask(office, 'tickets', '/projects.json', 201, toRedmine('{"project":{"name":"IT","identifier":"it"}}'));

const fileTicket: Task = async (office, subject) => {
  const [filename, file] = [`${subject}.txt`, subject.repeat(2000)];
  const sent = await ask(office, 'tickets', '/uploads.json', 201, toRedmine(file, 'application/octet-stream'));
  const { id, token } = JSON.parse(sent.content).upload;
  const issue = { project_id: 'it', subject, uploads: [{ token, filename }] };
  const made = await ask(office, 'tickets', '/issues.json', 201, toRedmine(JSON.stringify({ issue })));
  return async (later) => {
    const read = async (path: string) => (await ask(later, 'tickets', path, 200, toRedmine())).content;
    const found = await read(`/issues/${JSON.parse(made.content).issue.id}.json`);
    return found.includes(subject) && (await read(`/attachments/download/${id}`)) === file;
  };
};

const bookRoom: Task = async (office, name) => {
  await ask(office, 'wiki', '/rooms/', 200, { body: name });
  return async (later) => (await ask(later, 'wiki', '/rooms/', 200)).content.includes(name);
};

/** It accepts the first host key that it sees under the server's name, and no other one. */
const git = async ({ ip, folder }: Office, script: string, name: string): Promise<string> => {
  const options = `HostName=${ip} HostKeyAlias=git.corp.test StrictHostKeyChecking=accept-new UpdateHostKeys=no
    UserKnownHostsFile=${folder}/known_hosts IdentitiesOnly=yes BatchMode=yes ConnectTimeout=90 ServerAliveInterval=5`;
  const ssh = `ssh -F none -i ${folder}/key ${options.replaceAll(/\S+/g, '-o $&').replaceAll(/\s+/g, ' ')}`;
  const start = `set -e; git init -q work; cd work; origin=git@git.corp.test:/srv/git/tools.git`;
  const env = { ...process.env, GIT_SSH_COMMAND: ssh };
  return (await promisify(execFile)('sh', ['-c', `${start}\n${script}`, 'sh', name], { cwd: folder, env })).stdout;
};

const push: Task = async (office, name) => {
  const commit = 'git -c user.name=Staff -c user.email=staff@corp.test commit -q --allow-empty -m "$1"';
  const id = await git(office, `${commit}; git push -q $origin "HEAD:refs/heads/$1"; git rev-parse HEAD`, name);
  return async (later) => (await git(later, 'git ls-remote $origin "$1"', name)).startsWith(id.trim());
};

const tasks = Object.entries({ editPage, fileTicket, bookRoom, push });

export interface Done {
  readonly failures: readonly string[];
  /** Returns the acknowledged writes that the office lacks. */
  readonly findMissing: (office: Office) => Promise<readonly string[]>;
}

/** Each of them has succeeded before `work`, goes on during it, and succeeds again after it. */
export const workDuring = async (office: Office, work: () => Promise<unknown>, pauseMs = 1000): Promise<Done> => {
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
