/** test/real/differential asks the real servers. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { dump as apache } from '../apache/dump.ts';
import { dump as nginx } from '../nginx/dump.ts';
import { unlistedByServer } from '../own-ports-and-names.ts';

const dumps = { nginx, apache };

const remedies = (server: keyof typeof dumps, own: string, printed: string): readonly (string | undefined)[] => {
  const text = `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services: { web: { address: 192.0.2.10/24, tls: own, ${server}: { sites: { a.test: { conf: ./a.conf } } } } }`;
  const [service] = readConfig(text, 'relais.yaml').config?.services ?? [];
  if (service === undefined) throw new Error('The test has a broken file.');
  const found = unlistedByServer(service, () => own, dumps[server].virtualHostsIn(printed));
  return found.map(({ remedy }) => remedy?.replace(/^.*?: /, ''));
};

const printedByNginx = (files: Readonly<Record<string, string>>): string =>
  Object.entries(files)
    .map(([name, text]) => `# configuration file /etc/nginx/${name}:\n${text}\n\n`)
    .join('');

it("names what nginx's included files add to a site, and nothing of other sites", () => {
  const own = 'server { server_name a.test b.test; include snippets/*.conf; }';
  const others = { other: 'server { listen 81; server_name other.test; }', own };
  const snippets = { 'snippets/more.conf': 'listen 8448; include /etc/nginx/names;', names: 'server_name c.test;' };
  expect(remedies('nginx', own, printedByNginx({ ...others, ...snippets }))).toEqual([
    'ports: [8448]',
    'aliases: [b.test, c.test]',
  ]);
  expect(remedies('nginx', own, printedByNginx(others)), 'the file alone has shown b.test').toEqual([]);
});

it("names what Apache's macros add to a site, and nothing of other sites", () => {
  const host = (port: number, names: string): string =>
    `#   1:\n<VirtualHost *:${port}>\n  #   2:\n  ServerName ${names}\n</VirtualHost>\nListen 82\n`;
  const printed = host(81, 'other.test') + host(8448, 'a.test\n  ServerAlias "b.test"');
  expect(remedies('apache', 'Use Site a.test', printed)).toEqual(['ports: [8448]', 'aliases: [b.test]']);
});

it('finds the name of each file that is included, once, whatever includes what', async () => {
  const includes = fc.array(fc.array(fc.nat(5), { maxLength: 4 }), { minLength: 6, maxLength: 6 });
  const property = fc.property(includes, (lists) => {
    const files = lists.map((list, at) => [at, `server_name ${at}; ${list.map((to) => `include ${to};`).join('')}`]);
    const reached = new Set([0]);
    for (const at of reached) for (const to of lists[at] ?? []) reached.add(to);
    const [lines = []] = nginx.virtualHostsIn(
      printedByNginx({ ...Object.fromEntries(files), a: 'server { include 0; }' }),
    );
    expect(lines.map(([, name]) => Number(name)).toSorted()).toEqual([...reached].toSorted());
  });
  await fc.assert(property, { seed: 1 });
});
