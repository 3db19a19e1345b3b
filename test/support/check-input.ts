/** What a check gets, for a test of that check alone. */
import type { CheckInput } from '../../src/checks/check.ts';
import type { Command, CommandResult } from '../../src/command/command.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { valuesOf } from '../../src/facts/fact.ts';
import { hostFacts } from '../../src/facts/fact-list.ts';
import type { Host } from '../../src/hosts/host.ts';

/** @param file the text of a relais.yaml. Its nodes have no facts, and answer each command by `answer`. */
export const checkInput = (
  file: string,
  answer: (command: Command, node: string) => Partial<CommandResult>,
): CheckInput => {
  const { config, diagnostics } = readConfig(file, 'relais.yaml');
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  const nodes = config.nodes.map((node) => {
    const run = async (command: Command) => ({
      exitCode: 0,
      stdout: '',
      stderr: '',
      elapsedMs: 1,
      ...answer(command, node.name),
    });
    const host: Partial<Host> = { name: node.name, run, ask: (commands) => Promise.all(commands.map(run)) };
    return { node, host: host as Host, facts: valuesOf(hostFacts, []), agents: new Map(), clockAheadMs: 0 };
  });
  return { config, nodes, options: {}, unreachable: [] };
};
