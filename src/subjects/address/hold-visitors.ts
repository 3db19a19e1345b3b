/** Has visitors wait while a server that they need starts again, or while their address goes to another node: they get no error. */
import type { Command } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';

/** Perl functions `end_connections`, `hold`, `finish_requests` and `release`, for a program in the same file. */
const holdVisitors = programText(import.meta.url, './hold-visitors.pl');

/** The Perl function `is_here`, likewise. */
export const isHereText = programText(import.meta.url, './is-here.pl');

const program = `${holdVisitors}\n${programText(import.meta.url, './while-visitors-wait.pl')}`;

export const waitProgram = '/usr/local/lib/relais/while-visitors-wait';

/** The same as a program of a node. Its parameters are those of while-visitors-wait.pl. */
export const visitorsWaitProgram = `#!/usr/bin/perl\n# Made by relais.\n${program}`;

/**
 * @param visited what they come to on that node: its addresses, or ports
 * @param uses a shell command that prints something as long as requests use what is interrupted
 */
export const whileVisitorsWait = (visited: readonly string[], command: Command, uses = ''): Command => ({
  ...command,
  argv: ['perl', '-e', program, '--', visited.join(','), uses, ...command.argv],
});
