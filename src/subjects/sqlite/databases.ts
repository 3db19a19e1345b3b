/** The programs that take snapshots of SQLite databases, and put them in place on the other nodes: src/node/relais/sqlite/. */

/** The keys are their names in /usr/local/lib/relais. */
export const databasesModules = {
  databases: 'sqlite.program',
  'copy-database': 'sqlite.copy',
  'missing-rows': 'sqlite.missing_rows',
} as const;
