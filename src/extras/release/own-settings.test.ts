import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ownSettings } from './look-at-machine.ts';
import { remakeEnvironment } from './try-servers.ts';

const top = mkdtempSync(path.join(tmpdir(), 'relais-settings-'));
afterAll(() => rmSync(top, { recursive: true }));

const put = (file: string, text: string): void => {
  mkdirSync(path.dirname(path.join(top, file)), { recursive: true });
  writeFileSync(path.join(top, file), text, { mode: 0o755 });
};
const call = (line: string, input = ''): string =>
  execFileSync('sh', ['-ec', `${ownSettings}\n${line}`], {
    cwd: top,
    input,
    encoding: 'utf8',
    env: { PATH: `${top}/bin:${process.env.PATH}`, SYSFS: top },
  });

it('finds the settings that differ from those of the package', () => {
  put('stock.ini', '[PHP]\nmemory_limit = 128M\n;date.timezone =\nengine = On\n');
  put('own.ini', '[PHP]\r\nmemory_limit=1G\r\n  date.timezone = "Europe/Paris"\r\nengine=On\r\n; a = b\r\n');
  expect(call('changed_lines stock.ini own.ini')).toBe('memory_limit=1G\ndate.timezone="Europe/Paris"\n');
});

it('reads the packages from what apt prints', () => {
  const printed = `The following packages were automatically installed and are no longer required:
  libold1
The following packages will be REMOVED:
  php8.2-imap libssl3:i386
The following NEW packages will be installed:
  php8.4-cli
The following packages will be upgraded:
  bash
  g++
2 upgraded, 1 newly installed, 2 to remove and 0 not upgraded.
`;
  expect(call('changed_packages', printed)).toBe(
    'removed php8.2-imap\nremoved libssl3\nnew php8.4-cli\nnew bash\nnew g++\n',
  );
});

it("pins only cards that udev named by its own rules, by their own address and not the bond's", () => {
  const cards = { eno1: '4 0', eno2: '4 3', enown: '4 0', enx0: '4 1', eth0: '1 0' };
  for (const [name, kinds] of Object.entries(cards)) {
    const [named = '', addressed = ''] = kinds.split(' ');
    for (const [file, text] of Object.entries({
      device: '',
      name_assign_type: named,
      addr_assign_type: addressed,
      address: '02:00:00:00:00:01',
    }))
      put(`class/net/${name}/${file}`, `${text}\n`);
  }
  put(
    'bin/udevadm',
    '#!/bin/sh\ncase $3 in *own) echo ID_NET_LINK_FILE=/etc/systemd/network/1.link ;; *) echo ID_NET_LINK_FILE=/usr/lib/systemd/network/99-default.link ;; esac\n',
  );
  put(
    'bin/ip',
    '#!/bin/sh\n[ "$5" != eno2 ] || echo "3: eno2: link/ether 02:00:00:00:00:01 brd ff:ff:ff:ff:ff:ff permaddr 02:00:00:00:00:02"\n',
  );
  expect(call('cards')).toBe('eno1 02:00:00:00:00:01\neno2 02:00:00:00:00:02\n');
});

it.each([
  ['true', '-m venv --upgrade --system-site-packages my env'],
  ['false', '-m venv --upgrade my env'],
])('makes a virtual environment again as it was, with include-system-site-packages = %s', (value, words) => {
  put('my env/pyvenv.cfg', `home = /usr/bin\ninclude-system-site-packages = ${value}\n`);
  put('my env/bin/python', '#!/bin/sh\n');
  put('bin/python3', '#!/bin/sh\necho "$*"\n');
  expect(call(remakeEnvironment('my env'))).toBe(`${words}\n`);
});

it('finds no pools on a machine without that PHP, and does not fail there', () => {
  expect(call('own_pools 0.1; echo end')).toBe('end\n');
});
