/** The Python package relais_node, which the programs of several subjects import. It comes before them. */
import { pythonPackage } from '../../command/python-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { FileElement } from '../../plan/element.ts';
import { hasParts } from './parts.ts';

export const library = pythonPackage(import.meta.url, './node/relais_node');

export const libraryFiles = (config: ClusterConfig, node: NodeConfig): readonly FileElement[] =>
  config.services.some(hasParts) ? programFiles(config, node, library) : [];

/** @param texts by their paths below /usr/local/lib/relais */
export const programFiles = (
  { place: origin }: ClusterConfig,
  { name: node }: NodeConfig,
  texts: Readonly<Record<string, string>>,
): readonly FileElement[] =>
  Object.entries(texts).map(([name, content]) => {
    const [path, mode] = [`/usr/local/lib/relais/${name}`, content.startsWith('#!') ? 0o755 : 0o644];
    return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  });
