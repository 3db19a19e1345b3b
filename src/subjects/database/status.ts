/** The part of `relais status` about MariaDB and PostgreSQL. */
import type { FactValues } from '../../facts/fact.ts';
import { inMessage, type StatusPart } from '../status-part.ts';
import { databaseState, secondDatabaseState } from './database-fact.ts';
import { databaseRows } from './database-status.ts';
import { databaseQuestions, databaseStatusOf } from './judge-database.ts';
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
      ['status/database-refuses', 'the database runs, but refuses writes', inMessage],
      ['status/database-lock', 'statements wait for a lock that another connection holds', inMessage],
      ['status/database-behind', 'a node needs long for a statement of the other one, and rows wait', inMessage],
      [
        'status/database-unlogged-tables',
        'a table of PostgreSQL is [unlogged](databases.md#unlogged-tables), so it is empty after a move or a failover',
        '`ALTER TABLE … SET LOGGED`',
      ],
      [
        'status/database-tables status/database-memory-tables',
        'a table is [not InnoDB](databases.md#myisam-aria-and-memory-tables), so rows may be on one node only',
        '`relais tables convert`',
      ],
      [
        'status/database-differs',
        'the [comparison](databases.md#compare-the-nodes) found different rows on the nodes',
        inMessage,
      ],
      ['status/database-time-zones', 'MariaDB knows the names of time zones on one node only', inMessage],
      ['status/database-memory', 'the database was killed, because memory ran out', inMessage],
      ['status/database-copying', 'a node is catching up, and can’t take over yet', 'wait; leave the other node on'],
      [
        'status/database-stopped status/database-silent',
        'the database is down on one node',
        'read the log in the message',
      ],
      ['status/database-closed', 'MariaDB does not let relais log in', 'run the statement in the message'],
      ['status/database-damaged', 'MariaDB can’t start with its data', 'wait: it gets a copy from the other node'],
      ['status/database-apart', 'new rows do not reach the other node', '`journalctl -u mariadb -n 30` on that node'],
      ['status/database-needs', 'a node lacks a locale, an extension or a setting of PostgreSQL', inMessage],
      ['status/database-archive', 'PostgreSQL’s log can’t be archived', 'read the log in the message'],
      ['status/database-disk-full', 'the disk of the database is full', 'free some space there'],
      ['status/database-paused', 'no node would take over PostgreSQL', '`relais maintenance off`'],
      ['status/database-vote-missing', 'the arbiter does not vote on the database', 'start it, then `relais apply`'],
      ['status/database-kept', 'a node had rows that no other node has; they are set aside', inMessage],
    ],
  },
};
