import { expect, it } from 'vitest';
import type { Secret } from '../../command/secret.ts';
import { readConfig } from '../../config/read-config.ts';
import { ownedSites } from '../../config/site-accounts.ts';
import { valuesOf } from '../../facts/fact.ts';
import { desiredState } from '../../plan/desired.ts';
import { withoutContent } from '../../subjects/service-kind.ts';
import { copyPlan } from './copy/copy-plan.ts';
import { setPasswords } from './copy/passwords.ts';
import { needsOfTwin, whyNoRoom } from './copy/room.ts';
import { whyOtherOwners } from './homes.ts';
import { movedFolders, unreplicatedSessions } from './moved-folders.ts';
import { findOnlyOnce } from './only-once.ts';
import { type RunningServer, serverLooks } from './server.ts';
import { twinFile } from './twin-file.ts';

const encoded = (text: string): string =>
  [...Buffer.from(text)].map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`).join('');

const serverOf = (answers: Partial<Record<keyof typeof serverLooks, readonly (readonly string[])[]>>): RunningServer =>
  valuesOf(
    serverLooks,
    Object.keys(serverLooks).map((name) => ({
      exitCode: 0,
      stdout: (answers[name as keyof typeof serverLooks] ?? []).map((row) => `${row.join('\t')}\n`).join(''),
      stderr: '',
      elapsedMs: 1,
    })),
  );

const wishes = {
  nodes: [
    { name: 'my-server', address: '192.0.2.11' },
    { name: 'second', address: '192.0.2.12' },
  ],
  address: '192.0.2.10/24',
  arbiter: '192.0.2.13',
};

/** As certbot leaves it: the part for https is a file of its own. */
const blog = `<VirtualHost *:80>
  ServerName blog.example.org
  DocumentRoot /usr/share/wordpress
  RewriteEngine on
  RewriteCond %{SERVER_NAME} =blog.example.org
  RewriteRule ^ https://%{SERVER_NAME}%{REQUEST_URI} [END,NE,R=permanent]
</VirtualHost>
`;
const blogSecured = `<IfModule mod_ssl.c>
<VirtualHost *:443>
  ServerName blog.example.org
  DocumentRoot /usr/share/wordpress
  Include /etc/letsencrypt/options-ssl-apache.conf
  SSLCertificateFile /etc/letsencrypt/live/blog.example.org/fullchain.pem
  SSLCertificateKeyFile /etc/letsencrypt/live/blog.example.org/privkey.pem
</VirtualHost>
</IfModule>
`;

/** Signed by itself, for blog.example.org. */
const certificate = `-----BEGIN CERTIFICATE-----
MIIB2DCCAX6gAwIBAgIUKh1NdEUe9Dlptn4rsJV+Y/lH/CQwCgYIKoZIzj0EAwIw
MjEVMBMGA1UECgwMQW4gYXV0aG9yaXR5MRkwFwYDVQQDDBBibG9nLmV4YW1wbGUu
b3JnMCAXDTI2MTIyMjE4MzkyOFoYDzIwODEwOTI0MTgzOTI4WjAyMRUwEwYDVQQK
DAxBbiBhdXRob3JpdHkxGTAXBgNVBAMMEGJsb2cuZXhhbXBsZS5vcmcwWTATBgcq
hkjOPQIBBggqhkjOPQMBBwNCAATLmROzzV6BwafmHa8mWGa06U9UoS0ZhlS2kaZW
L2lw7KizcsYgEcXaI5fckBxqcfbRtXt32RGFXJxjfqJsbIX2o3AwbjAdBgNVHQ4E
FgQULZ9d4/1KbkaXCTpi3eDbLMMWskAwHwYDVR0jBBgwFoAULZ9d4/1KbkaXCTpi
3eDbLMMWskAwDwYDVR0TAQH/BAUwAwEB/zAbBgNVHREEFDASghBibG9nLmV4YW1w
bGUub3JnMAoGCCqGSM49BAMCA0gAMEUCIQDaeQzJhBPon4g66a0LaeAaZU0ct/C3
oFFjDdcOJwryEwIgF6A0XMQ6JnIhs7/DDO3oMZ4eHgvlolHtNlH7KU3DRrM=
-----END CERTIFICATE-----`;

const gunicorn = `[Service]
User=sammy
WorkingDirectory=/home/sammy/app
ExecStart=/usr/bin/gunicorn app.wsgi
`;

const wordpress = serverOf({
  machine: [['system', 'my-server', 'Debian GNU/Linux 13 (trixie)', 'debian', '13', 'x86_64']],
  web: [
    ['server', 'apache2', '2.4.65-2', 'active'],
    ['site', 'apache2', '/etc/apache2/sites-enabled/blog.conf', encoded(blog)],
    ['site', 'apache2', '/etc/apache2/sites-enabled/blog-le-ssl.conf', encoded(blogSecured)],
  ],
  certificates: [
    ['tool', 'certbot', 'active'],
    ['renewal', 'blog.example.org', 'apache', 'apache', 'https://acme-v02.api.letsencrypt.org/directory'],
    ['certificate', '/etc/letsencrypt/live/blog.example.org/fullchain.pem', encoded(certificate)],
  ],
  databases: [
    ['server', 'mariadb', '11.8.3', 'answers'],
    ['database', '11.8.3', 'wordpress', '12000000'],
  ],
  folders: [
    ['folder', '/var/lib/wordpress/wp-content/uploads', 'www-data', 'www-data', '0755', '300', '12000000', '1', '1'],
  ],
  accounts: [['user', 'www-data', '33', '33', '/var/www', '/usr/sbin/nologin', 'none']],
  packages: [
    ['package', 'wordpress', '6.8', 'optional', 'web', ''],
    ['package', 'vim', '9', 'optional', 'editors', ''],
  ],
  jobs: [['job', '/etc/cron.d/report', 'root', '@daily', 'php /srv/report.php # a', '']],
});

it('writes a sound file with what was found beside each line', () => {
  const { text, beside } = twinFile(wordpress, findOnlyOnce(wordpress), wishes);
  expect(text).toMatchInlineSnapshot(`
    "# yaml-language-server: $schema=./relais.schema.json
    # Made by relais twin from my-server. The comments say what was found there.
    cluster: blog
    nodes:
      my-server: 192.0.2.11 # Debian GNU/Linux 13 (trixie); it keeps this address
      second: 192.0.2.12 # the second machine
    arbiter: 192.0.2.13 # the third vote: decides which machine continues when the two lose their connection
    fencing: none # no machine can switch off another one that hangs: docs/safety.md
    # notify: [{ mail: admin@example.org }] # without it, nobody hears of a lost node or a failed backup
    # backups: sftp://USER@HOST/FOLDER # without this line, the arbiter gets the backups of database and files
    services:
      web:
        address: 192.0.2.10/24 # new, beside 192.0.2.11: visitors come here once the DNS names it
        prefer: my-server # visitors come to 192.0.2.11 until then. Delete this line afterwards, and the address stays where it is after a failure
        tls: auto # An authority, until 2081-09-24; certbot renewed it, from now on relais does
        database: mariadb # MariaDB 11.8.3: wordpress (12 MB)
        sync: # programs write into these folders
          - /var/lib/wordpress/wp-content/uploads # of www-data, 12 MB in 300 files
        apache: # 2.4.65-2
          packages: [wordpress] # installed by somebody
          sites:
            blog.example.org:
              conf: ./blog.example.org.conf # from /etc/apache2/sites-enabled/blog.conf, /etc/apache2/sites-enabled/blog-le-ssl.conf
              replaces: [/etc/apache2/sites-enabled/blog.conf, /etc/apache2/sites-enabled/blog-le-ssl.conf] # so that nothing answers twice

    # These stay as they are, and run only on the machine that has the service address:
    # - The cron job of root: @daily php /srv/report.php # a
    # Under jobs: of the service, relais also makes up for a missed run, and reports a failed one: docs/programs.md#jobs
    "
  `);
  expect(beside).toMatchInlineSnapshot(`
    [
      {
        "content": "<VirtualHost *:80>
      ServerName blog.example.org
      DocumentRoot /usr/share/wordpress
      RewriteEngine on
      RewriteCond %{SERVER_NAME} =blog.example.org
      RewriteRule ^ https://%{SERVER_NAME}%{REQUEST_URI} [END,NE,R=permanent]
    </VirtualHost>

    <IfModule mod_ssl.c>
    <VirtualHost *:443>
      ServerName blog.example.org
      DocumentRoot /usr/share/wordpress
      Include /etc/letsencrypt/options-ssl-apache.conf
      SSLCertificateFile /etc/apache2/relais/web.pem
      SSLCertificateKeyFile /etc/apache2/relais/web.pem
    </VirtualHost>
    </IfModule>
    ",
        "name": "blog.example.org.conf",
      },
    ]
  `);
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  expect(diagnostics.map(({ code }) => code)).toEqual(['config/no-fencing']);
  expect(config?.services[0]).toMatchObject({ databases: [{ engine: 'mariadb' }], tls: { issuer: 'auto' } });
});

it('has the login that the admin used, and leaves to each machine what Python writes', () => {
  const django = serverOf({
    machine: [['system', 'my-server', 'Debian GNU/Linux 13 (trixie)', 'debian', '13', 'x86_64']],
    units: [
      ['unit', 'gunicorn.service', '/etc/systemd/system/gunicorn.service', encoded(gunicorn)],
      ['state', 'gunicorn.service', 'active', 'enabled'],
      ['unit', 'report.timer', '/etc/systemd/system/report.timer', encoded('[Timer]\nOnCalendar=daily\n')],
      ['state', 'report.timer', 'active', 'enabled'],
    ],
    folders: [['folder', '/home/sammy/app', 'sammy', 'sammy', '0755', '40', '90000', '1', '1']],
    accounts: [['user', 'sammy', '1001', '1001', '/home/sammy', '/bin/bash', 'none', '0750']],
  });
  const [first, second] = wishes.nodes.map((node) => ({ ...node, ssh: { host: node.name, user: 'root' } }));
  if (first === undefined || second === undefined) throw new Error('two machines');
  const { text } = twinFile(django, findOnlyOnce(django), { ...wishes, nodes: [first, second] });
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  expect(diagnostics.map(({ code }) => code)).toEqual(['config/no-fencing']);
  expect(config?.nodes.map(({ ssh }) => ssh)).toEqual([
    { host: 'my-server', user: 'root' },
    { host: 'second', user: 'root' },
  ]);
  expect(config?.arbiter?.ssh).toEqual({ host: '192.0.2.13', user: 'root' });
  expect(text).toContain('- { folder: /home/sammy/app, except: [__pycache__] }');
  expect(text).toContain('# - report.timer.\n');
  const plan = copyPlan(django, serverOf({}), 'web');
  expect(plan.units).toEqual(['gunicorn.service', 'report.timer']);
  expect(plan.timedServices).toEqual(['report.service']);
  expect(plan.accounts).toContain('user:sammy:1001:nogroup:/home/sammy:/bin/bash:0750');
  expect(plan.without).toContain('/home/sammy/app');
});

it('leaves units that configure the network to the first machine', () => {
  const unit = (name: string, text: string): readonly (readonly string[])[] => [
    ['unit', name, `/etc/systemd/system/${name}`, encoded(text)],
    ['state', name, 'active', 'enabled'],
  ];
  const server = serverOf({
    units: [
      ...unit(
        'shop.service',
        '[Unit]\nWants=network-online.target\nAfter=network.target\n[Service]\nExecStart=/opt/shop --ip 0.0.0.0\n',
      ),
      ...unit('early.service', '[Unit]\nBefore=network-pre.target\n[Service]\nExecStart=/opt/early\n'),
      ...unit('address.service', "[Service]\nExecStart=/bin/sh -c 'ip address flush dev eth0'\n"),
      ...unit('route.service', '[Service]\nExecStart=-/usr/sbin/ip route replace default via 192.0.2.1\n'),
      ...unit('route.timer', '[Timer]\nOnCalendar=hourly\n'),
    ],
    configuration: ['shop', 'early', 'address', 'route'].map((name) => [
      'added',
      `/etc/systemd/system/${name}.service`,
    ]),
  });
  expect(server.configuration.added).toHaveLength(4);
  const plan = copyPlan(server, serverOf({}), 'web');
  expect(plan.units).toEqual(['shop.service']);
  expect(plan.paths.filter((path) => path.includes('systemd'))).toEqual(['/etc/systemd/system/shop.service']);
});

it('needs room on the disk of each folder, but not for what an earlier copy has brought', () => {
  const folders = [['folder', '/srv/dumps', 'root', 'root', '0755', '9', '5000000000', '0', '0']];
  const root = ['disk', '/', '20000000000', '4000000000'];
  const why = (second: Parameters<typeof serverOf>[0]) =>
    whyNoRoom('second', needsOfTwin(serverOf({ folders }), serverOf(second)), '')?.message;
  expect(why({ machine: [root] })).toMatch(/free on \/, .*: \/srv\/dumps/);
  expect(why({ machine: [root, ['disk', '/srv', '20000000000', '9000000000']] })).toBeUndefined();
  expect(why({ machine: [root], folders })).toBeUndefined();
});

it('lets visitors keep using the address of the server, which gets another one', () => {
  const [first, second] = wishes.nodes;
  if (first === undefined || second === undefined) throw new Error('two machines');
  const ssh = { user: 'root', port: 2222, knownHostsFile: './known_hosts' };
  const { text } = twinFile(wordpress, [], {
    ...{ nodes: [{ ...first, address: '192.0.2.14', ssh }, second], arbiter: wishes.arbiter },
    ...{ address: '192.0.2.11/24', serviceAddress: 'its present one' },
  });
  const { config } = readConfig(text, 'relais.yaml');
  expect(config?.nodes[0]).toMatchObject({
    address: '192.0.2.14',
    ssh: { ...ssh, host: '192.0.2.14', knownHostsFile: expect.stringMatching(/\/known_hosts$/) },
  });
  expect(config?.services[0]).toMatchObject({ address: { ip: '192.0.2.11' } });
  expect(config?.services[0]?.prefer).toBeUndefined();
});

it('disables the old configuration of a site in the apply that brings the new one', () => {
  const { config } = readConfig(twinFile(wordpress, [], wishes).text, 'relais.yaml');
  if (config === undefined) throw new Error('the file is not sound');
  const elements = [...(desiredState(config, withoutContent).nodes.get('my-server')?.values() ?? [])];
  const links = elements.flatMap((each) =>
    each.kind === 'link' && each.path.includes('sites-enabled') ? [`${each.path} → ${each.target}`] : [],
  );
  expect(links).toEqual([
    '/etc/apache2/sites-enabled/000-0-relais-blog.example.org.conf → ../sites-available/relais-blog.example.org.conf',
    '/etc/apache2/sites-enabled/blog.conf → ',
    '/etc/apache2/sites-enabled/blog-le-ssl.conf → ',
  ]);
});

it('continues the backups of a single server, with the folders that are copied only once, and copies none of their units', () => {
  const server = serverOf({
    machine: [['system', 'my-server', 'Debian GNU/Linux 13 (trixie)', 'debian', '13', 'x86_64']],
    folders: [['folder', '/opt/shop', 'root', 'root', '0755', '3', '1000', '1700000000', '0']],
    units: [['unit', 'relais-offsite.service', '/etc/systemd/system/relais-offsite.service', '']],
    backups: [
      ['store', 'sftp://backup@192.0.2.50/shop', '30'],
      ['also', '/home/anna/invoices'],
    ],
  });
  expect(readConfig(twinFile(server, [], wishes).text, 'relais.yaml').config?.backups).toMatchObject({
    ...{ store: { name: 'sftp://backup@192.0.2.50/shop' }, keepDays: 30 },
    also: ['/home/anna/invoices', '/opt/shop'],
  });
  expect(server.units.added).toEqual([]);
});

it('replicates what a pool writes, also if its user can log in, but not its logs', () => {
  const server = serverOf({
    php: [
      ['runs', '8.4', 'fpm', 'active'],
      ['pool', '8.4', 'club', 'club', '/run/php/club.sock', '/tmp/club'],
      ['work', '8.4', '/home/club/logs'],
    ],
    accounts: [['user', 'club', '1000', '1000', '/home/club', '/bin/bash', 'password']],
    folders: ['/home/club', '/home/club/data', '/home/club/logs', '/var/www/club'].map((path) => [
      'folder',
      path,
      'club',
      'club',
      '0755',
      '3',
      '900',
      '1',
      '1',
    ]),
  });
  expect(movedFolders(server).synced.map(({ path }) => path)).toEqual(['/home/club/data', '/var/www/club']);
  expect(copyPlan(server, serverOf({}), 'web').empty).toEqual(['/home/club/logs', '/tmp/club']);
  expect(unreplicatedSessions(server)).toEqual(['/tmp/club']);
});

it('gives a replaced machine the user of a site with the mark by which the apply knows it', () => {
  const accounts = [
    ['user', 'shop', '85107', '995', '/var/lib/site-users/shop', '/usr/sbin/nologin', 'none', '0700', 'web site'],
    ['group', 'shop', '995', ''],
  ];
  expect(copyPlan(serverOf({ accounts }), serverOf({}), 'web').accounts).toEqual([
    'group:shop:995',
    'user:shop:85107:shop:/var/lib/site-users/shop:/usr/sbin/nologin:0700:web site',
  ]);
});

it('gives PHP sites their own accounts, unless something else of www-data works in their folders', () => {
  const site = (name: string): readonly string[] => [
    ...['site', 'nginx', `/etc/nginx/sites-enabled/${name}`],
    encoded(`server { listen 80; server_name ${name}.test; root /var/www/${name};
  location ~ [.]php$ { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php8.4-fpm.sock; } }`),
  ];
  const sitesOf = (jobs: readonly (readonly string[])[], sharedSettings: typeof jobs = []) => {
    const server = serverOf({
      machine: [['system', 'my-server', 'Debian GNU/Linux 13 (trixie)', 'debian', '13', 'x86_64']],
      sharedSettings,
      web: [['server', 'nginx', '1.26.3', 'active'], site('shop'), site('blog')],
      php: [
        ['runs', '8.4', 'fpm', 'active'],
        ['pool', '8.4', 'www', 'www-data', '/run/php/php8.4-fpm.sock', '/var/lib/php/sessions'],
      ],
      folders: [['folder', '/var/www/shop/uploads', 'www-data', 'www-data', '0755', '3', '900', '1', '1']],
      accounts: [['user', 'www-data', '33', '33', '/var/www', '/usr/sbin/nologin', 'none']],
      jobs,
    });
    const { config, diagnostics } = readConfig(twinFile(server, findOnlyOnce(server), wishes).text, 'relais.yaml');
    expect(diagnostics.filter(({ severity }) => severity === 'error')).toEqual([]);
    return ownedSites(config ?? { services: [] }).map(({ user }) => user);
  };
  expect(sitesOf([]).toSorted()).toEqual(['site_blog_test', 'site_shop_test']);
  expect(sitesOf([], [['/etc/shop/settings.php']])).toEqual([]);
  expect(sitesOf([['job', '/etc/cron.d/shop', 'www-data', '@daily', 'php /var/www/shop/cron.php', '']])).toEqual([]);
});

const folderOf = (path: string, owner = 'root', files = '3') => [
  'folder',
  path,
  owner,
  owner,
  '0755',
  files,
  '9',
  '1',
  '0',
];

it('replicates the folders of a program that runs as root, however old, also if its unit does not name them', () => {
  const unit = '[Service]\nExecStart=/usr/bin/node /opt/desk/main.js\nStateDirectory=loans\n';
  const folders = [
    ...['/opt/desk', '/opt/other', '/srv/cards', '/srv/shop'].map((path) => folderOf(path)),
    ...['loans', 'fines', 'cloud', 'gems', 'relais-volumes'].map((name) => folderOf(`/var/lib/${name}`)),
    folderOf('/srv/shop/uploads', 'shop'),
  ];
  const server = serverOf({
    units: [
      ['unit', 'front.service', '/etc/systemd/system/front.service', encoded(unit)],
      ['state', 'front.service', 'active', 'enabled'],
    ],
    ...{ folders, packages: [['installed', 'cloud-init']], logins: [['packaged', '/var/lib/gems']] },
  });
  const synced = ['/opt/desk', '/srv/cards', '/var/lib/fines', '/var/lib/loans'];
  expect(movedFolders(server).synced.map(({ path }) => path)).toEqual(synced);
  expect(copyPlan(server, serverOf({}), 'web').paths).toEqual(expect.arrayContaining(synced));
  expect(movedFolders(serverOf({ folders })).synced).toEqual([]);
});

it('replicates the state of a packaged server of root, but not that of a VPN', () => {
  const server = serverOf({
    folders: ['cups', 'tailscale', 'cloud'].map((name) => folderOf(`/var/lib/${name}`)),
    logins: ['cups-daemon', 'tailscale'].map((name) => ['listener', name]),
  });
  expect(movedFolders(server).synced.map(({ path }) => path)).toEqual(['/var/lib/cups']);
});

const officeWith = (program: string): RunningServer =>
  serverOf({
    logins: [['server', program, `${program}-core`]],
    accounts: [
      ['user', 'anna', '1000', '1000', '/home/anna', '/bin/bash', 'password'],
      ['user', 'admin', '1001', '1001', '/home/admin', '/bin/bash', 'key'],
      ['user', 'vmail', '5000', '5000', '/var/vmail', '/usr/sbin/nologin', 'none'],
    ],
    folders: [
      ...[folderOf('/home/anna', 'anna', '0'), folderOf('/var/vmail', 'vmail', '0'), folderOf('/var/mail')],
      ...[folderOf('/home/admin', 'admin'), folderOf('/home/admin/Maildir', 'admin')],
    ],
  });

it('replicates what belongs to the people whom a server logs in, but not the keys of an admin', () => {
  const synced = (program: string) => movedFolders(officeWith(program)).synced.map(({ path }) => path);
  expect(synced('dovecot').toSorted()).toEqual(['/home/admin/Maildir', '/home/anna', '/var/mail', '/var/vmail']);
  expect(synced('sshd')).toEqual([]);
  expect(movedFolders(officeWith('sshd')).copied.map(({ path }) => path)).not.toContain('/var/mail');
});

it('refuses a second machine on which a mailbox would belong to somebody else', () => {
  const why = (name: string) =>
    whyOtherOwners(officeWith('dovecot'), serverOf({ accounts: [['user', name, '1000', '1000', `/home/${name}`]] }));
  expect(why('debian')?.remedy).toContain('usermod -u 5001 anna');
  expect(why('anna')).toBeUndefined();
});

it('sends the passwords of the copied accounts as a secret, and no others', () => {
  const shadow = 'root:$y$root:1::::::\nanna:$y$anna:1:0:99999:7::20000:\nvmail:!:1::::::\n';
  const sent = setPasswords(shadow, copyPlan(officeWith('dovecot'), serverOf({}), 'web').accounts);
  expect((sent.stdin as Secret).reveal()).toBe('anna:$y$anna:20000\n');
  expect(JSON.stringify(sent)).not.toContain('$y$');
});
