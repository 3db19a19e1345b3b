/** The part of the nodes' key in `relais rotate-key`. */

import { type Command, script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { serviceWithDoor } from '../../config/door.ts';
import { replaceKeys } from '../../plan/replace-keys.ts';
import type { NewKeys } from '../lifecycle.ts';
import { stackValkeysOf, unitsOfStack } from '../valkey/of-stacks.ts';
import { keyFiles, keyFolder, makeKey, placeOf } from './key-files.ts';

/** stunnel can't read the key again after it has given up root. The copier of sessions reads it by itself. */
const restartLinks = (config: ClusterConfig): Command =>
  script(
    'for unit; do ! systemctl --quiet is-active "$unit" || systemctl restart "$unit" || exit; done',
    'relais-valkey-link.service',
    ...(serviceWithDoor(config) === undefined ? [] : ['relais-door-watch.service']),
    ...stackValkeysOf(config).map(({ name }) => unitsOfStack(name).link),
  );

const awaitLinks = withTimeout(script(programText(import.meta.url, './await-links.sh')), 300_000);

export const newKeys: NewKeys = {
  what: 'the key between the nodes',
  changes: ({ config }) => {
    const origin = placeOf(config);
    if (origin === undefined) return [];
    return [
      replaceKeys({
        title: 'the key between the nodes',
        origin,
        folder: keyFolder,
        trusted: 'node.pem',
        make: makeKey,
        machines: config.nodes.map(({ name }) => ({ node: name, files: keyFiles, reload: [restartLinks(config)] })),
        awaitLinks,
        effect: 'the copies between the nodes change their key',
      }),
    ];
  },
};
