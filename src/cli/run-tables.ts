/** Runs `relais tables convert` and `relais tables compare`. */
import { compareTables, convertTables } from '../actions/tables.ts';
import { type Diagnostic, isFault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { TablesAnswers } from '../subjects/database/mariadb/tables/program.ts';
import type { CliContext } from './cli-context.ts';
import { type ConfirmFlags, isConfirmed } from './confirm.ts';
import { loadConfig } from './load-config.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface TablesFlags extends ConfirmFlags {
  readonly output: 'text' | 'json';
  readonly from?: string;
  readonly table?: readonly string[];
}

export const runConvert = async (file: string, flags: TablesFlags, cliContext: CliContext): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const end = await convertTables(
    { from: flags.from, only: flags.table ?? [], confirm: (tables) => confirm(tables, flags, cliContext) },
    config,
    actionContext(cliContext, flags.output === 'text' ? 'auto' : 'plain'),
  );
  printEnd(end, conversionText, flags, cliContext);
};

export const runCompare = async (file: string, flags: TablesFlags, cliContext: CliContext): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const end = await compareTables(config, actionContext(cliContext, flags.output === 'text' ? 'auto' : 'plain'));
  printEnd(end, comparisonText, flags, cliContext);
};

const confirm = async (tables: TablesAnswers['list'], flags: TablesFlags, cliContext: CliContext): Promise<boolean> => {
  cliContext.err(tables.map(({ name, engine }) => `  ${visible(name)} (${engine})\n`).join(''));
  cliContext.err('While a table is converted, statements that use it wait. A large one takes minutes.\n');
  return await isConfirmed('Convert them to InnoDB?', 'tables/not-confirmed', flags, cliContext);
};

const printEnd = <Result extends object>(
  { result, diagnostics }: { readonly result?: Result | undefined; readonly diagnostics: readonly Diagnostic[] },
  textOf: (result: Result) => string,
  { output }: TablesFlags,
  cliContext: CliContext,
): void => {
  const json = `${JSON.stringify({ format: 'relais.tables/1', ...result, diagnostics }, null, 2)}\n`;
  if (result !== undefined) cliContext.out(output === 'json' ? json : textOf(result));
  printDiagnostics(diagnostics, cliContext);
  if (diagnostics.some(isFault)) cliContext.exit(diagnostics[0]?.code === 'tables/unknown-name' ? 2 : 1);
};

const conversionText = ({ tables, backup }: TablesAnswers['convert']): string => {
  if (tables.length === 0) return 'No table has to be converted.\n';
  const lines = tables
    .filter(({ why }) => why === undefined)
    .map(({ name, rows, source }) => `${visible(name)} is InnoDB. Rows, the same on each node: ${rows[source]}\n`);
  return lines.length === 0 ? '' : `${lines.join('')}Each node has a backup of its tables in ${backup}\n`;
};

const comparisonText = ({ tables, differing, undecided }: TablesAnswers['compare']): string =>
  `${tables - differing.length - undecided.length} of ${tables} InnoDB tables are the same on all nodes.\n`;
