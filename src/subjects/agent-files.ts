/** The agents of relais's own, as files on every node that may need them. */

import { posix } from 'node:path';
import { entryPoint } from '../command/node-package.ts';
import { programText } from '../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import { agentsNamed } from '../formats/agent-metadata/agent-use.ts';
import type { FileElement } from '../plan/element.ts';
import { addressAgent, withAddressFunctions } from './address/address-agent.ts';
import { ipmiAgent } from './fencing/ipmi-agent.ts';
import { shellyAgent } from './fencing/shelly-agent.ts';
import { jobsAgent, jobsAgentFile, jobsProgramFile } from './jobs/jobs-agent.ts';
import { fenceProviderText, providerAddressText } from './provider/agents.ts';
import { providerAddressAgent } from './provider/provider-resource.ts';
import { workerAgent, workerAgentFile } from './workers/worker-agent.ts';

/** Where Pacemaker looks for `ocf:relais:*` (Pacemaker Explained, "OCF resource agents"). */
export const agentsFolder = '/usr/lib/ocf/resource.d/relais';

interface Program {
  readonly path: string;
  readonly text: string;
}

/** Each agent, after the program that it starts. */
export const ownAgents: ReadonlyMap<string, readonly Program[]> = new Map([
  ['ocf:relais:address', [{ path: `${agentsFolder}/address`, text: addressAgent }]],
  [
    'ocf:relais:unit',
    [
      { path: '/usr/local/lib/relais/health', text: entryPoint('websites.health.main') },
      { path: `${agentsFolder}/unit`, text: programText(import.meta.url, './websites/agent/unit.sh') },
    ],
  ],
  [
    'ocf:relais:jobs',
    [
      { path: jobsProgramFile, text: entryPoint('jobs.commands') },
      { path: jobsAgentFile, text: jobsAgent },
    ],
  ],
  ['ocf:relais:worker', [{ path: workerAgentFile, text: workerAgent }]],
  // Pacemaker looks for fence agents nowhere else.
  [
    providerAddressAgent,
    [{ path: `${agentsFolder}/provider-address`, text: withAddressFunctions(providerAddressText) }],
  ],
  ['stonith:fence_ipmi', [{ path: '/usr/sbin/fence_ipmi', text: ipmiAgent }]],
  ['stonith:fence_provider', [{ path: '/usr/sbin/fence_provider', text: fenceProviderText }]],
  ['stonith:fence_shelly', [{ path: '/usr/sbin/fence_shelly', text: shellyAgent }]],
]);

/** Whether an apply brings it: no node needs to have it before. */
export const isOwnAgent = (agent: string): boolean => ownAgents.has(agent);

/** Whether a file is an agent that some relais has brought. */
export const isAgentFile = (path: string): boolean =>
  posix.dirname(path) === agentsFolder || [...ownAgents.values()].some((programs) => programs.at(-1)?.path === path);

/** Those that the services need, and those that the file names itself. */
export const agentFiles = (config: ClusterConfig, node: NodeConfig): readonly FileElement[] => {
  const named = new Set([
    ...config.services.flatMap(({ address, server, jobs, workers }) => [
      address.provider === undefined ? 'ocf:relais:address' : providerAddressAgent,
      ...(server === undefined ? [] : ['ocf:relais:unit']),
      ...(jobs === undefined ? [] : ['ocf:relais:jobs']),
      ...(workers === undefined ? [] : ['ocf:relais:worker']),
    ]),
    ...(config.pacemaker === undefined ? [] : agentsNamed(config.pacemaker.configuration)),
  ]);
  const needed = new Set([...ownAgents].flatMap(([name, programs]) => (named.has(name) ? programs : [])));
  return [...needed].map((program) => programFile(config, node, program));
};

const programFile = (config: ClusterConfig, node: NodeConfig, { path, text }: Program): FileElement => ({
  kind: 'file',
  node: node.name,
  path,
  content: text,
  mode: 0o755,
  owner: 'root:root',
  of: 'agent',
  origin: config.place,
});
