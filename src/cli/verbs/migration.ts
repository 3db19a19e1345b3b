/** `relais migration`: corrects the record by which an apply knows whether `migrate:` has run. */
import { Argument } from 'commander';
import type { Verb } from '../verb.ts';

const endings = {
  again: 'The next apply runs the migration.\n',
  done: 'The migration counts as complete. The next apply continues with its version.\n',
};

export const migration: Verb = (program, cliContext) => {
  program
    .command('migration')
    .summary('let a migration run again, or mark it as done')
    .description(
      'With again, the next apply runs migrate: even if it has run for that version, as after a restore of the database. With done, a failed or interrupted migration counts as complete.',
    )
    .addArgument(new Argument('<decision>', 'what the next apply does').choices(Object.keys(endings)))
    .argument('<site>', 'a site or service with migrate:')
    .option('--file <file>', 'the relais.yaml', 'relais.yaml')
    .action(async (decision: keyof typeof endings, named: string, { file }: { readonly file: string }) => {
      const config = await (await import('../load-config.ts')).loadConfig(file, cliContext);
      if (config === undefined) return;
      const { actionContext } = await import('../prepare-plan.ts');
      const { decideMigration } = await import('../../actions/applications.ts');
      const faults = await decideMigration(config, named, decision, actionContext(cliContext, 'auto'));
      if (faults.length === 0) return cliContext.err(endings[decision]);
      (await import('../print-diagnostics.ts')).printDiagnostics(faults, cliContext);
      cliContext.exit(faults[0]?.code === 'migrate/unknown' ? 2 : 1);
    });
};
