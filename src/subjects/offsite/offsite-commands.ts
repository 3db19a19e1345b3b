/** Commands for the program `offsite` on a node: see src/node/relais/offsite/main.py. */
import { type Command, command, script, withTimeout } from '../../command/command.ts';
import type { UsedEngine } from '../database/engine.ts';
import { offsiteProgram, testUnit } from './node-files.ts';

const hourMs = 3_600_000;

const offsite = (hours: number, ...words: readonly string[]): Command =>
  withTimeout(command(offsiteProgram, ...words), hours * hourMs);

export const sendNow: Command = offsite(24, 'now');
export const testNow: Command = offsite(24, 'test');
export const listMoments: Command = offsite(0.5, 'list');

/** @param when a time as date(1) reads it, an age such as `2h`, or `before-drop` */
export const startMoment = (
  what: string,
  when: string,
  { name, suffix }: Pick<UsedEngine, 'name' | 'suffix'>,
): Command => offsite(6, 'start', what, when, ...(suffix === undefined ? [] : [name]));

/** The weekly test uses the same second server, and can wait. */
export const stopTest: Command = withTimeout(script('systemctl stop "$1" 2>/dev/null || :', testUnit), 120_000);
