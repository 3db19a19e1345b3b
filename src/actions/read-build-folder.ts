/** Reads the folder from which `build:` of a compose.yaml makes an image. */
import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, readlinkSync, type Stats } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import dockerignore from '@balena/dockerignore';
import { endOfTar, tarHeader, tarPadding } from '../hosts/tar.ts';
import type { BuildFolder } from '../subjects/compose/disk.ts';
import { BadText } from '../subjects/compose/variables.ts';

const [mostFiles, mostBytes] = [100_000, 1 << 30];

/** With `build: .` they would be in the image, and each change of relais.yaml would build it again. */
const ofRelais = /^(relais\.yaml|relais\.schema\.json|backup-password)$/;

interface Entry {
  readonly name: string;
  readonly stats: Stats;
}

/** @param ignored the text of .dockerignore. @param secrets paths of files that are left out, too. @throws BadText */
export const readBuildFolder = (folder: string, ignored: string, secrets: readonly string[] = []): BuildFolder => {
  try {
    const entries = listEntries(folder, ignored).filter(({ name }) => !secrets.includes(path.join(folder, name)));
    return { digest: digestOf(folder, entries), archive: (texts) => archiveOf(folder, entries, texts) };
  } catch (error) {
    if (!(error instanceof Error && 'path' in error && 'code' in error)) throw error;
    throw new BadText(`is built from ${error.path}, which can't be read (${error.code})`, `Name it in .dockerignore`);
  }
};

const listEntries = (folder: string, ignored: string): readonly Entry[] => {
  const rules = dockerignore.default({ ignorecase: false }).add(ignored);
  // As in Docker, only an exception that names a folder makes it worth a look.
  const exceptions = [...ignored.matchAll(/^\s*!\s*(?:\.?\/)?(.*)/gm)].map(([, pattern = '']) => pattern);
  const mayHaveException = (name: string): boolean =>
    exceptions.some((pattern) => {
      const fixed = pattern.replace(/[*?[].*/, '');
      return fixed.startsWith(`${name}/`) || (pattern.slice(fixed.length).includes('/') && name.startsWith(fixed));
    });
  const [entries, waiting]: [Entry[], string[]] = [[], ['']];
  let bytes = 0;
  for (let above = waiting.pop(); above !== undefined; above = waiting.pop())
    for (const name of readdirSync(path.join(folder, above)).map((each) => path.join(above, each))) {
      const isLeftOut = ofRelais.test(name) || rules.ignores(name);
      if (isLeftOut && !mayHaveException(name)) continue;
      const stats = lstatSync(path.join(folder, name));
      if (stats.isDirectory()) waiting.push(name);
      if (isLeftOut || !(stats.isDirectory() || stats.isFile() || stats.isSymbolicLink())) continue;
      bytes += stats.isFile() ? stats.size : 0;
      if (entries.push({ name, stats }) > mostFiles || bytes > mostBytes)
        throw new BadText(
          'is built from more than 100,000 files or 1 GiB',
          'Name what it does not need in .dockerignore',
        );
    }
  return entries.toSorted((one, other) => (one.name < other.name ? -1 : 1));
};

const digestOf = (folder: string, entries: readonly Entry[]): string => {
  const hash = createHash('sha256');
  // Each fetch changes the files of git.
  for (const { name, stats } of entries.filter((each) => !/(^|\/)\.git(\/|$)/.test(each.name))) {
    const file = path.join(folder, name);
    const content = stats.isFile() ? readFileSync(file) : stats.isSymbolicLink() ? readlinkSync(file) : '';
    hash.update(`${name}\0${stats.mode & 0o170100}\0${content.length}\0`).update(content);
  }
  return hash.digest('hex');
};

async function* archiveOf(
  folder: string,
  entries: readonly Entry[],
  texts: Readonly<Record<string, string>>,
): AsyncGenerator<Uint8Array> {
  const withContent = (entry: Parameters<typeof tarHeader>[0], content: Uint8Array): readonly Uint8Array[] => [
    tarHeader({ ...entry, sizeBytes: content.length }),
    content,
    tarPadding(content.length),
  ];
  for (const [name, text] of Object.entries(texts)) yield* withContent({ path: name, mode: 0o600 }, Buffer.from(text));
  yield tarHeader({ path: 'context/', mode: 0o755 });
  for (const { name, stats } of entries) {
    const [file, entry] = [
      path.join(folder, name),
      { path: `context/${name}`, mode: stats.mode & 0o777, mtimeMs: stats.mtimeMs },
    ];
    if (stats.isDirectory()) yield tarHeader({ ...entry, path: `${entry.path}/` });
    else if (stats.isSymbolicLink()) yield tarHeader({ ...entry, linkTo: readlinkSync(file) });
    else yield* withContent(entry, await readFile(file));
  }
  yield endOfTar;
}
