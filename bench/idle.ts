/**
 * The processor time of each program on idle nodes, for a static site, PHP on MariaDB, and a stack on PostgreSQL. `more` adds Valkey, a copied folder
 * and a job. An earlier version sets the cluster up and is measured; then this version is applied, and measured in the same way.
 *
 *     npm run bench idle [COMMIT [more]]
 */
import { setTimeout as pause } from 'node:timers/promises';
import { findLab } from '../src/extras/lab/find-lab.ts';
import { checkOutRelais } from '../test/real/earlier-relais.ts';
import { runRelais } from '../test/real/run-relais.ts';
import { writeFiles } from '../test/stories/scene.ts';
import { fileText, folder, ip, name, withLab } from './hand-over/site.ts';
import { measurePrograms } from './idle/processor-time.ts';
import { on, untilGreen } from './two-places/site.ts';

const [commit = 'adfa4f22', size] = process.argv.slice(2);
/** The period of relais-setup.timer. */
const seconds = 180;

const more = `    valkey: yes
    sync: [/var/www/data]
    jobs: { report: { at: "03:00", run: /bin/true, site: php.test } }
`;

const measure = async (version: string, program?: string): Promise<void> => {
  const { exitCode, stderr } = await runRelais(folder, ['apply', '--yes'], undefined, {}, program);
  if (exitCode !== 0) throw new Error(stderr);
  const lab = await findLab(name);
  const isOnFirst = (await on({ lab }, 'web1', 'ip address')).includes(` ${ip}/`);
  const nodes = isOnFirst ? ['web1', 'web2'] : ['web2', 'web1'];
  // The timer reads all changes once, and watchers ask more often in their first minute.
  await Promise.all([pause(60_000), ...nodes.map((node) => on({ lab }, node, 'systemctl start relais-setup'))]);
  printTable(version, await Promise.all(nodes.map((node) => measurePrograms(lab, node, seconds))));
};

const printTable = (version: string, nodes: readonly ReadonlyMap<string, number>[]): void => {
  const programs = [...new Set(nodes.flatMap((node) => [...node.keys()]))].toSorted();
  const printRow = (title: string, names: readonly string[]): void => {
    const sums = nodes.map((node) => names.reduce((sum, each) => sum + (node.get(each) ?? 0), 0));
    if (Math.max(...sums) >= 0.01) console.log(`| ${title} | ${sums.map((sum) => sum.toFixed(2)).join(' | ')} |`);
  };
  const own = programs.filter((each) => !each.startsWith('('));
  console.log(`\n| ${version}: % of a core | serving | spare |\n|---|---|---|`);
  for (const each of programs) printRow(each, [each]);
  printRow("relais's own programs", own);
  printRow('all', programs);
};

await withLab(async () => {
  using earlier = checkOutRelais(commit);
  if (size === 'more') writeFiles(folder, { 'relais.yaml': fileText('') + more });
  await measure(commit, earlier.program);
  await measure('this one');
  // A watcher that does not run would look cheap.
  await untilGreen({ folder });
});
