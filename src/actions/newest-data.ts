/** Finds the node whose database has the newest data, among those that `relais recover` continues with. Changes nothing. */
import * as z from 'zod';
import { type Command, command, withTimeout } from '../command/command.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import type { UsedEngine } from '../subjects/database-engines.ts';

export type Newest =
  | { readonly kind: 'found'; readonly host: Host }
  /** A node accepts writes by now. */
  | { readonly kind: 'needless' }
  | { readonly kind: 'unknown'; readonly fault: Diagnostic };

const stateSchema = z.object({ state: z.string() });

const positionSchema = z.object({
  /** The numbers of different histories can't be compared. */
  history: z.string().optional(),
  /** A later one begins only on a node that had every acknowledged write. */
  timeline: z.number().default(0),
  write: z.number(),
});

/** @param hosts all nodes that are not confirmed to be off: one that gives no answer may have the newest data */
export const findNewest = async (engine: UsedEngine, hosts: readonly Host[]): Promise<Newest> => {
  const states = await askEach(hosts, withTimeout(command(engine.program, 'state'), 60_000), stateSchema);
  if ('fault' in states) return states;
  if (states.some(({ state }) => state === 'ready')) return { kind: 'needless' };
  const sound = states.filter(({ state }) => state !== 'damaged').map(({ host }) => host);
  const [first = hosts[0], second] = sound;
  if (first === undefined) throw new Error('No node is left.');
  if (second === undefined) return { kind: 'found', host: first };

  const positions = await askEach(sound, withTimeout(engine.position(engine), 600_000), positionSchema);
  if ('fault' in positions) return positions;
  if (new Set(positions.map(({ history }) => history)).size > 1) return { kind: 'unknown', fault: unrelated(sound) };
  const [newest] = positions.toSorted((one, other) => other.timeline - one.timeline || other.write - one.write);
  return { kind: 'found', host: newest?.host ?? first };
};

const askEach = async <T>(
  hosts: readonly Host[],
  question: Command,
  schema: z.ZodType<T>,
): Promise<readonly (T & { readonly host: Host })[] | Extract<Newest, { kind: 'unknown' }>> => {
  const answers: (T & { host: Host })[] = [];
  for (const host of hosts) {
    try {
      const { exitCode, stdout, stderr } = await host.run(question);
      if (exitCode !== 0) return { kind: 'unknown', fault: noPosition(host.name, stderr) };
      answers.push({ ...schema.parse(JSON.parse(stdout)), host });
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      return { kind: 'unknown', fault: noPosition(host.name, error.message) };
    }
  }
  return answers;
};

const noPosition = (host: string, output: string): Diagnostic =>
  fault('recover/position', {
    host,
    message: `The age of the database’s data on ${host} can’t be read, and they may be the newest. The database was not changed.`,
    remedy: `Check ssh and the disk of ${host}, then run the same command again. If the machine is lost for good, switch it off first.`,
    detail: output.trim().slice(-500),
  });

const unrelated = (hosts: readonly Host[]): Diagnostic =>
  fault('recover/unrelated-data', {
    message: `The data on ${hosts.map(({ name }) => name).join(' and ')} have different histories, so their age can’t be compared. The database was not changed.`,
    remedy:
      'Leave only the node on that served last, then run: relais recover\nWhen the others are on again, their data are set aside, and they get a copy.',
  });
