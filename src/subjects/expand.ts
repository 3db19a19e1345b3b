/** Expands what the subjects of a file need to Pacemaker objects and to elements of the nodes. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Expansion } from '../plan/element.ts';
import { agentFiles } from './agent-files.ts';
import { type ControllerContent, withoutContent } from './service-kind.ts';
import { inventoryOf, serversFirst, subjects } from './subject-list.ts';

/** @param content not needed for IDs, packages and constraints. */
export const expand = (config: ClusterConfig, content: ControllerContent = withoutContent): Expansion => {
  let elements: Expansion['elements'] | undefined;
  return {
    packages: packagesOf(config),
    resources: serversFirst.flatMap(({ resources }) => resources?.(config) ?? []),
    constraints: subjects.flatMap(({ constraints }) => constraints?.(config) ?? []),
    alerts: subjects.flatMap(({ alerts }) => alerts?.(config) ?? []),
    // They take most of the time, and most callers need only Pacemaker's objects.
    get elements() {
      elements ??= elementsOf(config, content);
      return elements;
    },
  };
};

const packagesOf = (config: ClusterConfig): readonly string[] => [
  ...new Set([...serversFirst.flatMap(({ packages }) => packages?.(config) ?? []), 'python3']),
];

const elementsOf = (config: ClusterConfig, content: ControllerContent): Expansion['elements'] => {
  const [inventory, packages] = [inventoryOf(config), packagesOf(config)];
  return config.nodes.flatMap((node) => [
    ...agentFiles(config, node),
    ...subjects.flatMap(({ elements }) => elements?.(config, node, content, inventory, packages) ?? []),
  ]);
};
