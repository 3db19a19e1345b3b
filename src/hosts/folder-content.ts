/** Reads the content of a folder on the controller in pieces, for its digest and for the archive that the nodes get. */
import { createHash, type Hash } from 'node:crypto';
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { fault } from '../diagnostic/diagnostic.ts';
import { type ControllerFile, type ListedFolder, listFolder, type NamedBy } from './controller-files.ts';
import { endOfTar, tarHeader, tarPadding } from './tar.ts';

export interface ControllerFolder extends ListedFolder {
  /** sha256 of paths, modes and bytes. Equal content has the same digest on every machine. */
  readonly digest: string;
}

/** Somebody changed the folder after the plan was made. */
export class FolderChanged extends Error {
  override readonly name = 'FolderChanged';
}

const pieceBytes = 1 << 18;

/** Reads the folder once, without keeping its content in memory. */
export const readFolder = async (folder: string, by: NamedBy): Promise<ControllerFolder> => {
  const { files, diagnostics } = await listFolder(folder, by);
  const hash = createHash('sha256');
  const piece = Buffer.allocUnsafeSlow(pieceBytes);
  try {
    for (const file of files) {
      begin(hash, file);
      for await (const bytes of contentOf(file, piece)) hash.update(bytes);
    }
  } catch (error) {
    const message = `${folder} can't be read: ${(error as Error).message.replace(/\.$/, '')}.`;
    const unreadable = fault('site/unreadable', {
      message,
      remedy: 'Try again when nobody is changing the folder.',
      place: by.place,
    });
    return { files, digest: '', diagnostics: [...diagnostics, unreadable] };
  }
  return { files, digest: hash.digest('hex'), diagnostics };
};

/**
 * Yields the files as a tar archive. Each piece is valid until the next one is requested. The archive is complete only if the files still
 * match the digest.
 * @throws FolderChanged
 */
export async function* archiveFolder({
  files,
  digest,
}: Pick<ControllerFolder, 'files' | 'digest'>): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  const piece = Buffer.allocUnsafeSlow(pieceBytes);
  for (const file of files) {
    begin(hash, file);
    yield tarHeader(file);
    for await (const bytes of contentOf(file, piece)) {
      hash.update(bytes);
      yield bytes;
    }
    yield tarPadding(file.sizeBytes);
  }
  if (hash.digest('hex') !== digest) throw new FolderChanged('its files have changed since the plan was made');
  yield endOfTar;
}

const begin = (hash: Hash, { path, mode, sizeBytes }: ControllerFile): void => {
  hash.update(`${JSON.stringify(path)} ${mode.toString(8)} ${sizeBytes}\n`);
};

/** Yields as many bytes as the file had when it was listed, always in the same buffer. @throws FolderChanged */
async function* contentOf({ real, sizeBytes }: ControllerFile, piece: Buffer): AsyncGenerator<Uint8Array> {
  // The real path was checked before; O_NOFOLLOW refuses a symlink that has replaced the file since.
  await using file = await open(real, constants.O_RDONLY | constants.O_NOFOLLOW).catch((error: Error) => {
    throw new FolderChanged(error.message);
  });
  for (let at = 0; at < sizeBytes;) {
    const { bytesRead } = await file.read(piece, 0, Math.min(piece.length, sizeBytes - at), at);
    if (bytesRead === 0) throw new FolderChanged(`${real} has become shorter`);
    yield piece.subarray(0, bytesRead);
    at += bytesRead;
  }
}
