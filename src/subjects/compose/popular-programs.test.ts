/** Habits of the files that the makers of programs publish. */
import { expect, it } from 'vitest';
import type { ComposeConfig } from './compose-schema.ts';
import type { Disk } from './disk.ts';
import { firstLines, type NewStack } from './first-lines.ts';
import { makeStack } from './make-stack.ts';
import type { Stack, StackDefinition } from './stack.ts';

const diskWith = (services: string, more: Readonly<Record<string, string>> = {}): Disk => {
  const files: Readonly<Record<string, string>> = { 'compose.yaml': `services:\n${services}`, ...more };
  return { textOf: (file) => files[file.slice('/a/'.length)], filesIn: () => undefined, hasContent: () => false };
};

const front = { service: 'web', site: 'shop.test', port: 61_001, portOfName: 61_001, target: undefined };

const stackOf = (services: string, wishes: Partial<ComposeConfig> = {}, files = {}): Stack =>
  makeStack(
    {
      ...{ name: 'shop', shown: 'compose.yaml', addresses: ['192.0.2.10'], page: undefined, place: undefined },
      ...{ engines: ['postgresql', 'mariadb'], hasValkey: true, opened: [], taken: new Map(), earlier: [] },
      wishes: {
        ...{ file: '/a/compose.yaml', volumes: {}, writesAs: {}, without: [], keep: [], extensions: [], pulled: '' },
        ...wishes,
      },
    },
    diskWith(services, files),
  );

const definitionOf = ({ definition }: Stack): StackDefinition => JSON.parse(definition.reveal());
const errorsOf = ({ diagnostics }: Stack) => diagnostics.filter(({ severity }) => severity === 'error');
const codesOf = (stack: Stack): readonly string[] => errorsOf(stack).map(({ code }) => code);

const proposed = (services: string, newStack?: NewStack, files = {}): readonly string[] => {
  const lines = firstLines('/a/compose.yaml', './compose.yaml', diskWith(services, files), newStack);
  return 'own' in lines ? lines.own.slice(2).map((line) => line.replace(/ #.*/, '').trim()) : [lines.message];
};

const app = (more = ''): string => `  app: { image: shop, ports: ["80:3000"], ${more} }\n`;
const mysql = '  sql: { image: mysql, environment: { MYSQL_USER: u, MYSQL_PASSWORD: p, MYSQL_DATABASE: d } }\n';

it.each([
  ['sql.a_default', ''],
  ['sql.inner', 'networks: { default: { name: inner } }'],
])('gives a service the name %s, with its network, if a variable has it', (name, networks) => {
  const stack = stackOf(`${app(`environment: { HOST: "${name}:3306", OTHER: sql.example.org }`)}${mysql}${networks}`);
  const { servers, containers } = definitionOf(stack);
  expect([servers[0]?.names, containers[0]?.names]).toEqual([['sql', name], ['app']]);
});

it.each([
  ['mysql://u:p@sql/d?serverVersion=8.0&a=b', 'mysql://u:p@sql/d?serverVersion=10.11.0-MariaDB&a=b'],
  ['mysql://u:p@sql:3306/d?serverVersion=11.4.2-MariaDB', undefined],
  ['mysql://u:p@elsewhere/d?serverVersion=8.0', undefined],
])('names MariaDB in the URL of Doctrine where it takes the place of MySQL: %s', (url, wanted) => {
  const { containers } = definitionOf(stackOf(`${app(`environment: { URL: "${url}" }`)}${mysql}`));
  expect(containers[0]?.environment.URL).toBe(wanted ?? url);
});

it('gives a PostgreSQL that trusts everybody the password that its programs send', () => {
  const sql = '  sql: { image: postgres, environment: { POSTGRES_HOST_AUTH_METHOD: trust } }\n';
  const stack = stackOf(`${app('environment: { DB_PASS: hidden }')}${sql}`);
  expect([codesOf(stack), definitionOf(stack).account?.password]).toEqual([['compose/superuser'], 'hidden']);
  expect(definitionOf(stack).servers[0]?.peer).toBeUndefined();
});

it.each(['DB_PASS: ""', 'DB_PASS: one, PGPASSWORD: other'])('lets only postgres in without one: %s', (variables) => {
  const withUser = (user: string, more = ''): Stack =>
    stackOf(
      `${app(`environment: { ${variables} }`)}  sql: { image: postgres, environment: [POSTGRES_HOST_AUTH_METHOD=trust, POSTGRES_DB=a, POSTGRES_USER=${user}], ${more} }`,
      {},
      { 'a.sql': 'SELECT 1' },
    );
  expect([codesOf(withUser('postgres')), definitionOf(withUser('postgres'))]).toMatchObject([
    ['compose/superuser'],
    { account: { user: 'postgres', password: '' }, servers: [{ peer: 'postgres' }] },
  ]);
  expect(errorsOf(withUser('shop'))[0]?.message).toMatch(/without a password/);
  expect(errorsOf(withUser('postgres', 'volumes: [./a.sql:/docker-entrypoint-initdb.d/a.sql]'))[0]?.message).toMatch(
    /scripts, which need a password/,
  );
});

const onlyRoot = '  sql: { image: mysql, environment: { MYSQL_ROOT_PASSWORD: p, MYSQL_DATABASE: blog } }\n';

it.each([
  ['WORDPRESS_DB_USER: root, OWNER: root', { WORDPRESS_DB_USER: 'blog', OWNER: 'root' }],
  ['URL: "mysql+pymysql://root:p@sql/blog"', { URL: 'mysql+pymysql://blog:p@sql/blog' }],
  ['REDMINE_DB_MYSQL: sql', { REDMINE_DB_MYSQL: 'sql', REDMINE_DB_USERNAME: 'blog' }],
])('gives a program that names root an account for its own database: %s', (variables, environment) => {
  const stack = stackOf(`${app(`environment: { ${variables} }`)}${onlyRoot}`);
  const { account, containers } = definitionOf(stack);
  expect([codesOf(stack), account, containers[0]?.environment]).toEqual([
    [],
    { engine: 'mariadb', user: 'blog', password: 'p', database: 'blog', inDocker: 'root' },
    environment,
  ]);
});

it.each([
  ['command: new-site --db-root-username=root', 'compose/root-login'],
  ['environment: { DB_HOST: sql }', 'compose/bad-value'],
])('refuses a program whose login as root it can’t replace: %s', (fields, code) => {
  expect(codesOf(stackOf(`${app(fields)}${onlyRoot}`))).toEqual([code]);
});

const redirect = 'server { listen 80; return 301 https://$host$request_uri; }';
const entryPoint = 'entryPoints:\n  plain:\n    http:\n      redirections:\n        entryPoint: { to: tls }\n';
const ofNginx = 'image: nginx, volumes: [./settings.conf:/etc/nginx/conf.d/a.conf]';

it.each([
  ['nginx redirects', ofNginx, redirect, true],
  ['the redirect is a comment', ofNginx, `# ${redirect}`, false],
  ['only one folder redirects', ofNginx, 'server { listen 80; location /a { return 301 https://$host/a; } }', false],
  ['another server has pages', ofNginx, `${redirect}\nserver { listen 80; root /srv; }`, false],
  ['the built Traefik redirects', 'build: .', entryPoint, true],
  ['Traefik trusts the site', 'build: .', `${entryPoint}    forwardedHeaders: { insecure: true }`, false],
  ['an option redirects', 'image: traefik, command: --entrypoints.a.http.redirections.entrypoint.to=b', '', true],
])('refuses a proxy behind a site only if it sends every visitor back: %s', (_, fields, settings, isRefused) => {
  const services = `  gate: { ${fields}, ports: ["80:80", "443:443"] }`;
  const files = {
    'settings.conf': settings,
    Dockerfile: 'FROM traefik\nCOPY settings.conf /etc/traefik/traefik.yml\n',
  };
  expect(codesOf(stackOf(services, { front }, files))).toEqual(isRefused ? ['compose/redirects-to-https'] : []);
  expect(codesOf(stackOf(services, {}, files))).toEqual([]);
});

it('does not propose a single port for Nginx Proxy Manager', () => {
  const services = '  gate: { image: jc21/nginx-proxy-manager, ports: ["80:80", "81:81"] }';
  expect(errorsOf(stackOf(services, { front }))[0]?.remedy).toMatch(/without a site/);
});

it('proposes no empty volume in the place of the sources of a program, unless Docker runs it already', () => {
  const [services, files] = ['  app: { build: ., ports: ["80:80"], volumes: [".:/code"] }', { Dockerfile: 'FROM a' }];
  expect(proposed(services, 'without a site', files)).toEqual([]);
  expect(codesOf(stackOf(services, {}, files))).toEqual(['compose/sources-as-volume']);
  expect(proposed(services, undefined, files)).toEqual(['volumes:', '.: sync']);
  expect(codesOf(stackOf(services, { volumes: { '.': 'sync' } }, files))).toEqual([]);
});

it('proposes the port that the labels for Traefik name, and never that of a page for the admin', () => {
  const label = (port: number): string => `labels: [traefik.http.services.a.loadbalancer.server.port=${port}]`;
  const services = `${app(label(4000))}  look: { image: adminer, ${label(8080)} }`;
  expect(proposed(services, 'behind a site')).toEqual(['port: app:4000', 'overlap: yes']);
  expect(proposed(services, 'without a site')).toEqual([]);
  expect(proposed(app(label(3000)), 'behind a site')).toEqual(['overlap: yes']);
  expect(proposed(`${services}\n  api: { image: api, ${label(5000)} }`, 'behind a site')).toEqual(['overlap: yes']);
});

it('proposes to keep the owners of files for Gitea, whose keys for ssh belong to root', () => {
  const linesOf = (tag: string) => proposed(`  git: { image: "gitea/gitea:${tag}", volumes: [data:/data] }`).slice(2);
  expect([linesOf('1'), linesOf('1-rootless')]).toEqual([['writes-as:', 'git: any'], []]);
});

it('does not propose to leave out the database or the worker of a program', () => {
  const worker = '  worker: { image: shop, volumes: [/run/docker.sock:/run/docker.sock] }\n';
  const errors = errorsOf(stackOf(`${app('depends_on: [documents]')}${worker}  documents: { image: mongo }`));
  expect(errors.map(({ code }) => code)).toEqual(['compose/server-not-kept', 'compose/docker-socket']);
  expect(errors.map(({ remedy }) => remedy).join()).not.toMatch(/without:/);
});
