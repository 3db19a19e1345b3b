/** One question to a node for its logs, and its answer: see read-logs.pl. */
import { type Command, command, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { LogSources } from './log-sources.ts';

export interface LogEntry {
  /** ISO 8601 in UTC with microseconds, by the clock of its node. */
  readonly at: string;
  readonly node: string;
  /** The program, or the name of the file. */
  readonly source: string;
  /** Without control characters, except the line breaks of an entry with several lines. */
  readonly text: string;
}

/** How far each file has been read, by its path. '' stands for the journal. */
export type Positions = ReadonlyMap<string, string>;

export interface NodeLog {
  readonly entries: readonly LogEntry[];
  readonly positions: Positions;
  /** Logs that exist, but could not be read: `the journal: …`. */
  readonly unread: readonly string[];
}

export interface LogLimits {
  /** The number of entries. */
  readonly lines: number;
  readonly sinceMs?: number | undefined;
}

export const logQuery = (
  { matches, files }: LogSources,
  { lines, sinceMs = 0 }: LogLimits,
  after: Positions,
): Command => ({
  ...withTimeout(
    command(
      ...['perl', '-e', programText(import.meta.url, './read-logs.pl'), '--'],
      ...[String(lines), String(Math.max(0, Math.floor(sinceMs / 1000))), after.get('') ?? ''],
      ...[...matches, '--'],
      ...files.flatMap((file) => [file, after.get(file) ?? '']),
    ),
    15_000,
  ),
  name: 'logs',
});

export const readNodeLog = (node: string, stdout: string): NodeLog => {
  const rows = stdout.split('\n').map((line) => line.split('\t'));
  const ofKind = (kind: string) => rows.filter(([first]) => first === kind).map((row) => row.slice(1));
  return {
    entries: ofKind('entry')
      .filter(([microseconds = '']) => /^\d{1,17}$/.test(microseconds))
      .map(([microseconds = '', source = '', ...text]) => ({
        ...{ at: timeOf(microseconds), node, source: visible(source) },
        text: text.join('\t').split('\r').map(visible).join('\n'),
      })),
    positions: new Map(ofKind('position').map(([path = '', position = '']) => [path, position])),
    unread: ofKind('unread').map((fields) => visible(fields.join(': '))),
  };
};

const timeOf = (microseconds: string): string => {
  const digits = microseconds.padStart(4, '0');
  return new Date(Number(digits.slice(0, -3))).toISOString().replace('Z', `${digits.slice(-3)}Z`);
};

/** Entries of the same moment stay as they are: nginx writes only whole seconds. */
export const inOrder = (entries: readonly LogEntry[]): readonly LogEntry[] =>
  entries.toSorted((a, b) => Number(a.at > b.at) - Number(a.at < b.at));
