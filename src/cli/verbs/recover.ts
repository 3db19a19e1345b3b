/** `relais recover`: confirms to the cluster that a lost node is off, or that the cause of a failure is fixed. */
import type { RecoverFlags } from '../run-recover.ts';
import type { Verb } from '../verb.ts';

export const recover: Verb = (program, cliContext) => {
  program
    .command('recover')
    .summary('restart services that wait for your decision')
    .description(
      'A node is lost and could not be switched off, or was not seen since the cluster started: nothing takes over, because that node may still run. ' +
        'recover asks whether the node is really off, checks that it does not answer, confirms this to the cluster, and waits until the services are back.\n\n' +
        'The node with the newest rows or files is lost, so the other one answers HTTP 503: recover asks the same, and lets it go on with the data that it has.\n\n' +
        'Pacemaker gave up a resource after failures, or blocked one that it could not stop: recover clears the failures, so that Pacemaker tries again. Fix the cause first: relais status shows it.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .option(
      '--off <node>',
      'a node that you have checked to be off; may be repeated',
      (node: string, before: string[]) => [...before, node],
      [],
    )
    .action(async (file: string, flags: RecoverFlags) => {
      const { runRecover } = await import('../run-recover.ts');
      await runRecover(file, flags, cliContext);
    });
};
