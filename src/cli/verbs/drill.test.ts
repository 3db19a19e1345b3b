import { CommanderError } from 'commander';
import { describe, expect, it } from 'vitest';
import { printedBy } from '../../../test/printed-by.ts';
import { makeProgram } from '../make-program.ts';

const saidOf = async (word: string): Promise<string> => {
  const { stderr } = await printedBy('/', async (cliContext) => {
    await expect(makeProgram(cliContext).parseAsync(['drill', word], { from: 'user' })).rejects.toThrow(CommanderError);
  });
  return stderr;
};

describe('a drill that there is not', () => {
  it.each([
    ['stop', 'Did you mean stop-cluster?'],
    ['cluster', 'Did you mean stop-cluster?'],
    ['stop-clutser', 'Did you mean stop-cluster?'],
    ['power', 'Did you mean power-off?'],
    [
      'wat',
      'Possible commands: list, standby, stop-cluster, network-restart, kill-server, freeze-server, error-page, kill-corosync, stuck-address, power-off, freeze-node, pull-cable, isolate, fence, report.',
    ],
  ])('%s: %s', async (word, hint) => {
    expect(await saidOf(word)).toContain(`error: unknown command '${word}'\n(${hint})`);
  });
});
