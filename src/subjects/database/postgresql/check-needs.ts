/** Compares the needs of the data with the other machines: a server with all rows is of no use where their locale or library is missing. */
import type { CheckedNode } from '../../../checks/check.ts';
import { command, withStdin, withTimeout } from '../../../command/command.ts';
import { quote } from '../../../command/quote.ts';
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { RunOptions } from '../../../hosts/host.ts';
import { needsText } from './elements.ts';
import type { ServerSeen } from './machine-seen.ts';

/** A line of needs.sh. */
export interface Need {
  /** `locale`, `library`, `dictionary`, `folder`, `program`, `path` or `unlogged`. */
  readonly kind: string;
  readonly name: string;
  /** Debian's package that brought it to the machine with the data. */
  readonly package?: string | undefined;
}

export const readNeeds = (lines: readonly string[]): readonly Need[] =>
  lines.flatMap((line) => {
    const [kind = '', name = '', from] = line.split(' ');
    return name === '' ? [] : [{ kind, name, package: from }];
  });

const timeoutMs = 120_000;

/** Returns undefined where the server did not answer to the end. */
export const askNeeds = async (
  { host }: Pick<CheckedNode, 'host'>,
  { port, version }: Pick<ServerSeen, 'port' | 'version'>,
  options: RunOptions,
): Promise<readonly string[] | undefined> => {
  const server = `host=/run/postgresql port=${port} user=postgres`;
  const ask = command('runuser', '-u', 'postgres', '--', 'sh', '-c', needsText, 'sh', 'list', server);
  const { exitCode, stdout } = await host.run(withTimeout(ask, timeoutMs), options);
  if (exitCode !== 0) return undefined;
  const found = await host.run(withStdin(command('sh', '-c', needsText, 'sh', 'packages', version), stdout), options);
  return found.exitCode === 0 ? linesOf(found.stdout) : undefined;
};

/** Returns those that this machine does not have. */
export const askMissing = async (
  { host }: Pick<CheckedNode, 'host'>,
  version: string,
  needs: readonly string[],
  options: RunOptions,
): Promise<readonly Need[]> => {
  const ask = command('sh', '-c', needsText, 'sh', 'missing', version);
  const { stdout } = await host.run(withStdin(ask, `${needs.join('\n')}\n`), options);
  return readNeeds(linesOf(stdout));
};

const linesOf = (text: string): readonly string[] => text.split('\n').filter((line) => line !== '');

/** An apply adds these itself. */
export const addedByApply: ReadonlySet<string> = new Set(['locale', 'folder']);

interface Lacking {
  /** The machine that lacks something. */
  readonly node: string;
  /** The machine with the data. */
  readonly source: string;
  /** `member`: it has a copy already, and the site goes on while this is put right. */
  readonly as: 'new' | 'member';
}

export const judgeMissing = (
  missing: readonly Need[],
  { node, source, as }: Lacking,
  place: Place,
): readonly Diagnostic[] => {
  const others = missing.filter(({ kind }) => !addedByApply.has(kind));
  if (others.length === 0) return [];
  const archives = others.every(({ kind }) => kind === 'program' || kind === 'path');
  const harm = archives
    ? 'PostgreSQL’s log would not be archived there, and would fill its disk'
    : 'it could not serve the databases';
  return [
    (as === 'new' ? fault : warning)('check/postgresql-needs', {
      ...{ host: node, place },
      message: `${node} lacks what PostgreSQL uses on ${source}: ${others.map(({ kind, name }) => `${kind} ${visible(name)}`).join(', ')}. After a takeover ${harm}.`,
      remedy: remedyFor(others, node, source),
    }),
  ];
};

/** Commands for what Debian's packages bring; the rest is copied from the machine that has it. */
export const remedyFor = (missing: readonly Need[], node: string, source: string): string => {
  const packages = [...new Set(missing.flatMap((need) => need.package ?? []))].toSorted();
  const others = missing.filter((need) => need.package === undefined);
  return [
    ...(packages.length === 0 ? [] : [`Type on ${node}: apt-get install ${packages.map(quote).join(' ')}`]),
    ...(others.length === 0
      ? []
      : [`Set up on ${node} as on ${source}: ${others.map(({ name }) => visible(name)).join(', ')}`]),
  ].join('\n');
};
