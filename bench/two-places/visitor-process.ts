/**
 * Runs in the network of the lab's client, and prints a line of JSON for each visit.
 * Parameters: the resolver, the name, milliseconds between two visits of a kind, the first row's number, and the kinds: `name`, `browser`, or an address.
 */
import { Resolver } from 'node:dns/promises';
import http from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';

export interface Visit {
  readonly kind: string;
  readonly row: number;
  readonly sentMs: number;
  readonly doneMs: number;
  readonly isServed: boolean;
}

const [server = '', name = '', everyMs = '', first = '', ...kinds] = process.argv.slice(2);
const patienceMs = 10_000;
let lastRow = Number(first);

const resolve = async (): Promise<string> => {
  const resolver = new Resolver({ timeout: 2000, tries: 3 });
  resolver.setServers([server]);
  return (await resolver.resolve4(name))[0] ?? '';
};

const store = (host: string, row: number): Promise<boolean> =>
  new Promise((end) => {
    const signal = AbortSignal.timeout(patienceMs);
    const options = { host, path: `/store.php?row=${row}`, headers: { host: name }, agent: false, signal };
    http.get(options, (answer) => end(answer.resume().statusCode === 200)).on('error', () => end(false));
  });

const visit = async (kind: string, ask: (row: number) => Promise<boolean>): Promise<void> => {
  const [row, sentMs] = [++lastRow, Date.now()];
  const isServed = await ask(row).catch(() => false);
  console.log(JSON.stringify({ kind, row, sentMs, doneMs: Date.now(), isServed } satisfies Visit));
};

/** Somebody who reloads every second, or after 5 s without a page: https://chromedevtools.github.io/devtools-protocol/tot/Page/ */
const browse = async (): Promise<never> => {
  const opened = await fetch('http://127.0.0.1:9222/json/new', { method: 'PUT' });
  const tab = new WebSocket(((await opened.json()) as { webSocketDebuggerUrl: string }).webSocketDebuggerUrl);
  await new Promise((ready) => tab.addEventListener('open', ready));
  const navigate = (id: number): Promise<boolean> =>
    new Promise((end) => {
      tab.onmessage = ({ data }) => {
        const answer = JSON.parse(String(data)) as { id?: number; result?: { errorText?: string } };
        if (answer.id === id) end(answer.result !== undefined && answer.result.errorText === undefined);
      };
      tab.send(JSON.stringify({ id, method: 'Page.navigate', params: { url: `http://${name}/store.php?row=${id}` } }));
    });
  for (;;)
    await Promise.all([visit('browser', (row) => Promise.race([navigate(row), pause(5000, false)])), pause(1000)]);
};

for (const kind of kinds)
  if (kind === 'browser') void browse();
  else
    setInterval(
      () => void visit(kind, async (row) => store(kind === 'name' ? await resolve() : kind, row)),
      Number(everyMs),
    );
process.stdin.on('end', () => process.exit()).resume();
