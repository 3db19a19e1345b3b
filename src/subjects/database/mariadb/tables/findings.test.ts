import { expect, it } from 'vitest';
import type { NodeStatus } from '../../../../work/status/cluster-status.ts';
import { unfitFor } from '../../../../work/status/take-away.ts';
import { tableFindings } from './findings.ts';

/** Only the serving node reports anything. */
const found = (report: object, nodes = ['one', 'two']) =>
  tableFindings(
    nodes.map((node) => ({
      node,
      engine: 'mariadb',
      state: 'ready',
      ...(node === 'one' && { serving: true, ...report }),
    })),
    { file: 'relais.yaml', line: 1, column: 1 },
    'database',
  );

const obstacle = (report: object) =>
  unfitFor({ name: 'two', state: 'online' } as NodeStatus, 'relais.yaml', found(report));

it('prevents a planned move while a table is not InnoDB, and names the table and the command', () => {
  expect(found({})).toEqual([]);
  expect(obstacle({ unsafeTables: 'shop.notes (MyISAM)' })).toEqual({
    why: 'two and the serving node may have different rows, because only InnoDB is replicated safely: shop.notes (MyISAM)',
    remedy: expect.stringMatching(/: relais tables convert$/),
  });
});

it('names the table while the other node is off, too', () => {
  expect(found({ unsafeTables: 'shop.notes (Aria)' }, ['one'])).toMatchObject([{ code: 'status/database-tables' }]);
});

it.each([
  [{ memoryTables: 'shop.notes (MEMORY)' }, 'warning'],
  // The right rows may be on the other node.
  [{ differingTables: ['shop.notes'] }, 'error'],
])('reports %j, and allows a move', (report, severity) => {
  expect(found(report)).toMatchObject([{ severity, message: expect.stringContaining('shop.notes') }]);
  expect(obstacle(report)).toBeUndefined();
});
