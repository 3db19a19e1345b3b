import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, expect, it } from 'vitest';
import { readConfig } from '../config/read-config.ts';
import { readBuildFolder } from './read-build-folder.ts';
import { withStacks } from './read-stacks.ts';

const top = mkdtempSync(path.join(tmpdir(), 'relais-build-'));
afterAll(() => rmSync(top, { recursive: true }));

const folderWith = (...names: readonly string[]): string => {
  const folder = mkdtempSync(`${top}/`);
  for (const file of names.map((name) => path.join(folder, name))) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, path.basename(file));
  }
  return folder;
};

it('packs for tar what .dockerignore leaves, with links as links, and without the secrets of relais', async () => {
  const long = `${'é'.repeat(90)}/${'a b'.repeat(60)}`;
  const folder = folderWith('a.log', 'cache/x', 'cache/kept', 'src/a.log', 'backup-password', 'relais.yaml', long);
  symlinkSync('/etc/passwd', path.join(folder, 'link'));
  const input = await buffer(readBuildFolder(folder, '*.log\ncache\n!cache/kept').archive({ Dockerfile: 'FROM a' }));
  const target = folderWith();
  execFileSync('tar', ['-x', '-C', target], { input });
  const found = execFileSync('find', [target, '!', '-type', 'd', '-printf', '%P %l\n'], { encoding: 'utf8' });
  expect(
    found
      .trim()
      .split('\n')
      .map((line) => line.trim())
      .toSorted(),
  ).toEqual(['Dockerfile', 'context/cache/kept', 'context/link /etc/passwd', 'context/src/a.log', `context/${long}`]);
});

it('has another digest for other content or rights, but not for other times, ignored files or a fetch', () => {
  const folder = folderWith('run', 'a.log', '.git/FETCH_HEAD');
  const digestAfter = (change: (run: string) => void): string => {
    change(path.join(folder, 'run'));
    return readBuildFolder(folder, '*.log').digest;
  };
  const same = [
    digestAfter((run) => utimesSync(run, 1, 1)),
    digestAfter((run) => utimesSync(run, 2, 2)),
    ...['a.log', '.git/FETCH_HEAD'].map((name) => digestAfter(() => writeFileSync(path.join(folder, name), 'new'))),
  ];
  const others = [digestAfter((run) => chmodSync(run, 0o755)), digestAfter((run) => writeFileSync(run, 'nur'))];
  expect([new Set(same).size, new Set([...same, ...others]).size]).toEqual([1, 3]);
});

it('names a folder that is not there', () => {
  expect(() => readBuildFolder(path.join(top, 'gone'), '')).toThrow(/gone, which can't be read \(ENOENT\)/);
});

it('gives a build no file that relais.yaml names as a password', async () => {
  const folder = folderWith('Dockerfile', 'bmc-secret', 'program');
  writeFileSync(path.join(folder, 'compose.yaml'), 'services: { app: { build: ., ports: ["80:80"] } }');
  const device = (ip: string): string => `{ ipmi: ${ip}, username: ha, password: { file: ./bmc-secret } }`;
  const text = `cluster: shop
nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }
fencing: { web1: ${device('192.0.2.11')}, web2: ${device('192.0.2.12')} }
services: { web: { address: 192.0.2.20/24, compose: ./compose.yaml } }`;
  const { config } = readConfig(text, path.join(folder, 'relais.yaml'));
  const [build] = (config && withStacks(config, folder).services[0]?.server?.compose?.stack?.builds.values()) ?? [];
  const names = build && execFileSync('tar', ['-t'], { input: await buffer(build.archive()), encoding: 'utf8' });
  expect([names?.includes('context/program'), names?.includes('bmc-secret')]).toEqual([true, false]);
});
