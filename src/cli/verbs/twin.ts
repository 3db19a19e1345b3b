/** `relais twin`: makes two of one running server. */
import { type Command, Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import type { TwinFlags } from '../twin/run-twin.ts';
import type { Verb } from '../verb.ts';

interface Flags extends TwinFlags {
  readonly look?: true;
  readonly compare?: true;
  readonly undo?: true;
  readonly output: 'text' | 'json';
}

export const twin: Verb = (program, cliContext) => {
  program
    .command('twin')
    .summary('copy a running server to a second machine')
    .description(
      'Looks at a running server, writes a relais.yaml for it and a second machine, and copies it there while it serves. Then relais apply makes a cluster of both.',
    )
    .argument('<server>', 'the running server: a destination for ssh, such as root@my-server')
    .argument('[second]', 'the second machine, with the same release of Debian')
    .option('--look', 'only show what runs on the server, and what two machines can’t have at the same time')
    .addOption(new Option('--dry-run', 'the same as --look').implies({ look: true }).conflicts(['undo', 'compare']))
    .option('--compare', 'request the pages of the last day from both machines, and show where they differ')
    .option('--undo', 'undo the copy on one machine: relais twin --undo MACHINE')
    .option(
      '--address <address>',
      'a new address for visitors, or in different networks a name; you change the DNS later',
    )
    .option('--own-address <address>', 'a new address for the running server; visitors keep its present one')
    .option('--arbiter <address>', 'a third Debian machine; sites with data need it')
    .option('--notify <address|URL>', 'who gets alerts: a mail address, or a URL of ntfy, Slack, Mattermost or Teams')
    .option('-y, --yes', 'copy without a question')
    .addOption(
      new Option('--output <format>', 'output format of --look and --compare')
        .choices(['text', 'json'])
        .default('text'),
    )
    .addHelpText(
      'after',
      `
Examples:
  relais twin --look root@my-server
  relais twin root@my-server root@second
  relais twin root@my-server root@second --own-address 192.0.2.13
  relais twin --compare root@my-server root@second
  relais twin --undo root@second`,
    )
    .action(async (server: string, second: string | undefined, flags: Flags, command: Command) => {
      const { output } = flags;
      if (flags.look === true) {
        const { runLook } = await import('../twin/run-look.ts');
        return await answerPrograms({ format: 'relais.server/1', output }, cliContext, (heard) =>
          runLook(server, output, heard),
        );
      }
      if (flags.undo === true) {
        const { runUndo } = await import('../twin/run-undo.ts');
        return await runUndo(second ?? server, flags, cliContext);
      }
      if (second === undefined)
        return command.error('error: name the second machine, too, or add --look', { exitCode: 2 });
      if (flags.compare === true) {
        const { runCompare } = await import('../twin/run-compare.ts');
        return await answerPrograms({ format: 'relais.comparison/1', output }, cliContext, (heard) =>
          runCompare([server, second], output, heard),
        );
      }
      const { runTwin } = await import('../twin/run-twin.ts');
      const { withStepLog } = await import('../progress/step-log.ts');
      await withStepLog('twin', cliContext, (shown) => runTwin([server, second], flags, shown));
    });
};
