/** `compose:`: the containers of a compose.yaml, as one unit on the node with the address. See docs/decisions/containers.md */

import { command, withTimeout } from '../../command/command.ts';
import { entryPoint } from '../../command/node-package.ts';
import { programText } from '../../command/program-text.ts';
import { runPaths } from '../../command/run-paths.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { stackProgram, stackUnit } from '../../config/stack-names.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { inputsFolder } from '../inputs.ts';
import type { ElementContext, ServiceKind } from '../service-kind.ts';
import { adoptProgram, type ComposeConfig, composeSchema, partProgram } from './compose-schema.ts';

export const saveImagesProgram = '/usr/local/lib/relais/save-images';

/** See save-images.sh. */
export const imagesFolder = '/var/lib/relais-images';

export const definitionFile = (service: string): string => `/etc/relais/stacks/${service}.json`;

/** The same text, but written before the containers are restarted, so that it can be tried. */
const nextFile = (service: string): string => `/etc/relais/stacks/${service}.next.json`;

/** @param all the names of all stacks of the file */
export const tryStack = (service: string, all: readonly string[]) =>
  withTimeout(command(stackProgram, 'try', service, ...all), 12 * 3_600_000);

/** Returns the stacks of services and those of sites. */
export const stacksOf = ({ services, backends }: ClusterConfig) =>
  [...services, ...backends].flatMap(({ name, server }) =>
    server?.compose === undefined ? [] : [{ ...server.compose, name, place: server.place }],
  );

/** podman's monitors of the containers are in this unit, so they must not be killed before the containers have stopped. */
const unitText = (
  service: string,
): string => `# Made by relais: the containers of ${service}. The cluster starts and stops them. See docs/containers.md
[Unit]
Description=Containers of ${service}
After=network-online.target
Before=pacemaker.service

[Service]
# It also restores their firewall rules. Behind a site, it restarts those that hang.
# An apply of another version of relais does not restart it: the process keeps its own modules.
ExecStart=${stackProgram} run ${service}
ExecStopPost=${stackProgram} down ${service}
KillMode=mixed
TimeoutStopSec=35
TasksMax=infinity
LimitNOFILE=65536
SyslogIdentifier=${service}
`;

/** podman puts each container into a scope of its own, outside of that unit. A name that ends with a dash stands for all of them: systemd.unit(5). */
const scopeOrder = `# Made by relais: at a shutdown, containers run until the cluster has moved their visitors.
[Unit]
Before=pacemaker.service
`;

/** A deploy overlaps only if the unit stays the same. With this line, the plan and the node both see when it can't. */
const overlapLine = ({ overlap, front }: Partial<ComposeConfig> = {}): string =>
  overlap ? `# A new version starts next to the old one, and takes over port ${front?.port}.\n` : '';

/** An overlap would keep the rules of a port that is gone. */
const portsLine = ({ front }: Partial<ComposeConfig> = {}): string =>
  front?.further?.length ? `# Further ports: ${front.further.map(({ port }) => port).join(', ')}\n` : '';

const holdText = (
  service: string,
): string => `# Made by relais: visitors wait while the containers start, and get no error.
[Unit]
Description=Lets visitors wait for the containers of ${service}
After=nftables.service
Before=pacemaker.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=-${stackProgram} hold ${service}
ExecStop=-/usr/sbin/nft delete table ip relais_stack_${service}
ExecStop=-/bin/sh -c '[ -e ${runPaths.stacks}/${service} ] || nft delete table ip relais_stack_${service}_ports 2>/dev/null'

[Install]
WantedBy=multi-user.target
`;

const elements = ({ service: { name: service }, server, node: { name: node } }: ElementContext): readonly Element[] => {
  const { stack, front } = server.compose ?? {};
  const [origin, restarts, holdUnit] = [server.place, stackUnit(service), `relais-gate-${service}.service`];
  const unit = unitText(service) + overlapLine(server.compose) + portsLine(server.compose);
  const file = (path: string, content: FileElement['content'], mode: number): FileElement => {
    return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    file(saveImagesProgram, programText(import.meta.url, './save-images.sh'), 0o755),
    file(stackProgram, entryPoint('compose.command'), 0o755),
    ...(front === undefined ? [] : [file(partProgram, entryPoint('compose.move.part'), 0o755)]),
    ...(front?.replaces === undefined ? [] : [file(adoptProgram, entryPoint('compose.docker.adopt'), 0o755)]),
    file('/etc/systemd/system/libpod-.scope.d/relais.conf', scopeOrder, 0o644),
    { ...file(`/etc/systemd/system/${restarts}`, unit, 0o644), restarts },
    file(`/etc/systemd/system/${holdUnit}`, holdText(service), 0o644),
    { kind: 'unit', node, unit: holdUnit, enabled: true, active: true, origin },
    ...(stack === undefined
      ? []
      : [
          file(`${inputsFolder}/${service}.json`, stack.sources, 0o400),
          file(nextFile(service), stack.definition, 0o400),
          { ...file(definitionFile(service), stack.definition, 0o400), restarts },
          {
            kind: 'stack',
            node,
            origin,
            service,
            images: stack.images,
            owner: stack.isCopied ? stack.owner : undefined,
            replaces: front?.replaces,
          } as const,
        ]),
  ];
};

export const compose: ServiceKind = {
  name: 'compose',
  title: 'the containers',
  schema: composeSchema,
  // crun does not run with both kinds of cgroups. podman 4 needs iptables, and catatonit for --init.
  packages: [
    ...['podman', 'runc', 'netavark', 'iptables', 'nftables', 'catatonit', 'dnsmasq-base'],
    ...['ca-certificates', 'python3', 'curl'],
  ],
  unit: '',
  process: 'conmon',
  ports: [],
  readsHtaccess: false,
  elements,
  // See standalone.ts.
  plainFiles: () => [],
  errorLog: () => 'its journal (journalctl)',
};
