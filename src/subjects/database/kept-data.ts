/** Data that only one node had when it got a copy of the others': nobody's entries are deleted. */
import type { Kept } from '../subject.ts';

export const keptDatabases: readonly Kept[] = [
  {
    code: 'status/database-kept',
    what: 'the data of the former version of PostgreSQL, without the entries since',
    patterns: ['/var/lib/postgresql/*/*.kept-*-former'],
    remedy: (path) => `ls ${path}`,
    isNote: true,
  },
  {
    code: 'status/database-kept',
    what: 'entries of its database that no other node has',
    patterns: [
      '/var/lib/postgresql/*/*.kept-*',
      // Earlier versions used the first name for MariaDB. The others are beside the data, or on a disk of their own.
      '/var/lib/mysql.kept-*',
      ...['/*/*', '/var/lib/*'].map((folder) => `${folder}.relais-before.kept-*`),
      ...['/*/*', '/var/lib/*'].map((folder) => `${folder}/relais-kept.sst/*.kept-*`),
    ],
    // It starts a second server on that folder, beside the one that runs: mariadb/kept_rows.py, postgresql/kept_rows.py.
    remedy: (path) => `/usr/local/lib/relais/database kept ${path}`,
  },
  {
    code: 'status/database-kept',
    what: 'rows that relais tables convert has taken out of a table',
    patterns: ['/var/backups/relais-tables/*/*/*.only-here.sql'],
    remedy: (path) => `less ${path}`,
  },
];
