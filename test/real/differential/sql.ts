/** The same SQL on the plain server and on the serving node. Afterwards each node must have the rows of the plain server. */
import { expect, vi } from 'vitest';
import type { Scene } from '../../stories/scene.ts';
import { startMariadb } from '../../support/host-kinds.ts';
import { playStatements, randomStatements, schemaWith } from '../../support/sql-statements.ts';
import { patiently } from '../admin.ts';
import { plainHost } from './plain-server.ts';

/** @returns what it has printed, which must be the same on both */
const runOnBoth = async ({ admin }: Scene, serving: string, script: string, ...words: readonly string[]) => {
  const run = (host: string): Promise<string> => admin.on(host, script, ...words);
  const [ofPlain, ofRelais] = await Promise.all([run(plainHost), run(serving)]);
  expect(ofRelais).toBe(ofPlain);
  return ofPlain;
};

const expectOnEachNode = async ({ admin, nodes }: Scene, script: string, plain: RegExp): Promise<void> => {
  const ofPlain = await admin.on(plainHost, script);
  expect(ofPlain).toMatch(plain);
  for (const node of nodes)
    await vi.waitFor(async () => expect(await admin.on(node, script), node).toBe(ofPlain), patiently(30_000));
};

const runPhp = 'printf %s "$1" | php';

/** Makes the database `shop`, which the other functions for MariaDB use. */
export const playRandomStatements = async (scene: Scene, serving: string): Promise<void> => {
  await scene.admin.on(plainHost, startMariadb);
  const schema = `CREATE DATABASE shop; USE shop; ${schemaWith('InnoDB', 'InnoDB')}`;
  await runOnBoth(scene, serving, 'mariadb -e "$1"', schema);
  await runOnBoth(scene, serving, runPhp, playStatements(await randomStatements(1, 300)));
  await expectSameRows(scene);
};

export const expectSameRows = (scene: Scene): Promise<void> =>
  expectOnEachNode(
    scene,
    "mariadb-dump --skip-lock-tables --skip-extended-insert shop | grep ^INSERT | sed -E 's/x{100}/X/g' | sort",
    /INTO `orders`/,
  );

/** As a plugin does, long after the apply. Returns when the nodes have converted the tables. */
export const insertIntoMyisam = async (scene: Scene, serving: string): Promise<void> => {
  const plugin = `<?php $db = new mysqli('localhost', 'root', '', 'shop');
foreach (['MyISAM', 'Aria'] as $engine) {
  $db->query("CREATE TABLE in_$engine (id INT AUTO_INCREMENT PRIMARY KEY, v TEXT) ENGINE=$engine");
  $db->execute_query("INSERT INTO in_$engine (v) VALUES (?)", ['an order']);
}`;
  await runOnBoth(scene, serving, runPhp, plugin);
  const engines = `mariadb -Ne "SELECT engine FROM information_schema.tables WHERE table_name RLIKE '^in_(My|Aria)'"`;
  for (const node of scene.nodes)
    await vi.waitFor(
      async () => expect(await scene.admin.on(node, engines)).toBe('InnoDB\nInnoDB'),
      patiently(120_000),
    );
};

export const moveWithMyisam = async (scene: Scene): Promise<void> => {
  const { relais, serving } = scene.admin;
  const from = await serving();
  await insertIntoMyisam(scene, from);
  await relais('move', '--yes');
  expect(await serving()).not.toBe(from);
  await expectSameRows(scene);
};

const asPostgres = (script: string): string => `cd / && runuser -u postgres -- sh -e <<'END'\n${script}\nEND`;

/** With a seed, each client adds the same amounts in every run. Only their order differs. */
export const runPgbench = async (scene: Scene, serving: string): Promise<void> => {
  await scene.admin.on(plainHost, 'pg_ctlcluster "$(ls /etc/postgresql)" main restart');
  const bench = `createdb bench; pgbench -q --initialize --foreign-keys bench
for protocol in simple prepared; do pgbench -n --random-seed 1 -c 4 -t 100 -M $protocol bench | grep processed; done`;
  expect(await runOnBoth(scene, serving, asPostgres(bench))).toMatch(/ 400\/400\n.* 400\/400$/);
  const sums = `for table in accounts branches tellers history; do
  psql -XAt bench -c "SELECT count(*), sum(hashtext((to_jsonb(t) - 'mtime')::text)) FROM pgbench_$table t"
done`;
  await expectOnEachNode(scene, asPostgres(sums), /^100000\|.*\n800\|/s);
};

export const makeUnloggedTable = async (scene: Scene, serving: string): Promise<void> => {
  await runOnBoth(scene, serving, asPostgres(`psql -X bench -c 'CREATE UNLOGGED TABLE "my cart" AS SELECT 7'`));
  await expectOnEachNode(scene, asPostgres(`psql -XAt bench -c 'TABLE "my cart"'`), /^7$/);
};
