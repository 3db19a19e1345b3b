/** Requests wait in the real web servers while the files of their site are stuck on the old node. The story `cut-moves` has the data. */
import { execFile, execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { writeFiles } from '../../../test/stories/scene.ts';
import { isServed, visit } from '../../../test/support/crowd.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { endStall, stallPart, untilStalled } from '../../../test/support/stall-part.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../extras/lab/log-in.ts';

const impossible = await realHostsImpossible();

const echo = `<?php echo gethostname(), " $_SERVER[REMOTE_ADDR] $_SERVER[REQUEST_METHOD] $_SERVER[REQUEST_URI] ", md5_file('php://input');`;

const large = 'x'.repeat(2_000_000);
const upload = ['--data-binary', '@large'];
const requests = ['http', 'https'].flatMap((scheme) => [
  [`${scheme}://shop.test/`],
  [`${scheme}://shop.test/index.php/a%20b?c=%26`, ...upload],
  [`${scheme}://shop.test/index.php`, ...upload, '--header', 'Transfer-Encoding: chunked'],
  [`${scheme}://shop.test/index.php`, '--header', 'Accept: text/event-stream'],
  [`${scheme}://app.test/a%2Fb%3F?c=%26`, ...upload],
  [`${scheme}://a.locked.test/`, '--user', 'anna:first'],
  [`${scheme}://below.test/a%20b?c`, '--request', 'PUT', '--data', 'd'],
]);

const servers = [
  { server: 'nginx', etc: 'nginx', crowd: 250, foreign: 'server { server_name other.test; }' },
  {
    server: 'apache',
    etc: 'apache2',
    crowd: 200,
    foreign: '<VirtualHost *:80>\nServerName other.test\n</VirtualHost>',
  },
];

describe.skipIf(impossible !== undefined).each(servers)('the gates of $server', ({ server, etc, crowd, foreign }) => {
  const { lab } = labForTests({ name: server, nodes: ['one', 'two'], hosts: 'both-databases-and-stacks' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-gates-'));
  const { on, readAll, relais, status } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ip = (): string => addressOf('one').replace(/\d+$/, '100');
  const ask = (site: string, page = '/') => visit({ ip: ip(), site, path: page, patienceMs: 60_000 });
  const curl = async (words: readonly string[]): Promise<string> => {
    const options = ['-fsSk', '--noproxy', '*', '--max-time', '60', '--connect-to', `::${ip()}:`];
    return (await promisify(execFile)('curl', [...options, ...words], { cwd: folder })).stdout;
  };

  const rolesWhenReady = (): Promise<readonly [string, string]> =>
    vi.waitFor(async () => {
      const holders = (await status()).services[0]?.holders;
      expect(holders).toHaveLength(1);
      const roles = holders?.[0] === 'one' ? (['one', 'two'] as const) : (['two', 'one'] as const);
      await on(roles[1], `attrd_updater --query --name ${etc}-ready | grep -q 'value="1"'`);
      return roles;
    }, patiently(120_000));

  /** `work` runs while the files are stuck. Afterwards, no gate, mark or rule is left. */
  const inMove = async <T>(work: (from: string, to: string) => Promise<T>): Promise<T> => {
    const [from, to] = await rolesWhenReady();
    await on(from, `rm -f /run/stalled; ${stallPart}; crm_standby --update on; ${untilStalled}`, 'files');
    try {
      return await work(from, to);
    } finally {
      await on(from, `${endStall}; while [ -n "$(ip address show to $1)" ]; do sleep 0.2; done`, ip());
      const left =
        'find /run/relais-* -name "*.closed" -o -name "files:*"; nft list tables | grep relais_ | grep -v relais_lease; true';
      await vi.waitFor(
        async () => expect([await on(from, left), await on(to, left)]).toEqual(['', '']),
        patiently(60_000),
      );
      await on(from, 'crm_standby --delete');
    }
  };

  beforeAll(async () => {
    writeFiles(folder, {
      users: `anna:${execFileSync('openssl', ['passwd', '-6', 'first'], { encoding: 'utf8' })}`,
      large,
      'static/index.html': 'static',
      'shop/index.php': echo,
      'relais.yaml': `cluster: gates
nodes: { one: ${addressOf('one')}, two: ${addressOf('two')} }
fencing: none
accept: [split-brain, asynchronous-files:web]
backups: none
failover: patient
services:
  web:
    address: ${ip()}/24
    tls: { issuer: own, redirect: no }
    ${server}:
      sites:
        static.test: { root: ./static }
        shop.test: { root: ./shop, php: yes, user: www-data, writable: yes }
        app.test: { proxy: "http://localhost:3000" }
        locked.test: { proxy: "http://127.0.0.1:3000", basic-auth: ./users, aliases: ["*.locked.test"] }
        below.test: { proxy: "http://127.0.0.1:3000/below" }
`,
    });
    const application = 'printf %s "$1" >/srv/echo.php; systemd-run --quiet php -q -S 0.0.0.0:3000 /srv/echo.php';
    await Promise.all(['one', 'two'].map((node) => on(node, application, echo)));
    await relais('apply', '--yes', '--output', 'plain');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('serve a static site, and pass each held request on as it came', async () => {
    const { held, late } = await inMove(async (from) => {
      const all = [...requests, ['http://other-port.test:3000/']].map(curl);
      const files = [ask('shop.test', '/late.txt'), ask('shop.test', '/.late'), ask('locked.test')];
      await on(from, 'cd /srv/relais/shop.test/current; echo late | runuser -u www-data -- tee late.txt .late');
      expect(await curl(['https://static.test/?[1-50]'])).toBe('static'.repeat(50));
      expect(await Promise.race([...all, ...files, Promise.resolve('all wait')])).toBe('all wait');
      return { held: all, late: files };
    });
    expect((await Promise.all(held)).slice(0, -1)).toEqual(await Promise.all(requests.map(curl)));
    expect((await Promise.all(late)).map(isServed)).toEqual([true, false, false]);
    expect(await relais('why')).toMatch(/ wait .*site shop\.test +[\d.]+\n/s);
  });

  it('let running uploads end first, and report one that is too slow', async () => {
    const [from, to] = await rolesWhenReady();
    const send = (url: string, seconds: number) => curl([url, ...upload, '--limit-rate', `${2000 / seconds}k`]);
    const slow = send('http://shop.test/index.php', 50).catch(() => 'cut');
    // Longer than the drain.
    const uploads = Promise.all(['http://app.test/', 'https://shop.test/index.php'].map((url) => send(url, 16)));
    const [answers, report] = await Promise.all([uploads, readAll('move', 'web', to, '--yes')]);
    const whole = expect.stringMatching(`^${from} .* ${hash('md5', large)}$`);
    expect([...answers, await slow]).toEqual([whole, whole, 'cut']);
    expect(report).toContain('1 slow upload was cut.');
  });

  it('keep the address on the old node if a site has no gate', async () => {
    const file = `/etc/${etc}/sites-enabled/other.conf`;
    for (const node of ['one', 'two']) await on(node, 'echo "$1" >"$2"', foreign, file);
    const { held } = await inMove(async (_, to) => {
      expect(await on(to, 'ip address show to "$1"', ip())).toBe('');
      expect(await on(to, 'journalctl -t relais-move')).toContain(`all sites wait together: ${file}`);
      return { held: ask('shop.test') };
    });
    for (const node of ['one', 'two']) await on(node, 'rm "$1"', file);
    expect((await held).status).toBe(200);
  });

  it('do not let a crowd use up the server', async () => {
    const { all } = await inMove(async () => {
      const visits = Array.from({ length: crowd }, () => ask('shop.test'));
      const refused = Promise.withResolvers();
      const more = setInterval(() => void ask('shop.test').then(refused.resolve), 500);
      const first = await Promise.race([...visits, refused.promise]).finally(() => clearInterval(more));
      expect(first).toMatchObject({ status: 503, retryAfter: '10' });
      expect((await ask('static.test')).status).toBe(200);
      return { all: visits };
    });
    expect((await Promise.all(all)).filter((each) => each.status !== 200 && each.status !== 503)).toEqual([]);
  });

  it('refuse their requests if the hand-over is killed, and open after the recovery', async () => {
    await inMove(async (_, to) => {
      const held = ask('shop.test');
      await on(to, 'read -r pid _ </run/relais-moves/"$1".lock; kill -KILL "$pid"', ip());
      expect((await held).status).toBe(503);
    });
    await vi.waitFor(async () => expect((await ask('shop.test')).status).toBe(200), patiently(120_000));
  });
});
