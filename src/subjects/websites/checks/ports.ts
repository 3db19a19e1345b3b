/** Checks that the ports of the servers are free. */
import type { Check, CheckedNode, CheckInput } from '../../../checks/check.ts';
import { command } from '../../../command/command.ts';
import { addressesOf } from '../../../config/cluster-config.ts';
import { portsOf, type Server, serverId, serversOf } from '../../../config/servers.ts';
import { type Diagnostic, fault } from '../../../diagnostic/diagnostic.ts';
import { printableLine } from '../../../hosts/printable.ts';
import { sameIp } from '../../../net/ip.ts';
import { primitivesOf } from '../../../plan/impact/parts.ts';
import { serviceKinds } from '../../service-kinds.ts';

/** No other program listens on the ports of the servers. */
export const serverPorts: Check = {
  id: 'server-ports',
  title: 'ports of the servers are free',
  run: async (input) => {
    const asked = serversOf(input.config).flatMap((server) =>
      input.nodes.map((checked) => takenPorts(server, checked, input)),
    );
    return (await Promise.all(asked)).flat();
  },
};

const takenPorts = async (server: Server, checked: CheckedNode, input: CheckInput): Promise<readonly Diagnostic[]> => {
  const { node, facts } = checked;
  const { config } = input;
  const { kind, services } = server;
  const kept = new Set([
    ...primitivesOf(config.pacemaker?.configuration.resources ?? []).keys(),
    ...serversOf(config).map(serverId),
  ]);
  // The apply stops resources that it removes before it starts the server.
  const leaving = new Set(
    facts.madePrimitives.flatMap(({ id, type }) =>
      kept.has(id) ? [] : [type, ...serviceKinds.flatMap((each) => (serverId(each) === id ? each.process : []))],
    ),
  );
  const addresses = services.flatMap(addressesOf).map(({ ip }) => ip);
  // An admin's own program can have any process name, and may already listen.
  if (kind.process === '') return [];
  const found = portsOf(server).map(async (port) => {
    const [number, protocol = 'tcp'] = port.split('/');
    const taken = facts.sockets.find(
      (socket) =>
        socket.protocol === protocol &&
        socket.port === Number(number) &&
        (['*', '0.0.0.0', '::'].includes(socket.address) || addresses.some((ip) => sameIp(socket.address, ip))) &&
        socket.process?.name !== kind.process &&
        !leaving.has(socket.process?.name ?? ''),
    );
    const need = needOf(server, port);
    if (taken === undefined || need === 'no') return [];
    if (need === 'perhaps' && taken.process && (await isOfCluster(taken.process.pid, checked, input))) return [];
    const by =
      taken.process === undefined ? 'A process' : `${printableLine(taken.process.name)} (process ${taken.process.pid})`;
    return [
      fault('check/port-taken', {
        message: `${by} on ${node.name} already listens on ${protocol.toUpperCase()} ${number}, which ${kind.title} needs.`,
        remedy: `Stop and disable it on ${node.name} (systemctl disable --now …), or remove its package.`,
        host: node.name,
        place: services[0]?.server?.place,
      }),
    ];
  });
  return (await Promise.all(found)).flat();
};

/** `perhaps`: the port is under `ports:`, and the admin's own configuration of the server may listen there. Sites that relais writes never do. */
const needOf = ({ kind, services }: Server, port: string): 'yes' | 'perhaps' | 'no' => {
  if (kind.ports.includes(Number(port)) || (port === '443' && services.some(({ tls }) => tls !== undefined)))
    return 'yes';
  const isWritten = services.every(
    ({ server }) =>
      server !== undefined && server.sites.length > 0 && server.sites.every(({ conf }) => conf === undefined),
  );
  return isWritten ? 'no' : 'perhaps';
};

/** Whether the process belongs to a worker or a program of the file, or to a worker that this apply removes: cgroups(7). */
const isOfCluster = async (pid: number, { host }: CheckedNode, { config, options }: CheckInput): Promise<boolean> => {
  const { stdout } = await host.run({ ...command('cat', `/proc/${pid}/cgroup`), name: 'unit-of-process' }, options);
  const programs = [
    ...config.services.flatMap(({ workers = [] }) => workers),
    ...serversOf(config).filter(({ kind }) => kind.process === ''),
  ];
  return stdout
    .split(/[/\n]/)
    .some((group) => /^worker-.+:.+\.service$/.test(group) || programs.some(({ unit }) => unit === group));
};
