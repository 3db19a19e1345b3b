import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { missingIn, writeRowsWhile } from './numbered-rows.ts';

/** A site that answers all at once but for a while, in which it refuses to write. */
const withSite = async (
  answer: (path: string) => readonly [number, string],
  use: (port: number) => Promise<void>,
): Promise<void> => {
  const server = http.createServer((request, response) => {
    const [status, text] = answer(request.url ?? '');
    response.writeHead(status).end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  try {
    await use((server.address() as AddressInfo).port);
  } finally {
    server.close();
  }
};

it('notes only rows that were acknowledged, and the longest time without one', async () => {
  const rows: number[] = [];
  let asked = 0;
  const refusedMs: number[] = [];
  await withSite(
    (path) => {
      const number = Number(/n=(\d+)/.exec(path)?.[1]);
      if (Number.isNaN(number)) return [200, 'ok 1 one'];
      asked += 1;
      // Not the first refusals: on a busy machine, they come before the last acknowledgement is read.
      if (asked > 8 && asked <= 15) refusedMs.push(performance.now());
      if (asked > 5 && asked <= 15) return [503, '1047 WSREP has not yet prepared node for application use'];
      // A server that forgets what it acknowledged: the writer has to find that out.
      if (asked !== 3) rows.push(number);
      return [200, `ok ${number} ${asked > 5 ? 'two' : 'one'}`];
    },
    async (port) => {
      const until = new Promise<void>((resolve) => {
        const timer = setInterval(() => {
          if (asked < 20) return;
          clearInterval(timer);
          resolve();
        }, 5);
      });
      const written = await writeRowsWhile({ ip: '127.0.0.1', port, site: 'rows.test' }, () => until, { everyMs: 20 });
      expect(written.acknowledged).toHaveLength(written.sent - 10);
      expect(written.nodes).toEqual(['one', 'two']);
      expect(written.writeGapMs).toBeGreaterThan(Math.max(...refusedMs) - Math.min(...refusedMs));
      expect([...written.errors.values()]).toEqual([10]);
      expect(missingIn(rows.join('\n'), written.acknowledged)).toEqual([written.acknowledged[2]]);
    },
  );
});
