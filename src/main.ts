/** Entry point: reads the command line, runs one command, ends with its exit code. */
import { enableCompileCache } from 'node:module';
import { cacheFolder } from './actions/user-folders.ts';
import { endWithError } from './cli/end-with-error.ts';
import { makeProgram } from './cli/make-program.ts';
import { openCliContext } from './cli/open-cli-context.ts';

// For the code of the verbs, which is loaded later. Node's own default is a folder in /tmp, which any user could prepare.
enableCompileCache(cacheFolder('compiled', process.env));

const cliContext = openCliContext(process);

try {
  await makeProgram(cliContext).parseAsync(process.argv.slice(2), { from: 'user' });
} catch (error) {
  await endWithError(error, cliContext);
}
// Only now it is known whether everything was written: a full disk or a closed pipe shows after the last write.
process.stdout.write('', () => setImmediate(() => process.exit(cliContext.exitCode())));
