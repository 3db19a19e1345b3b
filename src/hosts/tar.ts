/**
 * Writes tar archives (POSIX ustar, with pax headers for long names) as a stream. The package tar-stream takes the same time, but adds 12 packages, some with
 * native code, and a new buffer for each piece (bench/site-memory.ts).
 */

interface TarEntry {
  /** Path without a leading slash; the path of a folder ends with one. */
  readonly path: string;
  readonly mode: number;
  readonly sizeBytes?: number;
  /** Default: 0 (root). The group has the same number. */
  readonly uid?: number;
  /** Default: now. */
  readonly mtimeMs?: number;
  /** Makes it a symbolic link. */
  readonly linkTo?: string;
}

/** The end of an archive. */
export const endOfTar: Uint8Array = new Uint8Array(1024);

/** The header before the content of a file. */
export const tarHeader = (entry: TarEntry): Uint8Array => {
  const { path, linkTo } = entry;
  const type = linkTo === undefined ? '0' : '2';
  const isLong = (text = ''): boolean => Buffer.byteLength(text) > 100;
  if (!isLong(path) && !isLong(linkTo)) return header(entry, type);
  const record = Buffer.concat([
    paxRecord('path', path),
    ...(linkTo === undefined ? [] : [paxRecord('linkpath', linkTo)]),
  ]);
  const pax = { ...entry, path: 'pax', sizeBytes: record.length, linkTo: '' };
  const short = { ...entry, path: path.endsWith('/') ? 'long/' : 'long' };
  return Buffer.concat([header(pax, 'x'), record, tarPadding(record.length), header(short, type)]);
};

/** The padding after the content: an archive consists of blocks of 512 bytes. */
export const tarPadding = (sizeBytes: number): Uint8Array => new Uint8Array((512 - (sizeBytes % 512)) % 512);

export interface SmallFile extends Omit<TarEntry, 'sizeBytes'> {
  readonly content?: string;
}

/** An archive of a few small files. */
export const packTar = (entries: readonly SmallFile[]): Uint8Array =>
  Buffer.concat([
    ...entries.flatMap(({ content = '', ...entry }) => {
      const body = Buffer.from(content);
      return [tarHeader({ ...entry, sizeBytes: body.length }), body, tarPadding(body.length)];
    }),
    endOfTar,
  ]);

const header = (
  { path, mode, sizeBytes = 0, uid = 0, mtimeMs = Date.now(), linkTo = '' }: TarEntry,
  type: '0' | '2' | 'x',
): Buffer => {
  const block = Buffer.alloc(512);
  const octal = (value: number, length: number): string => `${value.toString(8).padStart(length - 1, '0')}\0`;
  block.write(path, 0, 100);
  block.write(octal(mode, 8), 100);
  block.write(octal(uid, 8), 108);
  block.write(octal(uid, 8), 116);
  block.write(octal(sizeBytes, 12), 124);
  block.write(octal(Math.max(0, Math.floor(mtimeMs / 1000)), 12), 136);
  block.write(' '.repeat(8), 148);
  block.write(path.endsWith('/') ? '5' : type, 156);
  block.write(linkTo, 157, 100);
  block.write('ustar\0' + '00', 257);
  const sum = block.reduce((total, byte) => total + byte, 0);
  block.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148);
  return block;
};

/** `LENGTH KEY=VALUE` and a newline; the length counts its own digits. */
const paxRecord = (key: string, value: string): Buffer => {
  const rest = Buffer.byteLength(` ${key}=${value}\n`);
  let length = rest + String(rest).length;
  length = rest + String(length).length;
  return Buffer.from(`${length} ${key}=${value}\n`);
};
