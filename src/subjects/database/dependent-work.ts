/** Jobs and workers end before their database leaves, and at once when it has failed: see dependent-work.sh. */

import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { FileElement } from '../../plan/element.ts';
import { namedIn, readyAttributeOf } from './names.ts';

export const dependentWork = programText(import.meta.url, './dependent-work.sh');

export const dependentWorkFiles = (config: ClusterConfig, { name: node }: NodeConfig): readonly FileElement[] => {
  const uses = config.services.flatMap(({ address, databases = [] }) =>
    databases.map(({ engine, place }) => ({
      place,
      line: `${address.ip} ${readyAttributeOf(namedIn(config, engine))}\n`,
    })),
  );
  const origin = uses[0]?.place;
  if (origin === undefined) return [];
  const file = { kind: 'file', node, origin, owner: 'root:root', of: 'systemd' } as const;
  return [
    { ...file, path: '/etc/relais/dependent-work', mode: 0o644, content: uses.map(({ line }) => line).join('') },
    { ...file, path: '/usr/local/lib/relais/dependent-work', mode: 0o755, content: dependentWork },
  ];
};
