/** `relais apply`: changes the nodes until they match the file, and succeeds only when the page answers. */
import { Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import type { CliContext } from '../cli-context.ts';
import {
  adoptHelp,
  allowHelp,
  allowMissingHelp,
  confirmTimeoutHelp,
  dryRunHelp,
  gather,
  readAllow,
  readConfirmTimeout,
  readSeconds,
  verboseHelp,
} from '../options.ts';
import type { ProgressMode } from '../progress/render-progress.ts';
import type { ApplyOptions } from '../run-apply.ts';
import type { Verb } from '../verb.ts';

interface Options extends ApplyOptions {
  readonly output: 'text' | 'plain' | 'ndjson' | 'json';
  readonly dryRun?: true;
}

const modes: Readonly<Record<Options['output'], ProgressMode>> = {
  text: 'auto',
  plain: 'plain',
  json: 'plain',
  ndjson: 'ndjson',
};

export const apply: Verb = (program, cliContext) => {
  program
    .command('apply')
    .summary('change the nodes until they match the file')
    .description(
      'Shows the changes, asks before a service is interrupted, changes all nodes in parallel, and succeeds only when the ' +
        'page answers at the service address. A second run changes nothing. An interrupted apply continues when it is run again.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .addOption(
      new Option('--output <format>', 'output format; plain prints every step, ndjson every event, json the result')
        .choices(['text', 'plain', 'ndjson', 'json'])
        .default('text'),
    )
    .option('--wait <seconds>', 'how long to wait for another admin’s apply to end', readSeconds)
    .option('--confirm-timeout <seconds>', confirmTimeoutHelp, readConfirmTimeout)
    .option('--dry-run', `${dryRunHelp}, as relais plan does`)
    .option('-y, --yes', 'do not ask before a short interruption of a service')
    .option('--allow <what>', allowHelp, readAllow)
    .option('--adopt <id>', adoptHelp, gather)
    .option('--allow-missing', allowMissingHelp)
    .option('--verbose', verboseHelp)
    .action(async (file: string, options: Options) => {
      if (options.dryRun) {
        const { runPlan } = await import('../run-plan.ts');
        const output = options.output.endsWith('json') ? 'json' : 'text';
        return await answerPrograms({ format: 'relais.plan/1', output }, cliContext, (heard) =>
          runPlan(file, { ...options, output }, heard),
        );
      }
      const { runApply } = await import('../run-apply.ts');
      const { withStepLog } = await import('../progress/step-log.ts');
      const { output, verbose } = options;
      await answerPrograms({ format: 'relais.apply/1', output }, cliContext, (heard) => {
        const run = (shown: CliContext) => runApply(file, output, modes[output], shown, options);
        return output === 'text' && !verbose ? withStepLog('apply', heard, run) : run(heard);
      });
    });
};
