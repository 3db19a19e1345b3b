/** Random statements of an application, for tests that compare servers. The same seed gives the same statements. */
import * as fc from 'fast-check';

export interface Statement {
  readonly text: string;
  readonly isPrepared?: boolean;
  /** The number of its connection. Default: 0. */
  readonly session?: number;
}

/** `notes` and `visits` have the given engines, the other tables InnoDB. */
export const schemaWith = (notes: string, visits: string): string => `
CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, k INT UNIQUE, v TEXT);
CREATE TABLE items (id INT AUTO_INCREMENT PRIMARY KEY, k INT, v TEXT,
  FOREIGN KEY (k) REFERENCES orders (k) ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE keyless (k INT, v TEXT);
CREATE TABLE audit (id INT AUTO_INCREMENT PRIMARY KEY, k INT, v TEXT);
CREATE TABLE notes (id INT AUTO_INCREMENT PRIMARY KEY, k INT, v TEXT) ENGINE=${notes};
CREATE TABLE visits (k INT PRIMARY KEY, v TEXT) ENGINE=${visits};
CREATE TRIGGER audits AFTER UPDATE ON orders FOR EACH ROW INSERT INTO audit (k, v) VALUES (OLD.k, OLD.v);
CREATE TRIGGER marks BEFORE INSERT ON notes FOR EACH ROW SET NEW.v = CONCAT(NEW.v, '!');
`;

const parts = fc.record({
  table: fc.constantFrom('orders', 'items', 'keyless', 'notes', 'visits'),
  other: fc.constantFrom('orders', 'keyless', 'notes'),
  k: fc.integer({ min: 0, max: 15 }),
  v: fc.constantFrom("'a'", "'é😀'", "''", 'NULL', 'LAST_INSERT_ID()', '@kept', "REPEAT('x', 9000)"),
});

const ofRows = parts.chain(
  ({ table, other, k, v }): fc.Arbitrary<string> =>
    fc.constantFrom<string>(
      `INSERT INTO ${table} (k, v) VALUES (${k}, ${v})`,
      `INSERT IGNORE INTO ${table} (k, v) VALUES (${k}, ${v}), (${k + 1}, 'b'), (${k}, ${v})`,
      `INSERT INTO ${table} (k, v) VALUES (${k}, ${v}) ON DUPLICATE KEY UPDATE v = 'again'`,
      `INSERT INTO ${table} (k, v) SELECT k + 1, v FROM ${other} ORDER BY k, BINARY v LIMIT 3`,
      `REPLACE INTO ${table} (k, v) VALUES (${k}, ${v})`,
      `UPDATE ${table} SET v = ${v} WHERE k = ${k}`,
      `UPDATE ${table} SET k = k + 1 WHERE k = ${k}`,
      `UPDATE ${table} AS a JOIN ${other} AS b USING (k) SET a.v = 'joined' WHERE k = ${k}`,
      `DELETE FROM ${table} WHERE k = ${k} ORDER BY BINARY v LIMIT 1`,
      `SELECT COUNT(*), SUM(CRC32(v)), LAST_INSERT_ID() FROM ${table} FOR UPDATE`,
      `SET @kept = ${k}`,
    ),
);

const ofTransactions = fc.constantFrom('BEGIN', 'COMMIT', 'ROLLBACK', 'SAVEPOINT s', 'ROLLBACK TO s');

const ofTables = parts.chain(
  ({ table }): fc.Arbitrary<string> =>
    fc.constantFrom<string>(
      `ALTER TABLE ${table} ADD COLUMN extra INT DEFAULT 7`,
      `ALTER TABLE ${table} DROP COLUMN extra`,
      `CREATE TABLE copied AS SELECT k, v FROM ${table}`,
      `CREATE OR REPLACE TEMPORARY TABLE scratch AS SELECT k, v FROM ${table}`,
      'DROP TABLE IF EXISTS copied',
      'TRUNCATE audit',
    ),
);

const statement = fc.record({
  text: fc.oneof(
    { weight: 20, arbitrary: ofRows },
    { weight: 4, arbitrary: ofTransactions },
    { weight: 1, arbitrary: ofTables },
  ),
  isPrepared: fc.boolean(),
});

export const randomStatements = async (seed: number, count: number): Promise<readonly Statement[]> => [
  ...(await fc.sample(fc.noBias(statement), { seed, numRuns: count })),
  { text: 'COMMIT' },
];

/** PHP that runs statements in the database `shop`. It prints a line for each, with all that a client learns. */
export const playStatements = (statements: readonly Statement[]): string => `<?php
foreach (json_decode(base64_decode('${Buffer.from(JSON.stringify(statements)).toString('base64')}')) as $each) {
  $db = $sessions[$each->session ?? 0] ??= new mysqli('localhost', 'root', '', 'shop');
  try {
    $result = empty($each->isPrepared) ? $db->query($each->text) : $db->execute_query($each->text);
    $answer = json_encode($result === true ? [$db->affected_rows, $db->insert_id] : $result->fetch_all());
  } catch (mysqli_sql_exception $error) {
    $answer = 'error ' . $error->getCode();
  }
  echo empty($each->isPrepared) ? '' : 'prepared ', "$each->text: $answer\\n";
}`;
