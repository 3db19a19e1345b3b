/** `relais files`: lists and restores files that were deleted in replicated folders. */
import { Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import { dryRunHelp } from '../options.ts';
import type { FilesFlags } from '../run-files.ts';
import type { Verb } from '../verb.ts';

const since = 'such as 11:00, "yesterday 11:00", "2026-12-22 11:00" or 2h (two hours ago), by the clock of the nodes';

export const files: Verb = (program, cliContext) => {
  const parent = program
    .command('files')
    .summary('restore files that were deleted in a replicated folder')
    .description(
      'Files that are deleted or replaced in a folder under sync:, in a sync volume of a stack, or in the folder of a site with writable: yes, are kept on the nodes for 30 days.',
    );
  const verb = (name: 'list' | 'restore', summary: string) =>
    parent
      .command(name)
      .summary(summary)
      .argument('<folder>', 'a replicated folder, a folder or file below it, or the name of a site with writable: yes')
      .argument('[file]', 'the file; - is standard input', 'relais.yaml')
      .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'));
  verb('list', 'list deleted and replaced files')
    .option('--since <time>', since, '30d')
    .action(async (folder: string, file: string, flags: FilesFlags) => {
      const { runFilesList } = await import('../run-files.ts');
      await answerPrograms({ format: 'relais.files/1', output: flags.output }, cliContext, (heard) =>
        runFilesList(folder, file, flags, heard),
      );
    });
  verb('restore', 'restore files that were deleted since a time')
    .description(
      'Shows the files that were deleted since then, asks, and restores them. Existing files stay unchanged, unless --replaced is given.',
    )
    .option('--since <time>', since, '24h')
    .option(
      '--replaced',
      'also restore earlier versions of files that were replaced; the current versions are kept, too',
    )
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'do not ask')
    .action(async (folder: string, file: string, flags: FilesFlags) => {
      const { runFilesRestore } = await import('../run-files.ts');
      await answerPrograms({ format: 'relais.files/1', output: flags.output }, cliContext, (heard) =>
        runFilesRestore(folder, file, flags, heard),
      );
    });
};
