/** Compares a node's current state with the backup of an apply. */
import { type Command, scratchFolder, script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { sbdUnit } from '../../facts/cluster-units.ts';
import { historyFolder } from '../../facts/last-apply.ts';
import { printable } from '../../hosts/printable.ts';
import { entryLines, type KeptEntry, ranThen } from './kept-entry.ts';
import { keptEntries } from './restore-program.ts';

/** A difference between the current state and the backup. */
export interface RestoreChange {
  readonly entry: KeptEntry;
  /** The effect of a rollback. `gone`: it cannot be restored, because its backup no longer exists. */
  readonly change: 'add' | 'change' | 'remove' | 'gone';
  /** The unit runs now and ran before, but for another cluster. It must stop before that cluster's files are restored. */
  readonly ranFor?: 'another cluster';
  /** Removed (-) and added (+) lines. */
  readonly lines: readonly string[];
}

export const compareWithBackup = (entries: readonly KeptEntry[]): Command =>
  withTimeout(withStdin(script(`cd "$1" || exit 1\n${comparisonProgram}`, historyFolder), entryLines(entries)), 60_000);

/** @param entries in the order of the request */
export const readComparison = (stdout: string, entries: readonly KeptEntry[]): readonly RestoreChange[] => {
  const changes: (RestoreChange & { readonly lines: string[] })[] = [];
  for (const line of stdout.split('\n')) {
    const [, number, word] = /^=\t(\d+)\t(add|change|remove|gone|another)$/.exec(line) ?? [];
    const entry = number === undefined ? undefined : entries[Number(number)];
    if (entry !== undefined && word === 'another')
      changes.push({ entry, change: 'change', ranFor: 'another cluster', lines: [] });
    else if (entry !== undefined) changes.push({ entry, change: word as RestoreChange['change'], lines: [] });
    else if (line.startsWith('|')) changes.at(-1)?.lines.push(printable(line.slice(1)).slice(0, 300));
  }
  return changes;
};

/** Runs in the folder of the history, with entries on stdin. */
export const comparisonProgram = `${keptEntries}
${scratchFolder('work')}
${programText(import.meta.url, './compare-with-backup.sh')}`;

/** Returns the nodes on which a rollback stops the cluster, because none or another one ran there before. */
export const stoppingNodes = (changes: ReadonlyMap<string, readonly RestoreChange[]>): ReadonlySet<string> =>
  new Set([...changes].filter(([, each]) => each.some(stops)).map(([node]) => node));

/** Tells whether a rollback must stop a unit that runs now. sbd is left out, because it stops with Corosync. */
export const isToStop = ({ entry, ranFor }: RestoreChange): boolean =>
  entry.kind === 'unit' && entry.name !== sbdUnit && (!ranThen(entry) || ranFor === 'another cluster');

const stops = (change: RestoreChange): boolean => isToStop(change) && change.entry.name === 'pacemaker.service';
