/** PostgreSQL replicates all but unlogged tables. Sessions, queues and caches are often kept in them. */
import { quote } from '../../../command/quote.ts';
import { type Diagnostic, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';

/** @param needs lines of needs.sh, whose names are quoted as in SQL */
export const judgeUnlogged = (
  code: 'check/postgresql-unlogged' | 'status/database-unlogged-tables',
  needs: readonly string[],
  { node, place }: { readonly node: string; readonly place: Place },
): readonly Diagnostic[] => {
  const tables = needs.flatMap((line) => {
    const [, database, table] = /^unlogged ((?:"[^"]*")+|\S+) (.+)/.exec(line) ?? [];
    return database === undefined || table === undefined ? [] : { database: unquoted(database), table };
  });
  const [first] = tables;
  if (first === undefined) return [];
  const names = tables.slice(0, 8).map(({ database, table }) => visible(`${database}.${table}`));
  const more = tables.length > 8 ? `, … (${tables.length} in all)` : '';
  // As an argument of psql, a name could be an option or a connection string.
  const typed = (statement: string): string =>
    visible(`runuser -u postgres -- env PGDATABASE=${quote(first.database)} psql -c ${quote(statement)}`);
  return [
    warning(code, {
      place,
      // In `status`, the host of a finding is one that can't take over.
      ...(code.startsWith('check/') && { host: node }),
      message: `PostgreSQL does not replicate unlogged tables: ${names.join(', ')}${more} will be empty after each move and failover.`,
      remedy: [
        `Where the rows matter, type on ${node} for each: ${typed(`ALTER TABLE ${first.table} SET LOGGED`)}`,
        `If a table is only a cache, mark it: COMMENT ON TABLE ${visible(first.table)} IS 'relais: local'`,
      ].join('\n'),
    }),
  ];
};

const unquoted = (name: string): string => (name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name);
