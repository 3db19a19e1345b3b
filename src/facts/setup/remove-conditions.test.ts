/** Runs remove-conditions.sh on jobs as `relais twin` writes them. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

const program = readFileSync(new URL('./remove-conditions.sh', import.meta.url), 'utf8');
const guard = '/usr/local/bin/only-beside 192.0.2.10 || exit 0';
const files = {
  'etc/cron.d/shop': `# shop\n*/5 * * * * root ${guard}; a | b\n0 1 * * * root c\n`,
  'etc/cron.daily/report': `#!/bin/sh\n${guard}\ntar x\n`,
  'var/spool/cron/crontabs/anna': `0 3 * * * ${guard}; php x.php\n`,
};

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-cron-'));
  for (const [name, text] of Object.entries({ ...files, 'usr/local/bin/only-beside': '' })) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
});
afterEach(() => rmSync(folder, { recursive: true }));

const after = (role: string): readonly string[] => {
  const here = program.replace(
    /(?<=[ ])\/(?=etc\/cron|var\/spool|usr\/local\/bin\/only-beside( \]|$))/gm,
    `${folder}/`,
  );
  expect(spawnSync('sh', ['-c', here, 'sh', role], { encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
  expect(existsSync(path.join(folder, 'usr/local/bin/only-beside'))).toBe(false);
  return Object.keys(files).map((name) => readFileSync(path.join(folder, name), 'utf8'));
};

it('lets jobs run as before on the kept node', () => {
  expect(after('kept')).toEqual([
    '# shop\n*/5 * * * * root a | b\n0 1 * * * root c\n',
    '#!/bin/sh\ntar x\n',
    '0 3 * * * php x.php\n',
  ]);
});

it('ends them on the others, where they would run a second time', () => {
  expect(after('other')).toEqual([
    '# shop\n# */5 * * * * root a | b\n0 1 * * * root c\n',
    '#!/bin/sh\nexit 0\ntar x\n',
    '# 0 3 * * * php x.php\n',
  ]);
});
