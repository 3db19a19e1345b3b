/** Finds out whether MariaDB or PostgreSQL is meant by the name of a database. */
import { command, withTimeout } from '../command/command.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Host } from '../hosts/host.ts';
import type { ActionEnvironment } from './action-context.ts';
import type { BackedUp, BackedUpDatabase } from './backed-up.ts';

interface Meant {
  /** `all`, a database, or `database.table`. */
  readonly what: string;
  readonly engine?: string | undefined;
}

/** It never guesses: the other server may have had a database of the same name. */
export const chooseEngine = async (
  { what, engine }: Meant,
  { databases, title }: Pick<BackedUp, 'databases' | 'title'>,
  hosts: ReadonlyMap<string, Host>,
  { signal }: Pick<ActionEnvironment, 'signal'>,
): Promise<BackedUpDatabase | Diagnostic> => {
  const remedy = `Add ${databases.map((each) => `--engine ${each.engine.name}`).join(' or ')}.`;
  const refuse = (message: string): Diagnostic => fault('backup/which-engine', { message, remedy });
  if (engine !== undefined || databases.length === 1)
    return (
      databases.find((each) => each.engine.name === (engine ?? each.engine.name)) ??
      refuse(`${title} has no ${engine}.`)
    );
  if (what === 'all') return refuse('“all” restores the databases of one server, and there are two.');
  const lists = await Promise.all(databases.map((each) => namesIn(each, hosts, signal)));
  const silent = databases.find((_, at) => lists[at] === undefined);
  if (silent !== undefined) return refuse(`${silent.engine.title} does not say whether it has ${visible(what)}.`);
  const [having, other] = databases.filter((_, at) => lists[at]?.some((name) => `${what}.`.startsWith(`${name}.`)));
  if (having !== undefined && other === undefined) return having;
  return refuse(`${having ? 'Both servers have' : 'Neither server has'} the database of ${visible(what)} at present.`);
};

/** @returns undefined if no node answers */
const namesIn = async (
  { engine }: BackedUpDatabase,
  hosts: ReadonlyMap<string, Host>,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> => {
  const ask = command(
    `/usr/local/lib/relais/backup-database${engine.suffix ?? ''}`,
    'sql',
    engine.backups.listDatabases,
  );
  for (const host of hosts.values()) {
    const { exitCode, stdout } = await host.run(withTimeout(ask, 30_000), { signal });
    if (exitCode === 0) return stdout.split('\n').filter(Boolean);
  }
  return undefined;
};
