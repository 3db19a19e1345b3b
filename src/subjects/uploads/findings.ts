/** Finds problems with copied folders for `relais status`. */
import { quote } from '../../command/quote.ts';
import { type Diagnostic, fault, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import type { NodeAnswers } from '../../work/status/observed.ts';
import { asOwnerProgram, copyUnit, flushUnit } from './copied-folder.ts';
import type { CopyTrouble } from './copies-fact.ts';

interface Seen {
  /** The node with this state. */
  readonly host: string;
  readonly place: Place;
  /** Names of the active members of the cluster. */
  readonly online: ReadonlySet<string>;
  /** A node with visitors. Absent if there is none. */
  readonly serving?: string | undefined;
  /** The address of the service that the folder belongs to. */
  readonly ip: string;
}

export const copiedFolders: Find = ({ config, answers }, { nodes, services }) => {
  const first = config.services.find(({ sync = [] }) => sync.length > 0);
  if (first === undefined) return [];
  const { place } = first;
  const online = new Set(
    nodes.flatMap(({ name, state }) => (state === 'offline' || state === 'unclean' ? [] : [name])),
  );
  const serviceOf = ({ folders: [path = ''] }: CopyTrouble): Pick<Seen, 'serving' | 'ip'> => {
    const { name, address } =
      config.services.find(({ sync = [] }) => sync.some((folder) => `${path}/`.startsWith(`${folder}/`))) ?? first;
    return { ip: address.ip, serving: services.find((each) => each.name === name)?.carriers[0] };
  };
  const found = [...answers].flatMap(([host, answer]) =>
    answer.kind !== 'reached'
      ? []
      : [
          ...answer.copies.setAside.map((folder) => leftAside(folder, host, place)),
          ...answer.copies.troubles.flatMap((trouble) =>
            judge(trouble, { host, place, online, ...serviceOf(trouble) }),
          ),
        ],
  );
  const named = new Set(found.flatMap(({ code, message }) => (code === 'status/not-copied' ? [message] : [])));
  const away = nodes
    .filter(({ name }) => !online.has(name) && !isBare(answers.get(name)))
    .filter(({ name }) => ![...named].some((message) => message.includes(`only on ${name}`)))
    .map(({ name }) => lastSecond(name, place));
  // All nodes report the same problem, so it is printed once.
  return [...new Map([...found, ...away].map((one) => [one.message, one])).values()];
};

/** The machine runs, and says that it belongs to no cluster: it was reinstalled. */
const isBare = (answer: NodeAnswers | undefined): boolean =>
  answer?.kind === 'reached' && answer.members.length === 0 && (answer.unknown ?? []).length === 0;

const leftAside = (folder: string, host: string, place: Place): Diagnostic =>
  warning('status/set-aside', {
    ...{ host, place },
    message: `${host} had newer files than the node with the address when folders were still copied with rsync. They are in ${visible(folder)}.`,
    remedy: `Copy the files that you need back into the folder. Then delete the rest. Type on ${host}: rm -r ${quote(folder)}`,
  });

/** The other nodes do not know about a file that was never announced to them. */
const lastSecond = (host: string, place: Place): Diagnostic =>
  note('status/uploads-away', {
    ...{ host, place },
    message: `The newest files of ${host} may be only there.`,
    remedy: `Start ${host}: the files are then replicated automatically. Do not erase its disk before.`,
  });

const judge = (trouble: CopyTrouble, seen: Seen): readonly Diagnostic[] => {
  const { host, place } = seen;
  const words = wordsFor(trouble, seen);
  if (words === undefined) return [];
  const { severity, ...texts } = words;
  const about = { host, place, ...texts };
  if (severity === 'red') return [fault('status/not-copied', about)];
  return [(severity === 'yellow' ? warning : note)(codes[trouble.kind] ?? 'status/not-copied', about)];
};

const codes: Readonly<Record<string, string>> = {
  conflicts: 'status/changed-twice',
  deleted: 'status/many-deleted',
  'written-here': 'status/written-without-address',
  'rows-kept': 'status/entries-kept',
  'rows-away': 'status/entries-away',
  'no-snapshot': 'status/database-not-copied',
  unwatched: 'status/copied-late',
  late: 'status/copied-late',
  incomplete: 'status/copy-incomplete',
  held: 'status/copy-incomplete',
  unflushed: 'status/written-late',
};

interface Words {
  /** `note` does not change the colour. */
  readonly severity: 'red' | 'yellow' | 'note';
  readonly message: string;
  readonly remedy: string;
}

const wordsFor = (trouble: CopyTrouble, seen: Seen): Words | undefined =>
  Object.hasOwn(wordsByKind, trouble.kind) ? wordsByKind[trouble.kind]?.(partsOf(trouble, seen)) : undefined;

/** Returns the parts of the sentences: `folder` and `names` are ready to print, `file` is the first name as it is. */
const partsOf = (trouble: CopyTrouble, seen: Seen) => {
  const { user = '', peer = '', why = '', count = 0, items = 0, names = [] } = trouble;
  return {
    ...{ ...trouble, ...seen, user, peer, why, count, items },
    folder: trouble.folders.map(visible).join(', '),
    names: names.map(visible).join(', ') + (count > 3 ? ', …' : ''),
    file: names[0] ?? '',
    asUser: trouble.keepsOwners ? `${asOwnerProgram} ${user}` : `runuser -u ${user} --`,
  };
};

/** The words for each kind of trouble that src/node/relais/uploads/troubles.py reports. */
const wordsByKind: Readonly<Record<string, (parts: ReturnType<typeof partsOf>) => Words | undefined>> = {
  stopped: ({ folder, host, user, passing, why }) => {
    if (why === 'timed out')
      return {
        severity: passing ? 'yellow' : 'red',
        message: `${folder} may not be replicated to and from ${host}: a query to ${copyUnit(user)} timed out there.`,
        remedy: `See the load on ${host}: uptime. If it is low, type there: systemctl restart ${copyUnit(user)}`,
      };
    if (passing)
      return {
        severity: 'yellow',
        message: `${folder} is not replicated to and from ${host} at the moment: ${copyUnit(user)} is starting there.`,
        remedy: waitAMinute,
      };
    return {
      severity: 'red',
      message: `${folder} is not replicated to and from ${host}: ${copyUnit(user)} does not run there.`,
      remedy: `See why on ${host}: journalctl -u ${copyUnit(user)} -n 20. Start it there: systemctl restart ${copyUnit(user)}`,
    };
  },
  'new-key': ({ folder, host }) => newKey(folder, host),
  unconnected: ({ folder, host, peer, strangers = [], user, why, passing, online }) => {
    if (!online.has(peer)) return undefined;
    if (strangers.length > 0) return newKey(folder, peer);
    if (passing)
      return {
        severity: 'yellow',
        message: `${folder} is not replicated between ${[host, peer].toSorted().join(' and ')} at the moment: they are connecting again.`,
        remedy: waitAMinute,
      };
    return {
      severity: 'red',
      message: `${folder} is not replicated between ${[host, peer].toSorted().join(' and ')}: they have no connection${why === '' ? '' : ` (${visible(why)})`}.`,
      remedy: `The nodes must reach each other on TCP port 22000: check firewalls between them. ${copyUnit(user)} must run on both: relais apply starts it.`,
    };
  },
  'folder-error': ({ folder, host, why }) =>
    /marker|path missing|no such file/i.test(why)
      ? {
          severity: 'red',
          message: `${folder} on ${host} is empty or not mounted, so it is not replicated. Nothing was deleted on the other nodes.`,
          remedy: `Mount its disk on ${host}: mount -a. If the disk is new, relais apply copies the files from the other nodes.`,
        }
      : {
          severity: 'red',
          message: `${folder} is not replicated to ${host}: ${visible(why)}.`,
          remedy: `Check the free space and the owner on ${host}: df -h ${folder}; ls -ld ${folder}\nrelais tries again within a minute.`,
        },
  'not-copied': ({ folder, folders, host, user, count, names }) => ({
    severity: 'yellow',
    message: `${count} ${count === 1 ? 'file' : 'files'} of ${folder} ${count === 1 ? 'is' : 'are'} not replicated to ${host}: ${names}.`,
    remedy: `See that ${user === '' ? 'the folder’s owner' : user} may write there, and that the disk is not full: df -h ${quote(folders[0] ?? '/')}`,
  }),
  'not-read': ({ folder, host, user, count, names }) => ({
    severity: 'yellow',
    message: `${count} ${count === 1 ? 'file' : 'files'} of ${folder} ${count === 1 ? 'is' : 'are'} not replicated from ${host}: ${names}.`,
    remedy: names.includes('changed during hashing')
      ? 'A file that changes all the time is replicated when its program pauses. A takeover before that lacks its changes.'
      : `On ${host}, give the files that ${user} may not read to that user.`,
  }),
  'refused-name': ({ folder, folders, host, asUser, count, names, rename }) => ({
    severity: 'yellow',
    message: `${count} ${count === 1 ? 'file' : 'files'} of ${folder} ${count === 1 ? 'is' : 'are'} only on ${host}: ${names}. Names in Latin-1, or with separate accents as from a Mac, can't be replicated.`,
    remedy: `Rename ${count === 1 ? 'it' : 'each one'}, and change the name in the program that uses it, too.${rename === undefined ? '' : ` Type on ${host}: ${renameCommand(asUser, folders, rename)}`}`,
  }),
  missing: ({ folder, peers = [], count, names, passing }) => {
    const holders = peers.join(', ');
    return {
      severity: passing ? 'yellow' : 'red',
      message: `${count} ${count === 1 ? 'file' : 'files'} of ${folder} ${count === 1 ? 'is' : 'are'} only on ${holders}, which cannot be reached: ${names}.`,
      remedy: `Start ${holders}: the files are then replicated automatically. Do not erase its disk before.`,
    };
  },
  incomplete: ({ folder, peer, count, items }) => ({
    severity: 'yellow',
    message: `${peer} does not have all of ${folder} yet: ${count} of ${items} files are missing.`,
    remedy: `Wait until they are there, before you move the services or stop a node: relais status --watch. If the number does not fall, see why on ${peer}: journalctl -u 'relais-files@*' -n 20`,
  }),
  held: ({ folder, host, user, peers = [], count, names }) => ({
    severity: 'yellow',
    message: `${count === 0 ? 'The files' : `${count} ${count === 1 ? 'file' : 'files'}`} of ${folder} on ${host} may be old or incomplete, and ${count === 1 ? 'is' : 'are'} not replicated before a comparison with another node${count === 0 ? '' : `: ${names}`}.`,
    remedy:
      peers.length > 0
        ? `The comparison begins when ${host} has a connection to ${peers.join(' or ')}.`
        : `${waitAMinute}. If this stays, see why on ${host}: journalctl -u ${copyUnit(user)} -n 20`,
  }),
  unflushed: ({ folder, host, user }) => ({
    severity: 'yellow',
    message: `A power cut of ${host} would lose the last 30 s of files in ${folder}: ${flushUnit(user)} does not run there.`,
    remedy: `See why on ${host}: journalctl -u ${flushUnit(user)} -n 20. Start it there: systemctl restart ${flushUnit(user)}`,
  }),
  conflicts: ({ folder, names }) => ({
    severity: 'yellow',
    message: `${folder} has files that were changed on two nodes: ${names}. Visitors get the newer version. The older one is next to it for three minutes, and is then set aside.`,
    remedy: `Compare both versions, and keep the better one under the normal name. Then delete the file with “sync-conflict” in its name.`,
  }),
  deleted: ({ folder, folders, count, at }) => ({
    severity: 'yellow',
    message: `${count} files of ${folder} were deleted at ${timeOf(at)}. The other nodes still have them.`,
    remedy: `If this was a mistake, restore them: relais files restore ${quote(folders[0] ?? '')} --since ${timeOf(at)}`,
  }),
  unwatched: ({ folder, host, why }) => ({
    severity: 'yellow',
    message: `Syncthing on ${host} is not told of all new files in ${folder}: ${visible(why)}. They are replicated up to two minutes late.`,
    remedy: /inotify|no space left|too many/i.test(why)
      ? `Let it watch more folders. Type on ${host}: sysctl fs.inotify.max_user_watches=4194304; systemctl restart ${copyUnit('*')}`
      : `See why on ${host}: journalctl -u 'relais-files@*' -n 20`,
  }),
  late: ({ folder, host, count, names }) => ({
    severity: 'yellow',
    message: `${count} new ${count === 1 ? 'file' : 'files'} of ${folder} ${count === 1 ? 'was' : 'were'} replicated late, because Syncthing on ${host} was not told of ${count === 1 ? 'it' : 'them'}: ${names}.`,
    remedy: `They are being replicated now. If this stays, restart it on ${host}: systemctl restart ${copyUnit('*')}`,
  }),
  'written-here': ({ folder, host, names, serving }) => ({
    severity: 'yellow',
    message: `A program on ${host} writes into ${folder}, but visitors use ${serving ?? 'another node'}: ${names}.`,
    remedy:
      'Find the cron job or script, and write it under jobs: of the service. Then it runs only on the node with the address: docs/programs.md#jobs',
  }),
  'rows-kept': ({ folder, folders, peer, asUser, count, file, serving, ip }) => {
    // All or none, so that the command can be typed again without entering a row twice.
    const all = `${sqliteOn(asUser, folders)} 'BEGIN IMMEDIATE' '.read /dev/stdin' COMMIT`;
    // On another node, the next snapshot would replace them.
    const isHere = `{ ip -o address show to ${ip} | grep -q . || ! echo 'The address is not here.' >&2; }`;
    const enter = `${isHere} && ${all} <${quote(file)} && rm ${quote(file)}`;
    // A deleted list would be written again.
    const dismiss = `${asUser} truncate -s 0 ${quote(file)}`;
    return {
      severity: 'yellow',
      message: `${count} ${count === 1 ? 'entry' : 'entries'} of ${folder} ${count === 1 ? 'is' : 'are'} missing on the site: only ${peer} had ${count === 1 ? 'it' : 'them'}. They are in ${visible(file)}, on each node.`,
      remedy: `Read them there. If none refers to the number of another, enter them. Type on ${serving ?? 'the node with the address'}: ${enter}\nOtherwise repeat them in the application, and empty the list. ${peer} keeps its copy of the database: ${dismiss}`,
    };
  },
  'no-snapshot': ({ folder, folders, host, asUser, why, at }) => ({
    severity: 'yellow',
    message: `${folder} on ${host} is not replicated since ${timeOf(at)}: ${visible(why)}`,
    remedy: /write-ahead log/.test(why)
      ? `Give it one. Type on ${host}: ${sqliteOn(asUser, folders)} 'pragma journal_mode = wal'`
      : `See whether its program has locked it, and whether the disk is full: journalctl -u relais-hand-over -n 20`,
  }),
  'rows-away': ({ folder, peer, at, online }) => ({
    severity: 'yellow',
    message: `Entries of visitors on ${peer} after ${timeOf(at, 'seconds')} may be missing in ${folder}. They are still on the disk of ${peer}, ${online.has(peer) ? 'whose replication does not work' : 'which cannot be reached'}.`,
    remedy: `${online.has(peer) ? 'Repair that' : `Start ${peer}`}. Do not erase its disk before. relais status then shows the missing entries.`,
  }),
};

const waitAMinute = 'Wait a minute before you move the services or stop a node: relais status --watch';

const newKey = (folder: string, node: string): Words => ({
  severity: 'red',
  message: `${folder} is not replicated to and from ${node}: it has a new key (was it reinstalled?).`,
  remedy: 'To give the new key to the other nodes: relais apply',
});

/** In the admin's time zone: `11:09`, or `11:09:25`. */
const timeOf = (at = 0, precision: 'minutes' | 'seconds' = 'minutes'): string =>
  new Date(at * 1000).toTimeString().slice(0, precision === 'minutes' ? 5 : 8);

/** The shell of SQLite gives up at once while a visitor writes, unless it is told to wait. */
const sqliteOn = (asUser: string, [database = '']: readonly string[]): string =>
  `${asUser} sqlite3 -bail ${quote(database)} '.timeout 30000'`;

/** Nobody can type the old name, so it is written as bytes: bash(1), QUOTING. No file is replaced. */
const renameCommand = (
  asUser: string,
  [folder = '']: readonly string[],
  { bytes, to }: NonNullable<CopyTrouble['rename']>,
): string => {
  const from = `${quote(`${folder}/`)}$'${bytes.replaceAll(/[^\w%./~-]/g, '').replaceAll('%', '\\x')}'`;
  const readable = to.replaceAll(/\p{C}/gu, '_');
  return `${asUser} mv -nT ${from} ${quote(`${folder}/${readable}`)} && sync -f ${quote(folder)}`;
};
