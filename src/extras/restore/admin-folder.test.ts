import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writeFiles } from '../../../test/content-here.ts';
import { withStacks } from '../../actions/read-stacks.ts';
import { readConfig } from '../../config/read-config.ts';
import {
  beginFolder,
  endFolder,
  findMissingFiles,
  stateOfFolder,
  writeContent,
  writeOwnFiles,
} from './admin-folder.ts';
import type { Access } from './restore-program.ts';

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

describe('the files of a stack', () => {
  const yaml = (file: string): string => `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services: { web: { address: 192.0.2.20/24, compose: { file: ${file}, volumes: { ./pages: copy } } } }
`;
  const stackIn = (folder: string) => {
    const { config } = readConfig(yaml('./app/compose.yaml'), path.join(folder, 'relais.yaml'));
    return { config: config!, stack: withStacks(config!, folder).services[0]?.server?.compose?.stack };
  };
  const picture = Buffer.from('89504e470d0a1a0a00c3a9ff', 'hex');
  /** @returns what the backup has of a stack that reads this file */
  const burnt = (envFile: string) => {
    const old = path.join(top, 'old/shop');
    writeFiles(path.join(old, 'app'), {
      'compose.yaml': `services:
  app: { image: "localhost/shop:\${TAG}", ports: ["80:80"], env_file: ${envFile}, volumes: [./pages:/pages], secrets: [key] }
secrets: { key: { file: ./keys/api } }
`,
      '.env': 'TAG=7\n',
      [envFile]: 'PASSWORD=s3cret\n',
      'keys/api': 'key',
      'pages/a/index.html': 'shop',
    });
    writeFileSync(path.join(old, 'app/pages/logo.png'), picture);
    const { stack } = stackIn(old);
    expect(stack?.diagnostics).toEqual([]);
    rmSync(path.join(top, 'old'), { recursive: true });
    return { definition: stack?.definition.reveal(), texts: JSON.parse(stack?.sources.reveal() ?? '') };
  };
  const access = {} as Access;

  it('give the same containers in a new folder, and only the admin can read them', async () => {
    const [{ definition, texts }, folder] = [burnt('../shared.env'), path.join(top, 'shop')];
    const { config } = stackIn(folder);
    expect(await findMissingFiles(folder, config, texts)).toEqual([]);
    await writeOwnFiles(folder, config, texts, access);
    expect(stackIn(folder).stack?.definition.reveal()).toBe(definition);
    expect(statSync(path.join(folder, 'app/.env')).mode).toBe(0o100600);
    expect(readFileSync(path.join(folder, 'app/pages/logo.png'))).toEqual(picture);
  });

  it('are not written outside of the folder, and the remedy for that works', async () => {
    const [{ definition, texts }, folder] = [burnt('../../shared.env'), path.join(top, 'shop')];
    const { config } = stackIn(folder);
    const [missing, ...more] = await findMissingFiles(folder, config, texts);
    expect([missing?.code, more, existsSync(path.join(top, 'shared.env'))]).toEqual([
      'restore/file-outside',
      [],
      false,
    ]);
    execFileSync('sh', ['-c', /^Type: (.*)/.exec(missing?.remedy ?? '')?.[1] ?? 'false']);
    expect(await findMissingFiles(folder, config, texts)).toEqual([]);
    await writeOwnFiles(folder, config, texts, access);
    expect(stackIn(folder).stack?.definition.reveal()).toBe(definition);
  });

  it('are asked for before anything is restored, if an earlier version has not sent them', async () => {
    const { config } = stackIn(top);
    expect(await findMissingFiles(top, config, {})).toMatchObject([{ code: 'restore/file-missing' }]);
    writeFiles(top, { 'app/compose.yaml': 'services:' });
    expect(await findMissingFiles(top, config, {})).toEqual([]);
  });
});
