/** Backups off the site: which moments the store has, sending now, and a restore as a test. */
import type * as z from 'zod';
import type { Command, CommandResult } from '../command/command.ts';
import { type Moments, momentsSchema, type RestoreTest, restoreTestSchema } from '../contracts/offsite.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Host } from '../hosts/host.ts';
import { listMoments, sendNow, testNow } from '../subjects/offsite/offsite-commands.ts';
import { offsiteSeen } from '../subjects/offsite/offsite-fact.ts';
import type { ActionEnvironment } from './action-context.ts';
import type { BackedUp } from './backed-up.ts';

type Hosts = ReadonlyMap<string, Host>;
type Context = Pick<ActionEnvironment, 'signal'>;

interface Answered<T> {
  /** Absent after a fault. */
  readonly found?: T & { readonly node: string };
  readonly diagnostics: readonly Diagnostic[];
}

/** The node that sends comes first: it has no visitors, if there is such a node. Nodes without the program are left out. */
export const sendersOf = async (hosts: Hosts, { signal }: Context): Promise<readonly Host[]> => {
  const seen = await Promise.all(
    [...hosts.values()].map(async (host) => ({
      host,
      ...offsiteSeen.read(await host.run(offsiteSeen.ask, { signal })),
    })),
  );
  const rank = ({ role, troubles = {} }: (typeof seen)[number]): number =>
    2 * Number(Object.keys(troubles).some((job) => /^(log|files)/.test(job))) + Number(role !== 'sends');
  return seen
    .filter(({ troubles }) => troubles !== undefined)
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ host }) => host);
};

export const askMoments = (hosts: Hosts, context: Context): Promise<Answered<Moments>> =>
  askSender(hosts, context, listMoments, momentsSchema, 'The store can’t be read');

export const testRestore = (hosts: Hosts, context: Context): Promise<Answered<RestoreTest>> =>
  askSender(hosts, context, testNow, restoreTestSchema, 'The test did not run');

/** @param host the node that has just made a backup of the database; absent: the one that sends */
export const sendToStore = async (hosts: Hosts, context: Context, host?: Host): Promise<readonly Diagnostic[]> => {
  const sender = host ?? (await sendersOf(hosts, context))[0];
  if (sender === undefined) return [notSetUp()];
  const answer = await sender.run(sendNow, { signal: context.signal });
  return answer.exitCode === 0 ? [] : [failure('The backup did not reach the store', sender, answer)];
};

const askSender = async <T>(
  hosts: Hosts,
  context: Context,
  question: Command,
  schema: z.ZodType<T>,
  what: string,
): Promise<Answered<T>> => {
  const [host] = await sendersOf(hosts, context);
  if (host === undefined) return { diagnostics: [notSetUp()] };
  const answer = await host.run(question, { signal: context.signal });
  if (answer.exitCode !== 0) return { diagnostics: [failure(what, host, answer)] };
  return { found: { ...schema.parse(JSON.parse(answer.stdout)), node: host.name }, diagnostics: [] };
};

const failure = (what: string, { name: host }: Host, answer: CommandResult): Diagnostic =>
  fault('backup/store-failed', {
    host,
    message: `${what}: ${lastSentence(answer)}`,
    remedy: 'Correct that, and run the same command again.',
  });

export const notSetUp = (): Diagnostic =>
  fault('backup/store-not-set-up', {
    message: 'No node that answers sends backups to a store.',
    remedy: 'If backups: is new in the file: relais apply. Otherwise: relais status',
  });

export const noStore = ({ title, place }: BackedUp, what: string): Diagnostic =>
  fault('backup/no-store', {
    place,
    message: `${what} needs off-site backups, and ${title} has none.`,
    remedy:
      'For the next time, write this line at the top of the file, and apply it: backups: arbiter. The backups of the nights: relais backup list',
  });

/** The reason that a program has printed last. */
export const lastSentence = ({ stderr, exitCode }: CommandResult): string => {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const output = visible(lines.at(-1)?.trim() ?? `exit code ${exitCode}`);
  return /[.!?]$/.test(output) ? output : `${output}.`;
};
