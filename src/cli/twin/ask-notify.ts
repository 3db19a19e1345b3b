/** The last question of `relais twin`. */
import { faultsOfParts } from '../../config/new-file.ts';
import { askAlerts } from '../ask-alerts.ts';
import { Cancelled } from '../ask-one.ts';
import type { CliContext } from '../cli-context.ts';
import { printDiagnostics } from '../print-diagnostics.ts';
import type { WishFlags } from './ask-wishes.ts';

/** @returns '' for nobody; undefined after a message */
export const askWhoIsAlerted = async ({ notify }: WishFlags, cliContext: CliContext): Promise<string | undefined> => {
  const faults = faultsOfParts({ notify });
  if (faults.length > 0) {
    printDiagnostics(faults, cliContext);
    return void cliContext.exit(1);
  }
  try {
    return notify ?? (cliContext.interactive ? await askAlerts() : '');
  } catch (error) {
    if (!(error instanceof Cancelled)) throw error;
    cliContext.err('Nothing was written.\n');
    return void cliContext.exit(130);
  }
};
