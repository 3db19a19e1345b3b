/** The part of `relais status` about MariaDB and PostgreSQL. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { databaseState, secondDatabaseState } from './database-fact.ts';
import { databaseRows } from './database-status.ts';
import { databaseQuestions, databaseStatusOf } from './judge-database.ts';
import { databasesThen } from './look-back.ts';
import { mariadbFindings } from './mariadb/findings.ts';
import { engineNamesOf } from './names.ts';
import { postgresqlFindings } from './postgresql/findings.ts';

const facts = { database: databaseState, secondDatabase: secondDatabaseState };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  required: databaseQuestions,
  summary: (observed) => {
    const [database, secondDatabase] = engineNamesOf(observed.config).map((name) => databaseStatusOf(observed, name));
    return { database, secondDatabase };
  },
  rows: { label: 'database', of: databaseRows },
  lookBack: databasesThen,
  preventsTakeover: [
    'status/database-disk-full',
    'status/database-silent',
    'status/database-stopped',
    'status/database-tables',
  ],
  preventsFailover: ['status/database-vote-missing'],
  findings: { database: [mariadbFindings, postgresqlFindings] },
  catchesUp: ['status/database-copying'],
  afterApply: {
    lasts: [
      'status/database-kept',
      'status/database-tables',
      'status/database-memory-tables',
      'status/database-unlogged-tables',
    ],
    harmless: ['status/database-differs'],
  },
  meanings: {
    Database: [
      [
        'status/database-no-writes',
        'no node accepts writes',
        'see [nothing can be saved](trouble.md#no-node-accepts-writes)',
      ],
      [
        'status/database-went-back',
        'the only node with the newest rows was [restored from a snapshot](trouble.md#no-node-accepts-writes)',
      ],
      ['status/database-refuses', 'the database runs, but refuses writes'],
      ['status/database-lock', 'statements wait for a lock that another connection holds'],
      ['status/database-behind', 'a node needs long for a statement of the other one, and rows wait'],
      [
        'status/database-unlogged-tables',
        'a table of PostgreSQL stays [unlogged](databases.md#unlogged-tables), so it is empty after a move or a failover',
      ],
      [
        'status/database-tables status/database-memory-tables',
        'a table is [not InnoDB](databases.md#myisam-aria-and-memory-tables), so rows may be on one node only',
      ],
      ['status/database-differs', 'the [comparison](databases.md#compare-the-nodes) found different rows on the nodes'],
      ['status/database-time-zones', 'MariaDB knows the names of time zones on one node only'],
      ['status/database-upgrade', '`mariadb-upgrade` fails on a node, and is repeated'],
      ['status/database-memory', 'the database was killed, because memory ran out'],
      ['status/database-copying', 'a node is catching up, and can’t take over yet'],
      ['status/database-stopped status/database-silent', 'the database is down on one node'],
      ['status/database-closed', 'MariaDB does not let relais log in'],
      ['status/database-damaged', 'MariaDB can’t start with its data'],
      ['status/database-apart', 'new rows do not reach the other node'],
      ['status/database-needs', 'a node lacks a locale, an extension or a setting of PostgreSQL'],
      ['status/database-archive', 'PostgreSQL’s log can’t be archived'],
      ['status/database-disk-full', 'the disk of the database is full'],
      ['status/database-paused', 'no node would take over PostgreSQL'],
      ['status/database-vote-missing', 'the arbiter does not vote on the database'],
      ['status/database-kept', 'a node had rows that no other node has; they are set aside'],
    ],
  },
};
