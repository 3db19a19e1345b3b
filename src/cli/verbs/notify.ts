/** `relais notify --test`: every node sends a test message to the recipients in the file. */
import type { Verb } from '../verb.ts';

export const notify: Verb = (program, cliContext) => {
  program
    .command('notify')
    .summary('send a test alert')
    .description('Every node sends a test message to each recipient under `notify:` in the file.')
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .requiredOption('--test', 'send the test message')
    .action(async (file: string) => {
      const [{ loadConfig }, { sendTestNotice }, { printDiagnostics }] = await Promise.all([
        import('../load-config.ts'),
        import('../../actions/send-notice.ts'),
        import('../print-diagnostics.ts'),
      ]);
      const config = await loadConfig(file, cliContext);
      if (config === undefined) return;
      const { told, diagnostics } = await sendTestNotice(config, cliContext);
      cliContext.out(told.map((line) => `${line}\n`).join(''));
      if (diagnostics.length === 0) return;
      printDiagnostics(diagnostics, cliContext);
      cliContext.exit(1);
    });
};
