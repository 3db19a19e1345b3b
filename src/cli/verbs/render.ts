/** `relais render`: prints the full configuration that a file describes, in several formats. */
import { InvalidArgumentError, Option } from 'commander';
import type { RenderOptions } from '../../extras/import/render.ts';
import { type PacemakerVersion, parsePacemakerVersion } from '../../formats/cib/version/pacemaker-version.ts';
import { schemasHelp } from '../options.ts';
import type { Verb } from '../verb.ts';

export const render: Verb = (program, cliContext) => {
  program
    .command('render')
    .summary('show the full configuration that the file describes')
    .description(
      'Prints the configuration behind the file: as relais.yaml with every Pacemaker object, as a CIB, as commands of the crm shell, as corosync.conf, or as all files for the nodes. Contacts no node.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .addOption(
      new Option('--as <form>', 'output form').choices(['yaml', 'cib', 'crm', 'corosync', 'files']).default('yaml'),
    )
    .option('--pacemaker <version>', 'target version of Pacemaker, such as 2.1.5 or 3.0.2', readVersion)
    .option('--schemas <folder>', schemasHelp)
    .addHelpText(
      'after',
      `
Examples:
  relais render
  relais render --as crm other.yaml
  relais render --as cib | crm_simulate --xml-file - --simulate

Exit codes: 0 success, 1 mistakes found, 2 file not found.`,
    )
    .action(async (file: string, wishes: RenderOptions) => {
      const { runRender } = await import('../run-conversion.ts');
      await runRender(file, wishes, cliContext);
    });
};

const readVersion = (word: string): PacemakerVersion => {
  const version = parsePacemakerVersion(word);
  if (version === undefined) throw new InvalidArgumentError('Use the form 3.0.0.');
  return version;
};
