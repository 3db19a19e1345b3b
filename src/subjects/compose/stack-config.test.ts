import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { logSourcesOf } from '../../actions/logs/log-sources.ts';
import { withStacks } from '../../actions/read-stacks.ts';
import { unknownContainers } from '../../actions/stacks-of-service.ts';
import type { CheckInput } from '../../checks/check.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { serversOf } from '../../config/servers.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { expectationOf } from '../../plan/servers/unit-agent.ts';
import { addressConstraints } from '../address/address-resource.ts';
import { jobConfigsOf } from '../jobs/make-jobs.ts';
import { copiedFolders } from '../uploads/copied-folder.ts';
import { stackValkeysOf } from '../valkey/of-stacks.ts';
import { stacksOf } from './compose.ts';
import type { StackDefinition } from './stack.ts';
import { choosePorts, portOf } from './stack-ports.ts';
import { ownersNeedDebian13 } from './volume-owner.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-site-stack-'));
afterAll(() => rmSync(folder, { recursive: true }));

const fileWith = (sites: readonly string[]): string => `cluster: shop
nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.10/24
    nginx:
      sites:
${sites.map((site) => `        ${site}\n`).join('')}accept: [asynchronous-files:git, asynchronous-files:docs]
`;

const read = (sites: readonly string[]) => {
  const { config, diagnostics } = readConfig(fileWith(sites), path.join(folder, 'relais.yaml'));
  return { config, diagnostics: diagnostics.filter(isFault) };
};

/** @param projects the services of each compose.yaml, by its folder */
const configOf = (sites: readonly string[], projects: Readonly<Record<string, string>>): ClusterConfig => {
  for (const [name, services] of Object.entries(projects)) {
    mkdirSync(path.join(folder, name), { recursive: true });
    writeFileSync(path.join(folder, name, 'compose.yaml'), `services:\n${services}\nvolumes: { media: }\n`);
  }
  const { config, diagnostics } = read(sites);
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  return withStacks(config, folder);
};

const faultsOf = (config: ClusterConfig): readonly string[] =>
  stacksOf(config).flatMap(
    ({ stack }) => stack?.diagnostics.filter(isFault).map(({ code, remedy }) => `${code}: ${remedy}`) ?? [],
  );

const portsOf = (config: ClusterConfig) =>
  stacksOf(config).flatMap(({ name, stack }) => {
    const { containers } = JSON.parse(stack?.definition.reveal() ?? '') as StackDefinition;
    return containers.flatMap((each) => each.ports.map((port) => ({ ...port, of: `${name}-${each.name}` })));
  });

const forge = '  app: { image: forge, user: "1000", ports: ["80:3000", "2222:22"], volumes: [media:/media] }';
const git = 'git.test: { compose: { file: ./git/compose.yaml, volumes: { media: sync } } }';

it('publishes one port of each stack, for the web server alone, and says what becomes of the others', () => {
  const config = configOf([git, 'www.wiki.test: { compose: ./wiki/compose.yaml }'], {
    git: forge,
    wiki: '  front: { image: wiki, ports: ["80:80", "443:443"] }',
  });
  expect(faultsOf(config)).toEqual([]);
  const ports = portsOf(config);
  expect(ports).toMatchObject([
    { of: 'git-app', ip: '127.0.0.1', target: 3000 },
    { of: 'wiki-front', ip: '127.0.0.1', target: 80 },
  ]);
  const proxies = config.services[0]?.server?.sites.map(({ proxy }) => proxy);
  expect(proxies).toEqual(ports.map(({ published }) => `http://127.0.0.1:${published}`));
  const notes = stacksOf(config).flatMap(({ stack }) => stack?.diagnostics.map(({ message }) => message));
  expect(notes).toEqual(['Port 2222 of app is not published: visitors reach only git.test.']);
});

it('copies the volumes as the user of their stack', () => {
  expect(copiedFolders(configOf([git], { git: forge }))).toEqual([
    { path: '/srv/volumes/git', program: { user: 'compose-git', isOwner: true } },
  ]);
});

it('lets no stack decide where the address is', () => {
  const config = configOf([git, 'shop.test: { root: ./shop }'], { git: forge });
  expect(serversOf(config).map(expectationOf)).toEqual([{ pages: 'http://shop.test/' }, { listens: '' }]);
  const constraints = config.services.flatMap((service) => addressConstraints(service, config.backends));
  const withStack = constraints.filter((each) => JSON.stringify(each).includes('compose-git'));
  expect(withStack.map(({ kind }) => kind)).toEqual(['order', 'order']);
});

const two = '  app: { image: shop, ports: ["80:3000"] }\n  admin: { image: adminer, ports: ["8080:8080"] }';

it.each([
  ['several pages', two, '', 'compose/several-ports', 'app:3000'],
  ['no published port', '  app: { image: shop, expose: [3000] }', '', 'compose/no-port', 'app:3000'],
  ['a page for the admin first', two.split('\n').toReversed().join('\n'), '', 'compose/several-ports', 'app:3000'],
  ['a wrong name', two, 'ap:3000', 'compose/no-such-port', 'app:3000'],
  ['a port that can not be', two, 'app:70000', 'compose/no-such-port', 'app:3000'],
  ['the published port', two, 'app:80', 'compose/no-such-port', 'app:3000'],
  ['a wrong name and the published port', two, 'x:80', 'compose/no-such-port', 'app:3000'],
])('does not guess the port with %s, and takes the one of its remedy', (_, services, given, code, port) => {
  const withPort = (port: string): ClusterConfig =>
    configOf([`a.test: { compose: { file: ./a/compose.yaml, ${port && `port: ${port}`} } }`], { a: services });
  expect(faultsOf(withPort(given))).toEqual([expect.stringMatching(`^${code}: .* port: ${port}$`)]);
  expect(faultsOf(withPort(port))).toEqual([]);
  expect(portsOf(withPort(port)).map(({ of, target }) => `${of}:${target}`)).toEqual([`a-${port}`]);
});

it('finds the logs of one container, and the container that a job means', () => {
  const config = configOf([git, 'wiki.test: { compose: ./wiki/compose.yaml }'], {
    git: forge,
    wiki: '  front: { image: wiki, ports: ["80:80"] }',
  });
  expect(logSourcesOf(config).get('wiki:front')?.matches).toEqual(['SYSLOG_IDENTIFIER=wiki-front']);
  const remediesFor = (container: string): readonly string[] => {
    const jobs = jobConfigsOf(
      { clean: { at: '03:00', run: 'clean', container } },
      { name: 'web', server: undefined, backends: [] },
      () => config.place,
    );
    return unknownContainers({ ...config, services: config.services.map((each) => ({ ...each, jobs })) }).map(
      ({ remedy }) => remedy,
    );
  };
  expect(['wiki-front', 'wiki', 'front', 'other'].map(remediesFor)).toEqual([
    [],
    ['Write it so: container: wiki-front'],
    ['Write it so: container: wiki-front'],
    ['Write one of them'],
  ]);
});

it('gives each stack its own Valkey, with the settings of its file as text', () => {
  const services = (command: string): string =>
    `  app: { image: shop, ports: ["80:3000"] }\n  cache: { image: redis, command: ${command} }`;
  const config = configOf(['a.test: { compose: ./a/compose.yaml }', 'b.test: { compose: ./b/compose.yaml }'], {
    a: services('redis-server'),
    b: services(`[redis-server, --requirepass, 'a"b', --maxmemory, 64mb, --dir, /etc]`),
  });
  expect(faultsOf(config)).toEqual([]);
  const all = stackValkeysOf(config);
  expect(all.map(({ name, settings }) => [name, settings.reveal()])).toEqual([
    ['a', ''],
    ['b', 'requirepass "\\x61\\x22\\x62"\nmaxmemory 64mb\n'],
  ]);
  expect(new Set(all.flatMap(({ host, linkPort }) => [host, linkPort])).size).toBe(4);
});

it.each([
  ['another stack', ['app.one.test: { compose: ./a.yaml }'], 'app.two.test'],
  ['a service', [], 'web.test'],
])('refuses a stack with the name of %s, and takes its remedy', (_, others, site) => {
  const [found, ...more] = read([...others, `${site}: { compose: ./b.yaml }`]).diagnostics;
  expect([found?.code, more]).toEqual(['compose/name-twice', []]);
  expect(read([...others, `${site}: { ${found?.remedy.split('for example: ')[1]} }`]).diagnostics).toEqual([]);
});

it('warns of a proxy in the stack that may redirect to HTTPS, unless visitors go past it', () => {
  const services = '  app: { image: shop }\n  edge: { image: traefik, ports: ["80:80", "443:443"] }';
  const codesWith = (more: string) =>
    stacksOf(configOf([`a.test: { compose: { file: ./a/compose.yaml, ${more} } }`], { a: services })).flatMap(
      ({ stack }) => stack?.diagnostics.map(({ code }) => code),
    );
  expect(codesWith('')).toEqual(['compose/own-proxy']);
  expect(codesWith('without: [edge], port: app:3000')).toEqual([]);
});

it('keeps the owners of files only on Debian 13, and names the line for Debian 12', async () => {
  const configWith = (more: string): ClusterConfig =>
    configOf([`docs.test: { compose: { file: ./docs/compose.yaml, volumes: { media: sync }${more} } }`], {
      docs: '  app: { image: docs, ports: ["80:80"], volumes: [media:/media] }\n',
    });
  const remediesOn = async (versionId: string, config: ClusterConfig) => {
    const nodes = [{ node: config.nodes[0], facts: { osRelease: { versionId } } }];
    return (await ownersNeedDebian13.run({ config, nodes } as unknown as CheckInput)).map(({ remedy }) => remedy);
  };
  const [unknown, named] = [configWith(''), configWith(', writes-as: { app: 1000 }')];
  expect([unknown, named].map((config) => copiedFolders(config)[0]?.keepsOwners)).toEqual([true, undefined]);
  expect(await remediesOn('12', unknown)).toEqual([expect.stringContaining('writes-as: { app: 1000 }')]);
  expect([await remediesOn('13', unknown), await remediesOn('12', named)]).toEqual([[], []]);
});

it("puts a stack at the port to which the admin's own configuration sends the visitors", () => {
  const own = (more: string): string => `git.test: { conf: ./git.conf, compose: { file: ./git/compose.yaml${more} } }`;
  const config = configOf([own(', published: 8080')], {
    git: '  app: { image: forge, ports: ["81:81", "8080:3000"] }',
  });
  expect([faultsOf(config), portsOf(config)]).toMatchObject([[], [{ ip: '127.0.0.1', published: 8080, target: 3000 }]]);
  expect(config.services[0]?.server?.sites).toMatchObject([{ stack: 'git', proxy: undefined }]);
  for (const site of [own(''), 'git.test: { compose: { file: ./git/compose.yaml, replaces: git } }'])
    expect(read([site]).diagnostics).toMatchObject([{ code: 'config/no-published-port', place: { line: 10 } }]);
});

it('finds a free port for two names with the same one, and leaves a running stack its own', () => {
  const site = (name: string, more = ''): string => `${name}.test: { compose: { file: ./a/compose.yaml, ${more} } }`;
  const portsWith = (...sites: readonly string[]) => {
    const config = configOf(sites, { a: '  app: { image: a, ports: ["80:80"] }\n  cache: { image: redis }' });
    expect(faultsOf(config)).toEqual([]);
    const ports = portsOf(config).map(({ published }) => published);
    expect(config.services[0]?.server?.sites.map(({ proxy }) => proxy)).toEqual(
      ports.map((port) => `http://127.0.0.1:${port}`),
    );
    expect(stackValkeysOf(config).map(({ linkPort }) => linkPort + 35_000)).toEqual(ports);
    const isWarned = readConfig(fileWith(sites), 'relais.yaml').diagnostics.some(
      ({ code }) => code === 'compose/other-port',
    );
    return [...ports, isWarned];
  };
  expect(portsWith(site('booking'))).toEqual([63_948, false]);
  expect(portsWith(site('booking'), site('dashboard'))).toEqual([63_948, 63_949, true]);
  expect(portsWith(site('dashboard', 'published: 63949'), site('booking'))).toEqual([63_949, 63_948, false]);
});

it('gives 1,000 stacks different ports, and the first with each port keeps it', () => {
  const stacks = Array.from({ length: 1000 }, (_, at) => ({ name: `shop-${at}` }));
  const ports = choosePorts(stacks);
  expect(new Set(ports.values()).size).toBe(1000);
  for (const [port, [first]] of Map.groupBy(stacks, ({ name }) => portOf(name)))
    expect(ports.get(first?.name ?? '')).toBe(port);
});
