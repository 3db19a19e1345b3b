import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { makePoolFolders } from './empty-folders.ts';

it.skipIf(process.getuid?.() !== 0)(
  'makes the folders of a pool for those who write them, and changes no other',
  () => {
    const top = mkdtempSync(`${tmpdir()}/relais-pools-`);
    onTestFinished(() => rmSync(top, { recursive: true }));
    mkdirSync(`${top}/8.4/fpm/pool.d`, { recursive: true });
    writeFileSync(
      `${top}/8.4/fpm/pool.d/club.conf`,
      `[club]
user = nobody
listen = 127.0.0.1:9000
slowlog = ${top}/log/$pool/slow.log
php_value[session.save_path] = ${top}/lib/sessions/
php_admin_value[upload_tmp_dir] = ${top}/8.4
`,
    );
    execFileSync('perl', makePoolFolders(top).argv.slice(1));
    const owners = ['log/club', 'lib', 'lib/sessions', '8.4'].map((each) => statSync(`${top}/${each}`).uid);
    expect(owners).toEqual([0, 0, 65_534, 0]);
  },
);
