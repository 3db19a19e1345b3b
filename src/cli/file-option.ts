/** Each verb whose last argument is the relais.yaml accepts it as `--file`, too. */
import type { Command } from 'commander';

/** Adds the option to this verb and to those below it. */
export const addFileOption = (command: Command): void => {
  for (const child of command.commands) addFileOption(child);
  const at = command.registeredArguments.findIndex((each) => each.name() === 'file' && !each.required);
  // `history show --file` has another meaning, and an option of `history` would hide it.
  const isTaken = [command, ...command.commands].some(({ options }) => options.some(({ long }) => long === '--file'));
  if (at < 0 || isTaken) return;
  command.option('--file <file>', 'the same as the argument [file]').hook('preAction', () => {
    const { file } = command.opts<{ file?: string }>();
    if (file === undefined) return;
    // Where arguments are left out, a file may stand in their place.
    const other = command.args.find((word, place) => place === at || /\.ya?ml$|^-$/.test(word));
    if (other !== undefined) command.error(`error: give one file, not both ${other} and ${file}`, { exitCode: 2 });
    command.processedArgs[at] = file;
  });
};
