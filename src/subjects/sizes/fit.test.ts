import { describe, expect, it } from 'vitest';
import { fitSizes, smallestOf } from './fit.ts';

const both = { hasPhp: true, engines: ['mariadb'] } as const;

describe('sizes that fit a machine', () => {
  it.each([
    [470, 1, 5, 128, 151],
    [960, 1, 5, 128, 151],
    [1930, 2, 9, 256, 151],
    [3830, 2, 16, 768, 151],
    [7750, 4, 32, 1792, 151],
    [15_600, 8, 64, 3840, 168],
    [24_000, 2, 16, 1024, 151],
    [257_000, 64, 128, 8192, 296],
  ])('%i MB and %i processors get %i workers, %i MB and %i connections', (memoryMb, processors, ...sizes) => {
    expect(Object.values(fitSizes({ memoryMb, processors }, both))).toEqual(sizes);
  });

  it('are the same whatever the kernel keeps of a usual machine', () => {
    for (const gb of [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 64]) {
      const at = (share: number) => fitSizes({ memoryMb: gb * 1024 * share, processors: 16 }, both);
      expect(at(0.88)).toEqual(at(1));
    }
  });

  it('give nothing to a program that is not used', () => {
    const machine = { memoryMb: 1930, processors: 2 };
    expect(fitSizes(machine, { hasPhp: true, engines: [] })).toEqual({
      phpWorkers: 11,
      databaseMb: 0,
      connections: 0,
    });
    expect(fitSizes(machine, { hasPhp: false, engines: ['postgresql'] })).toEqual({
      phpWorkers: 0,
      databaseMb: 256,
      connections: 100,
    });
  });

  it('share the memory of one database server between two', () => {
    const machine = { memoryMb: 7750, processors: 4 };
    expect(fitSizes(machine, { hasPhp: true, engines: ['postgresql', 'mariadb'] })).toEqual({
      phpWorkers: 32,
      databaseMb: 896,
      connections: 151,
    });
  });

  it("leave some of PostgreSQL's connections for jobs, on any machine", () => {
    const sizes = fitSizes({ memoryMb: 257_000, processors: 64 }, { hasPhp: true, engines: ['postgresql'] });
    expect(sizes).toEqual({ phpWorkers: 72, databaseMb: 8192, connections: 100 });
  });

  it('follow the least memory and the fewest processors of all nodes', () => {
    const nodes = [
      { memoryMb: 2000, processors: 8 },
      { memoryMb: 8000, processors: 2 },
    ];
    expect(smallestOf(nodes)).toEqual({ memoryMb: 2000, processors: 2 });
  });
});

it('leaves memory for stacks, and half of it for PHP and the database', () => {
  const beside = (stacks: number) => Object.values(fitSizes({ memoryMb: 3900, processors: 4 }, { ...both, stacks }));
  expect([0, 3, 50].map(beside)).toEqual([
    [21, 768, 151],
    [16, 640, 151],
    [10, 384, 151],
  ]);
});
