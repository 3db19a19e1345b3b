/** A key that all nodes have in common: the copies of settings, sessions and Valkey's data, and the tunnel between two places, encrypt with it, and accept nobody without it. */
import type { Element } from '../../plan/element.ts';
import { emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { keyFolder as folder, keyFiles, makeKey, placeOf } from './key-files.ts';
import { newKeys } from './new-key.ts';

export const nodeKey: Subject = {
  name: 'node-key',
  title: 'encrypted copies between the nodes',
  packages: (config) => (placeOf(config) === undefined ? [] : ['openssl']),
  elements: (config, { name: node }): readonly Element[] => {
    const origin = placeOf(config);
    if (origin === undefined) return [];
    return [
      {
        ...{ kind: 'shared', node, origin, folder, sha256: '' },
        title: 'the key between the nodes',
        files: keyFiles,
        purpose: 'nodes',
        make: makeKey(folder),
      },
    ];
  },
  inventory: () => ({ ...emptyInventory, secrets: [{ what: 'the key between the nodes', path: folder }] }),
  beforeMove: 'nothing',
  newKeys,
  standalone: 'ends',
  status: 'nothing',
};
