/** Reads from a node its copied folders, their owners, the keys, and the active configuration. */
import { type Command, type CommandResult, look } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { CopiedFolder } from './copied-folders-element.ts';
import { deviceIdOf } from './device-id.ts';

export interface FoldersSeen {
  /** Path → folder, for each path of the query. */
  readonly folders: ReadonlyMap<string, FolderSeen>;
  /** The existing users among those of the query. */
  readonly users: ReadonlySet<string>;
  /** Unit → its user. */
  readonly unitUsers: ReadonlyMap<string, string>;
  /** User → state of the copy. */
  readonly copies: ReadonlyMap<string, CopySeen>;
  /** The timer with which relais once copied by rsync is enabled or active. */
  readonly hasRsync: boolean;
  /** The folders that an apply has given to the user of a site. */
  readonly given?: ReadonlySet<string>;
}

export interface FolderSeen {
  readonly kind: 'absent' | 'folder' | 'link' | 'other';
  readonly user: string;
  readonly group: string;
  readonly mode: number;
  readonly isFilled: boolean;
  /** It has the marker of Syncthing, so it is the same folder as before. */
  readonly isMarked: boolean;
  /** /etc/fstab has a disk for it that is not mounted. */
  readonly isUnmounted: boolean;
  /** A database server keeps its data there. */
  readonly hasDatabase: boolean;
}

export interface CopySeen {
  /** The configuration that relais wrote, or ''. */
  readonly configuration: string;
  /** The unit with which Syncthing was started with that configuration. Absent if it does not run with it. */
  readonly runningUnit?: string;
  readonly isEnabled: boolean;
  /** Absent if there is no key. */
  readonly deviceId?: string;
}

const program = programText(import.meta.url, './folders-seen.pl');

export const askFolders = (folders: readonly CopiedFolder[]): Command => ({
  ...look(program, ...new Set(folders.flatMap(wordsFor))),
  name: 'copied-folders',
});

const wordsFor = ({ path, program: of }: CopiedFolder): readonly string[] => [
  `folder:${path}`,
  'unit' in of ? `unit:${of.unit}` : `user:${of.user}`,
];

export const readFolders = ({ stdout }: Pick<CommandResult, 'stdout'>): FoldersSeen => {
  const lines = stdout.split('\n').map((line) => line.split(' '));
  const of = (kind: string): readonly (readonly string[])[] =>
    lines.filter(([first]) => first === kind).map(([, ...words]) => words);
  const usersOf = (kind: string): ReadonlySet<string> => new Set(of(kind).map(([user = '']) => user));
  const running = new Map(of('runs').map(([user = '', hex = '']) => [user, Buffer.from(hex, 'hex').toString()]));
  const enabled = usersOf('enabled');
  const texts = new Map(of('configuration').map(([user = '', hex = '']) => [user, Buffer.from(hex, 'hex').toString()]));
  const deviceIds = new Map(of('certificate').map(([user = '', body = '']) => [user, deviceIdOf(pemOf(body))]));
  return {
    folders: new Map(of('folder').map(([path = '', ...words]) => [path, readFolder(path, words)])),
    users: usersOf('user'),
    unitUsers: new Map(of('unit').map(([unit = '', user = '']) => [unit, user])),
    copies: new Map(
      [...new Set([...texts.keys(), ...deviceIds.keys()])].map((user) => [
        user,
        {
          configuration: texts.get(user) ?? '',
          runningUnit: running.get(user),
          isEnabled: enabled.has(user),
          deviceId: deviceIds.get(user),
        },
      ]),
    ),
    given: usersOf('given'),
    hasRsync: lines.some(([first]) => first === 'rsync'),
  };
};

const pemOf = (body: string): string => `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`;

const readFolder = (path: string, words: readonly string[]): FolderSeen => {
  const [kind = '', user = '', group = '', mode = '', content, mark, disk, data] = words;
  return {
    kind: kind === 'absent' || kind === 'folder' || kind === 'link' ? kind : 'other',
    ...{ user, group, mode: Number.parseInt(mode, 8) || 0 },
    // It stays root's without mail, too. Another empty folder of root goes to the user of its program.
    isFilled: content === 'filled' || (path === '/var/mail' && kind === 'folder'),
    isMarked: mark === 'marked',
    isUnmounted: disk === 'unmounted',
    hasDatabase: data === 'database',
  };
};
