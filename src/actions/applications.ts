/** `relais exec` for a site or unit without containers, and `relais migration`. */
import { command } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { toAsciiName } from '../config/site-names.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import { asRootBySsh } from '../hosts/ssh-attached.ts';
import { findApplication, hasAddress } from '../subjects/migrations/application.ts';
import { migrationsOf } from '../subjects/migrations/migration.ts';
import { decideRecord, isRunningOn, readRecord, writeRecord } from '../subjects/migrations/record.ts';
import { stillRuns } from '../subjects/migrations/run-migration.ts';
import { hasDynamicUser, propertyWords, readUnitSettings } from '../subjects/migrations/unit-settings.ts';
import type { ActionContext, ActionEnvironment } from './action-context.ts';
import { lockReached } from './lock-nodes.ts';
import { hostFault, openHosts } from './open-hosts.ts';

export interface ExecOptions {
  /** A site, or the name of a stack or of a service with a unit. */
  readonly named: string;
  readonly container: string | undefined;
  readonly user: string | undefined;
  readonly words: readonly string[];
  readonly streams: 'terminal' | 'pipes';
}

/** Returns the program that runs the command on the active node. systemd-run gives it a terminal that is not root's. */
export const wordsOnNode = async (
  config: ClusterConfig,
  { named, container, user, words, streams }: ExecOptions,
  context: ActionEnvironment,
): Promise<{ readonly argv: readonly string[] } | readonly Diagnostic[]> => {
  const application = findApplication(config, toAsciiName(named));
  if (application === undefined) return [unknownSite(config, named)];
  if (container !== undefined) return [noContainers(named, container)];
  const { service, unit, folder } = application;
  await using open = await openHosts(config, context);
  const asked = config.nodes.map(async (node) => {
    const host = open.hosts.get(node.name);
    return host && (!service || (await host.run(hasAddress(service.address.ip))).exitCode === 0) ? { node, host } : [];
  });
  const [active, second] = (await Promise.all(asked)).flat();
  if (active === undefined || (service && second))
    return [...open.failures.map((error) => hostFault(error, config.nodes)), notOnOneNode(named)];
  const { node, host } = active;
  const files = unit === undefined ? undefined : await host.run(command('systemctl', 'cat', '--', unit));
  if (files !== undefined && files.exitCode !== 0) return [noUnit(node.name, files.stderr)];
  const settings = readUnitSettings(unit ?? '', files?.stdout ?? '');
  const properties = propertyWords([
    ['User', user ?? (hasDynamicUser(settings) && unit ? unit.replace(/(@.*)?\.service$/, '') : application.user)],
    ['WorkingDirectory', folder],
    // systemd would give the unit's StateDirectory= to another user.
    ...settings.filter(([key]) => user === undefined || /^(Environment|WorkingDirectory)/.test(key)),
  ]);
  const argv = [
    ...['systemd-run', '--quiet', '--collect', '--wait', streams === 'terminal' ? '--pty' : '--pipe'],
    ...['--description=relais exec', '--property=IgnoreSIGPIPE=no', ...properties],
    // For systemd, $ begins a variable, and an end by SIGTERM is a success.
    ...['/bin/sh', '-c', '"$@"; exit', 'relais', ...words].map((word) => word.replaceAll('$', () => '$$')),
  ];
  return { argv: asRootBySsh(node.name, node.ssh, argv, streams) };
};

const unknownSite = ({ file, services, backends }: ClusterConfig, named: string): Diagnostic => {
  const names = [...services, ...backends].flatMap(({ name, server }) =>
    server?.unit === undefined ? (server?.sites ?? []).map(({ serverName }) => serverName) : name,
  );
  return fault('containers/no-stack', {
    message: `${file} has no site, stack or unit ${visible(named)}.`,
    remedy: names.length === 0 ? 'Log in to a node by ssh instead.' : `Name one of these: ${names.join(', ')}`,
  });
};

const noContainers = (named: string, word: string): Diagnostic =>
  fault('containers/no-container', {
    message: `${named} has no containers.`,
    remedy: `Write the command after two hyphens: relais exec ${named} -- ${visible(word)}`,
  });

const notOnOneNode = (named: string): Diagnostic =>
  fault('exec/not-on-one-node', {
    message: `The address of ${named} is on no node that answers, or on several.`,
    remedy: 'See what is wrong: relais status',
  });

const noUnit = (host: string, output: string): Diagnostic =>
  fault('exec/no-unit', {
    ...{ host, detail: output.trim(), message: `${host} can’t read the unit, so its user is unknown.` },
    remedy: 'See what the node lacks: relais plan',
  });

/** Changes only the record on the nodes. @returns why it is unchanged */
export const decideMigration = async (
  config: ClusterConfig,
  named: string,
  decision: 'again' | 'done',
  context: ActionContext,
): Promise<readonly Diagnostic[]> => {
  const all = migrationsOf(config);
  const meant = findApplication(config, toAsciiName(named))?.name ?? named;
  const migration = all.find(({ name, site }) => [name, site].includes(meant));
  if (migration === undefined) {
    const remedy =
      all.length === 0 ? 'Add it, and apply.' : `Name one of these: ${all.map(({ name }) => name).join(', ')}`;
    return [fault('migrate/unknown', { message: `${config.file} has no migrate for ${visible(named)}.`, remedy })];
  }
  await using open = await openHosts(config, context);
  const nodes = config.nodes.flatMap(({ name }) => open.hosts.get(name) ?? []);
  if (nodes.length === 0) return open.failures.map((error) => hostFault(error, config.nodes));
  const lock = await lockReached(open.hosts, config, { doing: 'apply', waitMs: 0 }, context);
  if (!('release' in lock)) return [lock];
  await using _ = { [Symbol.asyncDispose]: lock.release };
  for (const host of nodes) if (await isRunningOn(host, migration.id)) return [stillRuns(migration, host.name)];
  const record = await readRecord(migration.id, nodes);
  if (decision === 'done' && (record.last?.state ?? 'done') === 'done') {
    const message = `${migration.name} has no failed or interrupted migration.`;
    return [fault('migrate/nothing-open', { message, remedy: 'To see whether one is due: relais plan' })];
  }
  if (record.serial > 0) await writeRecord(migration.id, decideRecord(record, decision), nodes);
  return [];
};
