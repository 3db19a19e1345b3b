/** Renders the plain server, and runs leave/hand_on.py on the files that an apply writes: what visitors need is there under its new name, and nothing names relais's files any more. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { oneIn } from '../../../test/fuzz/runs.ts';
import { cuttable } from '../../../test/support/cut-off.ts';
import type { Command } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { desiredState } from '../../plan/desired.ts';
import { keepRules } from '../../subjects/firewall/close-ports.ts';
import { openMark } from '../../subjects/packaged/packaged-program.ts';
import { withoutContent } from '../../subjects/service-kind.ts';
import { removeNamed } from './leave-steps.ts';
import { findPlainFiles, handOn as handOnCommand } from './plain-files.ts';

const head = 'cluster: c\nnodes: { one: 192.0.2.11, two: 192.0.2.12 }\nfencing: none\nservices:\n';

const withApache = `${head}
  shop:
    address: 192.0.2.20/24
    tls: auto
    apache: { sites: { relais.example.org: { root: ./site, php: yes }, old.example.org: { redirect: "https://relais.example.org/" } } }
  work: { unit: { name: work, file: ./work.service, environment: ./work.env } }
`;

const withNginx = `${head}
  app:
    address: 192.0.2.21/24
    tls: own
    nginx: { sites: { app.example.org: { proxy: "http://127.0.0.1:3000/" } } }
`;

let root = '';
let applied: ClusterConfig;
beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'relais-hand-on-'));
  mkdirSync(path.join(root, 'bin'));
  writeFileSync(path.join(root, 'bin/systemctl'), `#!/bin/sh\necho "$*" >>${root}/calls\n`);
  chmodSync(path.join(root, 'bin/systemctl'), 0o755);
});
afterEach(() => rmSync(root, { recursive: true }));

/** What an apply of that file has put on a node. */
const apply = (yaml: string, ownText = '[Service]\nExecStart=/usr/bin/work\n'): void => {
  const { config, diagnostics } = readConfig(yaml, 'relais.yaml');
  if (config === undefined)
    throw new Error(`The test has a broken file: ${diagnostics.map(({ message }) => message).join(' ')}`);
  applied = config;
  const texts = { ...withoutContent, textOf: () => ownText };
  for (const element of desiredState(config, texts).nodes.get('one')?.values() ?? []) {
    if (element.kind === 'file') put(element.path, typeof element.content === 'string' ? element.content : 'A=1\n');
    if (element.kind === 'link') {
      mkdirSync(path.dirname(root + element.path), { recursive: true });
      symlinkSync(element.target, root + element.path);
    }
    if (element.kind === 'server-certificate') {
      put(element.path, 'KEY relais/ of /etc/relais/\n');
      put(`${element.path}.line`, `${element.line}\n`);
    }
  }
  put('/var/lib/relais/acme/purpose', 'letsencrypt\n');
};

const put = (file: string, text: string): void => {
  mkdirSync(path.dirname(root + file), { recursive: true });
  writeFileSync(root + file, text);
};
const textOf = (file: string): string => readFileSync(root + file, 'utf8');
const run = ({ argv: [program = '', ...words], stdin }: Command) =>
  spawnSync(program, words, {
    input: typeof stdin === 'object' && 'reveal' in stdin ? stdin.reveal() : '',
    encoding: 'utf8',
    env: { ...process.env, PATH: `${root}/bin:${process.env.PATH ?? ''}` },
  });
const plainFiles = () =>
  findPlainFiles(applied, 'one', async (file) => (existsSync(root + file) ? textOf(file) : undefined));
const prepare = async (...tests: readonly string[]) => handOnCommand((await plainFiles()).files, tests, root);
const handOn = async (...tests: readonly string[]) => run(await prepare(...tests));
/** The last step of a leave deletes these. */
const isOfCluster = (name: string): boolean => /(^|\/)relais([/-]|$)/.test(name);
const filesIn = (folder: string): readonly string[] =>
  readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).toSorted();
const plainIn = (folder: string): readonly string[] => filesIn(folder).filter((name) => !isOfCluster(name));

const ownSites = {
  nginx: `server { listen 443 ssl; server_name c.example.org; root /srv/c; ssl_certificate /etc/nginx/relais/web.pem; access_log /var/log/c.log;
  location ~ \\.php$ { add_header A b; fastcgi_pass unix:/run/php/php-fpm.sock; } }\n`,
  apache:
    '<VirtualHost *:443>\nServerName c.example.org\nSSLCertificateFile /etc/apache2/relais/web.pem\n</VirtualHost>\n',
};

it.each(['nginx', 'apache'] as const)('leaves nothing with %s that needs relais or its files', async (server) => {
  const sites =
    'a.example.org: { proxy: "http://127.0.0.1:3000" }, b.example.org: { root: ./b, php: yes, busy: ./busy.html }, c.example.org: { conf: ./c.conf }';
  const work =
    'jobs: { mail: { at: "07:00", run: ./mail, user: app, folder: /srv/relais/app/current } }, workers: { queue: { run: ./queue, folder: /srv/relais/app/current, user: app } }';
  apply(
    `${head}  web: { address: 192.0.2.21/24, tls: auto, database: mariadb, valkey: yes, ${work}, ${server}: { packages: [php-mysql], sites: { ${sites} } } }
  app: { unit: { name: app, folder: ./app, environment: ./app.env }, expect: "http://127.0.0.1:3000/"  }
arbiter: 192.0.2.13\n`,
    ownSites[server],
  );
  const { files, copies } = await plainFiles();
  expect(copies).toEqual([]);
  const lines = files.flatMap((file) =>
    file.kind === 'text' ? file.content.split('\n').map((line) => `${file.path}: ${line}`) : [],
  );
  const needsRelais = /(?<!\/srv|\/backups|challenge)\/relais(?!-valkeys)[/-]|[$]relais_|Relais-|Retry-After/;
  expect(lines.filter((line) => needsRelais.test(line))).toEqual([]);
  expect(await handOn()).toMatchObject({ status: 0, stderr: '' });
  const folder = `/etc/${server.replace('apache', 'apache2')}`;
  expect(textOf(`${folder}/sites-available/site-c.example.org.conf`)).toContain(`${folder}/site/web.pem`);
  expect(filesIn(folder).filter((name) => /(enabled|conf\.d)\/.*relais/.test(name))).toEqual([]);
  for (const file of ['site-job-web:mail.service', 'worker-web:queue.service.d/site.conf', 'app.service.d/site.conf'])
    expect(textOf(`/etc/systemd/system/${file}`)).toContain('EnvironmentFile=/etc/site/app.env\n');
});

it('leaves the command of a job as the admin wrote it', async () => {
  const command = 'du /var/lib/relais-files >/etc/relais-report';
  apply(withApache.replace('    tls: auto\n', `    jobs: { look: { at: "07:00", run: "${command}" } }\n`));
  expect(await handOn()).toMatchObject({ status: 0 });
  expect(textOf('/etc/systemd/system/site-job-shop:look.service')).toContain(command);
});

it('keeps a copy of a file that was changed by hand, and names it', async () => {
  apply(withNginx);
  put('/etc/nginx/sites-available/relais-app.example.org.conf', '# fixed at night\n');
  const copy = '/etc/nginx/sites-available/site-app.example.org.conf.before-leave';
  expect((await plainFiles()).copies).toEqual([copy]);
  expect(await handOn()).toMatchObject({ status: 0 });
  expect(textOf(copy)).toBe('# fixed at night\n');
});

it('gives the sites, their certificates and a program’s environment other names, and leaves the names of sites alone', async () => {
  apply(withApache);
  const { status, stderr } = await handOn('apache2.service', 'true');
  expect(stderr).toBe('');
  expect(status).toBe(0);
  expect(plainIn('/etc/apache2').filter((name) => !name.includes('mods-enabled/'))).toMatchInlineSnapshot(`
    [
      "conf-enabled",
      "conf-enabled/site.conf",
      "mods-enabled",
      "site",
      "site/shop.pem",
      "site/shop.pem.line",
      "sites-available",
      "sites-available/site--unknown~names.conf",
      "sites-available/site-old.example.org.conf",
      "sites-available/site-relais.example.org.conf",
      "sites-enabled",
      "sites-enabled/000-0-site--unknown~names.conf",
      "sites-enabled/000-0-site-relais.example.org.conf",
      "sites-enabled/site-old.example.org.conf",
    ]
  `);
  expect(readlinkSync(`${root}/etc/apache2/sites-enabled/000-0-site-relais.example.org.conf`)).toBe(
    '../sites-available/site-relais.example.org.conf',
  );
  expect(textOf('/etc/apache2/sites-available/site-relais.example.org.conf')).toMatchInlineSnapshot(`
    "# Set up by relais, which has left. Change it as you like.
    <VirtualHost *:80>
        ServerName relais.example.org
        RedirectMatch permanent "^/(?!\\.well-known/acme-challenge/)(.*)" "https://relais.example.org/$1"
        ErrorLog \${APACHE_LOG_DIR}/relais.example.org-error.log
        CustomLog \${APACHE_LOG_DIR}/relais.example.org-access.log combined
    </VirtualHost>
    <VirtualHost *:443>
        ServerName relais.example.org
        SSLEngine on
        SSLCertificateFile /etc/apache2/site/shop.pem
        DocumentRoot /srv/relais/relais.example.org/current
        DirectoryIndex index.php index.html
        <Directory /srv/relais/relais.example.org/current>
            Options FollowSymLinks
            AllowOverride All
            Require all granted
            CGIPassAuth On
        </Directory>
        <FilesMatch "\\.ph(?:p|tml)$">
            SetHandler "proxy:unix:/run/site-php/relais.example.org.sock|fcgi://relais.example.org"
        </FilesMatch>
        AddHandler "proxy:unix:/run/site-php/relais.example.org.sock|fcgi://relais.example.org" .php .phtml
        <FilesMatch "\\.ph(?:ar|p|tml)$">
            SetHandler "proxy:unix:/run/site-php/relais.example.org.sock|fcgi://relais.example.org"
        </FilesMatch>
        ErrorLog \${APACHE_LOG_DIR}/relais.example.org-error.log
        CustomLog \${APACHE_LOG_DIR}/relais.example.org-access.log combined
    </VirtualHost>
    "
  `);
  expect(textOf('/etc/apache2/sites-available/site-old.example.org.conf')).toContain(
    'Redirect permanent / https://relais.example.org/',
  );
  expect(textOf('/etc/apache2/site/shop.pem')).toBe('KEY relais/ of /etc/relais/\n');
  expect(textOf('/etc/systemd/system/work.service.d/site.conf')).toMatchInlineSnapshot(`
    "[Service]
    EnvironmentFile=/etc/site/work.env
    Restart=on-failure
    "
  `);
  expect(textOf('/etc/site/work.env')).toBe('A=1\n');
});

it('does the same for nginx', async () => {
  apply(withNginx);
  expect((await handOn('nginx.service', 'true')).status).toBe(0);
  expect(plainIn('/etc/nginx')).toMatchInlineSnapshot(`
    [
      "conf.d",
      "conf.d/site.conf",
      "site",
      "site/app.pem",
      "site/app.pem.line",
      "site/server.conf",
      "sites-available",
      "sites-available/site-app.example.org.conf",
      "sites-enabled",
      "sites-enabled/000-0-site-app.example.org.conf",
    ]
  `);
  expect(textOf('/etc/nginx/sites-available/site-app.example.org.conf')).toMatchInlineSnapshot(`
    "# Set up by relais, which has left. Change it as you like.
    server {
        include /etc/nginx/site/server.conf;
        server_name app.example.org;
        access_log /var/log/nginx/app.example.org-access.log combined buffer=32k flush=1s;
        error_log /var/log/nginx/app.example.org-error.log;
        client_max_body_size 1g;
        large_client_header_buffers 4 32k;
        listen 80;
        location / { return 301 https://$host$request_uri; }
    }
    server {
        include /etc/nginx/site/server.conf;
        server_name app.example.org;
        access_log /var/log/nginx/app.example.org-access.log combined buffer=32k flush=1s;
        error_log /var/log/nginx/app.example.org-error.log;
        client_max_body_size 1g;
        large_client_header_buffers 4 32k;
        listen 443 ssl http2;
        ssl_certificate /etc/nginx/site/app.pem;
        ssl_certificate_key /etc/nginx/site/app.pem;
        proxy_http_version 1.1;
        proxy_set_header Host $host;
        proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
        proxy_set_header X-Forwarded-Proto $scheme;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection $site_connection;
        proxy_read_timeout 600s;
        proxy_buffer_size 64k;
        proxy_buffers 8 64k;
        location / {
            if ($site_stream) { error_page 418 = @stream; return 418; }
            proxy_pass http://127.0.0.1:3000;
        }
        location @stream {
            internal;
            proxy_buffering off;
            proxy_pass http://127.0.0.1:3000;
            proxy_redirect http://127.0.0.1:3000/ /;
        }
    }
    "
  `);
  expect(textOf('/etc/nginx/conf.d/site.conf')).toMatchInlineSnapshot(`
    "# Set up by relais, which has left. Change it as you like.
    map $http_upgrade $site_connection {
        "" "";
        default upgrade;
    }
    map "$http_upgrade $http_accept" $site_stream {
        "~*^websocket |text/event-stream" 1;
    }
    "
  `);
  expect(textOf('/etc/nginx/site/server.conf')).toMatchInlineSnapshot(`
    "# Set up by relais, which has left. Change it as you like.
    include /etc/nginx/site/acme*.conf;

    # Hidden files belong to the programs of a site: .env, .git, .htpasswd, .user.ini. Only .well-known is for visitors (RFC 8615).
    set $site_hidden "/.none";
    if ($uri ~ "/\\.(?!well-known(/|$))") { set $site_hidden $uri; }

    # SQLite databases and their logs.
    if ($uri ~* "\\.(db3?|sqlite3?)(-wal|-shm|-journal|~|[._-](bak|backup|copy|old|orig|save|tmp|[0-9][0-9_-]*))?$") { set $site_hidden $uri; }

    # Copies that Syncthing writes when a file was changed on two nodes. They could be run as programs.
    if ($uri ~ "\\.sync-conflict-") { return 404; }
    "
  `);
});

it('goes on renewing the certificates: list, note beside each certificate, program and timer agree', async () => {
  apply(withApache);
  expect((await handOn()).status).toBe(0);
  const [first = ''] = textOf('/etc/site/certificates.sh').split('\n');
  expect(first).toContain(' pem=/etc/apache2/site/shop.pem ');
  expect(first).toContain('DNS:relais.example.org');
  expect(textOf('/etc/apache2/site/shop.pem.line')).toBe(
    `${first.replaceAll(/\b[a-z]+=/g, '').replaceAll("''", '-')}\n`,
  );
  expect(textOf('/usr/local/lib/site/certificates')).not.toMatch(/\/relais[/-]/);
  expect(textOf('/etc/systemd/system/site-certificates.service')).toMatchInlineSnapshot(`
    "[Unit]
    Description=Certificates of the web sites: renew those that are due
    After=network-online.target

    [Service]
    Type=oneshot
    BindReadOnlyPaths=-/etc/site/acme-authority.pem:/etc/ssl/certs/ca-certificates.crt
    ExecStart=/usr/local/lib/site/certificates renew
    "
  `);
  expect(textOf('/var/lib/site/acme/purpose')).toBe('letsencrypt\n');
  expect(textOf('/calls')).toContain('enable --now site-certificates.timer');
});

it('goes on running the jobs, by systemd alone', async () => {
  apply(withApache.replace('    tls: auto\n', '    jobs: { mail: { at: "07:00", run: php mail.php } }\n'));
  expect((await handOn()).status).toBe(0);
  expect(textOf('/etc/systemd/system/site-job-shop:mail.service')).toMatchInlineSnapshot(`
    "# Set up by relais, which has left. Change it as you like.
    [Unit]
    Description=Job mail of shop
    StartLimitIntervalSec=0

    [Service]
    Type=exec
    # Background processes belong to the run. systemd would kill them when the command ends.
    ExitType=cgroup
    ExecStart=/bin/sh -c "cd /srv/relais/relais.example.org/current || exit; php mail.php"
    User=site_relais_example_org
    # An overloaded machine needs long before the command begins. The command itself has no limit.
    TimeoutStartSec=10min
    TimeoutStopSec=30
    SyslogIdentifier=shop:mail
    # Leaves out systemd's own messages about each start.
    SyslogLevel=notice
    LogLevelMax=notice
    "
  `);
  expect(textOf('/etc/systemd/system/site-job-shop:mail.timer')).toMatchInlineSnapshot(`
    "# Set up by relais, which has left. Change it as you like.
    [Unit]
    Description=Starts the job mail of shop

    [Timer]
    OnCalendar=07:00
    AccuracySec=1s
    Persistent=yes

    [Install]
    WantedBy=timers.target
    "
  `);
  expect(textOf('/calls')).toContain('enable --now site-job-shop:mail.timer');
});

it.each(['apache', 'nginx'])(
  'keeps the site of a packaged program open with %s, and its job at work',
  async (server) => {
    apply(`${head}  web: { address: 192.0.2.20/24, database: mariadb, ${server}: { sites: { a.test: { program: wordpress } } } }
arbiter: 192.0.2.13
`);
    expect(await handOn()).toMatchObject({ status: 0 });
    const site = `/etc/${server === 'apache' ? 'apache2' : server}/sites-available/site-a.test.conf`;
    for (const file of [site, '/etc/systemd/system/site-job-web:wordpress.service'])
      expect(textOf(file)).toContain(openMark('wordpress'));
  },
);

it('keeps the firewall’s rules for visitors under another name', () => {
  const block = (name: string, who: string): string =>
    `# ${name}: begin firewall\n# Lets ${who}\ninsert rule inet filter input tcp dport 80 accept comment "${name}"\n# ${name}: end firewall\n`;
  put(
    '/etc/nftables.conf',
    `table inet filter { }\n${block('relais', 'the cluster in, whatever the rules above say. relais rewrites the lines between these two marks.')}`,
  );
  put('/etc/ufw/user.rules', '### tuple ### allow tcp 80 0.0.0.0/0 any 0.0.0.0/0 in comment=72656c616973\n');
  expect(run(keepRules(root))).toMatchObject({ status: 0, stderr: '' });
  expect(textOf('/etc/nftables.conf')).toBe(
    `table inet filter { }\n${block('site', 'visitors in, whatever the rules above say.')}`,
  );
  expect(textOf('/etc/ufw/user.rules')).toContain(`comment=${Buffer.from('site').toString('hex')}\n`);
});

it('gives a server its former configuration back that refuses the new one, and is done again after that', async () => {
  apply(withApache);
  const before = filesIn('/etc');
  const { status, stderr } = await handOn('apache2.service', 'echo broken; exit 1');
  expect(status).toBe(1);
  expect(stderr).toContain('apache2.service refuses its configuration');
  expect(stderr).toContain('broken');
  expect(filesIn('/etc').filter((name) => !/(^|\/)site(\/|$)/.test(name))).toEqual(before);
  expect(existsSync(`${root}/etc/apache2/sites-enabled/000-0-relais-relais.example.org.conf`)).toBe(true);
  expect((await handOn('apache2.service', 'true')).status).toBe(0);
  expect(existsSync(`${root}/etc/apache2/sites-enabled/000-0-site-relais.example.org.conf`)).toBe(true);
  const after = filesIn('/etc');
  expect((await handOn('apache2.service', 'true')).status).toBe(0);
  expect(filesIn('/etc')).toEqual(after);
});

/** The power is lost after so many changes of the names of files. */
const cutOff = (changes: number, { argv, ...rest }: Command): Command => ({
  ...rest,
  argv: ['env', `CUT=${changes + 1}`, ...cuttable(argv)],
});

it('ends as in one go where it was cut off, and is done again', async () => {
  const state = (): Readonly<Record<string, string>> =>
    Object.fromEntries(
      ['/etc', '/var/lib', '/usr/local/lib']
        .flatMap((folder) => filesIn(folder).map((name) => `${folder}/${name}`))
        .filter((name) => statSync(root + name, { throwIfNoEntry: false })?.isFile() === true)
        .map((name) => [name, textOf(name)]),
    );
  apply(withApache);
  expect((await handOn('apache2.service', 'true')).status).toBe(0);
  const after = state();
  for (let changes = 0; ; changes += oneIn(9)) {
    for (const folder of ['etc', 'var', 'usr']) rmSync(`${root}/${folder}`, { recursive: true });
    apply(withApache);
    if (run(cutOff(changes, await prepare('apache2.service', 'true'))).status === 0) break;
    expect(await handOn('apache2.service', 'true'), `after ${changes} changes`).toMatchObject({
      status: 0,
      stderr: '',
    });
    expect(state(), `after ${changes} changes`).toEqual(after);
  }
});

it.each([
  ['nginx', 'conf.d', withNginx],
  ['apache2', 'conf-enabled', withApache],
])('keeps the admin’s own files for %s whose names begin with relais', async (server, settings, yaml) => {
  apply(yaml);
  const own = [
    ...[settings, 'sites-available', 'sites-enabled'].map((folder) => `${server}/${folder}/relais-du-lac.conf`),
    ...['postfix.service.d/relais-smtp.conf', 'relais-colis.service'].map((name) => `systemd/system/${name}`),
  ];
  for (const file of own) put(`/etc/${file}`, '# by hand\n');
  expect(await handOn()).toMatchObject({ status: 0 });
  put(
    '/bin/systemctl',
    `#!/bin/sh\necho "$*" >${root}/calls; printf '%s loaded\\n' relais-colis.service relais-due.timer\n`,
  );
  expect(run(removeNamed(applied, root))).toMatchObject({ status: 0, stderr: '' });
  expect(textOf('/calls')).toBe('stop relais-due.timer\n');
  const named = new RegExp(`^(${server}|systemd)/.*/(000-0-)?relais[-.][^/]*$`);
  expect(filesIn('/etc').filter((name) => named.test(name))).toEqual(own);
});
