/** Keeps and replaces the version, the files and the record of migrations of a site whose writers are stopped. */
import { command, script } from '../../command/command.ts';
import { placeContent } from '../../plan/elements/site-content.ts';
import { readRecord, writeRecord } from '../../subjects/migrations/record.ts';
import type { RestoreRecord } from '../../subjects/offsite/site-restores.ts';
import { beforeMove as filesArrive } from '../../subjects/uploads/before-move.ts';
import type { PastState } from './past-state.ts';
import { call, callAll, findActive, keptFolder, refusal, runOn, type SiteNodes, Stopped } from './site-nodes.ts';

/** The log of the database counts whole seconds. This one is after the last order, and before the restore, by each clock. */
export const keepPresent = async (nodes: SiteNodes): Promise<RestoreRecord['target']> => {
  const clocks = await Promise.all(nodes.hosts.map((host) => runOn(nodes, host, command('date', '+%s'))));
  const at = Math.max(...clocks.map(Number)) + 1;
  await awaitReplication(nodes);
  await callAll(nodes, 'keep', keptFolder(nodes, at));
  const wait = script('until [ "$(date +%s)" -gt "$1" ]; do sleep 0.2; done', String(at));
  await Promise.all(nodes.hosts.map((host) => runOn(nodes, host, wait)));
  return { at, node: nodes.active.name };
};

export const replaceParts = async (nodes: SiteNodes, state: PastState): Promise<void> => {
  const { parts, hosts, active } = nodes;
  await placeVersion(nodes, state);
  if (parts.folders.length > 0) {
    await awaitReplication(nodes);
    await call(nodes, active, 'put', state.copy);
  }
  await awaitReplication(nodes);
  if (parts.migration === undefined) return;
  const { serial } = await readRecord(parts.migration, hosts);
  await writeRecord(parts.migration, { format: 1, done: [], ...state.past.migrations, serial: serial + 1 }, hosts);
};

/** The archive is complete before the version is placed. */
const fromFolder = 'tar -cf "$2" -C "$1" --exclude=./.htversion . && exec <"$2" && rm "$2" && shift 2 && exec "$@"';

const placeVersion = async (nodes: SiteNodes, { past, onNodes, copy }: PastState): Promise<void> => {
  const { code, unit } = nodes.parts;
  if (code === undefined) return;
  const { argv } = placeContent(`${code}/current`, past.version, { program: unit === undefined ? undefined : true });
  for (const [at, host] of nodes.hosts.entries())
    await runOn(nodes, host, script(fromFolder, onNodes[at]?.code ?? '', `${copy}/version.tar`, ...argv));
};

/** After a failover, the other node may have started the application, and its SQLite databases count. */
const awaitReplication = async (nodes: SiteNodes): Promise<void> => {
  const { config, service, hosts, active, parts, context } = nodes;
  const members = hosts.flatMap((host) => (host === active ? [] : host.name));
  const wait = filesArrive.waitOf({
    ...{ config, from: active.name, members, targets: members, signal: context.signal },
    services: parts.folders.length === 0 ? [] : [service.name],
    hostOf: (node) => hosts.find(({ name }) => name === node) ?? active,
  });
  const failure = await wait?.run(() => {});
  if (failure !== undefined) throw new Stopped({ ...failure, remedy: 'See why: relais status' });
  if ((await findActive(nodes, hosts)) !== active)
    throw refusal('site-restore/moved', `${parts.name} has left ${active.name}.`, 'See why: relais why');
};
