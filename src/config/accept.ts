/** `accept:` in relais.yaml: risks that the admin knows. A new one is a word here, and comes from `risks` of its subject. */
import * as z from 'zod';
import type { Place } from '../diagnostic/diagnostic.ts';
import { described } from './schema/fields.ts';

const riskNames = ['asynchronous-commit', 'split-brain'] as const;

export type RiskName = (typeof riskNames)[number];

/** `check`, `plan` and `apply` refuse a file that has it and does not accept it. All other commands work. */
export interface Risk {
  readonly name: RiskName;
  readonly message: string;
  /** How to get rid of it. How to accept it is said after that. */
  readonly remedy: string;
  readonly place: Place;
}

export const acceptSchema = described(
  z.array(z.enum(riskNames)),
  'Risks that you know and accept. Without its word here, check, plan and apply refuse a file with such a risk. asynchronous-commit: a user or database of PostgreSQL has synchronous_commit off, so its last commits are lost with a node. split-brain: two nodes with data have neither an arbiter nor fence devices, so both store data when they lose their connection.',
  ['split-brain'],
);

/** For files that relais writes. It never accepts the risk for the admin. */
export const splitBrainComment =
  '# accept: [split-brain] # instead of an arbiter, for sites with data: after such a split, what one node stored may be lost';
