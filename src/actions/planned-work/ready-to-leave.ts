/** Before a service leaves a node: the other nodes have all its files and data, and the provider of rented servers lets its address move. */
import { setTimeout as pause } from 'node:timers/promises';
import { script, withTimeout } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { databaseProgram } from '../../subjects/database/database-fact.ts';
import { engineOf } from '../../subjects/database/engines.ts';
import { providerProgram, routedAddresses } from '../../subjects/provider/provider-elements.ts';
import { providerKind } from '../../subjects/provider/provider-kinds.ts';
import { awaitFiles, type FilesMissing } from '../../subjects/uploads/hand-over-wait.ts';
import { valkeyState } from '../../subjects/valkey/valkey-fact.ts';
import type { ActionContext } from '../action-context.ts';
import { hostOf, step, type WorkContext, WorkFault } from './work-step.ts';

/**
 * @param services that will leave the node, with or without copied folders
 * @throws WorkFault when the other nodes can't get all files; nothing has changed then
 */
export const untilFilesArrived = async (
  node: string,
  services: readonly string[],
  on: WorkContext,
  { signal }: ActionContext,
): Promise<void> => {
  const synced = on.config.services.filter(({ name, sync = [] }) => sync.length > 0 && services.includes(name));
  const names = synced.map(({ name }) => name);
  const others = on.before.nodes.filter(
    ({ name, state }) => name !== node && (state === 'online' || state === 'standby'),
  );
  // Without another node, nothing moves.
  if (names.length === 0 || others.length === 0) return;
  const id = `${node}/files`;
  await step(on.report, id, `wait until the other nodes have all files of ${names.join(', ')}`, async () => {
    const onMissing = (missing: FilesMissing): void => on.report({ kind: 'line', id, text: missingText(missing) });
    for (const each of [node, ...others.map(({ name }) => name)]) {
      const why = await awaitFiles(hostOf(on, each), names, { onMissing, signal });
      signal.throwIfAborted();
      if (why === undefined) continue;
      throw new WorkFault(
        fault('work/files-missing', {
          host: each,
          place: synced[0]?.place,
          message: `Some files of ${names.join(', ')} can't be copied from ${each}: ${why}.`,
          remedy: 'The service stays where it is, so that no file is lost. To see the reason: relais status',
        }),
      );
    }
  });
};

/** A copy of a large database takes hours; the program gives up when nothing moves. */
const longestCopyMs = 12 * 3_600_000;

/**
 * @param to where the services go; any other node when absent
 * @throws WorkFault when that node does not get all data of the database; nothing has changed then
 */
export const untilDatabaseFollows = async (
  node: string,
  to: string | undefined,
  on: WorkContext,
  { signal }: ActionContext,
): Promise<void> => {
  const place = on.config.services.flatMap(({ database }) => database ?? [])[0]?.place;
  const host = on.hosts.get(node);
  if (place === undefined || host === undefined) return;
  const id = `${node}/database`;
  const ask = script('[ ! -x "$1" ] || exec "$@"', databaseProgram, 'hand-over', ...(to === undefined ? [] : [to]));
  const title =
    engineOf(on.config)?.handOverMs === undefined
      ? 'wait until another node has all data of the database'
      : 'move the database to another node';
  await step(on.report, id, title, async () => {
    const onLine = (text: string): void => on.report({ kind: 'line', id, text });
    const { exitCode, stdout, stderr } = await host.run(withTimeout(ask, longestCopyMs), { signal, onLine });
    signal.throwIfAborted();
    const [, pauseS] = /^no writes for ([\d.]+) s$/m.exec(stdout) ?? [];
    if (pauseS !== undefined) on.onDatabasePause?.(Number(pauseS) * 1000);
    if (exitCode === 0) return;
    throw new WorkFault(
      fault('work/database-not-there', {
        ...{ host: node, place },
        message: `The database can't follow: ${stderr.trim().split('\n').at(-1) ?? ''}.`,
        remedy: 'The services stay where they are. To see the reason: relais status',
      }),
    );
  });
};

/** A node that has just started needs some seconds for its copy. */
const valkeyTries = 15;

/**
 * @param to where the services go; any other node when absent
 * @throws WorkFault when Valkey accepts writes on this node, and that one does not copy them; nothing has changed then
 */
export const untilValkeyFollows = async (
  { node, to, services }: { readonly node: string; readonly to?: string; readonly services: readonly string[] },
  on: WorkContext,
  { signal }: ActionContext,
): Promise<void> => {
  const place = on.config.services.find(({ name, valkey }) => valkey !== undefined && services.includes(name))?.valkey;
  const targets = on.before.nodes.flatMap(({ name, state }) =>
    name !== node && state === 'online' && name === (to ?? name) ? [name] : [],
  );
  if (place === undefined || targets.length === 0 || !on.hosts.has(node)) return;
  const stateOn = async (name: string) => valkeyState.read(await hostOf(on, name).run(valkeyState.ask, { signal }));
  await step(on.report, `${node}/valkey`, 'wait until another node has all data of Valkey', async () => {
    for (let tried = 0; tried < valkeyTries; tried++) {
      const [here, ...there] = await Promise.all([node, ...targets].map(stateOn));
      // If it accepts no writes here, the move is the cure.
      if ((here !== undefined && here.role !== 'writes') || there.some((each) => each?.copied === true)) return;
      await pause(1000, undefined, { signal });
    }
    throw new WorkFault(
      fault('work/valkey-not-there', {
        ...{ host: node, place },
        message: `Valkey can't follow: ${targets.join(' or ')} does not get what programs write to it.`,
        remedy: 'The services stay where they are, so that nothing is lost. To see the reason: relais status',
      }),
    );
  });
};

/**
 * @param node that the services will leave
 * @throws WorkFault when the provider refuses or does not answer; nothing has changed then
 */
export const untilProviderMoves = async (node: string, services: readonly string[], on: WorkContext): Promise<void> => {
  const moving = on.config.services.filter(({ name }) => services.includes(name));
  const [first] = routedAddresses({ services: moving });
  // Without a node that has the address, nothing leaves.
  if (first?.provider === undefined || !on.hosts.has(node)) return;
  const { title } = providerKind(first.provider);
  await step(on.report, `${node}/provider`, `ask ${title} whether the address may move`, async () => {
    const ask = script('[ ! -x "$1" ] || LIMIT=40 exec "$1" ready "$2"', providerProgram, first.ip);
    const { exitCode, stderr } = await hostOf(on, node).run(withTimeout(ask, 60_000));
    if (exitCode === 0) return;
    throw new WorkFault(
      fault('work/provider-refuses', {
        ...{ host: node, place: first.place },
        message: `${first.ip} can't move: ${stderr.trim().split('\n').at(-1) ?? ''}.`,
        remedy: 'The services stay where they are. To see what to do: relais status',
      }),
    );
  });
};

/** The services that run on the node now. */
export const servicesOn = (node: string, { before }: Pick<WorkContext, 'before'>): readonly string[] =>
  before.services.filter(({ carriers }) => carriers.includes(node)).map(({ name }) => name);

const missingText = ({ files, bytes, node }: FilesMissing): string => {
  const size = bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
  return `${node} lacks ${files} ${files === 1 ? 'file' : 'files'}, ${size}`;
};
