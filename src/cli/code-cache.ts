/**
 * Keeps the code that V8 has compiled for a script between runs. Node's own compile cache is filled before a module runs, so it lacks
 * nearly all functions. This one is filled after a run, and has a file for each verb.
 */
import { isAscii } from 'node:buffer';
import { basename, join } from 'node:path';
import { Script } from 'node:vm';

// An import would also load everything that these modules load only on demand.
const fs = process.getBuiltinModule('node:fs');
const { crc32 } = process.getBuiltinModule('node:zlib');

interface CacheOptions {
  /** Without it, nothing is read or saved. */
  readonly folder: string | undefined;
  readonly verb: string;
}

interface OpenScript {
  readonly script: Script;
  /**
   * Saves the code that has run, unless the cache is from a run with about as much work: `status --help` must not decide what
   * `status` gets. Never throws. @param workMs processor time of this run
   */
  readonly saveCode: (workMs: number) => void;
}

/** A file has the code, then four bytes each for `workMs` and for the checksum of both. */
interface Saved {
  readonly code: Buffer;
  readonly workMs: number;
}

/** Each build has its own files, of several MB each. */
const keepOthersMs = 3_600_000;

/** @param file is named by its content, because V8 compares only the length of the source with the cache */
export const openScript = (file: string, { folder, verb }: CacheOptions): OpenScript => {
  const build = `${basename(file, '.js')}-${process.version}-${process.arch}`;
  const name = `${build}.${/^[a-z][a-z-]{0,30}$/.test(verb) ? verb : 'none'}`;
  const saved = folder === undefined ? undefined : readSaved(join(folder, name));
  const script = new Script(readSource(file), { filename: file, cachedData: saved?.code });
  const saveCode = (workMs: number): void => {
    const isEnough = saved !== undefined && !script.cachedDataRejected && workMs <= 1.5 * saved.workMs;
    if (folder === undefined || isEnough) return;
    try {
      fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
      if (!isOwn(fs.statSync(folder))) return;
      writeSaved(join(folder, name), { code: script.createCachedData(), workMs });
      removeOthers(folder, build);
    } catch {
      // Without a cache, the next start is only slower.
    }
  };
  return { script, saveCode };
};

/** V8 trusts the code: it would run that of another user, as after `sudo -E`, and crash on a damaged file. */
const readSaved = (file: string): Saved | undefined => {
  let descriptor: number | undefined;
  try {
    descriptor = fs.openSync(file, 'r');
    if (!isOwn(fs.fstatSync(descriptor))) return undefined;
    const bytes = fs.readFileSync(descriptor);
    if (bytes.readUInt32BE(bytes.length - 4) !== crc32(bytes.subarray(0, -4))) return undefined;
    return { code: bytes.subarray(0, -8), workMs: bytes.readUInt32BE(bytes.length - 8) };
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) fs.closeSync(descriptor);
  }
};

const isOwn = ({ uid }: { readonly uid: number }): boolean => uid === process.geteuid?.();

/** A single character beyond ASCII doubles the memory of the text, which slows each start. */
const readSource = (file: string): string => {
  const bytes = fs.readFileSync(file);
  return bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');
};

const writeSaved = (file: string, { code, workMs }: Saved): void => {
  const bytes = Buffer.concat([code], code.length + 8);
  bytes.writeUInt32BE(Math.round(workMs), code.length);
  bytes.writeUInt32BE(crc32(bytes.subarray(0, -4)), code.length + 4);
  const draft = `${file}.${process.pid}.tmp`;
  try {
    fs.writeFileSync(draft, bytes, { mode: 0o600, flag: 'wx' });
    fs.renameSync(draft, file);
  } finally {
    fs.rmSync(draft, { force: true });
  }
};

const removeOthers = (folder: string, build: string): void => {
  for (const name of fs.readdirSync(folder)) {
    const file = join(folder, name);
    if (!name.startsWith(`${build}.`) && fs.lstatSync(file).mtimeMs < Date.now() - keepOthersMs)
      fs.rmSync(file, { force: true, recursive: true });
  }
};
