/** The programs of the subjects in /usr/local/lib/relais. */
import { programsFolder } from '../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import type { FileElement } from '../plan/element.ts';

/** @param texts by their names. `entryPoint` returns one for a module of the package */
export const programFiles = (
  { place: origin }: ClusterConfig,
  { name: node }: NodeConfig,
  texts: Readonly<Record<string, string>>,
): readonly FileElement[] =>
  Object.entries(texts).map(([name, content]) => {
    const [path, mode] = [`${programsFolder}/${name}`, content.startsWith('#!') ? 0o755 : 0o644];
    return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  });

export const sizesProgram = '/usr/local/lib/relais/sizes';
