/** Where a commit does not wait for the other node, it is lost with the machine. */
import { type Diagnostic, fault, type Place } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';

export const unsafeQuery = `SELECT coalesce('user ' || rolname, 'database ' || datname, 'all sessions')
FROM (SELECT setrole, setdatabase, unnest(setconfig) AS setting FROM pg_db_role_setting) AS own
LEFT JOIN pg_roles ON pg_roles.oid = setrole LEFT JOIN pg_database ON pg_database.oid = setdatabase
WHERE setting ~* '^synchronous_commit=(off|local|false|no|0)$'
UNION SELECT 'all sessions' FROM pg_settings WHERE name = 'synchronous_commit' AND reset_val IN ('off', 'local');`;

export const judgeUnsafe = (found: readonly string[], node: string, place: Place): readonly Diagnostic[] =>
  found.length === 0
    ? []
    : [
        fault('check/postgresql-unsafe', {
          ...{ host: node, place },
          message: `Writes of ${found.map(visible).join(', ')} do not wait for the other node (synchronous_commit is off): the last ones are lost with a machine that fails.`,
          remedy: [
            'In psql: ALTER USER NAME RESET synchronous_commit; or ALTER DATABASE NAME RESET synchronous_commit;',
            'For all sessions: ALTER SYSTEM SET synchronous_commit = on; SELECT pg_reload_conf();',
            'If these writes may be lost, write at the top of relais.yaml: accept: [asynchronous-commit]',
          ].join('\n'),
        }),
      ];
