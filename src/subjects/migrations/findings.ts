/** Finds migrations that may have changed only some tables. */
import { look } from '../../command/command.ts';
import { note, warning } from '../../diagnostic/diagnostic.ts';
import { defineFact } from '../../facts/fact.ts';
import type { Find } from '../../work/status/judged.ts';
import { migrationsOf, migrationUnit } from './migration.ts';
import type { MigrationRecord } from './migration-element.ts';
import { newestOf, parseRecord, recordsFolder } from './record.ts';

const body = `for my $path (glob "$ARGV[0]/*.json") {
  open my $file, "<", $path or next;
  print $path =~ s{^.*/|\\.json$}{}gr, " ", <$file>, "\\n";
}`;

/** By their ids. Undefined if there are none. */
export const migrationRecords = defineFact<ReadonlyMap<string, MigrationRecord | undefined> | undefined>({
  name: 'migration-records',
  ask: look(body, recordsFolder),
  read: ({ stdout }) => {
    const found = [...stdout.matchAll(/^(\S+) (.+)$/gm)];
    return found.length === 0 ? undefined : new Map(found.map(([, id = '', text = '']) => [id, parseRecord(text)]));
  },
});

export const unfinishedMigrations: Find = ({ config, answers }) =>
  migrationsOf(config).flatMap(({ id, name, place }) => {
    const { last } = newestOf(
      [...answers.values()].map((answer) => (answer.kind === 'reached' ? answer.migrationRecords?.get(id) : undefined)),
    );
    if (last?.state === 'failed')
      return note('status/migration-failed', {
        ...{ place, message: `The last migration of ${name} has failed, and may have changed some tables.` },
        remedy: `Edit the migration, then run relais apply. Its output is on ${last.node}, in /var/cache/relais-migrate/${id}/output`,
      });
    if (last?.state !== 'begun') return [];
    return warning('status/migration-unfinished', {
      ...{ place, message: `The migration of ${name} on ${last.node} still runs, or was interrupted.` },
      remedy: `To see whether it runs, on ${last.node}: systemctl status ${migrationUnit(id)}
If not, look at the database, and type one of these:
relais migration again ${name}
relais migration done ${name}`,
    });
  });
