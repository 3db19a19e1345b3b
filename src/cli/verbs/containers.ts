/** `relais exec`, `relais restart` and `relais adopt`: work with the containers of a stack. */
import type { Rehearsal } from '../../actions/adopt.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { CliContext } from '../cli-context.ts';
import type { Verb } from '../verb.ts';

const siteHelp = 'a site with compose:, or the name of a stack';

export const exec: Verb = (program, cliContext) => {
  program
    .command('exec')
    .summary('run a command as a site, on the active node')
    .description(
      'Runs a command with the user, folder and environment of a site, and ends with its exit code. In a stack, the default container is the one that gets the visitors. Without a command: sh.',
    )
    .usage('[options] <site> [container] [-- command...]')
    .argument('<site>', 'a site, a stack, or a service with unit:')
    .argument('[words...]', 'a service of its compose.yaml; then, after --, the command')
    .option('-u, --user <user>', 'another user than that of the application')
    .option('--file <file>', 'the relais.yaml', 'relais.yaml')
    .passThroughOptions()
    .action(async (named: string, given: readonly string[], { user, file }: { user?: string; file: string }) => {
      const at = given.includes('--') ? given.indexOf('--') : given.length;
      const [[container, ...more], words] = [given.slice(0, at), given.slice(at + 1)];
      if (more.length > 0 || container?.startsWith('-')) {
        cliContext.err(
          'error: options come before the site, and the command after --\nExamples: relais exec shop.test -- php -v\n          relais exec -u root read app -- ls -l\n',
        );
        return cliContext.exit(2);
      }
      const config = await (await import('../load-config.ts')).loadConfig(file, cliContext);
      if (config === undefined) return;
      const { wordsOfExec } = await import('../../actions/containers.ts');
      const streams = process.stdin.isTTY && process.stdout.isTTY ? 'terminal' : 'pipes';
      const found = await wordsOfExec(
        config,
        { named, container, user, streams, words: words.length === 0 ? ['sh'] : words },
        cliContext,
      );
      if (!('argv' in found)) return await fail(found, cliContext);
      cliContext.exit(await (await import('../../hosts/ssh-attached.ts')).attach(found.argv));
    });
};

export const restart: Verb = (program, cliContext) => {
  program
    .command('restart')
    .summary('restart the containers of a stack; its visitors wait')
    .description(
      'Lets open requests end, and starts all containers of a stack again, on the same node. Other sites are not touched.',
    )
    .argument('<site>', siteHelp)
    .option('--file <file>', 'the relais.yaml', 'relais.yaml')
    .action(async (named: string, { file }: { readonly file: string }) => {
      const config = await (await import('../load-config.ts')).loadConfig(file, cliContext);
      if (config === undefined) return;
      const { actionContext } = await import('../prepare-plan.ts');
      const { restartStack } = await import('../../actions/containers.ts');
      const begin = (stack: string, node: string): void =>
        cliContext.err(`Restarting the containers of ${stack} on ${node} …\n`);
      const faults = await restartStack(config, named, actionContext(cliContext, 'auto'), begin);
      if (faults.length > 0) return await fail(faults, cliContext);
      cliContext.err('They answer again.\n');
    });
};

export const adopt: Verb = (program, cliContext) => {
  program
    .command('adopt')
    .summary('move a stack from Docker to the cluster, with its data')
    .description(
      'Copies the volumes and the database of a stack that Docker runs on a node, and tries them. Then it says how long visitors will wait, asks, and moves the stack.',
    )
    .argument('<site>', siteHelp)
    .option('-y, --yes', 'do not ask before visitors wait')
    .option('--file <file>', 'the relais.yaml', 'relais.yaml')
    .action(async (named: string, { file, yes }: { readonly file: string; readonly yes?: true }) => {
      const config = await (await import('../load-config.ts')).loadConfig(file, cliContext);
      if (config === undefined) return;
      const [{ actionContext }, { adoptStack }, { askYes }, { printDiagnostics }] = await Promise.all([
        import('../prepare-plan.ts'),
        import('../../actions/adopt.ts'),
        import('../ask-yes.ts'),
        import('../print-diagnostics.ts'),
      ]);
      const agrees = async (stack: string, { pauseS, untried }: Rehearsal): Promise<boolean> => {
        if (untried !== undefined) printDiagnostics([untried], cliContext);
        const errors = pauseS > 45 ? ' After a minute they get an error.' : '';
        cliContext.err(
          `Visitors of ${stack} will wait for about ${pauseS} s, and for the stop of Docker's containers.${errors}\n`,
        );
        return yes ?? (cliContext.interactive && (await askYes('Move it now?', cliContext)));
      };
      const result = await adoptStack(config, { named, agrees }, actionContext(cliContext, 'auto'));
      if (typeof result !== 'string') return await fail(result, cliContext);
      cliContext.err(endings[result]);
      if (result === 'declined') cliContext.exit(cliContext.signal.aborted ? 130 : 1);
    });
};

const endings = {
  adopted: "The cluster runs it now. Docker's containers are stopped, and its volumes stay as they were.\n",
  unchanged: 'The cluster runs it already.\n',
  declined: 'Docker serves as before. To move it without a question, add --yes.\n',
};

const fail = async (faults: readonly Diagnostic[], cliContext: CliContext): Promise<void> => {
  const [{ printDiagnostics }, { usageCodes }] = await Promise.all([
    import('../print-diagnostics.ts'),
    import('../../actions/containers.ts'),
  ]);
  printDiagnostics(faults, cliContext);
  cliContext.exit(faults.some(({ code }) => usageCodes.includes(code)) ? 2 : 1);
};
