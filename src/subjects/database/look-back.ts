/** Locks and slow statements of a past minute, for `relais why --at`: src/node/relais/clients/slow_statements.py records them. */
import type { LookBackPart } from '../status-part.ts';
import { duration, lockText } from './causes.ts';
import { engineNamesOf } from './names.ts';

const titles = { mariadb: 'MariaDB', postgresql: 'PostgreSQL' } as const;

export const databasesThen: LookBackPart = ({ config, host: node, records }) =>
  engineNamesOf(config).flatMap((name): ReturnType<LookBackPart> => {
    const engine = titles[name];
    const own = records.filter((each) => each.kind === 'database').filter((each) => each.engine === name);
    if (own.length === 0) return [['queries', `not recorded for ${engine}`]];
    const locks = own.flatMap(({ locks }) => locks).map((lock) => lockText(lock, { engine, node }));
    const statements = own
      .flatMap(({ statements }) => statements)
      .map(({ seconds, database, text, waitsForLock }) => {
        const where = database === '' ? engine : `${engine}, database ${database}`;
        return `${duration(seconds)} or more in ${where}${waitsForLock ? ', waiting for a lock' : ''}: ${text}`;
      });
    return [
      ...locks.map((text) => ['locks', text] as const),
      ...(statements.length === 0 ? [`no slow one seen in ${engine}`] : statements).map(
        (text) => ['queries', text] as const,
      ),
    ];
  });
