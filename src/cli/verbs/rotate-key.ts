/** `relais rotate-key`: replaces the keys by which the machines know each other. */
import { Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import { dryRunHelp } from '../options.ts';
import type { Verb } from '../verb.ts';

interface Options {
  readonly output: 'text' | 'plain' | 'ndjson' | 'json';
  readonly plan?: true;
}

export const rotateKey: Verb = (program, cliContext) => {
  program
    .command('rotate-key')
    .summary('replace the keys by which the machines know each other')
    .description(
      'Replaces the keys of Corosync, of the database, and of the copies of folders, sessions and Valkey, while visitors are served. A host that has only the old keys can no longer join.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .addOption(
      new Option('--output <format>', 'output format').choices(['text', 'plain', 'ndjson', 'json']).default('text'),
    )
    .addOption(new Option('--dry-run', dryRunHelp).implies({ plan: true }))
    .option('--plan', 'the same as --dry-run')
    .action(async (file: string, { output, plan }: Options) => {
      const { planRotateKey, runRotateKey } = await import('../run-rotate-key.ts');
      const [format, run] =
        plan === true ? (['relais.plan/1', planRotateKey] as const) : (['relais.apply/1', runRotateKey] as const);
      await answerPrograms({ format, output }, cliContext, (heard) => run(file, output, heard));
    });
};
