/** Makes a backup on a node. Only one is made in a cluster at a time. */
import { setTimeout as pause } from 'node:timers/promises';
import { type Command, type CommandResult, command, withTimeout } from '../../../command/command.ts';
import type { Host, RunOptions } from '../../../hosts/host.ts';
import type { Named } from '../names.ts';
import { backupsProgram } from './backups-fact.ts';

const pauseMs = 3000;
const mostPauses = 200;

/** Prints `standby`, `serving`, or in which state the database is that can't be backed up. */
export const askRole = (named: Named): Command => withTimeout(command(backupsProgram(named), 'role'), 10_000);

export const isAnotherRunning = ({ stderr }: CommandResult): boolean => stderr.includes(' is making a backup.');

/** Waits for ten minutes while another one runs, such as the first after an apply. @param onWait is called once */
export const makeBackup = async (
  named: Named,
  host: Pick<Host, 'run'>,
  options: RunOptions,
  onWait: () => void,
): Promise<CommandResult> => {
  const make = withTimeout(command(backupsProgram(named), 'now'), 12 * 3_600_000);
  let answer = await host.run(make, options);
  if (isAnotherRunning(answer)) onWait();
  for (let pauses = 0; pauses < mostPauses && isAnotherRunning(answer); pauses++) {
    await pause(pauseMs);
    answer = await host.run(make, options);
  }
  return answer;
};
