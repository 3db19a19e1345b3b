/** Asks a server by a Perl program that prints rows, and reads them. */
import { command, withTimeout } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import { defineFact, type Fact } from '../../../facts/fact.ts';

/** Every look ends by itself before this. */
const patienceMs = 60_000;

/** Defines `row` for the programs after it. */
export const rowsProgram = programText(import.meta.url, './rows.pl');

/** Defines `pools_in`. */
export const poolsProgram = programText(import.meta.url, './pools.pl');

/** The rows of one kind, in the order of the answer. Each has `width` fields; missing ones are ''. */
export type Rows = (kind: string, width: number) => readonly (readonly string[])[];

/** @param program prints rows. It reads only, and needs nothing but perl-base. @param words its arguments */
export const lookBy = <T>(
  name: string,
  program: string,
  read: (rows: Rows) => T,
  words: readonly string[] = [],
): Fact<T> =>
  defineFact({
    name,
    ask: withTimeout(
      { ...command('perl', '-e', `${rowsProgram}${program}`, ...words), name: `look at ${name}` },
      patienceMs,
    ),
    read: ({ stdout }) => read(readRows(stdout)),
  });

export const readRows = (stdout: string): Rows => {
  const byKind = Map.groupBy(
    stdout.split('\n').map((line) => line.split('\t')),
    ([kind = '']) => kind,
  );
  return (kind, width) =>
    (byKind.get(kind) ?? []).map(([, ...fields]) => Array.from({ length: width }, (_, at) => decode(fields[at] ?? '')));
};

/** rows.pl writes each byte that is not plain ASCII as %XX. */
const decode = (field: string): string =>
  field.includes('%')
    ? Buffer.from(
        field.replaceAll(/%([0-9A-F]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
        'latin1',
      ).toString('utf8')
    : field;

export const numberOf = (field: string): number => (/^\d{1,15}$/.test(field) ? Number(field) : 0);

/** @param field seconds since the epoch */
export const timeOf = (field: string): string => new Date(Math.min(numberOf(field), 8e12) * 1000).toISOString();
