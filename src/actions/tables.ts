/** Converts MariaDB's tables to InnoDB, and compares them between the nodes. The nodes do the work together. */
import { fileWord } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, note, warning } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Host } from '../hosts/host.ts';
import { stream } from '../progress/progress.ts';
import { runStep, StepFailed, untilFailure } from '../progress/run-step.ts';
import { tablesDiffer } from '../subjects/database/mariadb/tables/findings.ts';
import { readTablesAnswer, type TablesAnswers, tablesCommand } from '../subjects/database/mariadb/tables/program.ts';
import { usedEngine } from '../subjects/database-engines.ts';
import type { ActionContext } from './action-context.ts';
import { lockReached } from './lock-nodes.ts';
import { hostFault, openHosts } from './open-hosts.ts';

interface TablesEnd<Verb extends keyof TablesAnswers> {
  /** Absent if the work did not begin, or did not come to its end. */
  readonly result?: TablesAnswers[Verb] | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

interface ConvertOptions {
  /** The node whose rows count. Default: the one with the address, if it lacks no row. */
  readonly from?: string | undefined;
  /** As `database.table`. Empty: all that are not InnoDB. */
  readonly only: readonly string[];
  readonly confirm: (tables: TablesAnswers['list']) => Promise<boolean>;
}

type Hosts = ReadonlyMap<string, Host>;

/** @throws HostError when a node is lost */
export const convertTables = async (
  { from, only, confirm }: ConvertOptions,
  config: ClusterConfig,
  context: ActionContext,
): Promise<TablesEnd<'convert'>> => {
  const nodes = config.nodes.map(({ name }) => name);
  if (from !== undefined && !nodes.includes(from)) return { diagnostics: [unknownName('a node', from, nodes)] };
  return await withAllNodes<'convert'>(config, context, async (hosts, program) => {
    const lists = await runOnAll(hosts, 'list', [], context);
    const all = new Map(lists.flat().map((table) => [table.file, table]));
    if (all.size === 0) return { result: { backup: '', tables: [] }, diagnostics: [] };
    const names = [...all.values()].map(({ name }) => name);
    const unknown = only.find((name) => !names.includes(name));
    if (unknown !== undefined) return { diagnostics: [unknownName('a table to convert', unknown, names)] };
    const tables = [...all.values()].filter(({ name }) => only.length === 0 || only.includes(name));
    if (!(await confirm(tables))) return { diagnostics: [] };
    const lock = await lockReached(hosts, config, { doing: 'tables', waitMs: 0 }, context);
    if (!('release' in lock)) return { diagnostics: [lock] };
    const words = [from ?? '', ...tables.map(({ file }) => file)];
    let result: TablesAnswers['convert'] | undefined;
    try {
      [result] = await runOnAll(hosts, 'convert', words, context);
    } finally {
      await lock.release();
    }
    if (result === undefined) return { diagnostics: [] };
    // A trigger of such a table may have written to InnoDB tables on one node only.
    const compared = result.tables.some(({ why }) => why === undefined)
      ? await untilFailure(async () => (await compareOn(hosts, program, context)).diagnostics)
      : [];
    return { result, diagnostics: [...judgeConversion(result, config.file), ...compared] };
  });
};

/** @throws HostError when a node is lost */
export const compareTables = (config: ClusterConfig, context: ActionContext): Promise<TablesEnd<'compare'>> =>
  withAllNodes<'compare'>(config, context, async (hosts, program) => {
    const { result, diagnostics } = await compareOn(hosts, program, context);
    const names = [...new Set((await runOnAll(hosts, 'list', [], context)).flat().map(({ name }) => name))];
    const leftOut = warning('tables/not-compared', {
      message: `These tables are not InnoDB, so they were not compared, and may differ: ${visible(names.slice(0, 20).join(', '))}${names.length > 20 ? `, … (${names.length} in all)` : ''}.`,
      remedy: `Convert them, after a backup: relais tables convert${fileWord(config.file)}`,
    });
    return { result, diagnostics: [...diagnostics, ...(names.length === 0 ? [] : [leftOut])] };
  });

const compareOn = async (hosts: Hosts, program: string, context: ActionContext): Promise<TablesEnd<'compare'>> => {
  const [result] = await runOnAll(hosts, 'compare', [], context);
  const { differing = [], undecided = [] } = result ?? {};
  const busy = fault('tables/too-busy', {
    message: `The nodes found no common position between two writes, so these tables were not compared: ${visible(undecided.join(', '))}.`,
    remedy: 'Try it at a quieter time: relais tables compare',
  });
  if (undecided.length > 0) return { result, diagnostics: [busy] };
  return { result, diagnostics: differing.length === 0 ? [] : [tablesDiffer(differing, program)] };
};

/** A node that is left out would keep other rows. */
const withAllNodes = async <Verb extends keyof TablesAnswers>(
  config: ClusterConfig,
  context: ActionContext,
  work: (hosts: Hosts, program: string) => Promise<TablesEnd<Verb>>,
): Promise<TablesEnd<Verb>> => {
  const engine = usedEngine(config, 'mariadb');
  if (engine === undefined) {
    const remedy = 'This command is for a service with database: mariadb. PostgreSQL does not need it.';
    return { diagnostics: [fault('tables/no-mariadb', { message: `${config.file} has no MariaDB.`, remedy })] };
  }
  await using open = await openHosts(config, context);
  if (open.failures.length > 0) return { diagnostics: open.failures.map((error) => hostFault(error, config.nodes)) };
  try {
    return await work(open.hosts, engine.program);
  } catch (error) {
    if (error instanceof StepFailed) return { diagnostics: [error.diagnostic] };
    throw error;
  }
};

const titles = {
  list: 'find the tables that are not InnoDB',
  convert: 'back up, convert and verify each table',
  compare: 'compare the tables of all nodes',
};

/** @throws StepFailed with the words of the node that failed first */
const runOnAll = <Verb extends keyof TablesAnswers>(
  hosts: Hosts,
  verb: Verb,
  words: readonly string[],
  { follow, signal }: ActionContext,
): Promise<readonly TablesAnswers[Verb][]> =>
  follow(
    stream((report) =>
      runStep(report, { id: verb, title: titles[verb] }, async () => {
        const failures: Diagnostic[] = [];
        const outputs = await Promise.all(
          [...hosts.values()].map(async (host, at) => {
            const onLine = (text: string): void => {
              if (at === 0 && text.startsWith('converts ')) report({ kind: 'line', id: verb, text });
            };
            const ended = await host.run(tablesCommand(verb, ...words), { signal, onLine, whenLost: 'finish' });
            if (ended.exitCode !== 0) failures.push(failedOn(host.name, verb, ended.stderr));
            return ended.stdout;
          }),
        );
        if (failures[0] !== undefined) throw new StepFailed(failures[0]);
        return outputs.map((stdout) => readTablesAnswer(verb, stdout));
      }),
    ),
  );

const failedOn = (host: string, verb: keyof TablesAnswers, stderr: string): Diagnostic =>
  fault('tables/failed', {
    host,
    message: `${host} could not ${titles[verb]}: ${visible(stderr.trim().split('\n').at(-1) ?? '')}.`,
    remedy: `${verb === 'convert' ? 'Converted tables stay so, and the backups are in /var/backups/relais-tables on each node. ' : ''}MariaDB has to accept writes on all nodes: relais status. Then run ${verb === 'compare' ? 'relais tables compare' : 'the same command'} again.`,
  });

const unknownName = (what: string, name: string, names: readonly string[]): Diagnostic =>
  fault('tables/unknown-name', {
    message: `“${visible(name)}” is not ${what}.`,
    remedy: `Use one of these: ${visible(names.slice(0, 20).join(', '))}.`,
  });

const judgeConversion = ({ tables, backup }: TablesAnswers['convert'], file: string): readonly Diagnostic[] =>
  tables.flatMap(({ name, why, source, rows, ownRows }) => {
    const owners = Object.entries(ownRows).filter(([, count]) => count > 0);
    const again = `relais tables convert${fileWord(file)} --from`;
    if (why === 'undecided')
      return owners.map(([node, count]) =>
        fault('tables/which-node', {
          message: `${visible(name)} was not changed: ${count} of its ${rows[node]} rows on ${node} are not among the ${rows[source]} on ${source}, which serves.`,
          remedy: [
            `To keep the rows that visitors see now (${rows[source]}): ${again} ${source}`,
            `To replace them with those of ${node} (${rows[node]}): ${again} ${node}`,
            'Either way, the rows that leave the table are saved as SQL. If you need those of both nodes, choose the first, and load the saved ones.',
          ].join('\n'),
        }),
      );
    const kept = owners.map(([host, count]) =>
      note('tables/rows-kept', {
        host,
        message: `${visible(name)} has the rows of ${source}. Rows that only ${host} had: ${count}.`,
        remedy: `Read them on ${host}, and load those that you need: less ${backup}/*/*.only-here.sql\nBoth nodes may have given the same AUTO_INCREMENT number. Write NULL in its place, and the row gets a new one.`,
      }),
    );
    if (why === undefined) return kept;
    return [
      ...kept,
      fault('tables/not-converted', {
        message: `${visible(name)} can't be converted: ${visible(why)}.`,
        remedy: `Remove the cause, and run the same command again. If its rows may stay on one node, mark it: ALTER TABLE … COMMENT 'relais: local'`,
      }),
    ];
  });
