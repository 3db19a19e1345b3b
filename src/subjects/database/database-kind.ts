/** How a machine is asked for its database. It is compared over all machines at once: see database-changes.ts. */
import { command } from '../../command/command.ts';
import { Unclear } from '../../facts/answer.ts';
import type { ElementKind } from '../../plan/element-kind.ts';
import { engines } from '../database-engines.ts';
import type { DatabaseElement } from './database-element.ts';

/** The element as it is, with what the machine reported. */
interface SeenDatabase extends DatabaseElement {
  readonly seen: unknown;
}

const engineOf = ({ engine }: DatabaseElement) => engines.find(({ name }) => name === engine);

export const databaseKind: ElementKind<DatabaseElement> = {
  kind: 'database',
  question: () => 'which databases it has',
  id: ({ suffix = '' }) => `database${suffix}`,
  query: (element) => engineOf(element)?.ask(element) ?? command('false'),
  /** A machine without a database has an answer, too. Every other end leaves open which data are there. */
  read: (answer, desired): SeenDatabase => {
    if (answer.exitCode !== 0) throw new Unclear(`The query ended with exit code ${answer.exitCode}. ${answer.stderr}`);
    return { ...desired, seen: engineOf(desired)?.read(answer) };
  },
  change: () => undefined,
};

/** Returns the engine's reading of that machine; undefined where nothing answered. */
export const machineSeenIn = (element: object | undefined): unknown =>
  element !== undefined && 'seen' in element ? element.seen : undefined;
