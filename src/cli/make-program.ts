/** Builds the command line with commander. */
import { Command } from 'commander';
import { version } from '../actions/version.ts';
import type { CliContext } from './cli-context.ts';
import { verbs } from './verb-list.ts';

/** Throws a CommanderError instead of exiting. Settings stand before the verbs, because verbs inherit them when they are added. */
export const makeProgram = (cliContext: CliContext): Command => {
  const program = new Command('relais')
    .description('High availability from one file: two Debian machines, one address, one site that stays up.')
    .version(`relais ${version}`, '-V, --version', 'show the version')
    .helpOption('-h, --help', 'show help')
    .helpCommand('help [verb]', 'show help of a verb')
    // Options after a verb belong to the verb, as in `relais lab run HOST node --version`.
    .enablePositionalOptions()
    .showSuggestionAfterError()
    .showHelpAfterError('(--help lists the commands and options)')
    .configureOutput({
      writeOut: cliContext.out,
      writeErr: cliContext.err,
      getOutHasColors: () => cliContext.colour,
      getErrHasColors: () => cliContext.colour,
    })
    .addHelpText('after', help)
    .exitOverride();
  for (const verb of verbs) verb(program, cliContext);
  return program;
};

const help = `
You need two machines with Debian 12 or 13 that you can log in to by ssh with a
key, as root or with sudo, and a free address in their network. A database needs
a small third machine. Run relais on any Linux machine, in a folder for the
cluster.

Begin with:
  relais init       write a first relais.yaml
  relais check      find mistakes in the file and on the machines
  relais plan       show what apply would change
  relais apply      make the changes

Exit codes: 0 success, 1 failure, 2 invalid arguments, 130 interrupted.`;
