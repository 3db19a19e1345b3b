/** A spare takes the changes of the node that serves by itself. src/node/relais/setup/follow/ does it, and nothing runs in between. */
import type * as z from 'zod';
import { entryPoint, programsFolder } from '../../command/node-package.ts';
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { runPaths } from '../../command/run-paths.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { isLevelledAutomatically } from '../../config/exempt.ts';
import type { settingsSchema } from '../../contracts/follow.ts';
import { conditionsFor, guardedService, guardFile, guardProgram } from '../../facts/setup/job-conditions.ts';
import { ofHardware, ofNetwork, usualPackages } from '../../facts/setup/of-machine.ts';
import { expressionOf, modules, reloadText } from '../../facts/setup/setup.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { apartStart, installFiles } from '../../plan/elements/apart.ts';
import { aptScript, installApartScript } from '../../plan/elements/packages.ts';
import { programFiles } from '../programs.ts';
import type { Subject } from '../subject.ts';
import { heldOf } from '../updates/updates.ts';

const port = 21_995;

/** No page shows a mistake in them. */
const manual =
  '/etc/(mysql|valkey|redis|pam\\.d|security|sudoers\\.d)/.*|/etc/postfix/main\\.cf|/etc/systemd/[^/]+\\.conf(\\.d/.*)?';

const heldUnits =
  'relais.*|compose-.*|site-php-.*|apache2|nginx|php.*|corosync.*|pacemaker|sbd|mariadb|mysqld?|postgresql.*|patroni|valkey.*|redis.*|docker|containerd|dbus|networking|systemd.*';

const othersOf = ({ nodes }: ClusterConfig, { name }: NodeConfig): readonly NodeConfig[] =>
  nodes.filter((node) => node.name !== name);

const addressOf = ({ services }: ClusterConfig): string => services[0]?.address.ip ?? '';

const settingsOf = (
  config: ClusterConfig,
  node: NodeConfig,
  packages: readonly string[],
): z.output<typeof settingsSchema> => ({
  node: node.name,
  nodes: Object.fromEntries(othersOf(config, node).map(({ name, address }) => [name, address])),
  port,
  address: addressOf(config),
  ownPackages: [ofHardware.source, ofNetwork.source, ...(config.mayDiffer ?? []).map(expressionOf)].join('|'),
  modules: modules.source,
  heldPackages: heldOf(config).join('|'),
  keptPackages: [usualPackages.source, ...packages.flatMap((each) => each.split(/[| ]/)).map(expressionOf)].join('|'),
  ...{ heldUnits, manual },
  jobs: {
    ...{ program: guardFile, programText: guardProgram },
    ...{ dropInText: guardedService(addressOf(config)), kinds: conditionsFor(addressOf(config)) },
  },
});

const changeText = (config: ClusterConfig): string =>
  aptScript(`${apartStart(config, `${runPaths.setup}/changes`)}
install_files=${quote(installFiles)}
${programText(import.meta.url, './change-packages.sh')}`);

const inBackground = 'Nice=15\nCPUWeight=10\nLogLevelMax=notice\nSyslogIdentifier=relais-setup\nSyslogLevel=warning';

const units: Readonly<Record<string, string>> = {
  'send.timer': `[Unit]
Description=Looks twice a minute for changes that the other nodes should get

[Timer]
OnActiveSec=5
OnUnitInactiveSec=25
AccuracySec=1

[Install]
WantedBy=timers.target
`,
  'send.service': `[Unit]
Description=Tells the other nodes about changed packages, settings and accounts

[Service]
Type=oneshot
ExecCondition=${programsFolder}/setup-changed
ExecStart=${programsFolder}/setup-follow send
TimeoutStartSec=3600
${inBackground}
`,
  'take.socket': `[Unit]
Description=Changes from the node that serves

[Socket]
ListenStream=${port}
Accept=yes
MaxConnections=4
TriggerLimitIntervalSec=0

[Install]
WantedBy=sockets.target
`,
  'take@.service': `[Unit]
Description=Takes changed packages, settings and accounts from the node that serves
CollectMode=inactive-or-failed

[Service]
ExecStart=-${programsFolder}/setup-follow take
StandardInput=socket
StandardOutput=journal
StandardError=journal
${inBackground}
`,
};

export const followElements = (
  config: ClusterConfig,
  node: NodeConfig,
  packages: readonly string[],
): readonly Element[] => {
  if (!isLevelledAutomatically(config)) return [];
  const about = { node: node.name, origin: config.place };
  const file = (path: string, content: string): FileElement => {
    return { kind: 'file', ...about, path, content, mode: 0o644, owner: 'root:root', of: 'systemd' };
  };
  return [
    ...programFiles(config, node, {
      'setup-follow': entryPoint('setup.follow.exchange'),
      'setup-changed': programText(import.meta.url, './changed.sh'),
      'setup-install': `#!/bin/sh\n# Made by relais: installs packages, whose scripts get empty databases.\n${installApartScript}\n`,
      'setup-change': `#!/bin/sh\n# Made by relais: changes packages, whose scripts get copies of the databases.\n${changeText(config)}\n`,
      'setup-reload': `#!/bin/sh\n${reloadText}`,
    }),
    file('/etc/relais/follow.json', `${JSON.stringify(settingsOf(config, node, packages), undefined, 2)}\n`),
    ...Object.entries(units).map(([name, text]) => file(`/etc/systemd/system/relais-setup-${name}`, text)),
    ...['take.socket', 'send.timer'].map((name): Element => {
      return { kind: 'unit', ...about, unit: `relais-setup-${name}`, enabled: true, active: true };
    }),
  ];
};

export const followOpenings: NonNullable<Subject['openings']> = (config, node) => {
  const from = othersOf(config, node).flatMap(({ address, links }) => [...new Set([address, ...links])]);
  return isLevelledAutomatically(config) ? [{ protocol: 'tcp', ports: String(port), from }] : [];
};
