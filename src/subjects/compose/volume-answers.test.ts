import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { app, stackOf, withoutMirror } from '../../../test/compose/stack-of.ts';
import { disk } from '../../actions/read-stacks.ts';
import { copiedFolders } from '../uploads/copied-folder.ts';
import { firstLines } from './first-lines.ts';

const data = app('volumes: [./data:/data]');

it('refuses “no” for a folder inside a copied volume, and leaves it out by the remedy', () => {
  const { found, text } = stackOf(data, 'volumes: { ./data: sync, ./data/queues: no }');
  expect(found).toEqual(['error no-such-volume']);
  const { config } = stackOf(data, `volumes: { ${text.split('under volumes: ')[1]} }`);
  expect(config?.services[0]?.mirrored).toMatchObject([{ folder: '/srv/volumes/shop', except: ['/data/queues'] }]);
});

it('only warns of the line of a volume that is gone', () => {
  expect(stackOf(data, 'volumes: { ./data: sync, old: sync }').found).toEqual(['warning no-such-volume']);
});

it('leaves out a name at any depth of its volume, next to the options under sync', () => {
  const sync = 'sync: [{ folder: /srv/volumes/shop, except: [tmp], keep-deleted: 9 days }]';
  const { config } = stackOf(data, 'volumes: { ./data: { except: [queues] } }', {}, sync + withoutMirror);
  expect(config && copiedFolders(config)).toMatchObject([
    { keepDays: 9, except: ['tmp', '/data/queues', '/data/**/queues'] },
  ]);
  expect(stackOf(data, 'volumes: { ./data: { as: copy, except: [a] } }').found).toEqual(['error config/bad-except']);
});

it.each(['/srv/volumes/shop/data', '/srv/volumes'])('refuses to copy %s a second time', (folder) => {
  expect(stackOf(data, 'volumes: { ./data: sync }', {}, `sync: [${folder}]`).found).toEqual([
    'error config/synced-twice',
  ]);
});

it.each([
  ['~/app/data:/a, ./données:/b', ['app-data', 'donn-es']],
  ['store:/a, ./store:/b, store-2:/c', ['store', 'store-3', 'store-2']],
])('accepts what init writes for %s', (volumes, folders) => {
  const services = app(`volumes: [${volumes}]`);
  const lines = firstLines(`${stackOf(services).folder}/compose.yaml`, './compose.yaml', disk, 'behind a site');
  const { compose } = parse('own' in lines ? lines.own.join('\n') : '');
  const { found, definition } = stackOf(services, `volumes: ${JSON.stringify(compose.volumes)}`);
  expect(found.filter((each) => !each.startsWith('note'))).toEqual([]);
  expect(definition.containers[0]?.mounts.map(({ from }) => from)).toEqual(folders);
});

it('names the line that gives two similar volumes two folders', () => {
  const services = app('volumes: [store:/a, ./store:/b]');
  const { text } = stackOf(services, 'volumes: { store: sync, ./store: no }');
  expect(stackOf(services, `volumes: { store: sync, ${text.split('under volumes: ')[1]} }`).found).toEqual([]);
});
