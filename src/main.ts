/** Entry point: reads the command line, runs one command, ends with its exit code. */
import { endWithError } from './cli/end-with-error.ts';
import { makeProgram } from './cli/make-program.ts';
import { openCliContext } from './cli/open-cli-context.ts';

const cliContext = openCliContext(process);

/** A function, because the build makes this file a script, which has no top-level await. */
const main = async (): Promise<void> => {
  // Node's exit code for a top-level await that never ends. Work that was left half done must not look like success.
  process.exitCode = 13;
  try {
    await makeProgram(cliContext).parseAsync(process.argv.slice(2), { from: 'user' });
  } catch (error) {
    await endWithError(error, cliContext);
  }
  // Only now it is known whether everything was written: a full disk or a closed pipe shows after the last write.
  process.stdout.write('', () => setImmediate(() => process.exit(cliContext.exitCode())));
};

void main();
