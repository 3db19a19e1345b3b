/** Folders that stand for machines, with the real programs that describe their setup. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect } from 'vitest';
import { sentProgram } from '../../src/command/node-package.ts';
import { originProgram, originText } from '../../src/facts/setup/origin.ts';
import { readSetup, type Setup, setupSettings } from '../../src/facts/setup/setup.ts';

/** The folders are deleted after the tests of the file. A text that begins with → makes a link. */
export const machinesForTests = () => {
  const top = mkdtempSync(path.join(tmpdir(), 'relais-setup-'));
  afterAll(() => rmSync(top, { recursive: true }));
  return machine.bind(undefined, top);
};

export const md5 = (text: string): string => createHash('md5').update(text).digest('hex');

export const packageOf = (name: string, fields = ''): string =>
  `Package: ${name}\nStatus: install ok installed\n${fields}Description: a package\n\n`;

export const debian = (more = '', ini = 'of Debian') => ({
  '/var/lib/dpkg/status': packageOf('php', `Conffiles:\n /etc/php/php.ini ${md5(ini)}\n`) + more,
  '/etc/php/php.ini': ini,
});

const machine = (top: string, files: Readonly<Record<string, string>>, mayDiffer: readonly string[] = []) => {
  const root = mkdtempSync(path.join(top, 'machine-'));
  const write = (more: typeof files): void => {
    for (const [name, text] of Object.entries(more)) {
      mkdirSync(path.dirname(root + name), { recursive: true });
      if (text.startsWith('→ ')) symlinkSync(text.slice(2), root + name);
      else writeFileSync(root + name, text);
    }
  };
  const settings = setupSettings({ mayDiffer, skipped: ['/srv/uploads'], shared: ['192.0.2.10'] });
  write({ [originProgram]: originText, '/addresses': '', '/bin/ip': `#!/bin/sh\nexec cat ${root}/addresses\n` });
  chmodSync(`${root}/bin/ip`, 0o755);
  write({ ...debian(), '/run/.keep': '', '/etc/relais/setup.json': settings, ...files });
  const run = (word: string): string => {
    const env = { ...process.env, RELAIS_ROOT: root, PATH: `${root}/bin:${process.env.PATH}` };
    const { stdout, stderr } = spawnSync('python3', [...sentProgram('setup.commands').slice(1), word], {
      env,
      encoding: 'utf8',
    });
    expect(stderr).toBe('');
    return stdout;
  };
  return { root, write, run, look: () => readSetup(run('summary')) as Setup };
};

export type Machine = ReturnType<typeof machine>;
