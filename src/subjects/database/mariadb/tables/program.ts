/** The program `tables` on each node, its timer, and what it prints. */
import * as z from 'zod';
import { type Command, command, withStdin, withTimeout } from '../../../../command/command.ts';
import { programText } from '../../../../command/program-text.ts';
import { configurationFile } from '../configuration.ts';
import { dataFolder, logIn, unsafeTables } from '../node/program.ts';

export const tablesProgram = '/usr/local/lib/relais/tables';

export const tablesText = [
  programText(import.meta.url, './tables.pl'),
  dataFolder,
  logIn,
  unsafeTables,
  programText(import.meta.url, './connection.pl'),
  // Each declares the variables that it shares with the others.
  ...[
    programText(import.meta.url, './exchange.pl'),
    programText(import.meta.url, './compare.pl'),
    programText(import.meta.url, './convert.pl'),
    programText(import.meta.url, './copy-rows.pl'),
  ].map((part) => `{\n${part}}\n`),
  'exit main(@ARGV);\n',
].join('\n');

export const compareUnit = 'relais-database-compare';

export const compareServiceText = `# Made by relais. See docs/databases.md
[Unit]
Description=Compares the tables of MariaDB with those of the other nodes
ConditionPathExists=${configurationFile}

[Service]
Type=oneshot
ExecStart=${tablesProgram} weekly
TimeoutStartSec=12h
`;

/** All nodes have to start together, whatever their time zones are. */
export const compareTimerText = `[Unit]
Description=Compares the tables of MariaDB once a week, and every night after a failure

[Timer]
OnCalendar=*-*-* 01:40:00 UTC
AccuracySec=1s

[Install]
WantedBy=timers.target
`;

const counts = z.record(z.string(), z.number());

const answers = {
  list: z.array(z.object({ file: z.string(), name: z.string(), engine: z.string() })),
  convert: z.object({
    /** A folder on each node. */
    backup: z.string(),
    tables: z.array(
      z.object({
        name: z.string(),
        /** Why it was not converted. `undecided`: the admin has to name the node whose rows count. */
        why: z.string().optional(),
        source: z.string().default(''),
        /** By node, before the conversion. */
        rows: counts.default({}),
        /** By node: its rows that the source does not have. */
        ownRows: counts.default({}),
      }),
    ),
  }),
  compare: z.object({ tables: z.number(), differing: z.array(z.string()), undecided: z.array(z.string()) }),
};

export type TablesAnswers = { readonly [Verb in keyof typeof answers]: z.output<(typeof answers)[Verb]> };

/** Sends the program along: a node of an earlier release lacks it, and its apply may need converted tables. */
export const tablesCommand = (verb: keyof TablesAnswers, ...words: readonly string[]): Command => ({
  ...withTimeout(withStdin(command('perl', '-', verb, ...words), tablesText), verb === 'list' ? 60_000 : 43_200_000),
  name: `tables ${verb}`,
});

/** @throws Error where the program printed something else: a bug of ours */
export const readTablesAnswer = <Verb extends keyof TablesAnswers>(verb: Verb, stdout: string): TablesAnswers[Verb] =>
  answers[verb].parse(JSON.parse(stdout)) as TablesAnswers[Verb];
