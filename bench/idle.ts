/**
 * The processor time and memory of each program on idle nodes, for a static site, PHP on MariaDB, and a stack on PostgreSQL. With the bin/relais of
 * another checkout, that version sets the cluster up and is measured first; then this version is applied. `more` adds Valkey, a copied folder, a job
 * and the backups on the arbiter.
 *
 *     npm run bench idle [PROGRAM] [more]
 */
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { findLab } from '../src/extras/lab/find-lab.ts';
import { runRelais } from '../test/real/run-relais.ts';
import { writeFiles } from '../test/stories/scene.ts';
import { fileText, folder, ip, name, withLab } from './hand-over/site.ts';
import { type Cost, measurePrograms } from './idle/processor-time.ts';
import { on, untilGreen } from './two-places/site.ts';

const words = process.argv.slice(2);
const other = words.find((word) => word !== 'more');
/** The period of relais-setup.timer. */
const seconds = 180;

const more = `    valkey: yes
    sync: [/var/www/data]
    jobs: { report: { at: "03:00", run: /bin/true, site: php.test } }
accept: [asynchronous-files:web]
`;

/** @param program default: this version */
const measure = async (text: string, program?: string): Promise<void> => {
  writeFiles(folder, { 'relais.yaml': text });
  const { exitCode, stderr } = await runRelais(folder, ['apply', '--yes'], undefined, {}, program);
  if (exitCode !== 0) throw new Error(stderr);
  const lab = await findLab(name);
  const isOnFirst = (await on({ lab }, 'web1', 'ip address')).includes(` ${ip}/`);
  const nodes = isOnFirst ? ['web1', 'web2'] : ['web2', 'web1'];
  // An apply leaves Patroni running, with the earlier version's changes to it. systemd starts it again, and PostgreSQL runs on.
  if (other !== undefined)
    for (const node of nodes) await on({ lab }, node, 'systemctl kill --signal=KILL --kill-whom=main patroni');
  // The timer reads all changes once, and watchers ask more often in their first minute.
  await Promise.all([pause(60_000), ...nodes.map((node) => on({ lab }, node, 'systemctl start relais-setup'))]);
  printTable(program ?? 'this one', await Promise.all(nodes.map((node) => measurePrograms(lab, node, seconds))));
};

const printTable = (version: string, nodes: readonly ReadonlyMap<string, Cost>[]): void => {
  const programs = [...new Set(nodes.flatMap((node) => [...node.keys()]))].toSorted();
  const printRow = (title: string, names: readonly string[]): void => {
    const sum = (of: keyof Cost) =>
      nodes.map((node) => names.reduce((all, each) => all + (node.get(each)?.[of] ?? 0), 0));
    const cells = [
      ...sum('percentOfCore').map((each) => each.toFixed(2)),
      ...sum('memoryMib').map((each) => each.toFixed(1)),
    ];
    if (cells.some((cell) => Number(cell) > 0)) console.log(`| ${title} | ${cells.join(' | ')} |`);
  };
  const own = programs.filter((each) => !each.startsWith('('));
  console.log(`\n| ${version} | serving, % of a core | spare | serving, MiB | spare |\n|---|---|---|---|---|`);
  for (const each of programs) printRow(each, [each]);
  printRow("relais's own programs", own);
  printRow('all', programs);
};

await withLab(async () => {
  const hasMore = words.includes('more');
  const text = fileText('') + (hasMore ? more : '');
  // Earlier versions do not know the fields by which this one keeps their defaults.
  if (other !== undefined) await measure(text.replace(', user: www-data', ''), path.resolve(other));
  await measure(text.replace('root: ./static', '$&, default: yes') + (hasMore ? '' : 'backups: none\n'));
  // A watcher that does not run would look cheap.
  await untilGreen({ folder });
});
