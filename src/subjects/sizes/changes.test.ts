import { describe, expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { sizesChanges } from './changes.ts';
import type { SizesElement, SizesState } from './sizes-element.ts';

const text = `cluster: c
nodes: { one: 10.0.0.1, two: 10.0.0.2 }
arbiter: 10.0.0.3
fencing: none
services:
  web:
    address: 10.0.0.9/24
    database: mariadb
    nginx: { sites: { a.test: { root: ./site, php: yes } } }
`;
const { config } = readConfig(text, 'relais.yaml');
if (config === undefined) throw new Error('the file has faults');

const bare: SizesState = { memoryMb: 3830, processors: 4, stored: [], isUnfinished: false, pool: 'unknown', own: {} };

const changesFor = (nodes: Readonly<Record<string, Partial<SizesState>>>) =>
  sizesChanges({
    config,
    actual: new Map(
      Object.entries(nodes).map(([node, seen]) => {
        const element: SizesElement = { kind: 'sizes', node, origin: config.place, seen: { ...bare, ...seen } };
        return [node, new Map([['sizes', element]])];
      }),
    ),
  });

const titlesFor = (nodes: Parameters<typeof changesFor>[0]) =>
  changesFor(nodes).map(({ difference }) => `${difference.node}: ${difference.title}`);

/** The lines that the first apply stores on nodes with that memory. */
const storedFor = (memoryMb: number): readonly string[] => {
  const action = changesFor({ one: { memoryMb }, two: { memoryMb } })[0]?.steps[0]?.action;
  return action?.kind === 'run' ? (action.commands[0]?.argv.slice(2) ?? []) : [];
};

describe('the sizes in a plan', () => {
  const stored = storedFor(3830);
  const of4Gb = 'sizes for 3.7 GB and 4 processors: 21 PHP workers, 768 MB of buffers for MariaDB, 151 connections';

  it('fit the smaller node, on both nodes', () => {
    expect(titlesFor({ one: { memoryMb: 15_600, processors: 8 }, two: {} })).toEqual([
      `one: ${of4Gb}`,
      `two: ${of4Gb}`,
    ]);
  });

  it('name the values of the admin, which stay', () => {
    expect(titlesFor({ one: { own: { 'pm.max_children': '40' }, pool: 'there' }, two: {} })[0]).toContain(
      ': your pm.max_children = 40 stays, 768 MB',
    );
  });

  it('make no second plan, whatever the admin sets afterwards', () => {
    expect(titlesFor({ one: { stored, own: { max_connections: '20' } }, two: { stored, pool: 'removed' } })).toEqual(
      [],
    );
  });

  it('make no plan for a few MB, even where two sizes meet', () => {
    expect(storedFor(3484).slice(3)).not.toEqual(storedFor(3480).slice(3));
    const node = { stored: storedFor(3484), memoryMb: 3480 };
    expect(titlesFor({ one: node, two: node })).toEqual([]);
  });

  it('stay while the smaller node is missing', () => {
    expect(titlesFor({ one: { stored, memoryMb: 15_600, processors: 8 } })).toEqual([]);
  });

  it('go only to the new machine if an equal one replaces a node', () => {
    expect(titlesFor({ one: { memoryMb: 3790 }, two: { stored } })).toEqual([`one: ${of4Gb}`]);
  });

  it('shrink on both nodes if a smaller machine replaces one', () => {
    expect(titlesFor({ one: { memoryMb: 1930 }, two: { stored } }).join('\n')).toMatch(
      /^one: .* 9 PHP workers, 256 MB.*\ntwo: .* 9 PHP workers, 256 MB/,
    );
  });

  it('are set again after an apply that was cut off', () => {
    expect(titlesFor({ one: { stored, isUnfinished: true }, two: { stored } })).toEqual([`one: ${of4Gb}`]);
  });
});
