/** Looks at the place of the store, and at its room on the arbiter. */

import { type Check, linkOfNetwork } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { parseIp } from '../../net/ip.ts';
import { sizeText } from '../database/backups/backups-status.ts';
import { storeHome } from './arbiter-store.ts';

export const storeFarEnough: Check = {
  id: 'store-far-enough',
  title: 'the store of the backups is elsewhere',
  run: ({ config: { backups }, nodes }) => {
    if (backups === undefined || parseIp(backups.store.host) === undefined) return [];
    const { store, place } = backups;
    if (!nodes.some(({ facts }) => linkOfNetwork(facts.links, store.host) !== undefined)) return [];
    return [
      note('check/store-near', {
        place,
        message: `The store of the backups, ${store.host}, is in the network of the nodes. If it is in their room, too, one fire takes all.`,
        remedy: 'Keep it in another building, or take a store of a provider: backups: sftp://USER@HOST/FOLDER',
      }),
    ];
  },
};

/** Prints nothing once the store has begun. */
const askFree = `[ -e "$1/clusters/$2/all/config" ] && exit
[ -d "$1" ] && folder=$1 || folder=/var/lib
df -B1 --output=avail "$folder" | tail -n 1`;

const askUsed = 'du -scxB1 -- /dev/null "$@" 2>/dev/null | tail -n 1';

/** As in store.pl. */
const spareBytes = 2 ** 30;

/** Only before the first backup. Afterwards, `status` reports a store that fills. */
export const storeHasRoom: Check = {
  id: 'store-room',
  title: 'the arbiter has room for the backups',
  isFor: ({ backups }) => backups?.store.kind === 'arbiter',
  run: async ({ config: { backups, services }, nodes, storeHost, options }) => {
    if (backups?.store.kind !== 'arbiter' || storeHost === undefined) return [];
    const free = await storeHost.run(
      { ...script(askFree, storeHome, backups.store.cluster), name: 'store-room' },
      options,
    );
    if (free.exitCode === 0 && free.stdout.trim() === '') return [];
    const folders = [
      ...backups.also,
      ...services.flatMap((service) => [
        ...writtenFoldersOf(service),
        ...(service.databases ?? []).map(({ engine }) => `/var/lib/${engine === 'mariadb' ? 'mysql' : engine}`),
      ]),
    ];
    const ask = { ...withTimeout(script(askUsed, ...folders), 600_000), name: 'data-size' };
    const sizes = await Promise.all(
      nodes.map(async ({ host }) => Number.parseInt((await host.run(ask, options)).stdout, 10)),
    );
    // The data, and half as much for their changes.
    const [freeBytes, neededBytes] = [Number.parseInt(free.stdout, 10), spareBytes + 1.5 * Math.max(...sizes)];
    if (freeBytes >= neededBytes) return [];
    return [
      fault('check/store-room', {
        place: backups.place,
        message: Number.isNaN(freeBytes + neededBytes)
          ? 'It is unknown whether the arbiter has room for the backups: df or du gave no answer.'
          : `The arbiter has ${sizeText(freeBytes)} free, and the backups need ${sizeText(neededBytes)}.`,
        remedy: `Give it more room at ${storeHome}.\nOr name another store at the top level of the file: backups: sftp://USER@HOST/FOLDER\nIf you back the data up in another way: backups: none`,
      }),
    ];
  },
};

const askMissing = 'for path; do [ -e "$path" ] || printf "%s\\n" "$path"; done';

/**
 * The node that serves refuses to send files while one of these paths is missing, so on a spare that shows only after a
 * takeover. It is a warning, because a package of the apply or a restore may still bring the path.
 */
export const furtherPathsExist: Check = {
  id: 'backup-also',
  title: 'the paths under also: are on every node',
  isFor: ({ backups }) => backups !== undefined && backups.also.length > 0,
  run: async ({ config: { backups, services }, nodes, options }) => {
    if (backups === undefined) return [];
    const made = ['/srv/relais', ...services.flatMap((service) => writtenFoldersOf(service))];
    const paths = backups.also.filter((path) => !made.some((folder) => `${path}/`.startsWith(`${folder}/`)));
    const ask = { ...withTimeout(script(askMissing, ...paths), 15_000), name: 'backup-also' };
    const missing = await Promise.all(nodes.map(async ({ host }) => (await host.run(ask, options)).stdout.split('\n')));
    return paths.flatMap((path) => {
      const names = nodes.flatMap(({ node }, at) => (missing[at]?.includes(path) ? node.name : []));
      if (names.length === 0) return [];
      return warning('check/backup-path-missing', {
        ...{ host: names[0], place: backups.place },
        message: `${path} is under also:, but it is missing on ${names.join(' and ')}. While a node without it serves, the backups of files fail.`,
        remedy:
          'Correct the path, or copy it there. If programs write into it, move it from also: to sync: of their service.',
      });
    });
  },
};
