/** Answers wait until the other nodes have PHP's sessions and Valkey's writes. See docs/decisions/answers.md */
import { entryPoint, programsFolder } from '../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { AnswersSettings } from '../../contracts/answers.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import { programFiles } from '../programs.ts';
import type { Subject } from '../subject.ts';
import { answersUnit, heldServices, settingsFile } from './held-services.ts';
import { status } from './status.ts';

const isUsed = (config: ClusterConfig): boolean => heldServices(config).length > 0;

export const answers: Subject = {
  name: 'answers',
  title: '[answers that wait for sessions and Valkey](sessions.md)',
  packages: (config) => (isUsed(config) ? ['iptables', 'python3'] : []),
  elements: (config, node) => (isUsed(config) ? elementsOf(config, node) : []),
  inventory: (config) => (isUsed(config) ? { ...emptyInventory, units: assistants(answersUnit) } : emptyInventory),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};

/** It stops after Pacemaker, when the address has left. */
const unitText = `# Made by relais: see docs/sessions.md
[Unit]
Description=Holds answers until the other nodes have PHP's sessions and Valkey's writes
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${programsFolder}/answers
Restart=always
RestartSec=0.2
RuntimeDirectory=relais-answers
# If each packet interrupted the web server, static pages would lose 40 %.
CPUSchedulingPolicy=batch
OOMScoreAdjust=-1000

[Install]
WantedBy=multi-user.target
`;

const elementsOf = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const { place: origin, nodes, failover } = config;
  const file = (path: string, content: string): FileElement => {
    return { kind: 'file', node: node.name, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin };
  };
  const settings: AnswersSettings = {
    ...{ own: node.name, nodes: nodes.map(({ name }) => name), lossMs: failover.tokenMs + failover.consensusMs },
    services: heldServices(config),
  };
  return [
    ...programFiles(config, node, { answers: entryPoint('answers.service') }),
    file(settingsFile, `${JSON.stringify(settings, undefined, 2)}\n`),
    file(`/etc/systemd/system/${answersUnit}`, unitText),
    { kind: 'unit', node: node.name, unit: answersUnit, enabled: true, active: true, origin },
  ];
};
