/** Carries a file that is not UTF-8 in a string, and so in JSON. Python reads that with errors="surrogateescape": PEP 383. */

/** Each byte above 127 becomes a lone surrogate, which no text has. */
export const escapeBytes = (bytes: Uint8Array): string =>
  Buffer.from(Uint16Array.from(bytes, (byte) => (byte < 0x80 ? byte : 0xdc00 + byte)).buffer).toString('utf16le');

/** For a text, and for the result of `escapeBytes`. */
export const bytesOf = (content: string): Buffer => Buffer.from(content, content.isWellFormed() ? 'utf8' : 'latin1');
