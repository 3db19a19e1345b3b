/** Where visitors of a cluster that is upgraded store numbered things, besides a database: as uploaded files, and as rows of an SQLite database. */
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import { missingIn } from '../../support/numbered-rows.ts';

export interface Store {
  readonly name: string;
  /** The name of its site. */
  readonly site: string;
  /** The program of the site, by file name: `write.php` stores `n`, `read.php` prints the greatest one. */
  readonly pages: Readonly<Record<string, string>>;
  /** Those of the numbers that the node does not have. @throws Error where it cannot be asked */
  readonly findLost: (lab: Lab, node: string, acknowledged: readonly number[]) => Promise<readonly number[]>;
}

/** The folder of `sync:`. */
export const storedFolder = '/var/www/soak';

const answer = (text: string): string => `<?php
ini_set('display_errors', '0');
set_exception_handler(function ($e) { http_response_code(503); echo get_class($e), ' ', $e->getMessage(); });
set_error_handler(function ($code, $text) { throw new ErrorException($text); });
$n = (int) ($_GET['n'] ?? 0);
${text}
echo "ok $n ", gethostname();
`;

/** A picture has some length, so that a part of it can be told from the whole. */
const repeated = 300;
const bytes = repeated * (String(Date.now()).length + 1);

const uploads: Store = {
  name: 'uploads',
  site: 'uploads.test',
  pages: {
    'index.html': 'uploaded files\n',
    'write.php': answer(`$folder = '${storedFolder}/uploads/' . intdiv($n, 100000);
is_dir($folder) || mkdir($folder, 0755, true) || is_dir($folder) || throw new Exception('no folder');
file_put_contents("$folder/$n.txt", str_repeat("$n\\n", ${repeated}));`),
    'read.php': answer(`$all = glob('${storedFolder}/uploads/*/*.txt');
$n = $all ? (int) basename(end($all)) : 0;`),
  },
  findLost: async (lab, node, acknowledged) => {
    const text = `cd ${storedFolder}/uploads && find . -name '*.txt' -size ${bytes}c -printf '%f\\n'`;
    return missingIn((await ask(lab, node, text)).replaceAll('.txt', ''), acknowledged);
  },
};

/** Its name needs care everywhere. */
const databaseFile = `${storedFolder}/visitors' book.db`;

const connect = `$db = new PDO("sqlite:${databaseFile}");
$db->setAttribute(PDO::ATTR_ERRMODE, PDO::ERRMODE_EXCEPTION);
$db->exec('PRAGMA busy_timeout = 8000');
$db->exec('CREATE TABLE IF NOT EXISTS entries (id INTEGER PRIMARY KEY, n INTEGER, node TEXT)');`;

const entries: Store = {
  name: 'entries',
  site: 'entries.test',
  pages: {
    'index.html': 'entries in an SQLite database\n',
    'write.php': answer(`${connect}
$db->prepare('INSERT INTO entries (n, node) VALUES (?, ?)')->execute([$n, gethostname()]);`),
    'read.php': answer(`${connect}
$n = (int) $db->query('SELECT max(n) FROM entries')->fetchColumn();`),
  },
  findLost: async (lab, node, acknowledged) =>
    missingIn(
      await ask(lab, node, `runuser -u www-data -- sqlite3 -readonly "${databaseFile}" 'SELECT n FROM entries'`),
      acknowledged,
    ),
};

export const stores: readonly Store[] = [uploads, entries];

const ask = async (lab: Lab, node: string, text: string): Promise<string> => {
  const { exitCode, stdout, stderr } = await runOn(lab, node, ['sh', '-c', text], { timeoutMs: 60_000 });
  if (exitCode !== 0) throw new Error(`${node}: ${stderr}`);
  return stdout;
};
