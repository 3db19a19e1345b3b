/** When an apply moves a stack's files onto its volume, and which rollback is refused afterwards. */
import { describe, expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Host } from '../../hosts/host.ts';
import { desiredState } from '../../plan/desired.ts';
import type { Observed } from '../../plan/observed.ts';
import { waves } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { inventoryOf } from '../subject-list.ts';
import { firstRound, movesOntoVolumes, refusesRollback } from './onto-volume.ts';

const configOf = (): ClusterConfig => {
  const { config, text } = stackOf(app('volumes: [media:/m], user: "1000"'), 'volumes: { media: { except: [tmp] } }');
  if (config === undefined) throw new Error(text);
  return config;
};

const confirmed = { applied: { elements: { 'volume shop': 'digest' } } };

const nodeWith = (dataIn: string, more: object = confirmed) => ({
  elements: new Map([['volume shop', { kind: 'volume', name: 'shop', dataIn }]]),
  ...more,
});

const observe = (...nodes: readonly object[]): Observed =>
  new Map(nodes.map((node, at) => [`web${at + 1}`, node])) as unknown as Observed;

const stepsFor = (config: ClusterConfig, observed: Observed) => {
  const actual = new Map([...observed].map(([node, { elements }]) => [node, elements]));
  return movesOntoVolumes({ config, actual } as unknown as Compared).flatMap(({ steps }) => steps);
};

describe('an apply', () => {
  const copied = nodeWith('syncthing');

  it.each<[string, readonly object[], 'prepares' | 'moves' | 'does nothing']>([
    ['new nodes', [nodeWith('none', {}), nodeWith('none', {})], 'does nothing'],
    ['a stack on Syncthing', [nodeWith('syncthing', {}), nodeWith('syncthing', {})], 'prepares'],
    ['a server that gets its second node', [nodeWith('syncthing', {}), nodeWith('none', {})], 'prepares'],
    ['a first round that is confirmed', [copied, copied], 'moves'],
    ['one that nodes may still undo', [copied, { ...copied, lastApply: { unconfirmed: ['1'] } }], 'prepares'],
    ['one that has not ended', [copied, { ...copied, applied: { ...confirmed.applied, apply: 'begun' } }], 'prepares'],
    ['a node that is missing', [copied], 'prepares'],
    ['a node that has missed the move', [nodeWith('volume'), nodeWith('syncthing', {})], 'does nothing'],
  ])('with %s', (_, nodes, wanted) => {
    const [config, observed] = [configOf(), observe(...nodes)];
    const first = firstRound(config, observed);
    const moves = stepsFor(first ?? config, observed).length > 0;
    expect([first !== undefined, moves]).toEqual([wanted === 'prepares', wanted === 'moves']);
  });

  it('keeps Syncthing and its backups in the first round, next to the empty volume', () => {
    const first = firstRound(configOf(), observe(copied)) ?? configOf();
    const elements = [...(desiredState(first).nodes.get('web1')?.values() ?? [])];
    expect(elements.filter(({ kind }) => ['volume', 'copied-folders', 'stack'].includes(kind))).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ kind: 'volume' }),
        expect.objectContaining({ kind: 'stack', owner: 1000 }),
        expect.objectContaining({ folders: [expect.objectContaining({ except: ['/media/tmp', '/media/**/tmp'] })] }),
      ]),
    );
    const backedUp = inventoryOf(first).data.filter((each) => 'path' in each && each.path === '/srv/volumes/shop');
    expect(backedUp).toMatchObject([{ kind: 'copied' }]);
  });

  it('moves the files before it records or stops anything', () => {
    const places = stepsFor(configOf(), observe(copied, copied)).map(({ wave }) => waves.indexOf(wave));
    expect(Math.max(...places)).toBeLessThan(waves.indexOf('note'));
  });
});

describe('a rollback', () => {
  const [settings, stack] = ['/etc/relais/volumes/shop.json', '/etc/relais/stacks/shop.json'];

  it.each([
    ['of a first round alone', [], [settings], ['syncthing', 'syncthing'], false],
    ['of both rounds', [], [settings], ['syncthing', 'volume'], true],
    ['of the second round', ['/etc/relais/files/compose-shop.xml'], [], ['volume', 'volume'], true],
    ['with a node that does not answer', [], [settings], ['syncthing', ''], true],
    ['of the whole stack', [], [settings, stack], ['volume', 'volume'], false],
  ])('%s', async (_, add, remove, answers, isRefused) => {
    const hosts = answers.map((stdout) => ({ run: () => Promise.resolve({ stdout }) }) as unknown as Host);
    const found = await refusesRollback?.({ add: new Set(add), remove: new Set(remove) }, hosts);
    expect(found?.map(({ code }) => code)).toEqual(isRefused ? ['rollback/data-moved'] : []);
  });
});
