/**
 * Lists the files of a folder on the controller, such as a site's content, that are copied to the nodes. Refuses files that must not be
 * copied. The digest, the archive and the drills all use this list.
 */
import { constants, type Dirent, type Stats } from 'node:fs';
import { access, open, readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { quote } from '../command/quote.ts';
import { type Diagnostic, fault, note, type Place, warning } from '../diagnostic/diagnostic.ts';
import { printableLine } from './printable.ts';

export interface ControllerFile {
  /** Relative to the folder, with `/`. */
  readonly path: string;
  /** Its absolute path, with every symlink resolved. */
  readonly real: string;
  readonly sizeBytes: number;
  /** 0o755 when the owner may execute it, otherwise 0o644. Other bits of a checkout mean nothing for a web server. */
  readonly mode: number;
  /** Last change, in ms since the epoch, for the web server's ETag. Not part of the digest. */
  readonly mtimeMs: number;
}

export interface ListedFolder {
  /** Sorted by path, in code unit order. */
  readonly files: readonly ControllerFile[];
  readonly diagnostics: readonly Diagnostic[];
}

export interface NamedBy {
  /** The relais.yaml that names the folder, absolute. */
  readonly file: string;
  readonly place?: Place | undefined;
  /** Default: site, which needs an index page. */
  readonly holds?: 'site' | 'program';
  /** The folder below it that visitors see. Hidden files elsewhere, such as .env, are copied for the program. Default: they see all of it. */
  readonly shown?: string | undefined;
  /** Files that relais.yaml uses for something else, such as a key, with every symlink resolved. They are not copied. */
  readonly named?: ReadonlySet<string>;
}

/** Each apply reads the whole folder, and the nodes store three versions. Larger sites need another way. */
const mostBytes = 1 << 30;
const mostFiles = 100_000;

/**
 * Lists a folder recursively. Omits with a note: hidden files (except .well-known, RFC 8615, and .htaccess and .user.ini, which servers never show),
 * backup copies of editors, relais's own files, files that relais.yaml uses for something else, and private keys in a site. Refuses:
 * symlinks to the outside, files that only their owner may read, devices, sockets, pipes, and names with control characters. Follows other
 * symlinks. Ignores empty folders.
 */
export const listFolder = async (
  folder: string,
  { file, place, holds = 'site', shown, named = new Set() }: NamedBy,
): Promise<ListedFolder> => {
  const diagnostics: Diagnostic[] = [];
  const refuse: Refuse = (code, message, remedy) => {
    diagnostics.push(fault(`site/${code}`, { message, remedy, place }));
  };
  const root = await realpath(folder).catch(() => undefined);
  if (root === undefined || !(await stat(root)).isDirectory()) {
    refuse('no-folder', `The folder ${folder} does not exist.`, 'Correct the path, or create the folder.');
    return { files: [], diagnostics };
  }
  const project = dirname(resolve(file));
  if (isIn(project, resolve(folder)) && !isIn(await realpath(project).catch(() => project), root)) {
    refuse(
      'root-outside',
      `The folder ${folder} is a symlink to ${printableLine(root)}, which is outside the folder of ${basename(file)}.`,
      'If every visitor may see that folder, write its real path into the file: root.',
    );
    return { files: [], diagnostics };
  }
  const config = await realpath(file).catch(() => file);
  const walk: Walk = {
    root,
    named: new Set([...named, config]),
    holds,
    shown: shown === undefined ? '' : `${shown}/`,
    refuse,
    files: [],
    leftOut: [],
    ownersOnly: [],
    isPublic: false,
    bytes: 0,
  };
  await walkFolder(walk, '', new Set([root]));
  if (walk.isPublic && walk.ownersOnly.length > 0) refuse('private', ...ownersOnly(folder, walk.ownersOnly));
  const files = walk.files.sort((a, b) => (a.path < b.path ? -1 : 1));
  return {
    files,
    diagnostics: [
      ...diagnostics,
      ...leftOut(folder, walk.leftOut, place),
      ...(holds === 'site' ? withoutPage(folder, files, shown, place) : []),
    ],
  };
};

/** The folder itself, or something below it. */
const isIn = (folder: string, path: string): boolean => path === folder || path.startsWith(join(folder, sep));

const some = (paths: readonly string[]): string => {
  const shown = paths.slice(0, 3).map((path) => printableLine(path));
  return `${shown.join(', ')}${paths.length > shown.length ? ` and ${paths.length - shown.length} more` : ''}`;
};

const leftOut = (folder: string, paths: readonly string[], place?: Place): readonly Diagnostic[] =>
  paths.length === 0
    ? []
    : [
        note('site/left-out', {
          message: `relais copies ${folder} to the web server, but not ${some(paths)}.`,
          remedy:
            'relais does not copy hidden files (except .well-known, .htaccess and .user.ini), backup copies of editors (~), its own files, and keys or passwords that they name. If the program of the site needs a hidden file such as .env, name the folder that visitors see: public: public. All other files are then copied for the program.',
          place,
        }),
      ];

const ownersOnly = (folder: string, paths: readonly string[]): readonly [string, string] => [
  `Only the owner may read ${some(paths)} in ${folder}, but the web server would show it to every visitor.`,
  `Remove it from the folder. Or, if every visitor may read everything in it: chmod -R go+rX ${quote(folder)}`,
];

/** Index pages of Debian's web servers. */
const indexes = ['index.html', 'index.cgi', 'index.pl', 'index.php', 'index.xhtml', 'index.htm'];

/** Where Laravel, Symfony, Drupal, Yii and CakePHP have the files for visitors. */
export const publicFolders = ['public', 'web', 'webroot'];

/** Detects a failed build or a wrong path, which would replace the existing site by nothing. */
const withoutPage = (
  folder: string,
  files: readonly ControllerFile[],
  shown: string | undefined,
  place?: Place,
): readonly Diagnostic[] => {
  if (files.length === 0) {
    const message = `The folder ${folder} is empty, so visitors would get no page.`;
    return [fault('site/empty', { message, remedy: 'Correct the path, or copy the site into the folder.', place })];
  }
  const shownFolder = shown === undefined ? folder : join(folder, shown);
  if (files.some(({ path }) => indexes.includes(relative(shown ?? '', path)))) return [];
  const message = `The folder ${shownFolder} has no index page, so visitors of the start page would get error 403.`;
  const below = publicFolders.find((name) => files.some(({ path }) => indexes.includes(relative(name, path))));
  const remedy =
    shown === undefined && below !== undefined
      ? `Visitors should probably see only its folder ${below}. Write next to root: public: ${below}`
      : 'Add an index.html, if the site needs a start page.';
  return [warning('site/no-index', { message, remedy, place })];
};

type Refuse = (code: string, message: string, remedy: string) => void;

interface Walk {
  /** With every symlink resolved. */
  readonly root: string;
  /** The relais.yaml, and files that it uses for something else. */
  readonly named: ReadonlySet<string>;
  readonly holds: 'site' | 'program';
  /** The beginning of the paths of files for visitors. */
  readonly shown: string;
  readonly refuse: Refuse;
  readonly files: ControllerFile[];
  readonly leftOut: string[];
  /** Paths that only their owner may read. */
  readonly ownersOnly: string[];
  /** Whether others may read at least one file. Otherwise the modes come from a umask of 077 and mean nothing. */
  isPublic: boolean;
  bytes: number;
}

/** @param above real paths of the parent folders: a symlink to one of them would be endless */
const walkFolder = async (walk: Walk, below: string, above: ReadonlySet<string>): Promise<void> => {
  const entries = await readdir(join(walk.root, below), { withFileTypes: true }).catch((error: Error) => error);
  if (entries instanceof Error) {
    walk.refuse(
      'unreadable',
      `${join(walk.root, below)} can't be read: ${entries.message}.`,
      'Let your user read it (chmod u+rx, or chown), or move it out of the site.',
    );
    return;
  }
  for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    await walkEntry(walk, below === '' ? entry.name : `${below}/${entry.name}`, entry, above);
  }
};

const walkEntry = async (walk: Walk, path: string, entry: Dirent, above: ReadonlySet<string>): Promise<void> => {
  const shown = printableLine(join(walk.root, path));
  if (isKept(entry.name) && !(entry.isFile() && isForProgram(walk, path))) {
    walk.leftOut.push(path);
    return;
  }
  if (/[\x00-\x1f\x7f]/.test(entry.name) || entry.name.includes('\ufffd')) {
    walk.refuse('odd-name', `The name of ${shown} contains control characters or is not UTF-8.`, 'Rename it.');
    return;
  }
  const real = await realpath(join(walk.root, path)).catch(() => undefined);
  if (real === undefined) {
    walk.refuse('broken-link', `${shown} is a broken symlink.`, 'Remove or correct it.');
  } else if (!isIn(walk.root, real)) {
    walk.refuse(
      'outside',
      `${shown} is a symlink to ${printableLine(real)}, which is outside the folder.`,
      'Copy the file into the folder.',
    );
  } else if (
    walk.named.has(real) ||
    (relative(walk.root, real).split(sep).some(isKept) && !isForProgram(walk, relative(walk.root, real)))
  ) {
    walk.leftOut.push(path);
  } else {
    const kind = await stat(real);
    if (kind.isDirectory() && above.has(real)) {
      walk.refuse('endless-link', `${shown} is a symlink to one of its parent folders.`, 'Remove the symlink.');
    } else if (kind.isDirectory()) {
      if ((kind.mode & 0o055) === 0 && isShown(walk, `${path}/`)) walk.ownersOnly.push(path);
      await walkFolder(walk, path, new Set([...above, real]));
    } else if (kind.isFile()) {
      await takeFile(walk, { path, real, shown }, kind);
    } else {
      walk.refuse('not-a-file', `${shown} is a device, socket or pipe.`, 'Remove it from the folder.');
    }
  }
};

/** Whether it is hidden, an editor's backup copy, or relais's own file. */
const isKept = (name: string): boolean =>
  (name.startsWith('.') && !['.well-known', '.htaccess', '.user.ini'].includes(name)) ||
  name.endsWith('~') ||
  name === 'relais.yaml' ||
  name === 'relais.schema.json';

const isShown = ({ shown }: Walk, path: string): boolean => path.startsWith(shown);

/** A hidden file that only the program of the site reads. Folders such as .git are for nobody. */
const isForProgram = (walk: Walk, path: string): boolean =>
  !isShown(walk, path) &&
  /^\.[^/]*[^/~]$/.test(basename(path)) &&
  !dirname(path)
    .split('/')
    .some((name) => name !== '.' && isKept(name));

const takeFile = async (
  walk: Walk,
  { path, real, shown }: { readonly path: string; readonly real: string; readonly shown: string },
  { mode, size, mtimeMs }: Stats,
): Promise<void> => {
  const wrong = await access(real, constants.R_OK).catch((error: Error) => error);
  if (wrong instanceof Error) {
    walk.refuse(
      'unreadable',
      `${shown} can't be read: ${wrong.message}.`,
      'Let your user read it (chmod u+r, or chown), or move it out of the site.',
    );
    return;
  }
  const isOwnersOnly = (mode & 0o044) === 0;
  // A saved plan is readable only by its owner, whatever its name.
  const isKeptByContent =
    ((isOwnersOnly || path.endsWith('.plan')) && (await begins(real, ownJson))) ||
    (/\.ya?ml/i.test(basename(path)) && (await begins(real, clusterFile))) ||
    (walk.holds === 'site' && isShown(walk, path) && /\.(pem|key)$/i.test(path) && (await begins(real, privateKey)));
  if (isKeptByContent) {
    walk.leftOut.push(path);
    return;
  }
  if (!isOwnersOnly) walk.isPublic = true;
  else if (isShown(walk, path)) walk.ownersOnly.push(path);
  walk.bytes += size;
  if (walk.bytes > mostBytes || walk.files.length >= mostFiles) {
    if (walk.bytes !== Number.POSITIVE_INFINITY) {
      walk.refuse(
        'too-large',
        `${walk.root} has more than 1 GiB or 100,000 files.`,
        'Move large files out of this folder.',
      );
      walk.bytes = Number.POSITIVE_INFINITY;
    }
    return;
  }
  walk.files.push({ path, real, sizeBytes: size, mode: (mode & 0o100) === 0 ? 0o644 : 0o755, mtimeMs });
};

/** relais's own JSON files, such as plans, start with their format. */
const ownJson = [/^\s*\{\s*"format":\s*"relais\./];

/** A relais.yaml under any name, such as that of another cluster. */
const clusterFile = [/^cluster:/m, /^nodes:/m];

const privateKey = [/^-----BEGIN (\w+ )?PRIVATE KEY-----/m];

/** @returns whether the first 64 kB of the file match all patterns */
const begins = async (real: string, patterns: readonly RegExp[]): Promise<boolean> => {
  await using file = await open(real, constants.O_RDONLY | constants.O_NOFOLLOW);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(1 << 16), 0, 1 << 16, 0);
  const text = buffer.toString('latin1', 0, bytesRead);
  return patterns.every((pattern) => pattern.test(text));
};
