/** SQLite databases in folders that programs write: copied as snapshots, since a live file that is copied as it is arrives corrupt. */
import { programText } from '../../command/program-text.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { FileElement } from '../../plan/element.ts';

export const databasesPackages = ['python3', 'sqlite3'];

export const copyDatabaseText = programText(import.meta.url, './copy-database.py');

export const databasesElements = (node: string, origin: Place): readonly FileElement[] => {
  const program = (name: string, content: string): FileElement => ({
    ...{ kind: 'file', node, origin, of: 'systemd', mode: 0o755, owner: 'root:root' },
    ...{ path: `/usr/local/lib/relais/${name}`, content },
  });
  const watched = programText(import.meta.url, './databases-watched.pl');
  return [
    program('databases', `${programText(import.meta.url, './databases.pl')}\n${watched}`),
    program('copy-database', copyDatabaseText),
    program('missing-rows', programText(import.meta.url, './missing-rows.py')),
  ];
};
