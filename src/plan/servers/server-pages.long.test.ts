/** The program by which a node holds its pages against those before, with a server of its own. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { comparePages } from './server-pages.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-pages-'));
const log = path.join(folder, 'error.log');
let [status, headers] = [200, {}];
const server = createServer((_, response) => response.writeHead(status, headers).end());

beforeAll(async () => {
  writeFileSync(log, 'open() "/srv/nowhere/index.html" failed\n');
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

const run = (way: 'note' | 'compare', answers: number, more = {}): Promise<readonly [number, string]> =>
  new Promise((resolve) => {
    [status, headers] = [answers, more];
    const url = `http://a.test:${(server.address() as AddressInfo).port}/`;
    execFile('sh', ['-c', comparePages, 'relais', way, path.join(folder, 'noted'), url, log], (error, _, stderr) =>
      resolve([error === null ? 0 : Number(error.code), stderr]),
    );
  });

it.each([
  [200, 404],
  [301, 403],
  [401, 410],
])('fails where a page that answered %i is gone with %i, and prints the end of the log', async (before, after) => {
  expect(await run('note', before)).toEqual([0, '']);
  const [exitCode, said] = await run('compare', after);
  expect(exitCode).toBe(1);
  expect(said).toContain(`answers ${after} with this change, and answered ${before} before`);
  expect(said).toContain('/srv/nowhere/index.html');
});

it.each([
  [200, 200],
  [200, 401],
  [200, 502],
  [404, 404],
])('takes it where %i becomes %i', async (before, after) => {
  await run('note', before);
  expect(await run('compare', after)).toEqual([0, '']);
});

it('lets a site without a first page leave its maintenance', async () => {
  await run('note', 200, { 'Retry-After': '300' });
  expect(await run('compare', 404)).toEqual([0, '']);
});
