/** Tables and sequences that are not safe while nodes copy each other's rows, each with the statement that changes it. */
import { quote } from '../../../../command/quote.ts';
import { type Diagnostic, type Place, warning } from '../../../../diagnostic/diagnostic.ts';
import { convertRemedy } from '../tables/findings.ts';
import type { ExistingData, ExistingTable } from './existing-data.ts';
import { count, list, sqlName } from './names.ts';

/** All of a kind in one message: an old site has dozens. */
export const judgeTables = (
  seen: ReadonlyMap<string, ExistingData>,
  place: Place,
  stage: 'before the first apply' | 'replicated',
): readonly Diagnostic[] => {
  // Members of one group have the same tables.
  const hosts = new Map(
    [...seen].flatMap(([host, { tables }]) => tables.map((table) => [keyOf(table), { host, table }])),
  );
  const all = [...hosts.values()];
  const others = all.filter(({ table }) => table.engine !== 'InnoDB');
  const keyless = all.filter(({ table }) => table.isKeyless);
  return [
    ...(others.length === 0
      ? []
      : [
          warning('check/database-engine', {
            place,
            message: `${count(others.length, 'table')} ${others.length === 1 ? 'is' : 'are'} not InnoDB, so rows can stay on one node, and transactions can fail: ${list(others.map(({ table }) => `${table.database}.${table.table} (${table.engine})`))}.`,
            remedy:
              stage === 'replicated'
                ? convertRemedy
                : 'The apply converts them to InnoDB, after a backup. To see that: relais plan',
          }),
        ]),
    ...(keyless.length === 0
      ? []
      : [
          warning('check/database-key', {
            place,
            message: `${count(keyless.length, 'table')} ${keyless.length === 1 ? 'has' : 'have'} no primary key. DELETE is not safe there while the nodes copy: ${list(keyless.map(({ table }) => `${table.database}.${table.table}`))}.`,
            remedy: keyRemedy(keyless),
          }),
        ]),
  ];
};

const keyOf = ({ database, table }: ExistingTable): string => `${database}.${table}`;

interface TableOn {
  readonly host: string;
  readonly table: ExistingTable;
}

export const addKey = ({ counter }: Pick<ExistingTable, 'counter'>): string =>
  counter === ''
    ? 'ADD COLUMN row_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT INVISIBLE PRIMARY KEY'
    : `ADD PRIMARY KEY (${sqlName(counter)})`;

const keyRemedy = (keyless: readonly TableOn[]): string => {
  const warned = keyless.some(({ table }) => table.counter === '')
    ? 'If an update of the program later adds its own key, it fails until you drop the column row_id. '
    : '';
  return `${warned}${statements(keyless, addKey)}`;
};

/** A line for each, to paste into a shell on the node. */
const statements = (tables: readonly TableOn[], change: (table: ExistingTable) => string): string =>
  [...Map.groupBy(tables, ({ host }) => host)]
    .flatMap(([host, own]) => [
      `Make a backup first. Then on ${host}:`,
      ...own.map(
        ({ table }) =>
          `mariadb -e ${quote(`ALTER TABLE ${sqlName(table.database)}.${sqlName(table.table)} ${change(table)}`)}`,
      ),
    ])
    .join('\n');

/**
 * Galera refuses CREATE SEQUENCE with MariaDB's own defaults: "CACHE without INCREMENT BY 0 in Galera cluster". Sequences that are there go on, and the next update of
 * their program may fail.
 */
export const judgeSequences = (seen: ReadonlyMap<string, ExistingData>, place: Place): readonly Diagnostic[] => {
  const names = [...new Set([...seen.values()].flatMap(({ sequences }) => sequences))];
  if (names.length === 0) return [];
  return [
    warning('check/database-sequence', {
      place,
      message: `The databases have ${count(names.length, 'sequence')}: ${list(names)}. With database: mariadb, a program can make new ones only with NOCACHE.`,
      remedy:
        'Before you update that program, see whether it makes sequences. It has to write: CREATE SEQUENCE … NOCACHE',
    }),
  ];
};
