import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { valuesOf } from '../../../facts/fact.ts';
import { hostFacts } from '../../../facts/fact-list.ts';
import type { Host } from '../../../hosts/host.ts';
import { desiredState } from '../../../plan/desired.ts';
import { withoutContent } from '../../service-kind.ts';
import { siteFolders } from './folders.ts';

interface Nodes {
  /** What n1 answers for each path: `there` by default. n2 has nothing. */
  readonly n1?: Readonly<Record<string, string>>;
  readonly service?: string;
  readonly php?: 'runs' | 'rests';
}

const check = async (text: string, { n1 = {}, service = 'nginx', php = 'rests' }: Nodes = {}) => {
  const { config } = readConfig(
    `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services:
  web: { address: 192.0.2.20/24, sync: [/var/www/shared], ${service}: { sites: { a.test: { conf: ./a.conf } } } }
`,
    'relais.yaml',
  );
  if (config === undefined) throw new Error('The test has a broken file.');
  const nodes = config.nodes.map((node) => {
    const run: Host['run'] = async ({ argv }) => {
      const answers = argv.slice(4).map((path) => (node.name === 'n1' ? (n1[path] ?? 'missing') : 'missing'));
      return { exitCode: 0, stdout: [...answers, `php ${php}`, ''].join('\n'), stderr: '', elapsedMs: 1 };
    };
    const host: Partial<Host> = { name: node.name, run };
    return { node, host: host as Host, facts: valuesOf(hostFacts, []), agents: new Map(), clockAheadMs: 0 };
  });
  const desired = desiredState(config, { ...withoutContent, textOf: () => text });
  const found = await siteFolders.run({ config, desired, nodes, options: {}, unreachable: [] });
  return found.map(({ code, message, remedy, place }) => ({ said: `${code}: ${message}`, remedy, line: place?.line }));
};

const said = async (...words: Parameters<typeof check>) => (await check(...words)).map((each) => each.said);

const serving = (folder: string, more = ''): string =>
  `server { listen 80; server_name a.test; root ${folder}; index index.php index.html; location / { try_files $uri $uri/ =404; } ${more}}`;

it('names a folder that is missing, and where', async () => {
  expect(await said(serving('/var/www/blog'))).toEqual([
    'check/no-site-folder: a.test serves /var/www/blog, which does not exist on n1 and n2. Visitors would get error 404.',
  ]);
  expect(await said(serving('/var/www/blog'), { n1: { '/var/www/blog': 'there' } })).toEqual([
    'check/no-site-folder: a.test serves /var/www/blog, which does not exist on n2. Visitors would get error 404.',
  ]);
});

it('only warns where the configuration does more than to serve that folder', async () => {
  expect(await said(serving('/var/www/blog', 'location /api { proxy_pass http://127.0.0.1:1; }'))).toEqual([
    'check/site-folder-missing: The configuration of a.test names the folder /var/www/blog, which does not exist on n1 and n2.',
  ]);
});

it('leaves folders alone that an apply brings or copies', async () => {
  expect(await check(serving('/var/www/shared/pages'))).toEqual([]);
  expect(await check(serving('/srv/relais/b.test/current'))).toEqual([]);
});

it('names the folder that keeps the web server out', async () => {
  const [home] = await check(serving('/home/social/public'), { n1: { '/home/social/public': 'closed /home/social' } });
  expect(home).toMatchObject({
    said: expect.stringContaining('the web server (www-data) may not enter /home/social on n1'),
    remedy: 'Let it pass. Type on n1: chmod o+x /home/social',
  });
});

it('names the package where nothing runs the PHP of a virtual host', async () => {
  const host = '<VirtualHost *:80>\n  ServerName a.test\n  DocumentRoot /srv/old\n</VirtualHost>';
  const n1 = { '/srv/old': 'php /srv/old/index.php' };
  expect((await check(host, { service: 'apache', n1 }))[0]).toMatchObject({
    said: expect.stringMatching(/^check\/php-not-run: a.test serves \/srv\/old, and nothing on n1 runs its PHP/),
    remedy: expect.stringContaining('packages: [libapache2-mod-php]'),
  });
  expect(await said(host, { service: 'apache', n1, php: 'runs' })).toEqual([expect.stringContaining('on n2')]);
  expect(await said(serving('/srv/old'), { n1 })).toContainEqual(expect.stringMatching(/^check\/php-not-run/));
});

it('names the line with a folder for logs that is missing', async () => {
  const host = `<VirtualHost *:80>\n  ServerName a.test\n  ErrorLog /var/forum/error.log\n  CustomLog \${APACHE_LOG_DIR}/a.log combined\n</VirtualHost>`;
  expect(await check(host, { service: 'apache' })).toEqual([
    {
      said: 'check/no-log-folder: The configuration of a.test writes into /var/forum, which does not exist on n1 and n2. The server would not start.',
      remedy: expect.stringContaining('mkdir -p /var/forum.'),
      line: 3,
    },
  ]);
});

it('names the line with a socket that no package and no program brings', async () => {
  const at = (path: string): string => `server {\n  location / {\n    fastcgi_pass unix:${path};\n  }\n}`;
  expect(await check(at('/var/run/php/php7.2-fpm.sock'))).toEqual([
    {
      said: 'check/no-socket: a.test leads to /var/run/php/php7.2-fpm.sock, which does not exist on n1 and n2. Visitors would get error 502 or 503.',
      remedy:
        'Write /run/php/php-fpm.sock instead: it exists with every version of PHP. Let relais install PHP. Write next to conf: php: yes',
      line: 3,
    },
  ]);
  expect(await said(at('/run/forum/web.sock'))).toEqual([
    expect.stringContaining('/run/forum/web.sock, which does not'),
  ]);
  const n1 = { '/run/forum/web.sock': 'closed /run/forum/web.sock' };
  expect(await said(at('/run/forum/web.sock'), { n1 })).toContainEqual(
    expect.stringContaining('may not connect to it on n1'),
  );
});
