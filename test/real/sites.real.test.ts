/** Sites of every kind on real hosts: what visitors get, and what an apply asks for and takes back. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import type { Move } from '../../src/work/story.ts';
import { startCrowd } from '../support/crowd.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';
import { runRelais } from './run-relais.ts';

const impossible = await realHostsImpossible();

/** Answers with the request line, and how much came with it. */
const program = `import http.server, socketserver
class Answer(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    def answer(self):
        size = int(self.headers.get('Content-Length') or 0)
        left = size
        while left > 0: left -= len(self.rfile.read(min(left, 65536)))
        body = ('%s %s %d' % (self.command, self.path, size)).encode()
        self.send_response(200)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)
    do_GET = do_POST = answer
    def log_message(self, *words): pass
class Server(socketserver.ThreadingMixIn, http.server.HTTPServer): daemon_threads = True
Server(('127.0.0.1', 3000), Answer).serve_forever()
`;

const own = (root: string): string => `server {
    listen 80;
    server_name own.test;
    location / { add_header X-Frame-Options DENY; root ${root}; index index.html; try_files $uri $uri/ =404; }
    location /app/ { proxy_pass http://127.0.0.1:3000; }
}
`;

describe.skipIf(impossible !== undefined)('sites of every kind', () => {
  const { lab } = labForTests({ name: 'sites', nodes: ['one', 'two'], hosts: 'furnished' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-sites-'));
  const admin = adminOf(lab, () => folder);
  let ip = '';
  const write = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  };
  const sites: Record<string, string> = {
    'php.test': '{ root: ./php, php: yes }',
    'app.test': '{ proxy: "http://127.0.0.1:3000" }',
    'own.test': '{ conf: ./own.conf }',
  };
  const writeFile = (): void =>
    write(
      'relais.yaml',
      `cluster: sites
nodes: { ${lab()
        .hosts.map(({ name, address }) => `${name}: ${address}`)
        .join(', ')} }
fencing: none
accept: [split-brain]
services:
  web:
    address: ${ip}/24
    nginx:
      sites:
${Object.entries(sites)
  .map(([name, fields]) => `        ${name}: ${fields}\n`)
  .join('')}  app:
    unit: { name: app, file: ./app.service, folder: ./app, packages: [python3] }
    expect: "http://127.0.0.1:3000/"
`,
    );
  const apply = async (...words: string[]): Promise<{ readonly exitCode: number; readonly said: string }> => {
    const { exitCode, stdout, stderr } = await runRelais(folder, ['apply', '--yes', '--output', 'plain', ...words]);
    return { exitCode, said: `${stdout}\n${stderr}` };
  };
  const page = async (site: string, at = '/', ...words: string[]): Promise<string> => {
    const asked = ['--silent', '--max-time', '30', '--header', `Host: ${site}`, '--write-out', ' [%{http_code}]'];
    return (await execa('curl', [...asked, ...words, `http://${ip}${at}`], { reject: false })).stdout;
  };

  beforeAll(async () => {
    ip = (lab().hosts[0]?.address ?? '').replace(/\d+$/, '100');
    write('php/index.php', '<?php echo "first version";');
    write('php/mail.php', '<?php sleep(600);');
    write('php/order.php', '<?php if (!$_POST["item"]) throw new Exception("no item");');
    write('app/app.py', program);
    write('app.service', '[Service]\nExecStart=/usr/bin/python3 /srv/relais/app/current/app.py\n');
    write('own.conf', own('/usr/share/nginx/html'));
    writeFile();
    const { exitCode, said } = await apply();
    expect(exitCode, said).toBe(0);
  }, 900_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('a path, a large upload and a configuration with headers of its own pass as they are', async () => {
    write('large', 'x'.repeat(50 * 1024 * 1024));
    const upload = ['--data-binary', `@${path.join(folder, 'large')}`];
    expect(await page('app.test', '/a%2Fb')).toBe('GET /a%2Fb 0 [200]');
    expect(await page('app.test', '/up', ...upload)).toBe('POST /up 52428800 [200]');
    expect(await page('own.test', '/app/up', ...upload)).toBe('POST /app/up 52428800 [200]');
    expect(await page('own.test')).toContain('[200]');
  });

  it('no hidden file is shown, whoever has put it there, and a path behind the name of a PHP file arrives', async () => {
    const folders = '/srv/relais/php.test/current /usr/share/nginx/html';
    const put = `for folder in ${folders}; do mkdir -p $folder/.git $folder/.well-known
echo secret | tee $folder/.env $folder/.git/config; echo 'for all' >$folder/.well-known/security.txt; done
echo '<?php echo $_SERVER["PATH_INFO"];' >/srv/relais/php.test/current/file.php`;
    for (const { name } of lab().hosts) await runOn(lab(), name, ['sh', '-c', put]);
    for (const site of ['php.test', 'own.test']) {
      for (const hidden of ['/.env', '/.git/config', '/%2eenv']) expect(await page(site, hidden)).toContain('[404]');
      expect(await page(site, '/.well-known/security.txt')).toBe('for all\n [200]');
    }
    expect(await page('php.test', '/file.php/12/picture.png')).toBe('/12/picture.png [200]');
    for (const { name } of lab().hosts) await runOn(lab(), name, ['rm', '-r', '/srv/relais/php.test/current/file.php']);
  });

  const untilGreen = () =>
    vi.waitFor(async () => expect((await admin.status()).verdict).toBe('green'), patiently(120_000));
  const movesFor = async (words: string): Promise<number> => {
    const { moves } = JSON.parse((await admin.run('why', 'web', '--all', '--output', 'json')).stdout) as {
      moves: Move[];
    };
    return moves.filter(({ cause }) => cause?.includes(words)).length;
  };
  const restartPhp = "systemctl restart 'php*-fpm.service'";
  const restartSite = 'systemctl restart site-php-php.test.socket';

  it('a quiet shop whose orders fail is named until one is accepted', async () => {
    for (const waitMs of [0, 15_000, 15_000]) {
      await pause(waitMs);
      expect(await page('php.test', '/order.php', '--data', 'item=')).toContain('[500]');
    }
    await vi.waitFor(
      async () => expect((await admin.run('status')).stdout).toMatch(/YELLOW.*\/order\.php/s),
      patiently(60_000),
    );
    expect(await admin.readAll('logs', 'php.test')).toContain('no item');
    expect(await page('php.test', '/order.php', '--data', 'item=1')).toContain('[200]');
    await untilGreen();
  });

  it('a restart of PHP moves nothing', async () => {
    const node = await admin.serving();
    // So slow that the health check meets it.
    const slow = `for unit in /usr/lib/systemd/system/php*-fpm.service; do
  mkdir "/run/systemd/system/\${unit##*/}.d" && printf '[Service]\\nExecStartPre=sleep 3\\n' >"/run/systemd/system/\${unit##*/}.d/slow.conf"
done`;
    await admin.on(
      node,
      `${slow}; systemctl daemon-reload; ${restartPhp}; rm -r /run/systemd/system/php*-fpm.service.d; systemctl daemon-reload`,
    );
    await untilGreen();
    expect([await admin.serving(), await movesFor('php.test')]).toEqual([node, 0]);
  });

  it('a script that blocks on each node moves the address once, and not back', async () => {
    const first = await admin.serving();
    const second = first === 'one' ? 'two' : 'one';
    const crowd = startCrowd({ ip, site: 'php.test', path: '/mail.php', perS: 4 });
    try {
      await vi.waitFor(async () => expect(await admin.serving()).toBe(second), patiently(180_000));
      await admin.on(first, restartSite);
      const blocked = () => admin.on(second, 'attrd_updater --name relais-blocked --query');
      await vi.waitFor(async () => expect(await blocked()).toMatch(/value="\d+"/), patiently(180_000));
      const { stdout } = await admin.run('status');
      expect(stdout).toMatch(/RED.*mail\.php/s);
      expect(stdout).toContain(restartSite);
    } finally {
      await crowd.end();
    }
    await admin.on(second, restartSite);
    await untilGreen();
    expect([await admin.serving(), await movesFor('php.test/: no answer')]).toEqual([second, 1]);
  });

  it('a new version of a PHP page is what visitors get when the apply ends, and none of them is lost', async () => {
    // opcache keeps only files that are older than two seconds.
    for (let turn = 0; turn < 40; turn += 1) expect(await page('php.test')).toBe('first version [200]');
    write('php/index.php', '<?php echo "second version";');
    let isOver = false;
    const seen = new Set<string>();
    const visiting = (async () => {
      while (!isOver) seen.add(await page('php.test'));
    })();
    const { exitCode, said } = await apply();
    const after = await Promise.all(Array.from({ length: 20 }, async () => await page('php.test')));
    isOver = true;
    await visiting;
    expect(exitCode, said).toBe(0);
    expect(new Set(after)).toEqual(new Set(['second version [200]']));
    expect([...seen].filter((each) => !each.endsWith('[200]'))).toEqual([]);
  });

  it('a configuration with which a page would be gone is taken back on the first node', async () => {
    write('own.conf', own('/srv/nowhere'));
    const { exitCode, said } = await apply();
    expect(exitCode).toBe(1);
    // The health check may notice it first: the other node still has the page.
    expect(said).toMatch(/own\.test\/ answers 404 with this change|not answer as expected after this .*own\.test/);
    expect(await page('own.test')).toContain('[200]');
    write('own.conf', own('/usr/share/nginx/html'));
    expect((await apply()).exitCode).toBe(0);
  });

  it('a site may change its kind, and is only taken away with consent', async () => {
    sites['app.test'] = '{ redirect: "http://php.test" }';
    writeFile();
    const changed = await apply();
    expect(changed.exitCode, changed.said).toBe(0);
    expect(await page('app.test')).toContain('[301]');
    delete sites['app.test'];
    writeFile();
    const asked = await apply();
    expect(asked.exitCode).toBe(1);
    expect(asked.said).toContain('--allow stop:app.test');
    expect(await page('app.test')).toContain('[301]');
    expect((await apply('--allow', 'stop:app.test')).exitCode).toBe(0);
  });
});
