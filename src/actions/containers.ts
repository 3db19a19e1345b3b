/** Finds the running containers of a stack, for `relais exec` and `relais restart`. */
import { command, script, withTimeout } from '../command/command.ts';
import { quote } from '../command/quote.ts';
import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import type { Served } from '../config/served.ts';
import { readyAttribute, serverId } from '../config/servers.ts';
import { toAsciiName } from '../config/site-names.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Host } from '../hosts/host.ts';
import { asRootBySsh } from '../hosts/ssh-attached.ts';
import { restartProgram } from '../plan/servers/restart-program.ts';
import type { ActionContext, ActionEnvironment } from './action-context.ts';
import { type ExecOptions, wordsOnNode } from './applications.ts';
import { lockReached } from './lock-nodes.ts';
import { hostFault, type OpenHosts, openHosts } from './open-hosts.ts';
import { stacksOfService } from './stacks-of-service.ts';

/** These are mistakes in the command line. */
export const usageCodes: readonly string[] = ['containers/no-stack', 'containers/no-container'];

/** Returns the program that runs the command in its container, with the streams that it is given. */
export const wordsOfExec = async (
  config: ClusterConfig,
  wishes: ExecOptions,
  context: ActionEnvironment,
): Promise<{ readonly argv: readonly string[] } | readonly Diagnostic[]> => {
  const { named, container, user, words, streams } = wishes;
  const stack = stackNamed(config, named);
  if ('code' in stack) return await wordsOnNode(config, wishes, context);
  await using open = await openHosts(config, context);
  const found = await findRunning(stack.name, config, open);
  if (!('node' in found)) return found;
  const { node, containers } = found;
  const visited = containers.filter(({ hasPorts }) => hasPorts);
  const chosen =
    container === undefined
      ? visited
      : containers.filter(({ name }) => [name, `${stack.name}-${name}`].includes(container));
  const [first] = chosen;
  if (first === undefined || chosen.length > 1) {
    const names = containers.map(({ name }) => name);
    return [
      fault('containers/no-container', {
        message: `${container === undefined ? 'It is not clear which container is meant' : `No container ${visible(container)} runs`}. ${stack.name} has ${names.join(', ')} on ${node.name}.`,
        remedy: [
          `Name one of them: relais exec ${stack.name} ${first?.name ?? names[0]} -- COMMAND`,
          ...replacedServerHints(stack, node.name),
        ].join('\n'),
      }),
    ];
  }
  const options = [streams === 'terminal' ? '-it' : '-i', ...(user === undefined ? [] : [`--user=${user}`])];
  const argv = [
    'env',
    'PODMAN_IGNORE_CGROUPSV1_WARNING=1',
    'podman',
    '--events-backend=none',
    'exec',
    ...options,
    `${stack.name}-${first.name}`,
    ...words,
  ];
  return { argv: asRootBySsh(node.name, node.ssh, argv, streams) };
};

/** Says how to reach the servers that have taken the place of containers. */
export const replacedServerHints = ({ server }: Served, node: string): readonly string[] => {
  const { claims = [], valkey } = server?.compose?.stack ?? {};
  const hint = (what: string, typed: string): string => `Its ${what} is no container. Type on ${node}: ${typed}`;
  return [
    ...claims.flatMap(({ kind, name, engine }) => {
      if (kind === 'server') return [hint('Redis', 'valkey-cli')];
      const client = engine === 'postgresql' ? 'runuser -u postgres -- psql' : 'mariadb';
      return kind === 'database' ? [hint('database', `${client} ${quote(name)}`)] : [];
    }),
    ...(valkey === undefined ? [] : [hint('Redis', `valkey-cli -h ${valkey.host} -p ${valkey.port}`)]),
  ];
};

/** Visitors wait during that time, as for a new version. @returns why it failed */
export const restartStack = async (
  config: ClusterConfig,
  named: string,
  context: ActionContext,
  begin: (stack: string, node: string) => void,
): Promise<readonly Diagnostic[]> => {
  const stack = stackNamed(config, named);
  if ('code' in stack) return [stack];
  await using open = await openHosts(config, context);
  const lock = await lockReached(open.hosts, config, { doing: 'restart', waitMs: 0 }, context);
  if (!('release' in lock)) return [lock];
  await using _ = { [Symbol.asyncDispose]: lock.release };
  const found = await findRunning(stack.name, config, open);
  if (!('node' in found)) return found;
  begin(stack.name, found.node.name);
  const server = { unit: stack.server?.unit ?? '' };
  const restart = script(
    restartProgram,
    'interrupted',
    'again',
    'restart',
    server.unit,
    readyAttribute(server),
    serverId(server),
    '',
  );
  for (const each of [restart, command('/usr/local/lib/relais/stack', 'await', stack.name)]) {
    const { exitCode, stdout, stderr } = await found.host.run(withTimeout(each, 400_000), { whenLost: 'finish' });
    if (exitCode === 0) continue;
    return [
      fault('containers/not-restarted', {
        ...{ host: found.node.name, detail: `${stderr}${stdout}`.trim().slice(-1000) },
        message: `The containers of ${stack.name} do not answer after their restart.`,
        remedy: `To see why: relais logs ${stack.name}`,
      }),
    ];
  }
  return [];
};

export const stackNamed = (config: ClusterConfig, named: string): Served | Diagnostic => {
  const all = config.services.flatMap((service) => stacksOfService(config, service));
  const siteOf = ({ name, server }: Served): string => server?.compose?.front?.site ?? name;
  return (
    all.find((each) => each.name === named || siteOf(each).toLowerCase() === toAsciiName(named).toLowerCase()) ??
    fault('containers/no-stack', {
      message: `${config.file} has no containers for ${visible(named)}.`,
      remedy:
        all.length === 0
          ? 'This command is for compose: in the file.'
          : `Name one of these: ${all.map(siteOf).join(', ')}`,
    })
  );
};

interface Running {
  readonly node: NodeConfig;
  readonly host: Host;
  /** The names are those in compose.yaml. */
  readonly containers: readonly { readonly name: string; readonly hasPorts: boolean }[];
}

const findRunning = async (
  stack: string,
  config: ClusterConfig,
  { hosts, failures }: OpenHosts<undefined>,
): Promise<Running | readonly Diagnostic[]> => {
  const list = withTimeout(
    command('podman', 'ps', '--all', `--filter=label=relais.stack=${stack}`, '--format={{.Names}} {{.Ports}}'),
    60_000,
  );
  const asked = config.nodes.map(async (node): Promise<readonly Running[]> => {
    const host = hosts.get(node.name);
    const lines = [...((await host?.run(list))?.stdout ?? '').matchAll(/^([\w.-]+) (.*)$/gm)];
    const containers = lines.map(([, name = '', ports = '']) => ({
      name: name.slice(stack.length + 1),
      hasPorts: ports.includes('->'),
    }));
    return host === undefined || containers.length === 0 ? [] : [{ node, host, containers }];
  });
  const [first, second] = (await Promise.all(asked)).flat();
  if (first !== undefined && second === undefined) return first;
  const where = second === undefined ? 'on no node that answers' : `on ${first?.node.name} and on ${second.node.name}`;
  return [
    ...failures.map((error) => hostFault(error, config.nodes)),
    fault('containers/not-on-one-node', {
      message: `The containers of ${stack} run ${where}.`,
      remedy: `See what is wrong: relais status; relais logs ${stack}`,
    }),
  ];
};
