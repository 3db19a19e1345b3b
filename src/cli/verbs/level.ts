/** `relais level`: gives the other nodes the packages, settings and pages that one has beyond relais.yaml. */
import { dryRunHelp, gather } from '../options.ts';
import type { LevelFlags } from '../run-level.ts';
import type { Verb } from '../verb.ts';

export const level: Verb = (program, cliContext) => {
  program
    .command('level')
    .summary('fix drift: copy packages, settings and pages to other nodes')
    .description(
      'Shows what one node has beyond relais.yaml and the others lack, and asks. Then it installs packages, copies files and switches a firewall on. Files that it replaces are kept, and no package is removed.',
    )
    .argument('[file]', 'the file', 'relais.yaml')
    .option('--from <node>', 'the node that has the right state; default: the one that serves')
    .option('--only <what>', 'only this path or package, or firewall; can be repeated', gather)
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'copy without a question')
    .addHelpText(
      'after',
      `
Examples:
  relais level
  relais level --from web2 --only php-bcmath --only /etc/php`,
    )
    .action(async (file: string, flags: LevelFlags) => {
      const { runLevel } = await import('../run-level.ts');
      await runLevel(file, flags, cliContext);
    });
};
