/** relais as its users install it: by npm, from a packed tarball and from a git address, into a folder and for all users. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const root = path.join(import.meta.dirname, '..');
const run = promisify(execFile);

/** The Node of the tests is none of what npm installs. */
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
const withoutOwnNode = { ...env, PATH: (env.PATH ?? '').replaceAll(/[^:]*node_modules[^:]*:/g, '') };

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-install-'));
  writeFileSync(
    path.join(folder, 'relais.yaml'),
    `cluster: installed
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services: { web: { address: 192.0.2.10/24 } }
`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

const npm = (cwd: string, ...words: readonly string[]): Promise<{ readonly stdout: string }> =>
  run('npm', [...words, '--no-audit', '--no-fund', '--loglevel=error'], { cwd, env: withoutOwnNode });

/** Its main job, as far as it needs no host. */
const rendered = async (relais: string): Promise<string> =>
  (await run(relais, ['render', '--as', 'crm'], { cwd: folder, env: withoutOwnNode })).stdout;

describe('installed by npm', { timeout: 600_000 }, () => {
  it('into a folder, from a packed tarball', async () => {
    const project = path.join(folder, 'project');
    mkdirSync(project);
    writeFileSync(path.join(project, 'package.json'), '{ "name": "project", "version": "1.0.0" }');
    const { stdout } = await npm(root, 'pack', '--pack-destination', folder, '--silent');
    await npm(project, 'install', path.join(folder, stdout.trim()));
    expect(await rendered(path.join(project, 'node_modules/.bin/relais'))).toContain('primitive web-ip');
  });

  it('for all users, from a git address', async () => {
    const prefix = path.join(folder, 'prefix');
    await npm(folder, 'install', '--global', '--prefix', prefix, `git+file://${root}`);
    expect(await rendered(path.join(prefix, 'bin/relais'))).toContain('primitive web-ip');
  });
});
