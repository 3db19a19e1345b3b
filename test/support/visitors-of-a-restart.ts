/**
 * Visitors of a site that needs something which starts again, each in a network of its own: prints how they fared, as JSON. Run by
 * hold-visitors.real.test.ts as `node visitors-of-a-restart.ts site PID ADDRESS VISITED SECONDS [programs]`, where the process PID is in the visitors' network.
 * `programs` never send a request again, and their server ends connections as Apache and nginx do.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import http from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { command } from '../../src/command/command.ts';
import { whileVisitorsWait } from '../../src/subjects/address/hold-visitors.ts';

export interface Fared {
  readonly requests: number;
  /** Answers but 200, with how often. */
  readonly errors: Readonly<Record<string, number>>;
  /** Requests that were carried out a second time. */
  readonly repeated: number;
  readonly longestMs: number;
  readonly downloadedBytes: number;
  readonly output: string;
}

const downloadBytes = 60_000_000;
const arePrograms = process.argv.includes('programs');

/** Carries out numbered requests, unless what it needs starts again. Like Apache it closes a connection that was not used for 5 s. */
const serve = async (pid: string, ip: string, visited: string, seconds: string): Promise<Fared> => {
  const carriedOut: string[] = [];
  let isDown = false;
  const server = http.createServer(({ url = '' }, response) => {
    if (url === '/download') return response.end(Buffer.alloc(downloadBytes));
    return setTimeout(() => {
      if (isDown) response.statusCode = 503;
      else carriedOut.push(url);
      if (arePrograms && existsSync('/run/relais-closing')) response.setHeader('connection', 'close');
      response.end();
    }, 30);
  });
  server.keepAliveTimeout = 5000;
  server.listen(80, '::');
  await once(server, 'listening');
  const visitors = spawn('nsenter', [
    `--net=/proc/${pid}/ns/net`,
    process.execPath,
    import.meta.filename,
    'visit',
    ip,
    ...(arePrograms ? ['programs'] : []),
  ]);
  const fared = text(visitors.stdout);
  await pause(2000);
  const restart = command('sh', '-c', 'echo down; sleep "$1"; echo up', 'sh', seconds);
  const [program = '', ...words] = whileVisitorsWait(visited.split(','), restart).argv;
  const held = spawn(program, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  held.stdout.on('data', (part: Buffer) => {
    output += part.toString();
    isDown = !output.includes('up\n');
  });
  await once(held, 'close');
  await pause(1000);
  visitors.stdin.end();
  const seen = JSON.parse(await fared);
  server.close();
  return { ...seen, repeated: carriedOut.length - new Set(carriedOut).size, output };
};

/** Until stdin ends. They do as browsers do: where a connection is closed that was used before, they ask once more. */
const visit = async (host: string): Promise<Omit<Fared, 'repeated' | 'output'>> => {
  const errors: Record<string, number> = {};
  let [requests, longestMs, isOver] = [0, 0, false];
  process.stdin.resume().on('end', () => {
    isOver = true;
  });
  const ask = async (agent: http.Agent | false): Promise<void> => {
    const [path, began] = [`/${requests}`, performance.now()];
    requests += 1;
    const first = await get(host, path, agent);
    const { status } =
      first.status === 'ECONNRESET' && first.isReused && !arePrograms ? await get(host, path, agent) : first;
    if (status !== '200') errors[status] = (errors[status] ?? 0) + 1;
    longestMs = Math.max(longestMs, Math.round(performance.now() - began));
  };
  const regular = Array.from({ length: 30 }, async (_, at) => {
    const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
    while (!isOver) {
      await ask(agent);
      await pause(((at * 7919) % 30) * (arePrograms ? 50 : 100));
    }
    agent.destroy();
  });
  const others: Promise<void>[] = [];
  const download = get(host, '/download', false, 100);
  while (!isOver) {
    others.push(ask(false));
    await pause(50);
  }
  await Promise.all([...regular, ...others]);
  return { requests, errors, longestMs, downloadedBytes: (await download).bytes };
};

interface Answer {
  readonly status: string;
  readonly isReused: boolean;
  readonly bytes: number;
}

/** @param pauseMs after each megabyte */
const get = (host: string, path: string, agent: http.Agent | false, pauseMs = 0): Promise<Answer> =>
  new Promise((resolve) => {
    let bytes = 0;
    const end = (status: string): void => resolve({ status, isReused: request.reusedSocket, bytes });
    const request = http.get({ host, path, agent }, (response) => {
      response.on('data', (part: Buffer) => {
        if (Math.floor(bytes / 1e6) < Math.floor((bytes + part.length) / 1e6) && pauseMs > 0) {
          response.pause();
          setTimeout(() => response.resume(), pauseMs);
        }
        bytes += part.length;
      });
      response.on('end', () => end(`${response.statusCode}`));
      response.on('error', ({ message }) => end(message));
    });
    request.on('error', (error: NodeJS.ErrnoException) => end(`${error.code}`));
  });

const [role, ...words] = process.argv.slice(2);
const [first = '', ip = '', visited = '', seconds = ''] = words;
process.stdout.write(JSON.stringify(await (role === 'visit' ? visit(first) : serve(first, ip, visited, seconds))));
