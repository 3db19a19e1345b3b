/** `accept:` in relais.yaml: risks that the admin knows. A new one is a line of `meanings`. */
import * as z from 'zod';
import { type Diagnostic, fault, type Place } from '../diagnostic/diagnostic.ts';
import { textOf } from './grammar/grammar.ts';
import { described } from './schema/fields.ts';

/** A word that ends with a colon is followed by the name of what has the risk. */
const meanings = {
  'asynchronous-commit':
    'a user or database of PostgreSQL has synchronous_commit off, so its last commits are lost with a node',
  'asynchronous-files:':
    'the service or the stack of that name has no mirrored volume, so its files are copied later, and a failover lacks the newest ones',
  'data-not-kept:': 'the container of that name is under keep:, so each move or failover gives it other data, or none',
  'databases-apart:': 'the unit or the server of that name is a database, which has its own data on each node',
  'htaccess-writable:': 'the site of that name can write an .htaccess, by which Apache reads the files of other sites',
  'password-in-process-list:': 'each local user can read the password of the fence device of that name',
  'password-unencrypted:': 'the site of that name asks for its password over http',
  'split-brain':
    'two nodes with data have neither an arbiter nor fence devices, so both store data when they lose their connection',
  'superuser:': 'the stack of that name logs in as postgres, who may read and change every database',
  'unchecked-certificate:': 'the fence device of that name gets its password without a check of its certificate',
  'unit-deletes-data:': 'the unit of that name deletes the volumes of its containers at each move',
} as const;

type Word = keyof typeof meanings;

export type RiskName = Exclude<Word, `${string}:`> | `${Extract<Word, `${string}:`>}${string}`;

/** `check`, `plan` and `apply` refuse a file that has it and does not accept it. All other commands work. */
export interface Risk {
  /** Absent if the remedy has the line that accepts it. */
  readonly name?: RiskName;
  /** Default: `risk/` and its word. */
  readonly code?: string;
  readonly message: string;
  /** How to get rid of it. How to accept it follows. */
  readonly remedy: string;
  readonly place: Place | undefined;
}

/** What a stack does otherwise than with Docker. Each is the code of a diagnostic, and is followed by the name of a container or a network. */
export const differences = [
  'access-rules',
  'proxy-labels',
  'internal-network',
  'separate-networks',
  'external-network',
  'network-driver',
  'left-out',
  'ignored',
  'replicas',
  'https-port',
  'database-login',
  'first-start',
] as const;

const pattern = `^(${[...Object.keys(meanings), ...differences.map((word) => `${word}:`)].join('|').replaceAll(':', ':[A-Za-z0-9_.@-]{1,260}')})$`;

export const acceptSchema = described(
  z.array(
    textOf({
      code: 'config/bad-risk',
      why: (text) => (new RegExp(pattern).test(text) ? undefined : 'is not a risk'),
      pattern,
      remedy: 'Write it as relais check prints it, such as: split-brain',
    }),
  ),
  `Risks that you know and accept. Without its word here, check, plan and apply refuse a file with such a risk. ${Object.entries(
    meanings,
  )
    .map(([name, meaning]) => `${name.replace(/:$/, ':NAME')}: ${meaning}.`)
    .join(' ')} relais check prints further words for a stack that differs from Docker.`,
  ['split-brain'],
);

/** @returns a fault for each risk that `accept:` does not name */
export const refuseRisks = (accept: readonly string[] | undefined, risks: readonly Risk[]): readonly Diagnostic[] =>
  risks
    .filter(({ name = '' }) => !accept?.includes(name))
    .map(({ name, code = `risk/${name?.split(':')[0]}`, remedy, ...found }) =>
      fault(code, {
        ...found,
        remedy: name === undefined ? remedy : `${remedy}\nTo accept the risk instead, ${howToAccept(accept, name)}`,
      }),
    );

export const howToAccept = (accept: readonly string[] | undefined, word: string): string =>
  `${accept === undefined ? 'add this line at the top level of the file' : 'write at the top level'}: accept: [${[...(accept ?? []), word].join(', ')}]`;

/** For files that relais writes. It never accepts the risk for the admin. */
export const splitBrainComment =
  '# accept: [split-brain] # instead of an arbiter, for sites with data: after such a split, what one node stored may be lost';
