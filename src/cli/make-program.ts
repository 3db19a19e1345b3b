/** Builds the command line with commander. */
import { Command } from 'commander';
import { version } from '../actions/version.ts';
import type { CliContext } from './cli-context.ts';
import { addFileOption } from './file-option.ts';
import { verbsByHeading } from './verb-list.ts';

/** Throws a CommanderError instead of exiting. Settings stand before the verbs, because verbs inherit them when they are added. */
export const makeProgram = (cliContext: CliContext): Command => {
  const program = new Command('relais')
    .description(firstSteps)
    .version(`relais ${version}`, '-V, --version', 'show the version')
    .helpOption('-h, --help', 'show help')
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
  for (const [heading, verbs] of Object.entries(verbsByHeading)) {
    program.commandsGroup(heading);
    for (const verb of verbs) verb(program, cliContext);
  }
  addFileOption(program);
  return program
    .configureHelp({ subcommandTerm: (verb) => verb.name() })
    .helpCommand('help [verb]', 'show the arguments and options of a command');
};

const firstSteps = `High availability from one file: two Debian machines, one address, one site that
stays up.

Begin with:
  relais init     write a first relais.yaml (from a running server: relais twin)
  relais check    find mistakes in the file and on the machines
  relais plan     show what apply would change
  relais apply    make the changes
  relais status   see whether all is healthy, and what to do if not`;

const help = `
To go back after:
  a bad deploy           relais rollback
  deleted rows           relais backup restore
  deleted files          relais files restore
  a blocked failover     relais recover
  the loss of all nodes  relais restore

You need two machines with Debian 12 or 13 that you can log in to by ssh with a
key, as root or with sudo, and a free address in their network. A database needs
a small third machine. Run relais on any Linux machine, in a folder for the
cluster.

Exit codes: 0 success, 1 failure, 2 invalid arguments, 130 interrupted.`;
