/** Tells what belongs to a machine, or came with its image, by asking the machine. origin.pl has the rules. */

import type * as z from 'zod';
import { type Command, command, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { originSchema } from '../../contracts/setup.ts';
import { ofHardware, ofNetwork, ofSites } from './of-machine.ts';

export const originProgram = '/usr/local/lib/relais/origin';

export const originText = programText(import.meta.url, './origin.pl');

/** The output of origin.pl, where the backups have it. */
export const originRecord = '/var/lib/relais/origin';

export type Origin = z.output<typeof originSchema>;

export interface OriginQuestion {
  readonly files?: readonly string[];
  /** Service addresses. */
  readonly shared?: readonly string[] | undefined;
  /** Paths and packages that the admin asks for by their names. */
  readonly wanted?: readonly string[] | undefined;
}

export const originInput = ({ files = [], shared = [], wanted = [] }: OriginQuestion): string =>
  Object.entries({
    ...{ machine: [`${ofHardware.source}|${ofNetwork.source}`], sites: [ofSites.source] },
    ...{ shared, wanted, file: files },
  })
    .flatMap(([word, values]) => values.flatMap((value) => (value.includes('\n') ? [] : `${word}\t${value}\n`)))
    .join('');

export const askOrigin = (question: OriginQuestion): Command =>
  withTimeout(withStdin(command('nice', 'perl', '-e', originText), originInput(question)), 600_000);

export const readOrigin = (text: string): Origin => {
  const lines = text.split('\n');
  const of = (word: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${word}\t`) ? line.slice(word.length + 1) : []));
  return { machine: of('machine'), image: of('image'), preinstalled: of('preinstalled'), bound: of('bound') };
};

/** Whether it is one of the names, or in such a folder. */
export const isAmong = (names: readonly string[] | undefined, name: string): boolean =>
  names?.some((each) => name === each || name.startsWith(`${each}/`)) ?? false;
