/** How `relais status` names what only one node has. */
import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Setup } from '../../facts/setup/setup.ts';
import { compareNodes, compareVersions } from './findings.ts';

const configWith = (site: string, more = ''): ClusterConfig =>
  readConfig(
    `cluster: shop\nnodes: { one: 192.0.2.1, two: 192.0.2.2 }\nfencing: none\n${more}
services: { web: { address: 192.0.2.10/24, apache: { sites: { shop.test: { ${site} } } } } }\n`,
    'relais.yaml',
  ).config as ClusterConfig;

const empty: Setup = { debian: '13', firewall: '', installed: [], chosen: [], own: {}, packaged: [], folders: {} };

const found = (config: ClusterConfig, serving: Partial<Setup>, spare: Partial<Setup> = {}) =>
  compareNodes(
    config,
    { node: 'one', setup: { ...empty, ...serving } },
    { node: 'two', setup: { ...empty, ...spare } },
  );

describe('a difference', () => {
  const [inFile, byHand] = [configWith('root: ./site'), configWith('conf: ./shop.conf')];

  it.each([
    [{ own: { '/etc/php/8.4/fpm/php.ini': '1' } }, 'warning', 'warning'],
    [{ firewall: 'ufw' }, 'warning', 'warning'],
    [{ installed: ['php8.4-gd'] }, 'warning', 'warning'],
    [{ own: { '/etc/town/db.php': '1' } }, 'note', 'warning'],
    [{ folders: { '/var/www/town': '1' } }, 'note', 'warning'],
    [{ installed: ['tcpdump'], chosen: ['tcpdump'] }, 'note', 'note'],
  ])('in %j is a %s, and a %s where a site has its own configuration', (serving, ...severities) => {
    expect([inFile, byHand].flatMap((config) => found(config, serving).map(({ severity }) => severity))).toEqual(
      severities,
    );
  });

  it('leads from the newer edit to the older one, with both dates', () => {
    const edited = (mark: string, at: number) => ({ own: { '/etc/wiki': mark }, changedAt: { '/etc/wiki': at } });
    const [{ code, remedy } = { remedy: '' }, ...more] = found(byHand, edited('1', 60), edited('2', 7200));
    expect([code, more]).toEqual(['status/newer-on-spare', []]);
    expect(remedy.split('\n').slice(0, 2)).toEqual([
      '/etc/wiki is of 1970-01-01 02:00 UTC on two, and of 1970-01-01 00:01 UTC on one. To compare: diff <(ssh 192.0.2.2 sudo cat /etc/wiki) <(ssh 192.0.2.1 sudo cat /etc/wiki)',
      'To use the newer version on both: relais level --from two --only /etc/wiki',
    ]);
  });

  it('has a command for each direction, and a line for relais.yaml that ends it', () => {
    const [serving, spare] = [{ own: { '/etc/town/a b': '1' } }, { own: { '/etc/town/a b': '2', '/etc/new': '3' } }];
    const remedies = found(byHand, serving, spare).flatMap(({ remedy }) => remedy.split('\n'));
    expect(remedies).toEqual([
      'To copy it from one: relais level --from one',
      expect.stringMatching(/^\/etc\/town\/a b\. To compare: diff <\(ssh 192.0.2.1 sudo cat /),
      'If the nodes should differ in this, add to relais.yaml, and apply: mayDiffer: [/etc/town/a*]',
      'If it is not needed, undo it on two.',
      'To copy it from two: relais level --from two --only /etc/new',
      'If the nodes should differ in this, add to relais.yaml, and apply: mayDiffer: [/etc/new]',
    ]);
    expect(found(configWith('conf: ./shop.conf', 'mayDiffer: [/etc/town/a*, /etc/new]'), serving, spare)).toEqual([]);
  });
});

it('names a package that only one node has upgraded, but no kernel, and none that one lacks', () => {
  const on = (node: string, versions: Setup['versions']) => ({ node, setup: { ...empty, versions } });
  const one = on('one', { redmine: '6.1', curl: '8', 'linux-image-amd64': '6.13', tcpdump: '4' });
  const two = on('two', { redmine: '6.0', curl: '8', 'linux-image-amd64': '6.12' });
  expect(compareVersions(configWith('root: ./site'), one, two).map(({ message }) => message)).toEqual([
    'one and two have different versions of redmine (6.1 and 6.0).',
  ]);
});
