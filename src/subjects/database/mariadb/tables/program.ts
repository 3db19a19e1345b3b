/** The program `tables` on each node, its timer, and what it prints. */
import * as z from 'zod';
import { type Command, command, withTimeout } from '../../../../command/command.ts';
import { entryPoint, sentProgram } from '../../../../command/node-package.ts';
import { comparisonSchema, conversionSchema, unsafeTableSchema } from '../../../../contracts/mariadb-tables.ts';
import { configurationFile } from '../configuration.ts';

export const tablesProgram = '/usr/local/lib/relais/tables';

const mainModule = 'mariadb_tools.tables.verbs';

export const tablesText = entryPoint(mainModule);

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

const answers = { list: z.array(unsafeTableSchema), convert: conversionSchema, compare: comparisonSchema };

export type TablesAnswers = { readonly [Verb in keyof typeof answers]: z.output<(typeof answers)[Verb]> };

/** Sends the program along: a node of an earlier release lacks it, and its apply may need converted tables. */
export const tablesCommand = (verb: keyof TablesAnswers, ...words: readonly string[]): Command => ({
  ...withTimeout(command(...sentProgram(mainModule), verb, ...words), verb === 'list' ? 60_000 : 43_200_000),
  name: `tables ${verb}`,
});

/** @throws Error where the program printed something else: a bug of ours */
export const readTablesAnswer = <Verb extends keyof TablesAnswers>(verb: Verb, stdout: string): TablesAnswers[Verb] =>
  answers[verb].parse(JSON.parse(stdout)) as TablesAnswers[Verb];
