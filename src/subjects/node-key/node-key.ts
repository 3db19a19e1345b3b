/** A key that all nodes have in common: who copies sessions or Valkey's data encrypts with it, and accepts nobody without it. */
import { script } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { Element } from '../../plan/element.ts';
import { emptyInventory } from '../lifecycle.ts';
import { phpPlace } from '../sessions/php-place.ts';
import type { Subject } from '../subject.ts';

const folder = '/etc/relais/node-key';

const makeKey = programText(import.meta.url, './make-key.sh');

const placeOf = (config: ClusterConfig): Place | undefined =>
  phpPlace(config) ?? config.services.flatMap(({ valkey }) => valkey ?? [])[0];

export const nodeKey: Subject = {
  name: 'node-key',
  title: 'the links of sessions and Valkey',
  packages: (config) => (placeOf(config) === undefined ? [] : ['openssl']),
  elements: (config, { name: node }): readonly Element[] => {
    const origin = placeOf(config);
    if (origin === undefined) return [];
    return [
      {
        ...{ kind: 'shared', node, origin, folder, sha256: '' },
        title: 'the key with which the nodes copy sessions and Valkey’s data',
        files: ['node.key', 'node.pem', 'purpose'],
        purpose: 'nodes',
        make: script(makeKey, folder),
      },
    ];
  },
  inventory: () => ({ ...emptyInventory, secrets: [{ what: 'the key between the nodes', path: folder }] }),
  beforeMove: 'nothing',
  standalone: 'ends',
  status: 'nothing',
};
