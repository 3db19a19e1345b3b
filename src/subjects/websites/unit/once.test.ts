import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { serversOf } from '../../../config/servers.ts';
import { expectationOf } from '../../../plan/servers/unit-agent.ts';
import { addressConstraints } from '../../address/address-resource.ts';
import { copiedFolders } from '../../uploads/copied-folder.ts';

const read = (...services: readonly string[]) =>
  readConfig(
    `cluster: c\nnodes: { n1: 192.0.2.11, n2: 192.0.2.12 }\nfencing: none\nservices:\n${services.map((each) => `  ${each}\n`).join('')}`,
    'relais.yaml',
  );

const git = 'git: { unit: gitea, once: yes, expect: "http://127.0.0.1:3000/" }';
const gitSite = 'git.test: { proxy: "http://localhost:3000" }';
const web = (sites: string, more = ''): string =>
  `web: { address: 192.0.2.20/24, ${more} nginx: { sites: { ${sites} } } }`;

const configOf = (...services: readonly string[]) => {
  const { config, diagnostics } = read(...services);
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  return config;
};

describe('a unit with once: yes behind a site', () => {
  it('has no say in where the address is, and the spare node does not ask for its page', () => {
    const config = configOf(web(`${gitSite}, shop.test: { root: ./shop }`), git);
    const constraints = config.services.flatMap((service) => addressConstraints(service, config.backends));
    expect(JSON.stringify(constraints)).not.toContain('gitea-ready');
    expect(constraints).toContainEqual(expect.objectContaining({ rsc: 'gitea', withRsc: 'web-ip' }));
    expect(serversOf(config).map((server) => expectationOf(server).pages)).toEqual([
      'http://shop.test/',
      'http://127.0.0.1:3000/',
    ]);
  });

  it.each([
    ['without a site', [web('shop.test: { root: ./shop }'), git], 'no site has it'],
    ['behind a proxy to another machine', [web('git.test: { proxy: "http://192.0.2.9:3000" }'), git], 'no site has it'],
    ['without its port', [web(gitSite), 'git: { unit: gitea, once: yes }'], 'its port at 127.0.0.1'],
    ['at a name', [web(gitSite), git.replace('127.0.0.1', 'localhost')], 'its port at 127.0.0.1'],
    [
      'behind two addresses',
      [web(gitSite), web(gitSite.replace('git', 'code')).replace('web', 'more').replace('.20', '.21'), git],
      'web, more',
    ],
    ['with a second service of its unit', [web(gitSite), git, 'ssh: { unit: gitea, ports: [2222] }'], 'the same unit'],
  ])('is refused %s', (_, services, words) => {
    expect(read(...services).diagnostics).toContainEqual(
      expect.objectContaining({ code: 'config/once-without-site', message: expect.stringContaining(words) }),
    );
  });

  it('owns a new folder that has its name, and all if nothing else writes', () => {
    const ownersWith = (sites: string) =>
      copiedFolders(configOf(web(sites, 'sync: [/var/lib/gitea, /srv/data],'), git)).map(({ program }) => program);
    const [own, ofPhp] = [{ unit: 'gitea.service' }, { user: 'www-data' }];
    expect(ownersWith(gitSite)).toEqual([own, own]);
    expect(ownersWith(`${gitSite}, shop.test: { root: ./shop, php: yes }`)).toEqual([own, ofPhp]);
  });
});
