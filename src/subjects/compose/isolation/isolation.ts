/** The unit that keeps stacks apart from each other and from PHP. See docs/decisions/containers.md */
import { command, script, withTimeout } from '../../../command/command.ts';
import { entryPoint } from '../../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../../config/cluster-config.ts';
import { type Element, textOf } from '../../../plan/element.ts';
import type { Change } from '../../../plan/element-kind.ts';
import { whileVisitorsWait } from '../../address/hold-visitors.ts';
import type { Compared } from '../../compared.ts';
import { leaveCommand } from '../../lifecycle.ts';
import { type Form, type PlainFile, plainHead, plainText } from '../../plain-server.ts';
import { programFiles } from '../../programs.ts';
import type { ControllerContent } from '../../service-kind.ts';
import { stacksOf } from '../compose.ts';
import { type Settings, settingsOf } from './settings.ts';

/** It and its drop-ins stay after `relais leave`, so their names lack that word. */
export const isolationUnit = 'stack-isolation.service';

export const isolationModule = 'compose.isolation.daemon';

const unitFile = `/etc/systemd/system/${isolationUnit}`;
const settingsFile = (form: Form): string => `/etc/${form}/stack-isolation.json`;
const dropInOf = (unit: string): string => `/etc/systemd/system/${unit}.d/stack-isolation.conf`;
const head = '# Made by relais: see docs/containers.md#isolation\n';

const unitText = (form: Form): string => `${form === 'relais' ? head : plainHead}[Unit]
Description=Keeps stacks apart from each other and from PHP
After=nftables.service
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=/usr/local/lib/${form}/stack-isolation
RuntimeDirectory=stack-isolation
SyslogIdentifier=stack-isolation
KillMode=mixed
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;

export const isolationElements = (
  config: ClusterConfig,
  nodeConfig: NodeConfig,
  content: ControllerContent,
): readonly Element[] => {
  const [node, origin] = [nodeConfig.name, stacksOf(config)[0]?.place];
  if (origin === undefined) return [];
  const settings = settingsOf(config, content);
  const file = (path: string, text: string): Element => {
    return { kind: 'file', node, path, content: text, mode: 0o644, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    ...programFiles(config, nodeConfig, { 'stack-isolation': entryPoint(isolationModule) }),
    file(unitFile, unitText('relais')),
    file(settingsFile('relais'), `${JSON.stringify(settings, undefined, 2)}\n`),
    ...[...phpDropIns(settings), ...valkeyDropIns(config, settings)].map(([unit, lines]) =>
      file(dropInOf(unit), `${head}[Service]\n${lines}\n`),
    ),
    { kind: 'unit', node, unit: isolationUnit, enabled: true, active: true, origin },
  ];
};

type DropIn = readonly [unit: string, lines: string];

const phpDropIns = ({ php, hidden }: Settings): readonly DropIn[] =>
  hidden.length === 0 ? [] : php.map((unit) => [unit, hidden.map((path) => `InaccessiblePaths=-${path}`).join('\n')]);

/** All Valkeys run as one account, and a client can make its own connect to another one, as with REPLICAOF. */
const valkeyDropIns = (config: ClusterConfig, { valkeys }: Settings): readonly DropIn[] => {
  if (Object.keys(valkeys).length === 0) return [];
  const deny = 'IPAddressDeny=127.3.0.0/16';
  const ofNodes = config.services.some(({ valkey }) => valkey) ? ['valkey', 'redis'] : [];
  return [
    ...ofNodes.map((name): DropIn => [`${name}-server.service`, deny]),
    ...stacksOf(config).flatMap(({ name, stack }): readonly DropIn[] =>
      stack?.valkey ? [[`stack-valkey-${name}.service`, `${deny}\nIPAddressAllow=${stack.valkey.host}`]] : [],
    ),
  ];
};

/** Says in words what a change of the settings means. */
export const isolationChanges = ({ config, desired, actual }: Compared): readonly Change[] => {
  const [id, origin] = [`file ${settingsFile('relais')}`, stacksOf(config)[0]?.place];
  const text = textOf([...desired.values()][0]?.get(id));
  if (text === '') return [];
  const settings = JSON.parse(text) as Settings;
  const before = [...actual.values()].map((elements) => textOf(elements.get(id)));
  const closing =
    settings.isolated.length > 0 && before.every((each) => each === '')
      ? [
          `isolation of ${settings.isolated.join(', ')}: other stacks and PHP reach only published ports, no volumes and no Valkey`,
          ...Object.keys(settings.connections).map(
            (engine) => `isolation: stacks leave a quarter of the connections of ${engine} to others`,
          ),
          'isolation: to turn it off for a stack, write under its compose: isolated: no',
        ]
      : [];
  const exceptions = settings.exceptions.filter((line) => !before.some((each) => each.includes(JSON.stringify(line))));
  const lacksDropIn = (node: string): boolean =>
    phpDropIns(settings).some(([unit]) => actual.get(node)?.get(`file ${dropInOf(unit)}`) === undefined);
  return [
    ...[...closing, ...exceptions.map((line) => `isolation: ${line}`)].map(
      (title): Change => ({ difference: { node: 'cluster', change: 'add', title, origin }, steps: [] }),
    ),
    ...[...desired.keys()].filter(lacksDropIn).map((node): Change => {
      const cluster = actual.get(node)?.get('unit pacemaker.service');
      const title = 'restart PHP, so that it does not see the volumes of stacks';
      const says = 'PHP restarts while its visitors wait';
      const isLive = cluster?.kind === 'unit' && cluster.active === true;
      return {
        difference: { node, change: 'change', title: 'PHP does not see the volumes of stacks', origin },
        steps: [
          {
            ...{ id: `${node}/isolation of PHP`, node, wave: 'sizes', title, origin },
            action: { kind: 'run', commands: [command('systemctl', 'daemon-reload'), restartPhp] },
            ...(isLive && { serviceImpact: { of: 'cluster', effect: 'interrupted', says } }),
          },
        ],
      };
    }),
  ];
};

/** Only a start gives it its own mounts. Later changes of them need none. */
const restartPhp = whileVisitorsWait(
  ['80', '443'],
  withTimeout(command('systemctl', 'try-restart', 'php?.?-fpm.service'), 180_000),
  "ss -Hx state established src '/run/php/*'",
);

/** The process ends when relais's programs go, and systemd starts this one. */
export const plainIsolation: readonly PlainFile[] = [
  { kind: 'copy', path: settingsFile('site'), from: settingsFile('relais') },
  plainText(unitFile, unitText('site')),
];

export const endIsolation = leaveCommand(
  'isolation',
  script('[ ! -e "$1" ] || systemctl --quiet disable --now "$2"', unitFile, isolationUnit),
);
