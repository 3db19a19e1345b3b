/** Checks what the agent ocf:heartbeat:apache needs on a Debian host, because relais does not install it for resources in the file. */

import type { Check, CheckedNode } from '../../../checks/check.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { serversOf } from '../../../config/servers.ts';
import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';
import { isRunning } from '../../../facts/units.ts';
import { type AgentUse, agentUses } from '../../../formats/agent-metadata/agent-use.ts';

export const apacheAgent: Check = {
  id: 'apache-agent',
  title: 'ocf:heartbeat:apache has its packages',
  run: ({ config, nodes }) => {
    const uses = config.pacemaker === undefined ? [] : agentUses(config.pacemaker.configuration);
    const use = uses.find(({ agent }) => agent === 'ocf:heartbeat:apache');
    return use === undefined
      ? []
      : nodes.flatMap((checked) => [...missing(use, config, checked), ...atBoot(use, config, checked)]);
  },
};

const missing = (use: AgentUse, config: ClusterConfig, { node, facts }: CheckedNode): readonly Diagnostic[] => {
  const has = (name: string): boolean => facts.packages.get(name)?.status === 'installed';
  // relais installs both for services with sites.
  if (serversOf(config).some(({ kind }) => kind.name === 'apache')) return [];
  const lacking = [...(has('apache2') ? [] : ['apache2']), ...(has('curl') || has('wget') ? [] : ['curl'])];
  if (lacking.length === 0) return [];
  // A running cluster already works without them.
  const say = isRunning(facts.units, 'pacemaker') ? warning : fault;
  return [
    say('check/apache-agent-lacks', {
      message: `${use.resource.id} can't start on ${node.name}: its agent ocf:heartbeat:apache needs ${lacking.join(' and ')}.`,
      remedy: `Type on ${node.name}: apt-get install ${lacking.join(' ')}${has('apache2') ? '' : ' && systemctl disable --now apache2'}`,
      host: node.name,
      place: config.pacemaker?.placeOf(use.resource),
    }),
  ];
};

/** When Pacemaker finds Apache running on two nodes, it stops both, including the one that serves. */
const atBoot = (use: AgentUse, config: ClusterConfig, { node, facts }: CheckedNode): readonly Diagnostic[] =>
  facts.units.get('apache2')?.file !== 'enabled'
    ? []
    : [
        warning('check/apache-at-boot', {
          message: `systemd starts Apache on ${node.name} at boot, but the cluster manages ${use.resource.id}. If Pacemaker finds it running on two nodes, it stops both.`,
          remedy: `Type on ${node.name}: systemctl disable apache2${isRunning(facts.units, 'pacemaker') ? '' : ' --now'}`,
          host: node.name,
          place: config.pacemaker?.placeOf(use.resource),
        }),
      ];
