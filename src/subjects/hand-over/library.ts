/** The Python package relais_node, which the programs of several subjects import. It comes before them. */
import { pythonPackage } from '../../command/python-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { FileElement } from '../../plan/element.ts';
import { programFiles } from '../programs.ts';
import { hasParts } from './parts.ts';

export const library = pythonPackage(import.meta.url, './node/relais_node');

export const libraryFiles = (config: ClusterConfig, node: NodeConfig): readonly FileElement[] =>
  config.services.some(hasParts) ? programFiles(config, node, library) : [];
