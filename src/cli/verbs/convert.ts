/** `relais convert`: converts between a CIB, crm commands and corosync.conf. */
import { InvalidArgumentError, Option } from 'commander';
import type { ConvertOptions } from '../../extras/import/convert.ts';
import { requireOptions, schemasHelp } from '../options.ts';
import type { Verb } from '../verb.ts';

export const convert: Verb = (program, cliContext) => {
  const command = program
    .command('convert')
    .summary('convert between a CIB, crm commands and corosync.conf')
    .description(
      'Converts a CIB, commands of the crm shell or a corosync.conf into another of these formats. Standard error lists what the target format cannot express. To get a relais.yaml, use relais import.',
    );
  requireOptions(
    command,
    new Option('--from <format>', 'format of the file').choices(languages).argParser(readFrom),
    new Option('--to <format>', 'target format').choices(languages),
  )
    .option('--schemas <folder>', `when reading a CIB: ${schemasHelp}`)
    .argument('<file>', 'the file; - is standard input')
    .addHelpText(
      'after',
      `
Examples:
  cibadmin --query | relais convert --from cib --to crm -
  relais convert --from crm --to cib commands.crm
  relais convert --from corosync --to crm /etc/corosync/corosync.conf

Exit codes: 0 success, 1 mistakes found, 2 file not found.`,
    )
    .action(async (file: string, wishes: ConvertOptions) => {
      const { runConvert } = await import('../run-conversion.ts');
      await runConvert(file, wishes, cliContext);
    });
};

const languages = ['cib', 'corosync', 'crm'];

/** Suggests `relais import` for formats that only it can read. */
const readFrom = (word: string): string => {
  if (languages.includes(word)) return word;
  const sources = new Map([
    ['keepalived', 'FILE'],
    ['live', 'HOST'],
  ]);
  const source = sources.get(word);
  const instead = source === undefined ? '' : ` To create a relais.yaml, use relais import --from ${word} ${source}`;
  throw new InvalidArgumentError(`Allowed choices are ${languages.join(', ')}.${instead}`);
};
