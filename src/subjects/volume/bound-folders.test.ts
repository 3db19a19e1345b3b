/** Which folders of a service are on its volume, and how an apply gets them there and back. */
import { describe, expect, it } from 'vitest';
import { unacceptedRisks } from '../../actions/unaccepted-risks.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { boundFoldersOf } from '../../config/mirrored-folders.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Observed } from '../../plan/observed.ts';
import type { Compared } from '../compared.ts';
import { marksOf } from '../current/marks.ts';
import { planParts } from '../hand-over/parts.ts';
import { inventoryOf } from '../subject-list.ts';
import { boundChanges } from './bound-folders.ts';
import { judgeNodes } from './checks.ts';
import { nodesWithRootFiles } from './folders-of-root.ts';
import { firstRound } from './onto-volume.ts';

const [uploads, live] = ['/var/www/uploads', '/srv/relais/blog.test/live'];
const twoNodes = 'nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }';
const usual = `${twoNodes}\narbiter: 192.0.2.3`;
const accepted = `${usual}\naccept: [asynchronous-files:web]`;

const configOf = (top = usual): ClusterConfig => {
  const text = `cluster: shop
${top}
fencing: none
backups: none
services:
  web:
    address: 192.0.2.10/24
    sync: [{ folder: ${uploads}, site: blog.test, except: [cache] }]
    nginx: { sites: { blog.test: { root: ./blog, php: yes, writable: yes }, static.test: { root: ./static } } }
`;
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  return config;
};

const placesOf = ({ services: [web] }: ClusterConfig) => ({ volume: boundFoldersOf(web ?? {}), syncthing: web?.sync });

describe('/home/* under sync:', () => {
  const read = (top: string, sync: string) =>
    readConfig(
      `cluster: mail\n${top}\nfencing: none\nservices: { web: { address: 192.0.2.10/24, sync: [${sync}] } }`,
      'relais.yaml',
    );

  it('is no folder of its own', () => {
    const { config } = read(usual, '/home/*, /var/mail');
    expect(config?.services[0]?.mirrored).toMatchObject([{ hasHomes: true, bound: [{ path: '/var/mail' }] }]);
  });

  it.each([
    [usual, '/home/*', 'Name one folder beside it'],
    [accepted, '/home/*, /var/mail', 'Name each home instead'],
    [twoNodes, '/home/*', 'Name each home instead'],
    [usual, '/home, /home/*', 'Write it only once'],
  ])('is refused with %j and %s', (top, sync, remedy) => {
    const { config, diagnostics } = read(top, sync);
    expect([config, diagnostics.at(-1)?.remedy]).toEqual([undefined, expect.stringContaining(remedy)]);
  });
});

describe('the folders of a service', () => {
  it.each([
    ['two nodes and an arbiter', usual, 'volume', []],
    ['the word under accept:', accepted, 'syncthing', []],
    ['no arbiter', `${twoNodes}\naccept: [split-brain]`, 'syncthing', ['asynchronous-files:web']],
    ['three nodes', twoNodes.replace(' }', ', web3: 192.0.2.3 }'), 'syncthing', ['asynchronous-files:web']],
    ['one node', 'nodes: { web1: 192.0.2.1 }', 'syncthing', []],
  ])('with %s', (_, top, place, risks) => {
    const config = configOf(top);
    expect(placesOf(config)).toEqual({ volume: [], syncthing: [], [place]: [uploads, live] });
    expect(unacceptedRisks(config).map(({ name }) => name)).toEqual(risks);
  });

  it('keep the sites with programs from answering while they are missing', () => {
    const [web] = configOf().services;
    expect(web?.server?.sites.map((site) => marksOf(web, site))).toEqual([['files', 'volume-web', 'upgrade'], []]);
  });

  it('are backed up from their volume', () => {
    expect(inventoryOf(configOf()).data).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ path: uploads, kind: 'mirrored', volume: 'web', except: ['cache'] }),
      ]),
    );
  });
});

const confirmed = { elements: { [`volume web ${uploads}`]: '', [`volume web ${live}`]: '' } };

/** @param answer `volume`, `syncthing`, or `none` and a digest */
const nodeWith = (answer: string, applied?: object) => {
  const [dataIn, files, isOfTwin] = answer.split(' ');
  const elements = [uploads, live].map(
    (folder) =>
      [
        `volume web ${folder}`,
        { kind: 'volume', name: 'web', isBound: true, folder, dataIn, files, isOfTwin },
      ] as const,
  );
  return { elements: new Map(elements), applied };
};

const observe = (...nodes: readonly object[]): Observed =>
  new Map(nodes.map((node, at) => [`web${at + 1}`, node])) as unknown as Observed;

const wavesOf = (config: ClusterConfig, observed: Observed): readonly string[] => {
  const actual = new Map([...observed].map(([node, { elements }]) => [node, elements]));
  const appliedOn = (node: string) => observed.get(node)?.applied;
  const changes = boundChanges({ config, actual, desired: new Map(), appliedOn } as unknown as Compared);
  return [...new Set(changes.flatMap(({ steps }) => steps.map(({ wave }) => wave)))];
};

describe('an apply', () => {
  const mounts = ['maintenance-off', 'fetch'];

  it.each([
    ['the same files on both nodes', ['none a', 'none a'], undefined, 'volume', mounts],
    ['different files', ['none a', 'none b'], undefined, 'syncthing', mounts],
    ['Syncthing', ['syncthing', 'syncthing'], undefined, 'syncthing', mounts],
    ['a confirmed first round', ['syncthing', 'syncthing'], confirmed, 'volume', ['move-data', 'stage', ...mounts]],
    ['a node that has missed the move', ['volume', 'syncthing'], confirmed, 'volume', []],
    ['a replaced node', ['volume', 'none b'], confirmed, 'volume', []],
  ])('with %s', (_, answers, applied, place, waves) => {
    const observed = observe(...answers.map((answer) => nodeWith(answer, applied)));
    const config = firstRound(configOf(), observed) ?? configOf();
    expect(placesOf(config)).toEqual({ volume: [], syncthing: [], [place]: [uploads, live] });
    expect(wavesOf(config, observed)).toEqual(waves);
    expect(firstRound(config, observed)).toBeUndefined();
  });

  describe('with a folder of root', () => {
    const withRoot = (digest: string, isFilled: boolean, user = 'root') => {
      const node = nodeWith(`none ${digest}`);
      const seen = { folders: new Map([[uploads, { kind: 'folder', user, isFilled }]]) };
      return { elements: new Map<string, object>([...node.elements, ['bound-folders', { seen }]]) };
    };

    it.each([
      ['files on the second node', [withRoot('a', false), withRoot('b', true)], 'web2'],
      ['the same files', [withRoot('a', true), withRoot('a', true)], 'web1'],
      ['a copy by twin', [withRoot('a twin', true), withRoot('b', true)], 'web2'],
      ['different files', [withRoot('a', true), withRoot('b', true)], undefined],
    ])('and %s begins without Syncthing for it', (_, nodes, prefer) => {
      const first = firstRound(configOf(), observe(...nodes)) ?? configOf();
      expect([placesOf(first), first.services[0]?.prefer]).toEqual([{ volume: [], syncthing: [live] }, prefer]);
    });

    it.each([
      ['twin has copied', 'twin', ['web1', 'web2']],
      ['two machines have by themselves', undefined, []],
    ])('treats a home that %s', (_, isOfTwin, unmerged) => {
      const folder = '/home/anna';
      const seen = { folders: new Map([[folder, { kind: 'folder', user: 'anna', isFilled: true }]]) };
      const nodes = [undefined, isOfTwin].map((each) => ({
        elements: new Map(
          Object.entries({ 'bound-folders': { seen }, own: { kind: 'volume', folder, isOfTwin: each } }),
        ),
      }));
      expect(nodesWithRootFiles(folder, observe(...nodes))).toEqual(unmerged);
    });

    it('that has another owner on the other node is checked as any other', () => {
      const first = firstRound(configOf(), observe(withRoot('a', true), withRoot('b', true, 'www-data')));
      expect(first && placesOf(first)).toEqual({ volume: [], syncthing: [uploads, live] });
    });

    it.each([
      ['only the spare has files', ['serves', 'root'], 'prefer: web2'],
      ['both have files, and none serves', ['root', 'root'], 'prefer: NODE'],
      ['the node that serves has files', ['serves root', 'root'], undefined],
      ['it is on the volume', ['serves bound', 'root'], undefined],
    ])('is judged when %s', (_, words, remedy) => {
      const seen = words.map((each, at) => ({
        ...{ host: `web${at + 1}`, serves: each.includes('serves') ? ['web'] : [] },
        text: `drbd\nvolume web\n${each.split(' ').at(-1)} ${uploads}\nend\n`,
      }));
      expect(judgeNodes(configOf(), seen).map((each) => each.remedy)).toEqual(
        remedy ? [expect.stringContaining(remedy)] : [],
      );
    });
  });

  it('lets the volume say which folders have moved, before Syncthing puts databases in place', () => {
    const first = firstRound(configOf(), observe(nodeWith('syncthing'))) ?? configOf();
    const parts = first.services.flatMap((service) => planParts(service, inventoryOf(first).parts));
    expect(parts.find(({ name }) => name === 'files')?.needs).toEqual(['volume']);
  });

  it('gives the folders back before Syncthing gets them', () => {
    const first = firstRound(configOf(accepted), observe(nodeWith('volume', confirmed)));
    expect(first && placesOf(first)).toEqual({ volume: [], syncthing: [] });
  });

  it.each([
    ['serves', []],
    ['copies', ['check/volume-data-left']],
  ])('removes the other node only if this one has the volume: %s', (word, codes) => {
    const seen = [{ host: 'web1', text: `free 1\n${word} web\npeer web web2\nend\n` }];
    expect(judgeNodes(configOf('nodes: { web1: 192.0.2.1 }'), seen).map(({ code }) => code)).toEqual(codes);
  });
});
