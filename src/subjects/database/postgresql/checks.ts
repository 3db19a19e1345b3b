/** Checks before PostgreSQL is set up on the nodes, or before one that is in use gets a copy. */

import type { Check, CheckedNode } from '../../../checks/check.ts';
import { type Diagnostic, eachOnce, fault, type Place } from '../../../diagnostic/diagnostic.ts';
import type { RunOptions } from '../../../hosts/host.ts';
import { askServer } from './ask-server.ts';
import { describeServer } from './changes.ts';
import { accessQuery, judgeAccess } from './check-access.ts';
import { judgeHaproxy } from './check-haproxy.ts';
import { askMissing, askNeeds, judgeMissing } from './check-needs.ts';
import { judgeReleases } from './check-releases.ts';
import { judgeUnsafe, unsafeQuery } from './check-sessions.ts';
import { ownedBy } from './choose-first.ts';
import { keysFolder, serverPort, serviceOf } from './configuration.ts';
import { askMachine, type MachineSeen, readMachine, type ServerSeen } from './machine-seen.ts';
import { judgeUnlogged } from './unlogged-tables.ts';

interface Seen {
  readonly node: CheckedNode;
  readonly seen: MachineSeen;
}

export const postgresqlCheck: Check = {
  id: 'postgresql',
  title: 'PostgreSQL can have the same data on every node',
  run: async ({ config, nodes, options, desired }) => {
    const place = serviceOf(config)?.place;
    if (place === undefined) return [];
    const machines = await Promise.all(
      nodes.map(async (node): Promise<Seen> => {
        const ask = askMachine('data', keysFolder(config), node.node.address, '');
        const [answer] = await node.host.ask([ask], options);
        return { node, seen: readMachine(answer ?? { stdout: '' }) };
      }),
    );
    const named = machines.map(({ node, seen }) => ({ name: node.node.name, seen }));
    const haproxy = [...(desired?.nodes.values() ?? [])].flatMap((elements) => judgeHaproxy([...elements.values()]));
    const refused = [...judgeReleases(nodes, place), ...judgeServers(named, place), ...eachOnce(haproxy)];
    // Which data the others get is not decided yet.
    if (refused.length > 0) return refused;
    const found = await judgeSource(machines, place, options);
    const isAccepted = config.accept?.includes('asynchronous-commit');
    return found.filter(({ code }) => !isAccepted || code !== 'check/postgresql-unsafe');
  },
};

/** The node whose data all others get, and what they lack. */
const judgeSource = async (
  machines: readonly Seen[],
  place: Place,
  options: RunOptions,
): Promise<readonly Diagnostic[]> => {
  const owned = machines.flatMap((machine) => ownedBy(machine).map((server) => ({ ...machine, server })));
  const source = owned.find(({ server }) => server.isPrimary) ?? owned.find(({ server }) => server.isRunning);
  if (source === undefined) {
    // Members that are all off have each other's data already.
    const [stopped] = owned.filter(({ server }) => !server.isMember);
    return stopped === undefined ? [] : [isStopped(stopped.node.node.name, stopped.server, place)];
  }
  const { node, server, seen } = source;
  const { name } = node.node;
  const [unsafe, access, needs] = [
    await askServer(node, server.port, unsafeQuery, options),
    await askServer(node, server.port, accessQuery, options),
    await askNeeds(node, server, options),
  ];
  if (unsafe === undefined || access === undefined || needs === undefined) return [isSilent(name, server, place)];
  const missing = await Promise.all(
    machines
      .filter((machine) => machine !== source && machine.node !== node)
      .map(async (other) => {
        const lacking = {
          node: other.node.node.name,
          source: name,
          as: other.seen.isRunning ? 'member' : 'new',
        } as const;
        return judgeMissing(await askMissing(other.node, server.version, needs, options), lacking, place);
      }),
  );
  return [
    ...judgeAccess(access, { node: name, by: seen.isRunning ? 'Patroni' : 'Debian' }, place),
    ...missing.flat(),
    ...judgeUnlogged('check/postgresql-unlogged', needs, { node: name, place }),
    ...judgeUnsafe(unsafe, name, place),
  ];
};

const isStopped = (name: string, server: ServerSeen, place: Place): Diagnostic =>
  fault('check/postgresql-stopped', {
    ...{ host: name, place },
    message: `PostgreSQL does not run on ${name}, which has ${describeServer(server)}. What the databases need on the other nodes can’t be found out.`,
    remedy: `Start it on ${name}: systemctl start postgresql@${server.version}-${server.name}`,
  });

const isSilent = (name: string, { version, name: cluster, port }: ServerSeen, place: Place): Diagnostic =>
  fault('check/postgresql-silent', {
    ...{ host: name, place },
    message: `PostgreSQL ${version}/${cluster} on ${name} runs, but does not answer its own user postgres.`,
    remedy: `See why, on ${name}: runuser -u postgres -- psql -p ${port} -c 'SELECT 1'`,
  });

interface Machine {
  readonly name: string;
  readonly seen: MachineSeen;
}

export const judgeServers = (machines: readonly Machine[], place: Place): readonly Diagnostic[] => {
  const owners = machines.filter((machine) => ownedBy(machine).length > 0);
  const systems = new Set(owners.flatMap((machine) => ownedBy(machine).map(({ system }) => system)));
  // Beside a member there may be another one: rows that were kept, or an admin's own.
  const isMember = ({ seen }: Machine): boolean => seen.servers.some((server) => server.isMember);
  const twice = machines.filter((machine) => ownedBy(machine).length > 1 && !isMember(machine));
  const elsewhere = owners.filter(
    (machine) => !isMember(machine) && ownedBy(machine).some(({ port }) => port !== serverPort),
  );
  // Copies of the same data, which each took entries of their own since.
  const apart = owners.filter(({ seen }) => !seen.isRunning && ownedBy({ seen }).some(({ isPrimary }) => isPrimary));
  return [
    ...(twice.length === 0 && (systems.size > 1 || apart.length > 1) ? [onBoth(owners, place)] : []),
    ...twice.map(({ name, seen }) =>
      fault('check/postgresql-servers', {
        ...{ host: name, place },
        message: `${name} has ${ownedBy({ seen }).length} PostgreSQL servers with databases: ${ownedBy({ seen }).map(describeServer).join('; ')}. relais keeps one.`,
        remedy: `Put all databases into one of them, and remove the other one on ${name}: pg_dropcluster --stop VERSION NAME`,
      }),
    ),
    ...elsewhere.map(({ name }) =>
      fault('check/postgresql-port', {
        ...{ host: name, place },
        message: `PostgreSQL on ${name} does not listen on port ${serverPort}, which the nodes use between them.`,
        remedy: `Set "port = ${serverPort}" in its postgresql.conf, and restart it.`,
      }),
    ),
  ];
};

const onBoth = (owners: readonly Machine[], place: Place): Diagnostic =>
  fault('check/postgresql-on-both', {
    place,
    message: `${owners.map(({ name }) => name).join(' and ')} each have their own PostgreSQL databases: ${owners.map(({ name, seen }) => `${name} ${ownedBy({ seen }).map(describeServer).join(', ')}`).join('; ')}. One would replace the other.`,
    remedy: `Decide which node has the data that count. On the other one save its databases (pg_dumpall >all.sql), then: pg_dropcluster --stop VERSION NAME`,
  });
