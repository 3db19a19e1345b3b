/** The programs that take snapshots of SQLite databases, and put them in place on the other nodes. */
import { programText } from '../../command/program-text.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { FileElement } from '../../plan/element.ts';
import { isHereText } from '../address/hold-visitors.ts';

export const copyDatabaseText = programText(import.meta.url, './copy-database.py');

/** The keys are their names in /usr/local/lib/relais. */
export const databasesPrograms: Readonly<Record<string, string>> = {
  databases: [
    programText(import.meta.url, './databases.pl'),
    isHereText,
    programText(import.meta.url, './databases-versions.pl'),
    programText(import.meta.url, './databases-kept.pl'),
    programText(import.meta.url, './databases-entries.pl'),
    programText(import.meta.url, './databases-watched.pl'),
  ].join('\n'),
  'copy-database': copyDatabaseText,
  'missing-rows': programText(import.meta.url, './missing-rows.py'),
};

export const databasesElements = (node: string, origin: Place): readonly FileElement[] => {
  const program = (name: string, content: string): FileElement => ({
    ...{ kind: 'file', node, origin, of: 'systemd', mode: 0o755, owner: 'root:root' },
    ...{ path: `/usr/local/lib/relais/${name}`, content },
  });
  return Object.entries(databasesPrograms).map(([name, text]) => program(name, text));
};
