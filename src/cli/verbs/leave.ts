/** `relais leave`: ends the cluster, and leaves a plain web server. */
import { Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import { dryRunHelp, readSeconds } from '../options.ts';
import type { LeaveOptions } from '../run-leave.ts';
import type { Verb } from '../verb.ts';

export const leave: Verb = (program, cliContext) => {
  program
    .command('leave')
    .summary('end the cluster, and keep one node as a plain web server')
    .description(
      'One node keeps the sites, their certificates, the data and the address. It no longer needs relais, even after a reboot. ' +
        'relais removes everything else that it made, on every machine. It shows what stays and what ends, and asks first. An interrupted run continues when it is run again.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .option('--keep <node>', 'the node that continues; default: the one that serves now')
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'do not ask')
    .option('--packages', 'also remove the packages that only a cluster needs')
    .option('--allow-missing', 'continue although a machine is off; run the command again when it is back')
    .option('--wait <seconds>', 'how long to wait for another admin’s apply to end', readSeconds)
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async (file: string, options: LeaveOptions) => {
      const { runLeave } = await import('../run-leave.ts');
      await answerPrograms({ format: 'relais.leave/1', output: options.output }, cliContext, (heard) =>
        runLeave(file, options, heard),
      );
    });
};
