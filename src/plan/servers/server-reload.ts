/** Steps that reload the configuration of servers: it is tested first, and then the running servers are reloaded. */
import { type Command, command, script } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { kindNamed, serversOf } from '../../config/servers.ts';
import type { ConfiguredKind } from '../../subjects/service-kind.ts';
import { configuredKinds } from '../../subjects/service-kinds.ts';
import type { Element } from '../element.ts';
import type { Change } from '../element-kind.ts';
import type { Observed } from '../observed.ts';
import type { State } from '../state.ts';
import type { ServiceImpact, Step } from '../step.ts';

export const testCommand = ({ configuration }: ConfiguredKind): Command => script(`exec 2>&1; ${configuration.test}`);

/** Does nothing if the server does not run, because Pacemaker starts it. */
export const reloadCommand = ({ unit }: ConfiguredKind): Command =>
  script('! systemctl is-active --quiet "$1" || systemctl reload "$1"', unit);

export const reloadImpact = ({ name, title, configuration }: ConfiguredKind): ServiceImpact => ({
  of: { server: name },
  effect: 'unnoticed',
  says: `${title} is reloaded ${configuration.reload}`,
});

/** The same steps with their effect on visitors, for an apply and a rollback. */
export const testStep = (kind: ConfiguredKind, about: Pick<Step, 'node' | 'origin'>): Step => ({
  ...about,
  id: `${about.node}/${kind.name} test`,
  wave: 'proof',
  title: `test ${kind.title}'s configuration`,
  action: { kind: 'run', commands: [testCommand(kind)] },
});

export const reloadStep = (kind: ConfiguredKind, about: Pick<Step, 'node' | 'origin'>): Step => ({
  ...about,
  id: `${about.node}/${kind.name} reload`,
  wave: 'reload',
  title: `reload ${kind.title} gracefully`,
  serviceImpact: reloadImpact(kind),
  action: { kind: 'run', commands: [reloadCommand(kind)] },
});

/** systemctl(1), daemon-reload: until then, systemd uses the old text of a unit. Programs that are restarted node by node do it themselves. */
export const systemdSteps = (steps: readonly Step[]): readonly Step[] => {
  const written = steps.filter(
    ({ wave, action }) => wave === 'files' && action.kind === 'write' && action.path.startsWith('/etc/systemd/'),
  );
  return [...Map.groupBy(written, ({ node }) => node)].map(([node, [first]]) => ({
    id: `${node}/systemd`,
    node,
    wave: 'files',
    title: 'let systemd reload its units',
    action: { kind: 'run', commands: [command('systemctl', 'daemon-reload')] },
    origin: first?.origin,
  }));
};

/** Names of kinds of services, by node name. */
export type ServersByNode = ReadonlyMap<string, ReadonlySet<string>>;

/** Returns the servers that these steps reload. */
export const reloadedBy = (steps: readonly Step[]): ServersByNode =>
  new Map(
    [
      ...Map.groupBy(
        steps.filter(({ serviceImpact }) => typeof serviceImpact?.of === 'object' && 'server' in serviceImpact.of),
        ({ node }) => node,
      ),
    ].map(([node, of]) => [
      node,
      new Set(
        of.flatMap(({ serviceImpact }) =>
          typeof serviceImpact?.of === 'object' && 'server' in serviceImpact.of ? [serviceImpact.of.server] : [],
        ),
      ),
    ]),
  );

/** Returns the kind of service that reads an element, if there is one. */
export const readerOf = (element: Element): ConfiguredKind | undefined =>
  'of' in element ? configuredKinds.find(({ name }) => name === element.of) : undefined;

/** Returns the kinds with one of these files in their configuration. */
export const kindsReading = (paths: readonly string[]): readonly ConfiguredKind[] =>
  configuredKinds.filter(({ configuration: { folder } }) => paths.some((path) => path.startsWith(`${folder}/`)));

/** @param unread servers that have not read their new configuration, because an apply was interrupted. */
export const serverSteps = (
  config: ClusterConfig,
  desired: State,
  changes: readonly Change[],
  running: ServersByNode,
  unread: ServersByNode,
): readonly Step[] => {
  const changed = new Set(changes.flatMap((change) => change.steps.map((step) => step.id)));
  return [...desired.nodes].flatMap(([node, elements]): readonly Step[] => {
    const touched = [...elements].flatMap(([id, element]) => (changed.has(`${node}/${id}`) ? [element] : []));
    const kinds = new Set([
      ...touched.flatMap((element) => readerOf(element) ?? []),
      ...[...(unread.get(node) ?? [])].flatMap((name) => configuredKinds.find((kind) => kind.name === name) ?? []),
    ]);
    const about = { node, origin: config.place };
    return [
      ...(changed.has(`${node}/packages`) ? packagedUnits(config, node) : []),
      ...[...kinds].flatMap((kind) => [
        testStep(kind, about),
        ...(running.get(node)?.has(kind.name) === true ? [reloadStep(kind, about)] : []),
      ]),
    ];
  });
};

/** Units from Debian's packages start at boot, but here the cluster must start them. For the kinds that relais knows, the installation disables this. */
const packagedUnits = (config: ClusterConfig, node: string): readonly Step[] =>
  serversOf(config).flatMap(({ kind, unit, services }): readonly Step[] => {
    const [{ server } = {}] = services;
    if (kind.unit !== '' || server === undefined || server.packages.length === 0 || server.files?.unit !== undefined)
      return [];
    return [
      {
        id: `${node}/${unit} not at boot`,
        node,
        wave: 'prepare',
        title: `disable the start of ${unit} at boot, because the cluster starts it`,
        action: { kind: 'run', commands: [command('systemctl', '--quiet', 'disable', unit)] },
        backupTargets: [{ kind: 'unit', unit }],
        origin: server.place,
      },
    ];
  });

/** A server that runs on a node without a cluster continues to serve, and reads the new files. @param clustered nodes with a cluster, which runs all servers */
export const runningServers = (
  config: ClusterConfig,
  observed: Observed,
  clustered: ReadonlySet<string>,
): ServersByNode =>
  new Map(
    [...observed].map(([node, { elements }]) => [
      node,
      new Set(
        serversOf(config).flatMap(({ kind }) => {
          const unit = elements.get(`unit ${kind.unit}`);
          return clustered.has(node) || (unit?.kind === 'unit' && unit.runs === true) ? [kind.name] : [];
        }),
      ),
    ]),
  );

/** Returns servers that have not read their new configuration, because an apply was interrupted. @param running nodes with a cluster */
export const unreadServers = (observed: Observed, running: ReadonlySet<string>): ServersByNode =>
  new Map(
    [...running].flatMap((node) => {
      const { unread: kinds = [] } = observed.get(node)?.applied ?? {};
      return kinds.length === 0 ? [] : [[node, new Set(kinds)] as const];
    }),
  );

/** An apply was interrupted after it changed a server's configuration, and before the server had read it or this was recorded. */
export const leftUnread = (config: ClusterConfig, unread: ServersByNode): readonly Change[] =>
  [...unread].flatMap(([node, kinds]) =>
    [...kinds].map((name) => ({
      difference: {
        node,
        change: 'change' as const,
        title: `${kindNamed(name)?.title ?? name}, which may not have read its configuration`,
        origin: config.place,
      },
      steps: [],
    })),
  );
