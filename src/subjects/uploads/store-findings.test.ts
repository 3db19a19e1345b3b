import { expect, it } from 'vitest';
import { app, stackOf, withoutMirror } from '../../../test/compose/stack-of.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { copyElements } from './copy-unit.ts';
import { unprotectedStores } from './store-findings.ts';

const read = ({ volumes = './data: sync', sync = '/srv/app' }) =>
  stackOf(
    app('volumes: [./data:/data]'),
    `volumes: { ${volumes} }`,
    {},
    `sync: [${sync}]${withoutMirror.replace(']', ', asynchronous-files:web]')}`,
  );

const findingsOf = (config: ClusterConfig | undefined, folder: string, ...names: readonly string[]) => {
  const copies = {
    troubles: names.map((name) => ({ kind: 'unprotected', folders: [folder], names: [name], said: 'Lucene' })),
  };
  const answers = new Map(['one', 'two'].map((node) => [node, { kind: 'reached', copies }]));
  return unprotectedStores({ config, answers } as unknown as Observed, {} as Judged);
};

const paste = (remedy = '') => {
  const [, field = '', line] = /under (\w+): (?:- )?(.+)/.exec(remedy) ?? [];
  return read({ [field]: line }).config;
};

const fields = 'except: [/cache, "*.log", "2024"], stores: { /old: rebuilt }';

it.each([
  ['/srv/app', { sync: `{ folder: /srv/app, keep-deleted: 90 days, ${fields} }` }, 10],
  ['/srv/volumes/shop', { volumes: `./data: { name: files, ${fields} }` }, 9],
])('points to the entry of %s, and its line answers all stores and keeps the other fields', (folder, written, line) => {
  const { config } = read(written);
  const findings = findingsOf(config, folder, 'files/a', 'files/b');
  expect(findings.map(({ place }) => place?.line)).toEqual([line, line]);
  const [before] = config?.services[0]?.syncOptions ?? [];
  const stores = { ...before?.stores, '/files/a': 'unprotected', '/files/b': 'unprotected' };
  for (const { remedy } of findings) expect(paste(remedy)?.services[0]?.syncOptions).toEqual([{ ...before, stores }]);
});

it.each([
  ['/srv/app', 'search/index', '/search/index'],
  ['/srv/app', 'ä, b: #c', '/ä, b: #c'],
  ['/srv/volumes/shop', 'data/index', '/data/index'],
  ['/srv/volumes/shop', 'data', '/data/'],
])('names a store in %s at %s once, and both remedies work when typed', (folder, name, listed) => {
  const findings = findingsOf(read({}).config, folder, name);
  expect(findings).toMatchObject([{ severity: 'warning', message: expect.stringContaining('is not protected') }]);
  const accepted = paste(findings[0]?.remedy);
  const rebuilt = paste(findings[0]?.remedy?.replace(': unprotected', ': rebuilt'));
  expect(rebuilt?.nodes.flatMap((node) => copyElements(rebuilt, node))).toContainEqual(
    expect.objectContaining({ path: '/etc/relais/files/stores', content: `${folder}\t${listed}\trebuilt\n` }),
  );
  expect(findingsOf(accepted, folder, name)).toMatchObject([{ severity: 'note' }]);
  expect(findingsOf(accepted, folder, `${name}2`)).toMatchObject([{ severity: 'warning' }]);
});

it.each(['/', 'index', '/../etc', '/a/', '"/a\\nb"'])('refuses to set %s aside', (path) => {
  const { found } = read({ sync: `{ folder: /srv/app, stores: { ${path}: rebuilt } }` });
  expect(found).toEqual([expect.stringMatching(/^error .*bad-store/)]);
});
