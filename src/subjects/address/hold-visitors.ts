/** Has visitors wait while a server that they need starts again, or while their address goes to another node: they get no error. */
import type { Command } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';

export const waitModule = 'address.wait';
export const waitProgram = '/usr/local/lib/relais/while-visitors-wait';

/**
 * It brings its modules along, because only nodes with a hand-over have the program.
 * @param visited what they come to on that node: its addresses, or ports
 * @param uses a shell command that prints something as long as requests use what is interrupted
 */
export const whileVisitorsWait = (visited: readonly string[], command: Command, uses = ''): Command => ({
  ...command,
  argv: [...sentProgram(waitModule), visited.join(','), uses, ...command.argv],
});
