/** What people are told arrives, though the service that passes it on is busy, away for a while, or leads elsewhere. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { notifyProgram, notifyTargets, notifyTargetsText, waitingNotices } from './program.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-delivery-'));
const at = (name: string): string => path.join(folder, name);
/** With which statuses the service answers, in their turn; the last one from then on. */
let statuses: number[] = [];
const heard: string[] = [];
const service = createServer((request, response) => {
  let body = '';
  request.on('data', (chunk: Buffer) => (body += chunk));
  request.on('end', () => {
    const status = (statuses.length > 1 ? statuses.shift() : statuses[0]) ?? 200;
    if (status < 300) heard.push(body);
    response.writeHead(status, { location: '/login' }).end();
  });
});

beforeAll(async () => {
  await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
  const program = notifyProgram.replace(notifyTargets, at('targets')).replace(waitingNotices, at('waiting'));
  writeFileSync(at('program'), program, { mode: 0o755 });
});
beforeEach(() => {
  heard.length = 0;
  rmSync(at('waiting'), { recursive: true, force: true });
});
afterAll(() => {
  service.close();
  rmSync(folder, { recursive: true });
});

const url = (): string => `http://127.0.0.1:${(service.address() as AddressInfo).port}/`;

/** @returns its exit code and what it printed */
const notify = async (kind: string, ...words: readonly string[]): Promise<string> => {
  writeFileSync(at('targets'), notifyTargetsText('c', [{ kind, target: url() }]));
  const child = spawn(at('program'), words);
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (said += chunk));
  const code = await new Promise((resolve) => child.on('close', resolve));
  return `${code} ${said.trim()}`;
};

const waiting = (): readonly string[] => readdirSync(at('waiting'));

test('a service that is busy is asked again', async () => {
  statuses = [429, 503, 200];
  expect(await notify('webhook', 'tell', 'one is lost')).toBe('0 webhook: sent');
  expect(heard).toEqual([expect.stringContaining('"text": "one is lost"')]);
  expect(waiting()).toEqual([]);
});

test('a redirect is no success: the notice waits, and is sent later with its time', async () => {
  statuses = [302];
  expect(await notify('ntfy', 'tell', 'one is lost')).toMatch(/HTTP 302.*\nntfy: \S+ could not send it/);
  const [file = ''] = waiting();
  expect(file).toMatch(/^\d+-\d+-1$/);
  const [since = ''] = file.split('-');
  rmSync(at(`waiting/${file}`));
  const earlier = Number(since) - 600;
  writeFileSync(at(`waiting/${earlier}-7-1`), 'one is lost\n');
  statuses = [200];
  expect(await notify('ntfy', 'waiting')).toBe('0 ntfy: sent');
  const time = new Date(earlier * 1000).toTimeString().slice(0, 5);
  expect(heard).toEqual([`At ${time}: one is lost`]);
  expect(waiting()).toEqual([]);
});

test('what is tried by hand fails where it is not sent, and does not come later', async () => {
  statuses = [404];
  expect(await notify('webhook', 'say', 'a test')).toMatch(/^1 It answers HTTP 404/);
  expect(() => waiting()).toThrow('ENOENT');
});

test('Teams gets a card, the one thing that it shows', async () => {
  statuses = [202];
  expect(await notify('teams', 'say', 'one is lost')).toBe('0 teams: sent');
  expect(JSON.parse(heard[0] ?? '')).toMatchObject({
    type: 'message',
    attachments: [
      {
        contentType: 'application/vnd.microsoft.card.adaptive',
        content: { type: 'AdaptiveCard', body: [{ text: 'c' }, { type: 'TextBlock', text: 'one is lost' }] },
      },
    ],
  });
});
