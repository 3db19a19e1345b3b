/** The Valkey of each stack behind a site. It works like that of the nodes, at an address in 127.0.0.0/8 that only this stack knows. */
import { runPaths } from '../../command/run-paths.ts';
import { secret } from '../../command/secret.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { StackValkeySettings } from '../../contracts/valkey.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { stackValkeyPort as port } from '../compose/replaced-servers.ts';
import { elsewhere, type Part } from '../hand-over/parts.ts';
import { assistants, type Inventory, type Unit } from '../lifecycle.ts';
import { type PlainFile, plainHead, plainText } from '../plain-server.ts';
import { copyOptions, linkText, linkUnit, portOf, stopLine } from './link.ts';
import { plainRedirect, siteValkeysOf } from './of-sites.ts';
import type { StackValkey } from './own-valkey.ts';
import { valkeyProgram } from './valkey-fact.ts';

export const stackValkeysOf = ({
  services,
  backends,
}: Pick<ClusterConfig, 'services' | 'backends'>): readonly StackValkey[] => [
  ...backends.flatMap(({ name, place, server: { compose } }) => {
    const service = services.find((each) => each.name === compose?.front?.service);
    const valkey = compose?.stack?.valkey;
    return service === undefined || valkey === undefined ? [] : { ...valkey, name, service, place };
  }),
  ...siteValkeysOf({ services }),
];

/** Has a folder for each stack. */
export const stacksData = '/var/lib/relais-valkeys';

const settings = '/etc/relais/valkeys';

export const unitsOfStack = (name: string) => ({
  server: `stack-valkey-${name}.service`,
  link: `relais-stack-link-${name}.service`,
  watch: `relais-stack-valkey-${name}.service`,
});

const configurationText = ({ name, host, account, settings: own }: StackValkey) =>
  secret(`# Made by relais${account === undefined ? ', from compose.yaml' : ''}.
bind ${host}
port ${port}
protected-mode no
dir ${stacksData}/${name}
appendonly yes
${own.reveal()}`);

/** Programs and user are called redis on Debian 12. Only root reads the configuration, which may have a password. */
const serverText = (name: string, configuration: string, options: string): string => `[Unit]
Description=Valkey of ${name}
Before=pacemaker.service compose-${name}.service
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStart=/bin/sh -ec 'name=valkey; [ -x /usr/bin/valkey-server ] || name=redis; \\
  install -d -m 755 ${stacksData}; install -d -m 750 ${stacksData}/${name}; chown -hR $$name:$$name ${stacksData}/${name}; \\
  exec setpriv --reuid=$$name --regid=$$name --clear-groups /usr/bin/$$name-server - --supervised systemd ${options} <${configuration}'
Restart=always
RestartSec=1
TimeoutStartSec=infinity
TimeoutStopSec=infinity
UMask=007
LimitNOFILE=65535
NoNewPrivileges=yes
ProtectSystem=full
ProtectHome=yes
PrivateTmp=yes
`;

const install = '\n[Install]\nWantedBy=multi-user.target\n';

/** It starts as a copy of nobody, for the reason in valkey.ts. */
const clusterServerText = ({ name, host }: StackValkey, announcedPort: number): string => {
  const options = `--replicaof 127.0.0.1 1 --replica-announce-ip ${host} --replica-announce-port ${announcedPort} ${copyOptions}`;
  return `# Made by relais: the cluster decides which node accepts writes. See docs/containers.md
${serverText(name, `${settings}/${name}.conf`, options)}ExecStartPre=-+/bin/sh -c '[ ! -d ${stacksData}/${name} ] || exec ${valkeyProgram} of ${name} repair'
ExecStartPost=-+/bin/rm -f ${runPaths.stackValkeys}/${name}/starting
${stopLine}
${install}`;
};

const watchText = (name: string): string => `# Made by relais: see docs/containers.md
[Unit]
Description=Has the Valkey of ${name} accept writes on the node with the address, and copy them to the others
After=${unitsOfStack(name).link} ${unitsOfStack(name).server}
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${valkeyProgram} of ${name} watch
Restart=always
RestartSec=1
${install}`;

export const stackElements = (valkey: StackValkey, config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const { name, account, host, linkPort, service, place: origin } = valkey;
  const file = (path: string, content: FileElement['content'], mode = 0o644): FileElement => {
    return { kind: 'file', node: node.name, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  };
  const ports = Object.fromEntries(config.nodes.map((each) => [each.name, portOf(config, each)]));
  const own: StackValkeySettings = { own: node.name, address: service.address.ip, ports, host, port, account };
  const [units, link] = [unitsOfStack(name), `${settings}/${name}.link`];
  return [
    file(`${settings}/${name}.conf`, configurationText(valkey), 0o400),
    file(`${settings}/${name}.json`, `${JSON.stringify(own, undefined, 2)}\n`),
    file(link, linkText(config, node, { port: linkPort, server: `${host}:${port}`, host })),
    file(`/etc/systemd/system/${units.server}`, clusterServerText(valkey, portOf(config, node))),
    file(`/etc/systemd/system/${units.link}`, linkUnit(config, link)),
    file(`/etc/systemd/system/${units.watch}`, watchText(name)),
    ...Object.values(units).map(
      (unit): Element => ({ kind: 'unit', node: node.name, unit, enabled: true, active: true, origin }),
    ),
  ];
};

/** After `relais leave`. The server keeps running, and gets this unit at its next start. */
export const plainFilesOfStack = (valkey: StackValkey): readonly PlainFile[] => {
  const { name } = valkey;
  const path = `/etc/site/stacks/${name}.valkey.conf`;
  return [
    { kind: 'copy', path, from: `${settings}/${name}.conf` },
    plainText(
      `/etc/systemd/system/${unitsOfStack(name).server}`,
      `${plainHead}${serverText(name, path, '')}${plainRedirect(valkey)}${install}`,
    ),
  ];
};

/** @param own absent for the Valkey of the nodes */
export const valkeyPart = ({ name: service }: ServiceConfig, own?: Pick<StackValkey, 'name' | 'account'>): Part => {
  const whose = own === undefined ? [] : ['of', own.name];
  const stack = own?.account === undefined ? own?.name : undefined;
  const step = (verb: string): readonly string[] => [valkeyProgram, ...whose, verb];
  const commands = { release: step('leave'), take: step('arrive'), finish: step('left') };
  const words = ['Valkey', ...whose];
  return { service, name: words.join(' '), role: 'data', stack, commands, marks: [`${elsewhere}/${words.join('-')}`] };
};

export const stackInventory = (all: readonly StackValkey[]): Pick<Inventory, 'data' | 'units' | 'logs' | 'parts'> => {
  const unitsOf = ({ name }: StackValkey): readonly Unit[] => {
    const { server, link, watch } = unitsOfStack(name);
    return [{ name: server, role: 'stores' }, ...assistants(watch, link)];
  };
  return {
    data: all.length === 0 ? [] : [{ what: 'its data', path: stacksData, kind: 'if there' }],
    units: all.flatMap(unitsOf),
    parts: all.map((each) => valkeyPart(each.service, each)),
    logs: all.map((each) => ({
      of: `${each.name}:valkey`,
      units: unitsOf(each).map(({ name }) => name),
      identifiers: [],
      files: [],
    })),
  };
};
