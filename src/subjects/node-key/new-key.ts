/** The part of the nodes' key in `relais rotate-key`. */
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { replaceKeys } from '../../plan/replace-keys.ts';
import type { NewKeys } from '../lifecycle.ts';
import { keyFiles, keyFolder, makeKey, placeOf } from './key-files.ts';

/** stunnel can't read the key again after it has given up root. The copier of sessions reads it by itself. */
const restartLink = script(
  '! systemctl --quiet is-active "$1" || systemctl restart "$1"',
  'relais-valkey-link.service',
);

const awaitLinks = withTimeout(script(programText(import.meta.url, './await-links.sh')), 300_000);

export const newKeys: NewKeys = {
  what: 'the key between the nodes',
  changes: ({ config }) => {
    const origin = placeOf(config);
    if (origin === undefined) return [];
    return [
      replaceKeys({
        title: 'the key for sessions and Valkey',
        origin,
        folder: keyFolder,
        trusted: 'node.pem',
        make: makeKey,
        machines: config.nodes.map(({ name }) => ({ node: name, files: keyFiles, reload: [restartLink] })),
        awaitLinks,
        effect: 'the copies of sessions and Valkey change their key',
      }),
    ];
  },
};
