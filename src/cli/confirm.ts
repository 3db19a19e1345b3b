/** The last question of a command that has shown what it is about to change. */
import { fault } from '../diagnostic/diagnostic.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface ConfirmFlags {
  readonly yes?: true;
  readonly dryRun?: true;
}

/** Sets the exit code if it returns false. `--dry-run` wins over `--yes`. @param code of the error without a terminal */
export const isConfirmed = async (
  question: string,
  code: string,
  { yes, dryRun }: ConfirmFlags,
  cliContext: CliContext,
): Promise<boolean> => {
  if (!dryRun && !yes && !cliContext.interactive) {
    const message = 'Nothing was changed: there is no terminal to ask for confirmation.';
    printDiagnostics([fault(code, { message, remedy: 'Add --yes.' })], cliContext);
    cliContext.exit(2);
    return false;
  }
  if (!dryRun && (yes || (await askYes(question, cliContext)))) return true;
  cliContext.err('Nothing was changed.\n');
  if (!dryRun) cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  return false;
};
