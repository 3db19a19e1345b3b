/** Runs settle.sh in a folder that stands for the second machine, with commands that only write down what they were asked. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

let root = '';
beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'relais-settle-'));
});
afterEach(() => rmSync(root, { recursive: true }));

const put = (name: string, text: string): void => {
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), text, { mode: 0o755 });
};

const running = ['php8.4-fpm', 'memcached', 'nginx', 'ssh', 'relais-own', 'dbus'];

/** @returns what systemctl was asked to start again */
const settle = (name = 'second', certbot = 'off', ...units: readonly string[]): readonly string[] => {
  put(
    'bin/systemctl',
    `#!/bin/sh
case "$*" in
  list-units*) printf '%s.service loaded active running\\n' ${running.join(' ')} ;;
  list-unit-files*) echo 'php8.4-fpm.service enabled enabled' ;;
  'is-enabled memcached.service') echo static ;;
  is-enabled*) echo disabled ;;
  disable*) echo "$*" >>${root}/changed ;;
  restart* | reload-or-restart*) echo "$*" >>${root}/asked ;;
esac
`,
  );
  put(
    'bin/dpkg-query',
    `#!/bin/sh
case "$*" in
  *relais-own*) exit 1 ;;
  *ssh*) echo 'openssh-server: /usr/lib/systemd/system/ssh.service' ;;
  *) echo 'memcached: /usr/lib/systemd/system/memcached.service' ;;
esac
`,
  );
  put('var/lib/before-copy/packages', 'openssh-server\n');
  put('asked', '');
  const textOf = (file: string): string =>
    readFileSync(new URL(file, import.meta.url), 'utf8').replaceAll(/(?<=[\s"=])\/(?=(etc|var|usr)\/)/g, `${root}/`);
  const env = { PATH: `${root}/bin:${process.env.PATH ?? ''}` };
  const { status, stderr } = spawnSync(
    'sh',
    ['-c', textOf('./settle.sh'), 'sh', name, certbot, textOf('./mail.sh'), 'true', ...units],
    { encoding: 'utf8', env },
  );
  expect([status, stderr]).toEqual([0, '']);
  return readFileSync(path.join(root, 'asked'), 'utf8').trim().split('\n');
};

it('starts what came with the copied packages again, since it has no configuration yet', () => {
  expect(settle()).toEqual(['restart php8.4-fpm.service', 'restart memcached.service']);
});

it('starts the unit of a copied package that only the original has enabled', () => {
  put('etc/systemd/system/other', '');
  settle('second', 'off', 'own.service', '?radicale.service', '?memcached.service', '?ssh.service', '?nginx.service');
  expect(readFileSync(path.join(root, 'usr/local/lib/relais/start-programs.units'), 'utf8')).toBe(
    'own.service\nradicale.service\n',
  );
});

it('starts PHP for a new pool alone, where the machine is in a cluster', () => {
  put('var/lib/pacemaker/cib/cib.xml', '');
  expect(settle()).toEqual(['']);
  put('etc/php/8.4/fpm/pool.d/guestbook.conf', '[guestbook]\nlisten = /run/php/guestbook-of-a-test.sock\n');
  expect(settle()).toEqual(['reload-or-restart php8.4-fpm.service']);
});

it('leaves certbot and the mail server of a member as they are', () => {
  put('etc/postfix/main.cf', '');
  put('bin/postconf', `#!/bin/sh\n[ "$1" != -e ] || echo "$*" >>${root}/changed\n`);
  put('changed', '');
  const changed = (): string => readFileSync(path.join(root, 'changed'), 'utf8');
  settle('', 'stays');
  expect(changed()).toBe('');
  settle('second');
  expect(changed()).toMatch(/certbot\.timer\n-e myhostname=second/);
});

it('keeps the only certbot on a new machine, and that of a member which is copied to again', () => {
  put('changed', '');
  settle('second', 'stays');
  put('var/lib/relais/applied.json', '{}');
  settle('second', 'off');
  expect(readFileSync(path.join(root, 'changed'), 'utf8')).toBe('');
});
