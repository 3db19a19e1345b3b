import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { beginFolder, endFolder, stateOfFolder, writeContent } from './admin-folder.ts';

let top = '';
beforeEach(() => {
  top = mkdtempSync(path.join(tmpdir(), 'relais-restore-'));
});
afterEach(() => rmSync(top, { recursive: true }));

const packed = (files: Readonly<Record<string, string>>): Buffer =>
  Buffer.from(
    Object.entries(files)
      .map(([name, text]) => {
        const head = {
          path: name,
          bytes: Buffer.byteLength(text),
          mode: name.endsWith('.sh') ? 0o750 : 0o600,
          at: 1e9,
        };
        return `${JSON.stringify(head)}\n${text}`;
      })
      .join(''),
  );

async function* inPieces(bytes: Buffer, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

const files = { 'index.html': 'é\n{"path":"x"}\n', empty: '', 'a b/run.sh': '\n\n' };

it.each([1, 2, 7, 64, 1000])('writes the files of a site that arrive in pieces of %d bytes', async (size) => {
  await writeContent(top, inPieces(packed(files), size));
  for (const [name, text] of Object.entries(files)) expect(readFileSync(path.join(top, name), 'utf8')).toBe(text);
  expect(statSync(path.join(top, 'a b/run.sh'))).toMatchObject({ mode: 0o100755, mtimeMs: 1e12 });
  expect(statSync(path.join(top, 'empty')).mode).toBe(0o100644);
});

it('leaves no half file where the stream is cut off, and keeps what the admin has edited since', async () => {
  await expect(writeContent(top, inPieces(packed(files).subarray(0, -1), 9))).rejects.toThrow('cut off');
  expect(existsSync(path.join(top, 'a b/run.sh'))).toBe(false);
  writeFileSync(path.join(top, 'index.html'), 'edited');
  await writeContent(top, inPieces(packed(files), 9));
  expect(['index.html', 'a b/run.sh'].map((name) => readFileSync(path.join(top, name), 'utf8'))).toEqual([
    'edited',
    '\n\n',
  ]);
});

it('writes nothing outside of the site', async () => {
  const site = path.join(top, 'site');
  await expect(writeContent(site, inPieces(packed({ '../site-b/x': 'x' }), 99))).rejects.toThrow(
    'not a file of a site',
  );
  expect(existsSync(path.join(top, 'site-b'))).toBe(false);
});

it('continues only in the folder of an unfinished restore of the same site', async () => {
  const folder = path.join(top, 'shop');
  expect(stateOfFolder(folder, 'a1')).toBe('free');
  await beginFolder(folder, 'a1', 'first');
  await beginFolder(folder, 'a1', 'second');
  expect(readFileSync(path.join(folder, 'relais.yaml'), 'utf8')).toBe('first');
  expect([stateOfFolder(folder, 'a1'), stateOfFolder(folder, 'b2')]).toEqual(['begun', 'taken']);
  await endFolder(folder);
  expect(stateOfFolder(folder, 'a1')).toBe('taken');
});
