/** Starts and ends the program that writes a host's files to its disk after 30 s. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { programText } from '../../../command/program-text.ts';
import { type BackgroundProgram, endProgram, isRunning, startProgram } from '../background-program.ts';

/** No effect if it runs for this boot. @param pid the host's first process */
export const startWriteBack = async (disk: string, pid: number): Promise<void> => {
  if (await isRunning(writeBackOf(disk, `${pid}\0`))) return;
  await endWriteBack(disk);
  await writeFile(programOf(disk), programText(import.meta.url, './write-back.pl'));
  await startProgram(writeBackOf(disk), ['perl', programOf(disk), String(pid)], 'write-back.log');
};

export const endWriteBack = (disk: string): Promise<void> => endProgram(writeBackOf(disk));

const programOf = (disk: string): string => join(disk, 'write-back.pl');

const writeBackOf = (disk: string, argument = ''): BackgroundProgram => ({
  folder: disk,
  isIt: (words) => words.startsWith(`perl\0${programOf(disk)}\0${argument}`),
});
