/** What `relais why` tells after each drill of the catalogue, from the journals of two nodes on which all were held, one after the other. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { drills } from '../../src/extras/drills/drill-list.ts';
import { tellMoves } from '../../src/work/story.ts';

const nodes = ['lan-master', 'lan-slave'];
const moved = 'web moved from lan-master to lan-slave';
const stayed = 'web had a problem on lan-master';

/** In the order in which they were held: when, in seconds since the epoch, and what has to be told. */
const held = {
  'debian-13': [
    ['standby', 1797903784, moved, 'lan-master was put in standby'],
    ['stop-cluster', 1797903815, moved, 'the cluster was stopped on lan-master'],
    ['kill-server', 1797903852, stayed, 'apache2 was killed on lan-master (9/KILL)'],
    ['kill-corosync', 1797903950, moved, 'corosync was killed on lan-master (9/KILL)'],
    ['stuck-address', 1797903988, stayed, 'web-ip could not stop on lan-master: Error occurred'],
    ['power-off', 1797904027, moved, 'lan-master stopped suddenly: its power was cut, or it crashed or froze'],
    ['freeze-node', 1797904062, moved, 'lan-master hung: nothing ran there for 3 s'],
    ['isolate', 1797904104, moved, 'lan-master and lan-slave lost sight of each other, and both continued to run'],
    ['freeze-server', 1797904181, moved, 'apache2 does not answer on lan-master'],
    ['error-page', 1797904220, moved, 'apache2 answers with errors on lan-master'],
    [
      ...(['network-restart', 1797904250, stayed] as const),
      'the network service was restarted on lan-master, then web-ip was found failed on lan-master: Not running',
    ],
    [
      ...(['pull-cable', 1797904276, moved] as const),
      'the cable of lan-master was unplugged (eth0), then web-ip was found failed on lan-master: Not running',
    ],
  ],
  'debian-12': [
    ['standby', 1797915893, moved, 'lan-master was put in standby'],
    ['stop-cluster', 1797915922, moved, 'the cluster was stopped on lan-master'],
    ['kill-server', 1797915971, stayed, 'apache2 was killed on lan-master (9/KILL)'],
    ['kill-corosync', 1797915996, moved, 'corosync was killed on lan-master (9/KILL)'],
    ['power-off', 1797916023, moved, 'lan-master stopped suddenly: its power was cut, or it crashed or froze'],
    ['freeze-node', 1797916065, moved, 'lan-master hung: nothing ran there for 4 s'],
    ['isolate', 1797916097, moved, 'lan-master and lan-slave lost sight of each other, and both continued to run'],
    ['freeze-server', 1797916125, moved, 'apache2 does not answer on lan-master'],
    ['error-page', 1797916176, moved, 'apache2 answers with errors on lan-master'],
    // These hosts have no network service, whose journal would tell of the cable.
    ['pull-cable', 1797916218, moved, 'lan-master and lan-slave lost sight of each other, and both continued to run'],
    ['stuck-address', 1797916259, stayed, 'web-ip could not stop on lan-master: error'],
  ],
} as const;

/** As they stood at that time. */
const journals = (release: keyof typeof held, untilS: number): ReadonlyMap<string, string> =>
  new Map(
    nodes.map((node) => {
      const lines = readFileSync(path.join(import.meta.dirname, release, `${node}.journal`), 'utf8').split('\n');
      return [node, lines.filter((line) => Number.parseFloat(line) < untilS).join('\n')];
    }),
  );

describe.each(['debian-13', 'debian-12'] as const)('on %s', (release) => {
  it.each<(typeof held)[typeof release][number]>(held[release])('%s', (drill, beganS, title, cause) => {
    const next = held[release].find(([, atS]) => atS > beganS)?.[1] ?? Number.POSITIVE_INFINITY;
    const told = tellMoves(journals(release, next), new Map([['web', { address: 'web-ip', server: 'apache2' }]]), 9);
    const first = told.findLast(({ atMs }) => atMs > beganS * 1000);
    expect(first?.title, drill).toBe(title);
    expect(first?.cause, drill).toBe(`${cause} (during relais drill of relais.yaml by root at vm)`);
    expect(first?.lines.length, drill).toBeLessThanOrEqual(10);
  });
});

it('is known of every drill', () => {
  expect(held['debian-13'].map(([name]) => name).toSorted()).toEqual(drills.map(({ name }) => name).toSorted());
});
