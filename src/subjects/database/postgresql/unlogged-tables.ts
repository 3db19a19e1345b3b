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
  const list = `${names.join(', ')}${more}`;
  const keep = `If a table is only a cache, mark it: COMMENT ON TABLE ${visible(first.table)} IS 'relais: local'`;
  if (code === 'check/postgresql-unlogged')
    return [
      warning(code, {
        ...{ place, host: node },
        message: `The apply makes unlogged tables logged, so that they are replicated: ${list}. Statements on each wait while it is rewritten.`,
        remedy: keep,
      }),
    ];
  // As an argument of psql, a name could be an option or a connection string.
  const statement = `ALTER TABLE ${first.table} SET LOGGED`;
  const typed = visible(`runuser -u postgres -- env PGDATABASE=${quote(first.database)} psql -c ${quote(statement)}`);
  // In `status`, the host of a finding is one that can't take over.
  return [
    warning(code, {
      place,
      message: `Unlogged tables of PostgreSQL could not become logged: ${list} will be empty after each move and failover.`,
      remedy: `To see why, type on ${node}: ${typed}\n${keep}`,
    }),
  ];
};

const unquoted = (name: string): string => (name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name);
