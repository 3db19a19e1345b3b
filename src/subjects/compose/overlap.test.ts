import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import { disk } from '../../actions/read-stacks.ts';
import { stacksOf } from './compose.ts';
import { firstLines } from './first-lines.ts';

const sqlite = 'volumes: [data:/cache], environment: { DB: "sqlite:///cache/a.db" }';
const postgres = '  db: { image: postgres:17, environment: { POSTGRES_USER: a, POSTGRES_PASSWORD: b } }\n';
const search = '  search: { image: solr, volumes: [data:/var/solr] }\n';
const synced = 'volumes: { data: sync }';
const errorsIn = (found: readonly string[]) => found.filter((each) => each.startsWith('error'));

it.each([
  ['the SQLite database that DB names', app(sqlite), synced],
  ['its SQLite database', app('volumes: [data:/data]').replace('shop', 'vaultwarden/server'), synced],
  ['the embedded store data/index', app('volumes: [data:/data]'), 'volumes: { data: { stores: { /index: rebuilt } } }'],
  ['the database in data', app('depends_on: [search]') + search, 'keep: [search], volumes: { data: no }'],
])('refuses two versions that would share %s, with a remedy that works', (what, services, fields) => {
  const { found, text, diagnostics } = stackOf(services, `${fields}, overlap: yes`);
  expect(errorsIn(found)).toEqual(['error overlap-shares-database']);
  expect(text).toContain(`would share ${what}.`);
  expect(diagnostics.find(({ severity }) => severity === 'error')?.place?.line).toBe(9);
  expect(errorsIn(stackOf(services, `${fields}, ${/compose: (overlap.*)/.exec(text)?.[1]}`).found)).toEqual([]);
});

it.each([
  ['uploads', app('volumes: [data:/data]')],
  ['SQLite that is only read', app(sqlite.replace(':/cache]', ':/cache:ro]'))],
  ['SQLite of a worker', `${app()}  worker: { image: shop, ${sqlite} }`],
  ['a database server', app(sqlite) + postgres],
])('accepts overlap with %s', (_, services) => {
  const { found, definition } = stackOf(services, `${synced}, overlap: yes`);
  expect([errorsIn(found), definition.overlap]).toEqual([[], true]);
});

it('refuses overlap without a site in front', () => {
  const service = '\n  own: { address: 192.0.2.11/24, compose: { file: ./compose.yaml, overlap: yes } }';
  const { config } = stackOf(app().replace('80:', '8080:'), '', {}, service);
  expect(config && stacksOf(config)[0]?.stack?.diagnostics).toMatchObject([{ code: 'compose/overlap-without-site' }]);
});

it('changes nothing on the nodes for overlap: no', () => {
  expect(stackOf(app(), 'overlap: no').definition).not.toHaveProperty('overlap');
});

it.each([
  ['yes', 'a database server', app() + postgres],
  [undefined, 'a replicated volume', app('volumes: [data:/data]')],
  [undefined, 'SQLite in a cache', app(sqlite)],
  [undefined, 'a search index', app() + search],
])('init proposes overlap: %s for a stack with %s', (wanted, _, services) => {
  const lines = firstLines(`${stackOf(services).folder}/compose.yaml`, './compose.yaml', disk, 'behind a site');
  const forms = 'own' in lines ? [lines.own.join('\n'), lines.inOneLine ?? ''] : [];
  expect(forms.map((text) => parse(text).compose.overlap)).toEqual([wanted, wanted]);
});
