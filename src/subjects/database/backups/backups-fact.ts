/** The backups on a node, as its own program reports them: see src/node/relais/nightly/. */
import type * as z from 'zod';
import { script, withTimeout } from '../../../command/command.ts';
import { type backupSchema, stateSchema } from '../../../contracts/nightly.ts';
import { defineFact } from '../../../facts/fact.ts';
import type { Named } from '../names.ts';

export const backupsProgram = ({ suffix = '' }: Named): string => `/usr/local/lib/relais/backups${suffix}`;

export type Backup = z.output<typeof backupSchema>;

export type BackupsState = z.output<typeof stateSchema>;

const readBackups = (stdout: string): BackupsState | undefined => stateSchema.safeParse(parse(stdout)).data;

const stateFact = (name: string, ...programs: readonly string[]) =>
  defineFact<BackupsState | undefined>({
    name,
    ask: withTimeout(script('for each; do [ ! -x "$each" ] || exec "$each" state; done', ...programs), 5000),
    read: ({ stdout }) => readBackups(stdout),
  });

/** Undefined on a node where none are made. */
export const backups = stateFact('backups', backupsProgram({}));

export const secondBackups = stateFact(
  'second-backups',
  ...['-mariadb', '-postgresql'].map((suffix) => backupsProgram({ suffix })),
);

export const backupsFactOf = ({ suffix }: Named) => (suffix === undefined ? backups : secondBackups);

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
