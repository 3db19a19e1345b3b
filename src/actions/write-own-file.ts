/** Writes an output file such as a plan or report. Overwrites only an earlier file of the same kind. */
import { lstat, readFile, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import type { ActionEnvironment } from './action-context.ts';
import { syncFolderOf } from './sync-folder.ts';

interface OwnFile {
  /** The path as typed. */
  readonly out: string;
  readonly content: string | Uint8Array;
  readonly kind: keyof typeof codes;
  readonly isEarlier: (content: Buffer) => boolean;
}

const codes = {
  plan: { isThere: 'plan/file-there', notWritten: 'plan/not-written' },
  report: { isThere: 'report/file-there', notWritten: 'report/not-written' },
} as const;

/** Writes a file that only its owner can read. @returns the error; undefined on success */
export const writeOwnFile = async (
  { out, content, kind, isEarlier }: OwnFile,
  { cwd }: Pick<ActionEnvironment, 'cwd'>,
): Promise<Diagnostic | undefined> => {
  const target = path.resolve(cwd, out);
  if (!(await mayReplace(target, isEarlier))) {
    return fault(codes[kind].isThere, {
      message: `${out} already exists and is not a ${kind}.`,
      remedy: 'Choose another file with --out.',
    });
  }
  const draft = `${target}.${process.pid}.tmp`;
  try {
    await writeFile(draft, content, { flag: 'wx', mode: 0o600, flush: true });
    await rename(draft, target);
    await syncFolderOf(target);
    return undefined;
  } catch (error) {
    await rm(draft, { force: true });
    const { code } = error as NodeJS.ErrnoException;
    return fault(codes[kind].notWritten, {
      message: `${out} can’t be written (${code ?? String(error)}).`,
      remedy: 'Choose a file in a folder that you can write to.',
    });
  }
};

/** Allows an earlier file of this kind or an empty one. Refuses everything else, also devices, which root could replace by a file. */
const mayReplace = async (target: string, isEarlier: OwnFile['isEarlier']): Promise<boolean> => {
  const found = await lstat(target).catch(() => undefined);
  if (found === undefined) return true;
  if (!found.isFile()) return false;
  const content = await readFile(target).catch(() => undefined);
  return content !== undefined && (content.length === 0 || isEarlier(content));
};
