/** Restores files that were deleted in a copied folder or a mirrored volume, from the nodes that keep them. */
import { command } from '../command/command.ts';
import { fileWord } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { mirroredFoldersOf } from '../config/mirrored-folders.ts';
import { writtenFolder } from '../config/site-names.ts';
import { type Diagnostic, fault, note } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Host } from '../hosts/host.ts';
import {
  type KeptFile,
  listDeleted,
  printPath,
  readDeleted,
  restoreDeleted,
} from '../subjects/program-data/deleted-files.ts';
import { copiedFolders } from '../subjects/uploads/copied-folder.ts';
import type { ActionEnvironment } from './action-context.ts';
import { hostFault, openHosts } from './open-hosts.ts';
import { timeWords } from './time-words.ts';

export interface FilesOptions {
  /** A replicated folder, a folder or file below it, or the name of a site with writable: yes. */
  readonly folder: string;
  /** As typed; see time-words.ts. */
  readonly since: string;
  /** Which version of a deleted file is wanted. The default is the last one. */
  readonly version?: 'last' | 'of that time';
}

export interface FoundFiles {
  readonly folder: string;
  /** In the time zone of the first node that answered: `Tue 22 Dec 11:00 UTC`. */
  readonly since: string;
  readonly clockOf: string;
  /** The files that each node restores. */
  readonly files: ReadonlyMap<string, readonly KeptFile[]>;
}

interface FilesEnd {
  /** Absent when no node could be asked. */
  readonly found?: FoundFiles;
  /** How many files were restored; absent when none was chosen. */
  readonly restored?: number;
  readonly diagnostics: readonly Diagnostic[];
}

/** @param choose returns the files to restore, or undefined to change nothing. @throws HostError when a node is lost during that time */
export const restoreFiles = async (
  { folder: named, since, version }: FilesOptions,
  config: ClusterConfig,
  context: ActionEnvironment,
  choose: (found: FoundFiles) => Promise<FoundFiles['files'] | undefined>,
): Promise<FilesEnd> => {
  const source = findSource(config, named);
  if (source === undefined) return { diagnostics: [notCopied(config, named)] };
  const { folder, isNamed } = source;
  const words = timeWords(since);
  if (words === undefined) return { diagnostics: [noTime(since)] };
  await using open = await openHosts(config, context);
  const diagnostics = open.failures.map((error) => hostFault(error, config.nodes));
  const [first] = open.hosts.values();
  if (first === undefined) return { diagnostics };
  const time = await timeOn(first, words);
  if (time === undefined) return { diagnostics: [...diagnostics, noTime(since)] };
  const volume = source.volume && (await isStillCopied(folder, open.hosts)) ? undefined : source.volume;
  const kept = await Promise.all(
    [...open.hosts.values()].map(async (host) => {
      const answer = await host.run(listDeleted(volume ?? folder, time.seconds, version), { signal: context.signal });
      if (answer.exitCode !== 0) diagnostics.push(notListed(host.name, folder, answer.stderr));
      const files = readDeleted(answer.stdout, volume?.inside).filter(({ path }) => isNamed(path));
      return { node: host.name, files, isMounted: /^mounted$/m.test(answer.stdout) };
    }),
  );
  const active = kept.find(({ isMounted }) => isMounted);
  if (volume !== undefined && active === undefined) return { diagnostics: [...diagnostics, notMounted(folder)] };
  if (volume !== undefined && active !== undefined)
    for (const { node, files } of kept) {
      const further = missingIn(active.files, files);
      if (further.length > 0) diagnostics.push(keptElsewhere(node, further, volume.service.name, config));
    }
  const files = sharedOut(active === undefined ? kept : [active]);
  const found = { folder, since: time.text, clockOf: first.name, files };
  const chosen = await choose(found);
  if (chosen === undefined) return { found, diagnostics };
  const counts = await Promise.all(
    [...chosen].map(async ([node, files]) => {
      const answer = await open.hosts
        .get(node)
        ?.run(restoreDeleted(volume ?? folder, files), { signal: context.signal });
      const { stdout = '', stderr = '' } = answer ?? {};
      const back = Number(/^back (\d+)$/m.exec(stdout)?.[1] ?? 0);
      if (back < files.length) diagnostics.push(notAllBack(node, folder, files.length - back, `${stdout}${stderr}`));
      return back;
    }),
  );
  return { found, restored: counts.reduce((sum, count) => sum + count, 0), diagnostics };
};

interface Source {
  readonly folder: string;
  readonly volume?: ReturnType<typeof mirroredFoldersOf>[number] & { readonly inside?: string };
}

const sourcesOf = (config: ClusterConfig): readonly Source[] => [
  ...mirroredFoldersOf(config).flatMap(
    (volume) =>
      volume.bound
        ?.map(({ path }) => path)
        .concat(volume.hasHomes ? ['/home'] : [])
        .map((folder) => ({ folder, volume: { ...volume, inside: `${encodePath(folder.slice(1))}/` } })) ?? {
        folder: volume.folder,
        volume,
      },
  ),
  ...copiedFolders(config).map(({ path: folder }) => ({ folder })),
];

/** `isNamed` gets paths as the nodes print them. */
const findSource = (
  config: ClusterConfig,
  named: string,
): (Source & { readonly isNamed: (path: string) => boolean }) | undefined => {
  const wanted = (named.startsWith('/') ? named : writtenFolder(named)).replace(/\/*$/, '/');
  const source = sourcesOf(config).find(({ folder }) => wanted.startsWith(`${folder}/`));
  const below = encodePath(wanted.slice(`${source?.folder}/`.length));
  return source && { ...source, isNamed: (path) => `${path}/`.startsWith(below) };
};

/** The file may ask for a volume that no apply has filled yet. */
const isStillCopied = async (folder: string, hosts: ReadonlyMap<string, Host>): Promise<boolean> => {
  const asked = [...hosts.values()].map((host) => host.run(command('test', '-d', `${folder}/.stfolder`)));
  return (await Promise.all(asked)).every(({ exitCode }) => exitCode === 0);
};

const encodePath = (path: string): string =>
  [...Buffer.from(path)]
    .map((byte) =>
      byte > 0x20 && byte < 0x7f && byte !== 0x25
        ? String.fromCharCode(byte)
        : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`,
    )
    .join('');

const missingIn = (own: readonly KeptFile[], others: readonly KeptFile[]): readonly KeptFile[] => {
  const canReturn = ({ kind }: KeptFile): boolean => kind === 'deleted' || kind === 'replaced';
  const paths = new Set(own.filter(canReturn).map(({ path }) => path));
  return others.filter((each) => canReturn(each) && !paths.has(each.path));
};

/** Chooses one node for each file: the last version of a deleted file, the first version of a replaced one. */
const sharedOut = (
  kept: readonly { readonly node: string; readonly files: readonly KeptFile[] }[],
): FoundFiles['files'] => {
  const best = new Map<string, { readonly node: string; readonly file: KeptFile }>();
  for (const { node, files } of kept) {
    for (const file of files) {
      const other = best.get(file.path)?.file;
      const isBetter =
        other === undefined ||
        (other.kind === file.kind
          ? file.kind === 'deleted'
            ? file.time > other.time
            : file.time < other.time
          : kindsByRank.indexOf(file.kind) > kindsByRank.indexOf(other.kind));
      if (isBetter) best.set(file.path, { node, file });
    }
  }
  return new Map(
    kept.map(({ node }) => [node, [...best.values()].flatMap((each) => (each.node === node ? [each.file] : []))]),
  );
};

/** A file that exists on one node is not deleted, and one node may have the version that another one lacks. */
const kindsByRank: readonly KeptFile['kind'][] = ['later', 'deleted', 'newer', 'replaced'];

const timeOn = async (
  host: Host,
  words: readonly string[],
): Promise<{ readonly seconds: number; readonly text: string } | undefined> => {
  const read = await Promise.all(
    [...words, 'now'].map((each) => host.run(command('date', '-d', each, '+%s %a %-d %b %Y %H:%M %Z'))),
  );
  const times = read.flatMap(({ stdout }) => {
    const [, seconds, text = ''] = /^(\d+) (.+)$/m.exec(stdout) ?? [];
    return seconds === undefined ? [] : [{ seconds: Number(seconds), text }];
  });
  const now = times.at(-1)?.seconds ?? 0;
  return times.slice(0, -1).find(({ seconds }) => seconds <= now);
};

const notMounted = (folder: string): Diagnostic =>
  fault('files/not-listed', {
    message: `No node that answers has the volume ${folder} mounted, so its files can't be restored.`,
    remedy: 'See why: relais status',
  });

/** The active node may be new, or was off. It also looks at other moments. */
const keptElsewhere = (node: string, files: readonly KeptFile[], service: string, config: ClusterConfig): Diagnostic =>
  note('files/kept-elsewhere', {
    message: `Only ${node} has a version of ${files.length === 1 ? 'this file' : `${files.length} files`}.`,
    remedy: `To restore from there, type this, and then the same command again: relais move ${service} ${node}${fileWord(config.file)}`,
    host: node,
    detail: files
      .slice(0, 10)
      .map(({ path }) => visible(printPath(path)))
      .join('\n'),
  });

const notCopied = (config: ClusterConfig, named: string): Diagnostic => {
  const folders = sourcesOf(config).map(({ folder }) => folder);
  return fault('files/not-copied', {
    message: `${named} is not a replicated folder in ${config.file}, so no node keeps its deleted files.`,
    remedy:
      folders.length === 0
        ? 'Restore the files from your own backup. To keep deleted files in future, add the folder under sync: of its service.'
        : `Use one of these: ${folders.join(', ')}.`,
  });
};

const noTime = (since: string): Diagnostic =>
  fault('files/bad-time', {
    message: `“${since}” is not a time in the past.`,
    remedy: 'Examples: 11:00, "yesterday 11:00", "2026-12-22 11:00", or 2h for two hours ago.',
  });

const notListed = (node: string, folder: string, output: string): Diagnostic =>
  fault('files/not-listed', {
    message: `${node} can't list all deleted files of ${folder}: ${output.trim().replace(/^relais: |\.$/g, '') || 'no reason given'}.`,
    remedy: 'Check the state of the replication: relais status.',
    host: node,
  });

const notAllBack = (node: string, folder: string, count: number, output: string): Diagnostic =>
  fault('files/not-restored', {
    message: `${count} files could not be restored in ${folder} on ${node}.`,
    remedy: 'Fix the reasons shown here, then run the same command again: it restores the missing files.',
    host: node,
    detail: output
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('back '))
      .slice(0, 10)
      .join('\n'),
  });
