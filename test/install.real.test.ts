/** relais as its users install it: by apt, and by npm from a packed tarball and from a git address, into a folder and for all users. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { runOn } from '../src/extras/lab/log-in.ts';
import { on } from './real/admin.ts';
import { labForTests } from './support/lab-for-tests.ts';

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

describe.skipIf((await realHostsImpossible()) !== undefined)('installed by apt', { timeout: 600_000 }, () => {
  const { lab } = labForTests({ name: 'deb', debian: '12', nodes: ['desk'] });

  it('works for a user of a machine without Node, and can be removed', async () => {
    const [, deb = ''] = /apt install (\S+)/.exec((await npm(root, 'run', 'package')).stdout) ?? [];
    const sums = await run('sha256sum', ['--check', 'SHA256SUMS'], { cwd: path.join(root, 'build') });
    expect(sums.stdout).toMatch(/\.deb: OK\n.*\.tgz: OK\n$/);
    for (const file of [path.join(root, deb), path.join(folder, 'relais.yaml')])
      await runOn(lab(), 'desk', ['dd', `of=/srv/${path.basename(file)}`], { stdin: readFileSync(file) });
    await on(lab(), 'desk', '! command -v node && apt-get update && apt-get install -y /srv/relais_*.deb');
    const asUser = 'cd /srv && runuser -u nobody -- relais render --as crm';
    expect(await on(lab(), 'desk', asUser)).toContain('primitive web-ip');
    expect(
      await on(lab(), 'desk', 'dpkg --purge relais >&2 && find /usr -name "*relais*" ! -path "/usr/local/*"'),
    ).toBe('');
  });
});
