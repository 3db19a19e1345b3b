/** Probes for rows of a table: in MariaDB, in PostgreSQL, and in an SQLite file of a copied folder. */
import { quote } from '../../../src/command/quote.ts';
import { copiedWithinMs, linesOn, makeText, type Probe, pageOf, syncedFolder, textValue } from './probe.ts';

/** For `names:` of `database:`. */
export const databaseName = 'probes';

interface Table {
  readonly name: string;
  readonly driver: string;
  /** The arguments of PDO, as PHP text. */
  readonly login: string;
  /** The type of a column that counts up. */
  readonly counter: string;
  /** Shell text that prints the result of the query `$1`, with a tab or a bar between columns. */
  readonly ask: string;
  readonly mayLoseMs: number;
}

/** The key is not unique in the table, so that a row that is entered twice shows. */
export const probeOfTable = ({ name, driver, login, counter, ask, mayLoseMs }: Table): Probe => ({
  ...{ name, mayLoseMs, packages: [driver], make: makeText },
  pages: {
    [`${name}.php`]:
      pageOf(`$db = new PDO(${login}, [PDO::ATTR_TIMEOUT => 5, PDO::ATTR_PERSISTENT => ${driver === 'php-pgsql'}]);
[$sql, $values] = [
  'prepare' => ['CREATE TABLE IF NOT EXISTS entries (id ${counter}, n BIGINT, content TEXT)', []],
  'store' => ['INSERT INTO entries (n, content) VALUES (?, ?)', [$key, $value]],
  'replace' => ['UPDATE entries SET content = ? WHERE n = ?', [$value, $key]],
  'delete' => ['DELETE FROM entries WHERE n = ?', [$key]],
  'find' => ['SELECT n FROM entries WHERE n = ?', [$key]],
][$do];
$statement = $db->prepare($sql);
$statement->execute($values);
if ($do == 'find' ? !$statement->fetch() : $do != 'prepare' && $statement->rowCount() == 0) absent();`),
  },
  read: async (lab, node) =>
    (await linesOn(lab, node, ask, 'SELECT n, content FROM entries')).map((line) => {
      const [key = '', text = ''] = line.split(/[\t|]/);
      return { key, ...textValue(text) };
    }),
});

export const rowsIn = {
  mariadb: probeOfTable({
    ...{ name: 'rows', driver: 'php-mysql', mayLoseMs: 0, counter: 'INT AUTO_INCREMENT PRIMARY KEY' },
    login: `'mysql:host=localhost;dbname=${databaseName}', posix_getpwuid(posix_geteuid())['name'], null`,
    ask: `mariadb --no-defaults -NB ${databaseName} -e "$1"`,
  }),
  postgresql: probeOfTable({
    ...{ name: 'rows', driver: 'php-pgsql', mayLoseMs: 0, counter: 'SERIAL PRIMARY KEY' },
    login: `'pgsql:dbname=${databaseName}', null, null`,
    ask: `cd /; runuser -u postgres -- psql -XAt ${databaseName} -c "$1"`,
  }),
} as const;

export type Engine = keyof typeof rowsIn;

/** Its name needs care everywhere. */
const sqliteFile = `${syncedFolder}/visitors' book.db`;

export const sqlite = probeOfTable({
  ...{ name: 'sqlite', driver: 'php-sqlite3', mayLoseMs: copiedWithinMs, counter: 'INTEGER PRIMARY KEY' },
  login: `"sqlite:${sqliteFile}", null, null`,
  ask: `runuser -u "$(stat -c %U ${quote(sqliteFile)})" -- sqlite3 -readonly -cmd '.timeout 5000' ${quote(sqliteFile)} "$1"`,
});
