import { expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { copyElements } from './copy-unit.ts';
import { unprotectedStores } from './store-findings.ts';

const read = ({ volumes = './data: sync', sync = '/srv/app' }) =>
  stackOf(app('volumes: [./data:/data]'), `volumes: { ${volumes} }`, {}, `sync: [${sync}]`);

const findingsOf = (config: ClusterConfig | undefined, folder: string, name: string) => {
  const copies = { troubles: [{ kind: 'unprotected', folders: [folder], names: [name], said: 'Lucene' }] };
  const answers = new Map(['one', 'two'].map((node) => [node, { kind: 'reached', copies }]));
  return unprotectedStores({ config, answers } as unknown as Observed, {} as Judged);
};

it.each([
  ['/srv/app', 'search/index', '/search/index'],
  ['/srv/app', 'ä, b: #c', '/ä, b: #c'],
  ['/srv/volumes/shop', 'data/index', '/data/index'],
  ['/srv/volumes/shop', 'data', '/data/'],
])('names a store in %s at %s once, and both remedies work when typed', (folder, name, listed) => {
  const findings = findingsOf(read({}).config, folder, name);
  expect(findings).toMatchObject([{ severity: 'warning', message: expect.stringContaining('is not protected') }]);
  const [rebuilt, accepted] = [...(findings[0]?.remedy ?? '').matchAll(/under (\w+): (?:- )?(.+)/g)].map(
    ([, field = '', line]) => read({ [field]: line }).config,
  );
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
