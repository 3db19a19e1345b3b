import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { recordedConfig, recordingOf, servedBy } from '../../../test/status-of-recording.ts';
import { recordedHost } from '../../../test/support/recorded-host.ts';
import { reportTo } from '../../actions/action-context.ts';
import { serveWeb } from './serve.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-web-'));
afterAll(() => rmSync(folder, { recursive: true }));
for (const file of ['page.js', 'page.css']) writeFileSync(path.join(folder, file), '');

/** `relais web` on two nodes as they were recorded, and a browser that has opened its address. */
const openPage = async () => {
  const ended = new AbortController();
  const address = Promise.withResolvers<string>();
  const over = serveWeb(
    recordedConfig(),
    { work: 'offered', pageFolder: folder, onAddress: address.resolve },
    {
      ...reportTo(),
      cwd: folder,
      env: { XDG_STATE_HOME: folder },
      signal: ended.signal,
      startHost: (name) => {
        const news = { asked: 'news', error: { reason: 'cancelled', detail: '' } } as const;
        return {
          host: recordedHost(name, [...(recordingOf('healthy')[name] ?? []), news]),
          ready: Promise.resolve(),
        };
      },
      askPage: async () => servedBy('lan-master'),
    },
  );
  const url = new URL(await address.promise);
  const login = await fetch(url, { redirect: 'manual' });
  const cookie = login.headers.get('set-cookie')?.split(';')[0] ?? '';
  const end = async (): Promise<void> => {
    ended.abort();
    await over;
  };
  return { url, cookie, end };
};

it('tells how the cluster is, to this machine alone', async () => {
  const { url, cookie, end } = await openPage();
  expect(url.hostname).toBe('127.0.0.1');
  const read = async (): Promise<string> => (await fetch(new URL('/status', url), { headers: { cookie } })).text();
  await expect.poll(read, { timeout: 20_000 }).toContain('"cluster":"hand"');
  // Another address of this machine: nobody listens there.
  await expect(fetch(`http://127.0.0.2:${url.port}/`)).rejects.toThrow('fetch failed');
  await end();
});

it('says that its port is taken', async () => {
  const { url, end } = await openPage();
  const port = Number(url.port);
  const again = serveWeb(
    recordedConfig(),
    { port, work: 'none', pageFolder: folder, onAddress: () => {} },
    { ...reportTo(), cwd: folder, env: {}, signal: new AbortController().signal },
  );
  expect(await again).toMatchObject({ code: 'web/no-port', message: expect.stringContaining(`Port ${port}`) });
  await end();
});

it('works on nodes of the loaded file alone, and only as it was predicted and accepted', async () => {
  const { url, cookie, end } = await openPage();
  const page = await (await fetch(url.origin, { headers: { cookie } })).text();
  const headers = {
    ...{ cookie, origin: url.origin, 'sec-fetch-site': 'same-origin', 'content-type': 'application/json' },
    'x-relais-csrf': /name="csrf" content="([^"]+)"/.exec(page)?.[1] ?? '',
  };
  const post = async (path: string, body: unknown): Promise<unknown> =>
    (await fetch(new URL(path, url), { method: 'POST', headers, body: JSON.stringify(body) })).json();
  const stranger = { kind: 'standby', node: 'db.example.org' };
  expect(await post('/predict', stranger)).toMatchObject({
    kind: 'refused',
    says: [expect.stringContaining('has no node db.example.org'), expect.anything()],
  });
  // Its hosts have no answer to a lock or a change: an attempt would end in an error.
  const wish = { kind: 'maintenance', mode: 'off' };
  expect(await post('/work', { wish, digest: 'of another prediction' })).toMatchObject({ kind: 'unchanged' });
  await end();
});
