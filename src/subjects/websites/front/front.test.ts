import { describe, expect, it } from 'vitest';
import { checkControllerContent } from '../../../actions/controller-content.ts';
import { secret } from '../../../command/secret.ts';
import { readConfig } from '../../../config/read-config.ts';
import { isFault } from '../../../diagnostic/diagnostic.ts';
import { hideInSource } from '../../../formats/hide-in-source.ts';
import { desiredState } from '../../../plan/desired.ts';
import { siteStops } from '../../../plan/gone-sites.ts';
import { withoutContent } from '../../service-kind.ts';
import { inventoryOf, standaloneParts } from '../../subject-list.ts';
import { permittedNames } from '../../tls/permitted-names.ts';
import { frontFaults } from './content-faults.ts';

const fileWith = ({ server = 'apache', tls = 'own', proxies = '', site = 'root: ./a', more = '' }) => `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web:
    address: 192.0.2.9/24
    tls: ${tls}
    ${server}:
      trusted-proxies: [${proxies}]
      sites:
        www.a.test: { ${site} }
        ${more}
`;

type Fields = Parameters<typeof fileWith>[0];

const faultsOf = (fields: Fields) => readConfig(fileWith(fields), 'relais.yaml').diagnostics.filter(isFault);

const configOf = (fields: Fields) => {
  const { config, diagnostics } = readConfig(fileWith(fields), 'relais.yaml');
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  return config;
};

const anna = `anna:$6$salt$${'x'.repeat(86)}`;
const locked = 'root: ./a, php: yes, basic-auth: ./users';
const contentWith = (users: string, rules = '') => ({
  ...withoutContent,
  secretOf: () => secret(users),
  accessRulesOf: () => rules,
});

const filesOf = (fields: Fields, users = anna) =>
  [...(desiredState(configOf(fields), contentWith(users)).nodes.get('one')?.values() ?? [])].flatMap((each) =>
    each.kind === 'file' && /^\/etc\/(nginx|apache2)\//.test(each.path) ? each : [],
  );

const textOf = (fields: Fields): string =>
  filesOf(fields)
    .map(({ content }) => (typeof content === 'string' ? content : ''))
    .join('');

describe('a field in the wrong place or form', () => {
  it.each([
    ['trusted-proxies: []', 'trusted-proxies: 10.0.0.0/8', 'Write a list: trusted-proxies: [10.0.0.0/8]'],
    ['tls: own', 'maintenance: yes', 'Move it down, into one of the sites.'],
    ['trusted-proxies: []', 'basic-auth: ./users', 'Move it down, into one of the sites.'],
    ['root: ./a', 'root: ./a, migrations: make', 'Write migrate.'],
  ])('in place of %s gets a remedy: %s', (good, bad, remedy) => {
    const { diagnostics } = readConfig(fileWith({}).replace(good, bad), 'relais.yaml');
    expect(diagnostics.filter(isFault)).toMatchObject([{ remedy }]);
  });

  it.each(['basic-auth', 'maintenance', 'busy'])(
    'is reported once, at its line, if %s names no file',
    async (field) => {
      const config = configOf({ site: `proxy: "http://127.0.0.1:1",\n          ${field}: ./not-there.html` });
      const { diagnostics } = await checkControllerContent(config, { cwd: '/' });
      expect(diagnostics.filter(isFault)).toMatchObject([{ code: 'site/no-file', place: { line: 12 } }]);
    },
  );
});

describe('trusted proxies', () => {
  it.each([
    'cloudflare',
    '0.0.0.0/0',
    '::/0',
    '127.0.0.1',
    '126.0.0.0/7',
    '10.0.0.1/8',
    '10.0.0.0/33',
    '::ffff:10.0.0.1',
    '10.0.0.1;',
  ])('refuses %s with its line', (text) => {
    expect(faultsOf({ proxies: `"${text}"` })).toMatchObject([
      { code: 'config/bad-trusted-proxy', place: { line: 9 } },
    ]);
  });

  it('names them to load shedding, as networks', () => {
    const { nodes } = desiredState(configOf({ proxies: '10.0.0.1, "2001:DB8::/32"' }), withoutContent);
    const settings = [...(nodes.get('one')?.values() ?? [])].flatMap((each) =>
      each.kind === 'file' && each.path === '/etc/relais/visitors.json' ? JSON.parse(String(each.content)) : [],
    );
    expect(settings).toMatchObject([{ proxies: ['10.0.0.1/32', '2001:db8::/32'] }]);
  });

  it('gives a second service the list of the first, in a form that can be typed', () => {
    const second = (field = '') => ({
      proxies: '10.0.0.1, "2001:DB8::/32", "::1"',
      more: `\n  other: { address: 192.0.2.8/24, apache: { sites: { b.test: { root: ./b } }, ${field} } }`,
    });
    const [found] = faultsOf(second());
    expect(found?.code).toBe('config/trusted-proxies-differ');
    expect(faultsOf(second(found?.remedy.replace(/^.*?: /, '')))).toEqual([]);
  });

  it.each(['nginx', 'apache'])('never lets %s recognise a health check by a forwarded address', (server) => {
    const forwarded = /"\$remote_addr \$http_user_agent|\{REMOTE_ADDR\} == '127/;
    const site = 'proxy: "http://127.0.0.1:3000"';
    expect(textOf({ server, site })).toMatch(forwarded);
    expect(textOf({ server, site, proxies: '10.0.0.1' })).not.toMatch(forwarded);
  });

  it('warns of a redirect in .htaccess that would not end', () => {
    const check = (rules: string) => frontFaults(configOf({ proxies: '10.0.0.1' }), contentWith('', rules));
    expect(check('RewriteCond %{HTTPS} off')).toMatchObject([{ code: 'site/htaccess-https' }]);
    expect(check('RewriteCond %{HTTPS} off\nRewriteCond %{ENV:HTTPS} !=on')).toEqual([]);
  });
});

describe('wildcards and international names', () => {
  const site = 'root: ./a, aliases: ["*.a.test"]';

  it.each(['*', '*.test', '*.co.uk', 'a.*.test', '*a.b.test', '*.*.a.test', '.a.test', '*.a.test;', '*.1.2'])(
    'refuses the alias %s',
    (alias) => {
      expect(faultsOf({ site: `root: ./a, aliases: ["${alias}"]` })).toMatchObject([
        { code: 'config/bad-server-name', place: { line: 11 } },
      ]);
    },
  );

  it('refuses a wildcard with ACME, at two sites, and as the name of a site', () => {
    const tls = '{ issuer: auto, directory: "https://acme.test/" }';
    expect(faultsOf({ site, tls })).toMatchObject([{ code: 'config/wildcard-with-acme', place: { line: 11 } }]);
    expect(faultsOf({ site, more: `b.test: { ${site} }` })).toMatchObject([{ code: 'config/server-name-twice' }]);
    expect(faultsOf({ more: '"*.b.test": { root: ./b }' })[0]?.remedy).toContain('aliases: ["*.b.test"]');
  });

  it('lets Apache read full names first, then the longest wildcard', () => {
    const names = filesOf({ site, more: 'zz.a.test: { root: ./b, aliases: [b.a.test, "*.zz.a.test"] }' })
      .toSorted((one, other) => (one.path < other.path ? -1 : 1))
      .flatMap(({ content }) => (typeof content === 'string' && content.match(/(?<=ServerAlias ).*/g)) || []);
    expect([...new Set(names)]).toEqual(['b.a.test', '*.zz.a.test', '*.a.test']);
  });

  it('does not take a removed wildcard for a removed site', () => {
    const staying = { services: new Set(['web']), sites: new Set(['www.a.test']) };
    expect(filesOf({ site }).flatMap(({ path }) => siteStops(path, undefined, staying) ?? [])).toEqual([]);
  });

  it('changes the CA only for a wildcard outside of its domains', () => {
    const permitted = (alias: string) => permittedNames(configOf({ site: `root: ./a, aliases: ["${alias}"]` }));
    expect(permitted('*.www.a.test')).toBe(permittedNames(configOf({})));
    expect(permitted('*.b.test')).toContain('permitted;DNS:b.test,');
  });

  it('encodes a wildcard and the target of a redirect', () => {
    const { services } = configOf({ site: 'redirect: "https://bücher.test/a", aliases: ["*.bücher.test"]' });
    expect(services[0]?.server?.sites).toMatchObject([
      { redirect: 'https://xn--bcher-kva.test/a', aliases: ['*.xn--bcher-kva.test'] },
    ]);
  });
});

describe('basic authentication', () => {
  it.each([
    ['# nobody\n', '', 'site/no-user'],
    ['anna:hunter2', '', 'site/bad-user'],
    [anna.slice(0, -1), '', 'site/bad-user'],
    [`${anna}\n${anna}`, '', 'site/user-twice'],
    [anna, 'Satisfy Any', 'site/htaccess-password'],
    [anna, ' AuthUserFile /etc/admins', 'site/htaccess-password'],
  ])('refuses a wrong file without quoting it (%#)', (users, rules, code) => {
    const found = frontFaults(configOf({ site: locked }), contentWith(users, rules));
    expect(found).toMatchObject([{ code, place: { line: 11 } }]);
    expect(JSON.stringify(found)).not.toMatch(/hunter2|salt/);
  });

  it('does not show a password that was written in place of the path', () => {
    const fields = { site: 'root: ./a, basic-auth: "anna:hunter2"' };
    expect(faultsOf(fields)).toHaveLength(1);
    expect(JSON.stringify(faultsOf(fields)) + hideInSource(fileWith(fields))).not.toContain('hunter2');
  });

  it('is refused next to a configuration that could turn it off', () => {
    expect(faultsOf({ site: 'conf: ./a.conf, basic-auth: ./users' })).toHaveLength(1);
  });

  it('copies a file from Windows as a secret, and has it in the backups', () => {
    const file = filesOf({ site: locked }, `\ufeff${anna} \r\n\r\n# old\r\n`).find(({ path }) =>
      path.endsWith('.htpasswd'),
    );
    expect(file?.mode).toBe(0o640);
    expect(typeof file?.content === 'object' && 'reveal' in file.content && file.content.reveal()).toBe(`${anna}\n`);
    expect(inventoryOf(configOf({ site: locked })).inputs).toMatchObject([
      { position: 'web/users/www.a.test/htpasswd' },
    ]);
  });

  it.each([locked, 'program: dokuwiki, basic-auth: ./users'])('lets no .htaccess use Satisfy, with %s', (site) => {
    expect(textOf({ site })).not.toMatch(/AllowOverride (All|.*AuthConfig)/);
  });

  it.each(['nginx', 'apache'])('stays with %s after relais has left, without an exemption', (server) => {
    const config = configOf({ server, site: locked });
    const files = standaloneParts.flatMap((part) => part.files?.(config) ?? []);
    const conf = JSON.stringify(files.find(({ path }) => path.endsWith('available/site-www.a.test.conf')));
    expect(conf).toContain(files.find(({ kind, path }) => kind === 'copy' && path.endsWith('.htpasswd'))?.path);
    expect(conf).not.toContain('127');
  });
});
