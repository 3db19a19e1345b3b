/** `relais tables`: keeps the rows of MariaDB the same on all nodes. */
import { Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import { dryRunHelp } from '../options.ts';
import type { TablesFlags } from '../run-tables.ts';
import type { Verb } from '../verb.ts';

export const tables: Verb = (program, cliContext) => {
  const parent = program
    .command('tables')
    .summary('convert MariaDB tables to InnoDB, or compare the nodes')
    .description(
      'MariaDB replicates only InnoDB safely, so the nodes convert other tables automatically. This is for those that they have to leave.',
    );
  const verb = (name: 'convert' | 'compare', summary: string, description: string) =>
    parent
      .command(name)
      .summary(summary)
      .description(description)
      .argument('[file]', 'the file; - is standard input', 'relais.yaml')
      .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
      .action(async (file: string, flags: TablesFlags) => {
        const { runCompare, runConvert } = await import('../run-tables.ts');
        await answerPrograms({ format: 'relais.tables/1', output: flags.output }, cliContext, (heard) =>
          (name === 'convert' ? runConvert : runCompare)(file, flags, heard),
        );
      });
  verb(
    'convert',
    'convert tables to InnoDB',
    'Lists the tables that are not InnoDB, and asks. Then it backs up each one, gives all nodes the same rows, converts it, and verifies each node. Statements that use the table wait meanwhile.',
  )
    .option('--from <node>', 'the node whose rows count; needed if the serving node lacks rows of another one')
    .option('--table <database.table>', 'only this table; may be repeated', (name: string, before: string[] = []) => [
      ...before,
      name,
    ])
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'do not ask');
  verb(
    'compare',
    'check that all nodes have the same rows',
    'Compares checksums of all InnoDB tables at one position of the replication, while writes continue. The nodes also do this once a week.',
  );
};
