import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { archiveFolder, readFolder } from './folder-content.ts';

let root: string;
const put = (path: string, content: string, mode = 0o644): void => {
  mkdirSync(join(root, path, '..'), { recursive: true });
  writeFileSync(join(root, path), content);
  chmodSync(join(root, path), mode);
};
const read = (folder = root) => readFolder(folder, { file: join(root, '..', 'relais.yaml') });
const codes = async (): Promise<string[]> => (await read()).diagnostics.map(({ code }) => code);

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'relais-site-'));
  put('index.html', '<h1>here</h1>');
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

describe('a folder of the controller', () => {
  it('is read sorted, with bytes and modes that say only whether it may be executed', async () => {
    put('b/deep/x.cgi', '#!/bin/sh', 0o750);
    put('a.txt', '', 0o640);
    const { files, diagnostics } = await read();
    expect(diagnostics).toEqual([]);
    expect(files.map(({ path, mode }) => [path, mode])).toEqual([
      ['a.txt', 0o644],
      ['b/deep/x.cgi', 0o755],
      ['index.html', 0o644],
    ]);
    expect(files[2]).toMatchObject({ real: join(root, 'index.html'), sizeBytes: 13 });
  });

  it('that is empty would take the site away, and one without a front page is told', async () => {
    rmSync(join(root, 'index.html'));
    expect(await codes()).toEqual(['site/empty']);
    put('deep/index.html', '');
    expect(await codes()).toEqual(['site/no-index']);
    put('public/index.php', '');
    expect((await read()).diagnostics[0]?.remedy).toContain('public: public');
    put('index.php', '');
    expect(await codes()).toEqual([]);
  });

  it('brings what its program needs, and nobody else sees, where visitors see one folder of it', async () => {
    put('.env', 'DB_PASSWORD=x', 0o600);
    put('.git/config', '');
    put('storage/oauth.key', '-----BEGIN PRIVATE KEY-----');
    put('public/index.php', '');
    put('public/.env', '');
    const { files, diagnostics } = await readFolder(root, { file: join(root, '..', 'relais.yaml'), shown: 'public' });
    expect(files.map(({ path }) => path)).toEqual(['.env', 'index.html', 'public/index.php', 'storage/oauth.key']);
    expect(diagnostics.map(({ code, message }) => [code, message.includes('.git, public/.env')])).toEqual([
      ['site/left-out', true],
    ]);
    rmSync(join(root, 'public', 'index.php'));
    const empty = await readFolder(root, { file: join(root, '..', 'relais.yaml'), shown: 'public' });
    expect(empty.diagnostics.map(({ code }) => code)).toEqual(['site/left-out', 'site/no-index']);
  });

  it('has a digest of its content alone, and any change of content changes it', async () => {
    put('a', 'bc');
    const { digest } = await read();
    utimesSync(join(root, 'a'), 1, 1);
    chmodSync(join(root, 'a'), 0o640);
    expect((await read()).digest).toBe(digest);
    const changes = [
      () => put('a', 'bd'),
      () => put('a', 'bc', 0o755),
      () => put('ab', 'c'),
      () => renameSync(join(root, 'a'), join(root, 'A')),
    ];
    const digests = [digest];
    for (const change of changes) {
      change();
      digests.push((await read()).digest);
    }
    expect(new Set(digests).size).toBe(digests.length);
  });

  it('follows symlinks that stay inside', async () => {
    put('v2/page', 'two');
    symlinkSync('v2', join(root, 'current'));
    symlinkSync(join(root, 'index.html'), join(root, 'home'));
    const { files, diagnostics } = await read();
    expect(diagnostics).toEqual([]);
    expect(files.map(({ path }) => path)).toEqual(['current/page', 'home', 'index.html', 'v2/page']);
  });

  it('refuses what leads outside, even to a folder whose name begins alike', async () => {
    mkdirSync(`${root}-other`);
    symlinkSync('/etc/passwd', join(root, 'passwd'));
    symlinkSync('../..', join(root, 'up'));
    symlinkSync(`${root}-other`, join(root, 'alike'));
    expect(await codes()).toEqual(['site/outside', 'site/outside', 'site/outside']);
    rmSync(`${root}-other`, { recursive: true });
  });

  it('refuses pipes, broken and endless symlinks, and names with control characters', async () => {
    execFileSync('mkfifo', [join(root, 'pipe')]);
    symlinkSync('nowhere', join(root, 'broken'));
    put('sub/file', '');
    symlinkSync('..', join(root, 'sub/loop'));
    put('a\nb', '');
    const { diagnostics, files } = await read();
    expect(diagnostics.map(({ code }) => code).sort()).toEqual([
      'site/broken-link',
      'site/endless-link',
      'site/not-a-file',
      'site/odd-name',
    ]);
    expect(JSON.stringify(diagnostics)).not.toContain('\\n');
    expect(files.map(({ path }) => path)).toEqual(['index.html', 'sub/file']);
  });

  it('says at its line of the file when it is not there', async () => {
    const place = { file: 'relais.yaml', line: 9, column: 5 };
    const { diagnostics } = await readFolder(join(root, 'none'), { file: '/relais.yaml', place });
    expect(diagnostics).toMatchObject([{ code: 'site/no-folder', place, severity: 'error' }]);
  });

  it('refuses a file where a folder is asked for', async () => {
    expect((await read(join(root, 'index.html'))).diagnostics[0]?.code).toBe('site/no-folder');
  });

  it('leaves hidden files, editors’ copies and relais’s own files here, by whatever link, and says so in one line', async () => {
    const { digest } = await read();
    const plan = '{\n "format": "relais.plan/1" }';
    put('relais.yaml', 'cluster: web');
    for (const path of ['.git/config', '.env', 'deep/.htpasswd', 'index.php~', 'deep/relais.yaml']) put(path, 'secret');
    put('next.plan', plan, 0o600);
    put('copied.plan', plan);
    symlinkSync('.env', join(root, 'env.txt'));
    symlinkSync('.git', join(root, 'git'));
    const { files, diagnostics, digest: after } = await read();
    expect(files.map(({ path }) => path)).toEqual(['index.html']);
    expect(after).toBe(digest);
    expect(diagnostics).toMatchObject([
      {
        code: 'site/left-out',
        severity: 'note',
        message: `relais copies ${root} to the web server, but not .env, .git, copied.plan and 7 more.`,
      },
    ]);
    put('.well-known/security.txt', 'Contact: anna');
    put('.user.ini', 'upload_max_filesize = 64M');
    const paths = (await read()).files.map(({ path }) => path);
    expect(paths).toEqual(['.user.ini', '.well-known/security.txt', 'index.html']);
  });

  it('leaves the file of the cluster here, whatever it is called', async () => {
    put('web.yml', 'cluster: web');
    const { files } = await readFolder(root, { file: join(root, 'web.yml') });
    expect(files.map(({ path }) => path)).toEqual(['index.html']);
  });

  it('refuses what its owner alone may read beside pages for everybody', async () => {
    put('wp-config.php', 'password', 0o600);
    put('drafts/next.html', 'not yet');
    chmodSync(join(root, 'drafts'), 0o700);
    const { diagnostics } = await read();
    expect(diagnostics).toMatchObject([
      {
        code: 'site/private',
        severity: 'error',
        message: expect.stringContaining('may read drafts, wp-config.php in'),
      },
    ]);
    const [, remedy = ''] = diagnostics[0]?.remedy.split('in it: ') ?? [];
    execFileSync('sh', ['-c', remedy]);
    expect(await codes()).toEqual([]);
  });

  it('takes a umask that lets nobody else read anything for no wish', async () => {
    chmodSync(join(root, 'index.html'), 0o600);
    put('about.html', 'we', 0o600);
    expect(await codes()).toEqual([]);
  });

  it('refuses a root that is a symlink out of the project, and follows one that stays in it', async () => {
    const project = mkdtempSync(join(tmpdir(), 'relais-project-'));
    const file = join(project, 'relais.yaml');
    mkdirSync(join(project, 'dist'));
    writeFileSync(join(project, 'dist/index.html'), 'hello');
    symlinkSync('dist', join(project, 'site'));
    symlinkSync(root, join(project, 'keys'));
    expect((await readFolder(join(project, 'site'), { file })).diagnostics).toEqual([]);
    const { files, diagnostics } = await readFolder(join(project, 'keys'), { file });
    expect(files).toEqual([]);
    expect(diagnostics).toMatchObject([{ code: 'site/root-outside', message: expect.stringContaining(`to ${root}`) }]);
    expect((await readFolder(root, { file })).diagnostics).toEqual([]);
    rmSync(project, { recursive: true });
  });
});

describe('the archive of a folder', () => {
  const whole = async (archive: AsyncIterable<Uint8Array>): Promise<Buffer> => {
    const pieces: Buffer[] = [];
    for await (const piece of archive) pieces.push(Buffer.from(piece));
    return Buffer.concat(pieces);
  };
  const unpacked = async (archive: AsyncIterable<Uint8Array>): Promise<string> => {
    const input = await whole(archive);
    return execFileSync('tar', ['-tv', '--numeric-owner', '--full-time'], {
      input,
      encoding: 'utf8',
      env: { TZ: 'UTC' },
    });
  };

  it('has each file with its bytes, and none of them whole in memory', async () => {
    put(`${'a'.repeat(90)}/${'b'.repeat(120)}`, 'long');
    put('large', 'x'.repeat(3_000_001), 0o755);
    put('empty', '');
    utimesSync(join(root, 'large'), 1, 1);
    const folder = await read();
    const listed = await unpacked(archiveFolder(folder));
    expect(listed.trim().split('\n')).toHaveLength(4);
    expect(listed).toContain('-rwxr-xr-x 0/0         3000001 1970-01-01 00:00:01 large');
    let most = 0;
    for await (const piece of archiveFolder(folder)) most = Math.max(most, piece.length);
    expect(most).toBeLessThan(1 << 20);
    const input = await whole(archiveFolder(folder));
    expect(execFileSync('tar', ['-xO', 'large'], { input, maxBuffer: 1e8 }).equals(Buffer.alloc(3_000_001, 'x'))).toBe(
      true,
    );
  });

  it.each([
    ['has other bytes', () => put('page', 'two')],
    ['is shorter', () => put('page', '')],
    ['is gone', () => rmSync(join(root, 'page'))],
  ])('does not come to its end where a file %s since it was planned', async (_, change) => {
    put('page', 'one');
    const folder = await read();
    change();
    await expect(whole(archiveFolder(folder))).rejects.toMatchObject({ name: 'FolderChanged' });
  });

  it('lets its files go when nobody wants the rest', async () => {
    put('large', 'x'.repeat(3_000_001));
    for await (const piece of archiveFolder(await read())) {
      expect(piece.length).toBeGreaterThan(0);
      break;
    }
  });
});
