/** Checks whether the nodes can copy the folders of `sync:`, and warns if the data of a database would be lost. */

import type { Check, CheckInput } from '../../checks/check.ts';
import { quote } from '../../command/quote.ts';
import { type Risk, refuseRisks } from '../../config/accept.ts';
import { stacksWithValkey } from '../../config/backends.ts';
import { boundFoldersOf, volumesOf, writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { type Diagnostic, fault, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { copiedFolders, describeFolders } from './copied-folder.ts';
import type { CopiedFolder } from './copied-folders-element.ts';
import { changesOwner, ownerOf, ownerOnVolume, type SeenByNode } from './folder-owner.ts';
import { askFolders, type FolderSeen, readFolders } from './folders-seen.ts';

export const foldersToCopy: Check = {
  id: 'copied-folders',
  title: 'The folders of sync: can be replicated',
  run: async (input) => {
    const [copied, bound] = [wantedFolders(input, 'copied-folders'), wantedFolders(input, 'bound-folders')];
    const folders = [...copied, ...bound];
    if (folders.length === 0) return [];
    const ask = askFolders(folders);
    const seen = new Map(
      await Promise.all(
        input.nodes.map(async ({ node, host }) => {
          const [answer] = await host.ask([ask], input.options);
          return [node.name, readFolders(answer ?? { stdout: '' })] as const;
        }),
      ),
    );
    const found = [
      ...[...seen].flatMap(([host, { hasRsync }]) => (hasRsync ? rsyncRuns(host, input.config.place) : [])),
      ...copied.flatMap((folder) => judge(folder, seen, placeOf(folder, input))),
      // A volume keeps the files of a server whole.
      ...bound
        .flatMap((folder) => judge(folder, seen, placeOf(folder, input), ownerOnVolume))
        .filter(({ code }) => code !== 'check/copied-database'),
    ];
    const moving = volumesOf(input.config).flatMap(({ folder, bound: own }) => own?.map(({ path }) => path) ?? folder);
    const staying = copied.filter(({ path }) => !moving.includes(path));
    return found.length > 0 || input.config.nodes.length < 2 || staying.length === 0
      ? found
      : [lastSecond(staying, input)];
  },
};

const rsyncRuns = (host: string, place: Place): Diagnostic =>
  fault('check/copied-by-rsync', {
    ...{ host, place },
    message: `${host} still copies folders with rsync (relais-sync.timer). Next to Syncthing, that would delete files on all nodes.`,
    remedy: `End it, and delete its ssh key. Type on ${host}: systemctl disable --now relais-sync.timer; systemctl stop relais-sync.service; rm -rf /var/lib/relais/sync`,
  });

const lastSecond = (folders: readonly CopiedFolder[], input: CheckInput): Diagnostic =>
  note('check/last-second', {
    place: folders[0] === undefined ? input.config.place : placeOf(folders[0], input),
    message: `If a node fails, uploads of about the last 2 seconds are missing until it is back (${folders.map(({ path }) => path).join(', ')}). An embedded store, such as LMDB or LevelDB, may lack everything since it was last at rest. Planned moves lose nothing.`,
    remedy: 'Do not erase the disk of a failed node before it has returned once.',
  });

/** Returns the folders of the plan, if there is one. It knows the users of units that the apply will install. */
const wantedFolders = (
  { config, desired }: CheckInput,
  kind: 'copied-folders' | 'bound-folders',
): readonly CopiedFolder[] => {
  const element = [...(desired?.nodes.values() ?? [])][0]?.get(kind);
  if (element?.kind === kind) return element.folders;
  return kind === 'copied-folders' ? copiedFolders(config) : describeFolders(config, boundFoldersOf);
};

const placeOf = ({ path }: CopiedFolder, { config }: CheckInput): Place =>
  config.services.find((service) => writtenFoldersOf(service).includes(path))?.place ?? config.place;

const judge = (folder: CopiedFolder, seen: SeenByNode, place: Place, findOwner = ownerOf): readonly Diagnostic[] => {
  const { path } = folder;
  const owner = findOwner(folder, seen);
  const found = [...seen].flatMap(([host, { folders }]) => {
    const there = folders.get(path);
    const isSettled = changesOwner(folder, seen.get(host)) || 'isOwner' in folder.program;
    return there === undefined
      ? []
      : judgeFolder({ path, host, there, place }, owner.kind === 'user' && !isSettled ? owner.user : '');
  });
  if (found.length > 0 || owner.kind === 'user') return found;
  return [
    owner.kind === 'root'
      ? rootOwns(path, owner.node, place)
      : fault('check/copied-folder-owner', {
          place,
          message: `${path} does not exist yet on any node, and its owner is unknown${owner.unit === undefined ? ': its program runs as root' : `: ${owner.unit} runs as root, or is not there yet`}.`,
          remedy: `Let the program run as its own user (User= in its unit). Or create the folder on one node for that user: mkdir -p ${quote(path)}; chown USER: ${quote(path)}`,
        }),
  ];
};

interface OnNode {
  readonly path: string;
  readonly host: string;
  readonly there: FolderSeen;
  readonly place: Place;
}

const judgeFolder = ({ path, host, there, place }: OnNode, user: string): readonly Diagnostic[] => {
  const about = { host, place };
  if (there.kind === 'link' || there.kind === 'other') {
    return [
      fault('check/copied-folder-link', {
        ...about,
        message: `${path} is ${there.kind === 'link' ? 'a symbolic link' : 'not a folder'} on ${host}, and is not replicated.`,
        remedy: `Write the real path under sync:. To see it, type there: readlink -f ${quote(path)}`,
      }),
    ];
  }
  if (there.hasDatabase) {
    return [
      fault('check/copied-database', {
        ...about,
        message: `${path} on ${host} has the files of a database server. A copy of a running database would be corrupt.`,
        remedy: 'Remove the folder from sync:.',
      }),
    ];
  }
  if (there.isUnmounted && !there.isMarked) {
    return [
      warning('check/copied-folder-unmounted', {
        ...about,
        message: `The disk of ${path} is not mounted on ${host}, so nothing is replicated there.`,
        remedy: `Mount it on ${host}: mount -a. Then run relais apply.`,
      }),
    ];
  }
  if (!there.isFilled || user === '' || there.user === user) return [];
  const expected = there.user === 'root' ? `but its program runs as ${user}` : `and to ${user} on another node`;
  return [
    fault('check/copied-folder-owner', {
      ...about,
      message: `${path} belongs to ${there.user} on ${host}, ${expected}.`,
      remedy: `Use the same owner. Type on ${host}: chown -R ${user}: ${quote(path)}`,
    }),
  ];
};

const rootOwns = (path: string, host: string, place: Place): Diagnostic =>
  fault('check/copied-folder-owner', {
    ...{ host, place },
    message: `${path} belongs to root on ${host}. Without a mirrored volume, relais copies folders as their owner, and never as root.`,
    remedy: `Change the owner to the user of the program. Type on ${host}: chown -R www-data: ${quote(path)}`,
  });

/** Name of the process → name for people. */
const databaseServers: ReadonlyMap<string, string> = new Map([
  ['mariadbd', 'MariaDB'],
  ['mysqld', 'MySQL'],
  ['postgres', 'PostgreSQL'],
  ['mongod', 'MongoDB'],
  ['redis-server', 'Redis'],
  ['valkey-server', 'Valkey'],
]);

const isReplicated = (server: string, config: CheckInput['config']): boolean =>
  server === 'Valkey' || server === 'Redis'
    ? config.services.some(({ valkey }) => valkey !== undefined) || stacksWithValkey(config.backends).length > 0
    : config.services.some(({ databases = [] }) => databases.some(({ engine }) => engine === server.toLowerCase()));

/** A database on one node has data that the other nodes do not have. */
export const databasesNotCopied: Check = {
  id: 'databases',
  title: 'the data of database servers are on every node',
  run: ({ config, nodes }) => {
    const service = config.services.find(({ server }) => server !== undefined);
    if (service === undefined) return [];
    const running = nodes
      .flatMap(({ node, facts }) =>
        [...new Set(facts.sockets.flatMap(({ process }) => databaseServers.get(process?.name ?? '') ?? []))].map(
          (server) => ({ server, node: node.name }),
        ),
      )
      .filter(({ server }) => !isReplicated(server, config));
    return [...Map.groupBy(running, ({ server }) => server)].flatMap(([server, on]) => {
      const names = on.map(({ node }) => node);
      const risk: Risk = {
        ...{ name: `databases-apart:${server.toLowerCase().replaceAll(' ', '-')}`, code: 'check/database-not-copied' },
        place: service.place,
        message:
          names.length === 1
            ? `${server} runs only on ${names[0]}. If ${names[0]} fails, sites that need it stop, and their data are missing until ${names[0]} is back.`
            : `${server} runs on ${names.join(' and ')}, each with its own data. After a takeover, orders, posts and sessions from the other node are missing.`,
        remedy: /^(MariaDB|PostgreSQL|Valkey|Redis)$/.test(server)
          ? `Let relais replicate it. Add to the service: ${/^[VR]/.test(server) ? 'valkey: yes' : `database: ${server.toLowerCase()}`}`
          : `relais does not copy ${server}. Use a database server outside of these nodes, or one with its own replication.`,
      };
      return refuseRisks(config.accept, [risk]);
    });
  },
};
