/** What a person does with one program, and how that is found again. */
import { randomBytes } from 'node:crypto';
import { crc32, deflateSync } from 'node:zlib';
import type { Browser, Page, Upload } from './browser.ts';

export interface Visitor {
  readonly site: string;
  /** The value of `program:`, if relais makes its first password. */
  readonly program?: string;
  readonly logIn: (ask: Browser, password: string) => Promise<unknown>;
  /** Returns a page for people who are logged in. @throws if the visitor is not */
  readonly start: (ask: Browser) => Promise<Page>;
  /** Enters something with this name, with an upload. @returns a function that throws unless all of it is there */
  readonly enter: (ask: Browser, name: string) => Promise<() => Promise<unknown>>;
  /** Paths of files that exist, and that nobody may get. */
  readonly closed: readonly string[];
  /** Returns the complaints of the program's own check. */
  readonly complaints?: (ask: Browser) => Promise<readonly string[]>;
  /** Its own check, if that is a command for the site's account or for `user`, and what it prints when all is well. */
  readonly ownCheck?: { readonly run: string; readonly says: RegExp; readonly user?: string };
}

/** A picture of noise, larger than the 2 MB that PHP alone accepts if `side` is 900. */
export const picture = (name: string, side = 20): Upload => {
  const chunk = (type: string, data: Buffer): Buffer => {
    const whole = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)]);
    whole.writeUInt32BE(data.length);
    whole.writeUInt32BE(crc32(whole.subarray(4, -4)), whole.length - 4);
    return whole;
  };
  const head = Buffer.from([0, 0, side >> 8, side & 255, 0, 0, side >> 8, side & 255, 8, 2, 0, 0, 0]);
  // Bytes above 127 never look like the beginning of a script.
  const rows = Array.from({ length: side }, () => [Buffer.alloc(1), randomBytes(3 * side).map((byte) => byte | 128)]);
  const data = deflateSync(Buffer.concat(rows.flat()), { level: 0 });
  const parts = [chunk('IHDR', head), chunk('IDAT', data), chunk('IEND', Buffer.alloc(0))];
  return {
    name: `${name}.png`,
    type: 'image/png',
    bytes: Buffer.concat([Buffer.from('89504e470d0a1a0a', 'hex'), ...parts]),
  };
};

export const sameBytes = ({ status, path, bytes }: Page, sent: Upload): void => {
  if (!bytes.equals(sent.bytes))
    throw new Error(`${path} is not the upload: HTTP ${status}, ${bytes.subarray(0, 200)}`);
};
