/** Which stacks get a mirrored volume, what `check` refuses, and what `status` says about the copies. */
import { describe, expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { mirroredFoldersOf, whyNoMirror } from '../../config/mirrored-folders.ts';
import type { VolumeState } from '../../contracts/volume.ts';
import { judgeNodes } from './checks.ts';
import { type Copy, judgeCopies } from './findings.ts';
import { copiedLater } from './risks.ts';

const withMongo = `${app('volumes: [media:/m]')}  db: { image: "mongo:8", volumes: [data:/data/db] }\n`;

const configOf = (services: string, fields: string, more = ''): ClusterConfig => {
  const { config, text } = stackOf(
    services,
    fields,
    {},
    `sync: [/var/www/uploads]\naccept: [asynchronous-files:web${more}]`,
  );
  if (config === undefined) throw new Error(text);
  return config;
};
const mirrored = (): ClusterConfig => configOf(withMongo, 'volumes: { media: { except: [tmp] }, data: sync }');

describe('a stack with a server of its own', () => {
  it('is accepted, and none of its volumes is copied by Syncthing', () => {
    const { found, definition } = stackOf(withMongo, 'volumes: { media: sync, data: sync }');
    expect(found).toEqual([]);
    expect(definition).toMatchObject({ keepsOwners: true, containers: [{ name: 'app' }, { name: 'db' }] });
    expect(mirrored().services[0]).toMatchObject({
      sync: ['/var/www/uploads'],
      mirrored: [{ name: 'shop', folder: '/srv/volumes/shop', except: ['/media/tmp', '/media/**/tmp'] }],
    });
  });

  it('stays on its volume whatever the file accepts', () => {
    expect(
      mirroredFoldersOf(configOf(withMongo, 'volumes: { media: sync, data: sync }', ', asynchronous-files:shop')),
    ).toHaveLength(1);
  });

  it('needs two nodes and an arbiter', () => {
    const config = mirrored();
    expect(whyNoMirror(config)).toBeUndefined();
    expect(whyNoMirror({ ...config, arbiter: undefined })?.remedy).toContain('arbiter:');
    expect(whyNoMirror({ ...config, nodes: config.nodes.slice(1) })?.why).toContain('two nodes, not 1');
  });
});

describe('any other stack', () => {
  const plain = (more = ''): ClusterConfig => configOf(app('volumes: [media:/m]'), 'volumes: { media: sync }', more);

  it('is mirrored, unless the file accepts the loss of its newest files', () => {
    expect(plain().services[0]).toMatchObject({ sync: ['/var/www/uploads'], mirrored: [{ name: 'shop' }] });
    expect(plain(', asynchronous-files:shop').services[0]?.sync).toEqual(['/var/www/uploads', '/srv/volumes/shop']);
    expect(mirroredFoldersOf(plain(', asynchronous-files:shop'))).toEqual([]);
  });

  it('has no volume without files to keep', () => {
    expect(mirroredFoldersOf(configOf(app('volumes: [media:/m]'), 'volumes: { media: no }'))).toEqual([]);
  });

  it('has that risk where the cluster can have no volume, but not on one machine', () => {
    const config = plain(', asynchronous-files:shop');
    expect(copiedLater(config)).toEqual([]);
    expect(copiedLater({ ...config, arbiter: undefined })).toMatchObject([
      { name: 'asynchronous-files:shop' },
      { name: 'asynchronous-files:web' },
    ]);
    expect(copiedLater({ ...config, nodes: config.nodes.slice(1) })).toEqual([]);
  });
});

describe('relais check', () => {
  const fit = `drbd\nfree ${2 ** 34}\n`;
  const codesOf = (config: ClusterConfig, ...texts: readonly string[]): readonly string[] =>
    judgeNodes(
      config,
      texts.map((text, at) => ({ host: `web${at + 1}`, text })),
    ).map(({ code, host }) => `${code} ${host}`);

  it.each([
    ['new nodes', `${fit}end`, `${fit}end`, []],
    ['the same files on both, as after a restore', `${fit}files shop\nend`, `${fit}files shop\nend`, []],
    ['a replaced node', 'drbd\nfree 0\nvolume shop\nend', `${fit}end`, []],
    ['a container', `free ${2 ** 34}\nend`, `${fit}end`, ['check/no-drbd web1']],
    ['a full disk', `${fit}end`, `drbd\nfree ${2 ** 31}\nend`, ['check/volume-no-room web2']],
    ['no answer', '', `${fit}end`, ['check/volume-unknown web1']],
    ['files on one node', `${fit}end`, `${fit}files shop\nend`, ['check/volume-data-left web2']],
    [
      'a stack that runs on Syncthing',
      `${fit}copied shop\nend`,
      `${fit}copied shop\nend`,
      ['check/volume-move undefined'],
    ],
    ['files that fit', `${fit}files shop\nused shop ${2 ** 32} 9\nend`, `${fit}files shop\nend`, []],
    [
      'small files that do not fit, on either node',
      `${fit}files shop\nused shop ${2 ** 32} 2000000\nend`,
      `${fit}files shop\nimage shop ${2 ** 34}\nend`,
      ['check/volume-no-room web1'],
    ],
  ])('judges %s', (_, first, second, codes) => {
    expect(codesOf(mirrored(), first, second)).toEqual(codes);
  });

  it('refuses a stack that would leave its volume behind', () => {
    const config = configOf(
      app('volumes: [media:/m], user: "1000"'),
      'volumes: { media: sync }',
      ', asynchronous-files:shop',
    );
    expect(codesOf(config, 'volume shop\nend', 'end')).toEqual(['check/volume-data-left web1']);
    expect(codesOf(config, 'copied shop\nend', 'end')).toEqual([]);
  });
});

describe('relais status', () => {
  const record = { number: 1, complete: ['web1', 'web2'], size: 2 ** 31, isInUse: true, recovered: 0 };
  const spare: VolumeState = {
    ...{ record, isComplete: true, role: 'Secondary', connection: 'Connected', disk: 'UpToDate', peerDisk: 'UpToDate' },
    ...{ size: 2 ** 31, free: null, outOfSync: 0, isHolding: false, arbiterError: '', error: '' },
  };
  const active: VolumeState = { ...spare, role: 'Primary', free: 2 ** 30 };
  const older = { ...spare, record: { ...record, complete: ['web1'] }, isComplete: false };
  const noRoom = 'data.img needs 2.0 GiB of free disk space, and there are 0.4 GiB';

  it.each<[string, Copy['state'] | undefined, Copy['state'], string]>([
    ['two complete copies', active, spare, ''],
    [
      'a copy that catches up',
      active,
      { ...older, outOfSync: 2 ** 29 },
      'warning volume-incomplete web2 .*gets 512 MiB',
    ],
    [
      'a closed tunnel',
      active,
      { ...older, connection: 'Connecting' },
      'warning volume-incomplete web2 .*UDP port 21994',
    ],
    ['a failed disk', active, { ...older, disk: 'Diskless' }, 'warning volume-broken web2 .*disk error'],
    ['a stopped unit', active, 'stopped', 'warning volume-broken web2 .*does not run'],
    ['an older copy alone', undefined, { ...older, connection: 'Connecting' }, 'error behind web2 .*Start web1'],
    [
      'held answers',
      { ...active, isHolding: true, arbiterError: 'timed out' },
      spare,
      'error volume-holds web1 .*arbiter',
    ],
    ['no room to grow', active, { ...spare, error: noRoom }, 'warning volume-full web2 .*1.0 GiB left'],
    ['a full volume', { ...active, free: 0, error: noRoom }, spare, 'error volume-full web1 '],
  ])('names %s', (_, first, second, wanted) => {
    const copies = [...(first === undefined ? [] : [{ host: 'web1', state: first }]), { host: 'web2', state: second }];
    const found = mirroredFoldersOf(mirrored()).flatMap((folder) => judgeCopies(folder, copies));
    const lines = found.map((each) =>
      [each.severity, each.code.slice(7), each.host, each.message, each.remedy].join(' '),
    );
    expect(lines).toEqual(wanted === '' ? [] : [expect.stringMatching(`^${wanted}`)]);
  });
});
