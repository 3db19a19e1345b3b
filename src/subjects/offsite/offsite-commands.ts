/** Commands for the program `offsite` on a node, and what it prints: see node/head.py. */

import * as z from 'zod';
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

/** Seconds since 1970, and the same as the nodes show them. */
const span = z.object({ from: z.number(), to: z.number(), fromText: z.string(), toText: z.string() });

export type Span = z.output<typeof span>;

export const momentsSchema = z.object({
  store: z.string(),
  /** Every moment within these can be restored, from the store or a node. Null without a database. */
  database: z.array(span).nullable(),
  /** The same from the store alone. */
  stored: z.array(span).nullable(),
  /** Both for a second database, if there is one. */
  secondDatabase: z.array(span).optional(),
  secondStored: z.array(span).optional(),
  files: span.extend({ count: z.number() }).nullable(),
});

export type Moments = z.output<typeof momentsSchema>;

export const momentSchema = z.object({
  at: z.number(),
  time: z.string(),
  /** With before-drop: the first statement that deleted something, and how many followed each other. */
  statement: z.string().optional(),
  statements: z.number().optional(),
  /** The nightly backup to which the log was applied, and the node that made it. */
  base: z.looseObject({ name: z.string(), at: z.number(), isGood: z.boolean() }),
  of: z.string(),
});

export type Moment = z.output<typeof momentSchema>;
