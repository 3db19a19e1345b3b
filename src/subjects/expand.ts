/** Expands what the subjects of a file need to Pacemaker objects and to elements of the nodes. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Expansion } from '../plan/element.ts';
import { agentFiles } from './agent-files.ts';
import { type ControllerContent, withoutContent } from './service-kind.ts';
import { inventoryOf, serversFirst, subjects } from './subject-list.ts';

/** @param content not needed for IDs, packages and constraints. */
export const expand = (config: ClusterConfig, content: ControllerContent = withoutContent): Expansion => ({
  packages: [...new Set([...serversFirst.flatMap(({ packages }) => packages?.(config) ?? []), 'python3'])],
  resources: serversFirst.flatMap(({ resources }) => resources?.(config) ?? []),
  constraints: subjects.flatMap(({ constraints }) => constraints?.(config) ?? []),
  alerts: subjects.flatMap(({ alerts }) => alerts?.(config) ?? []),
  elements: elementsOf(config, content),
});

const elementsOf = (config: ClusterConfig, content: ControllerContent): Expansion['elements'] => {
  const inventory = inventoryOf(config);
  return config.nodes.flatMap((node) => [
    ...agentFiles(config, node),
    ...subjects.flatMap(({ elements }) => elements?.(config, node, content, inventory) ?? []),
  ]);
};
