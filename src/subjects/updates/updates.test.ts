import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { updatesElements } from './updates.ts';

const text = `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services:
  web: { address: 192.0.2.20/24, apache: { sites: { inform.test: { root: ./site } } } }
  app: { unit: app@1.x }
`;

const fileNamed = (end: string, more = ''): string | undefined => {
  const { config } = readConfig(text + more, 'relais.yaml');
  const files = updatesElements(config!, config!.nodes[0]!);
  const file = files.find((each) => each.kind === 'file' && each.path.endsWith(end));
  return file?.kind === 'file' ? (file.content as string) : undefined;
};

test('unattended-upgrades leaves the cluster’s packages alone, and no others', () => {
  const apt = fileNamed('52relais') ?? '';
  const patterns = [...apt.matchAll(/^ {4}"(.*)";$/gm)].map(([, pattern]) => new RegExp(`^${pattern}`));
  const isHeld = (name: string): boolean => patterns.some((pattern) => pattern.test(name));
  const own = ['corosync', 'corosync-qdevice', 'pacemaker-cli-utils', 'sbd', 'libqb100', 'libknet1t64', 'libcib27'];
  expect(own.filter((name) => !isHeld(name))).toEqual([]);
  expect(['libc6', 'libssl3t64', 'apache2', 'libcurl4t64', 'linux-image-amd64', 'libpam0g'].filter(isHeld)).toEqual([]);
});

test('a database is upgraded node by node, too', () => {
  const withDatabase = text
    .replace('services:', 'arbiter: 192.0.2.30\nservices:')
    .replace('/24, apache', '/24, database: mariadb, apache');
  const { config } = readConfig(withDatabase, 'relais.yaml');
  const texts = updatesElements(config!, config!.nodes[0]!).map((each) =>
    each.kind === 'file' ? String(each.content) : '',
  );
  expect(texts.some((each) => each.includes('"(mariadb|galera)";'))).toBe(true);
  expect(texts.some((each) => each.includes('^mariadb'))).toBe(true);
  expect(fileNamed('52relais')).not.toContain('mariadb');
});

test('needrestart restarts neither the cluster nor what it runs, unless somebody chooses so', () => {
  const look = `our %nrconf; eval join '', <STDIN>; die $@ if $@;
for my $unit (@ARGV) { print "$unit " if grep { $unit =~ /$_/ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}} }`;
  const units = ['corosync', 'pacemaker', 'apache2', 'app@1.x', 'app@1-x', 'ssh'].map((name) => `${name}.service`);
  const held = execFileSync('perl', ['-Mstrict', '-e', look, ...units], {
    input: fileNamed('needrestart/conf.d/relais.conf'),
    encoding: 'utf8',
  });
  expect(held.trim().split(' ')).toEqual(units.slice(0, 4));
});

/** As apt-cache(8) prints it, if the installed version is from security.debian.org. */
const policy = (newer: string): string => `Installed: 1.0
  Candidate: ${newer ? '1.1' : '1.0'}
  Version table:${newer && `\n     1.1 500\n        500 http://mirror.test/debian ${newer}/main amd64 Packages`}
 *** 1.0 500
        500 http://mirror.test/debian trixie-security/main amd64 Packages`;

test.each([
  ['up to date', '', 1, 'relais-updates.timer relais-updates.timer:security'],
  ['an update waits', 'trixie', 1, 'begin relais-updates.timer:security'],
  ['a security update waits', 'trixie-security', 1, 'begin begin'],
  ['the lists of apt are old', '', 20, 'begin relais-updates.timer:security'],
])('notes that nothing waits for relais upgrade only where that is so: %s', (_, newer, daysOld, notes) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-updates-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const tool = (name: string, text: string): void =>
    writeFileSync(path.join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const installed = ['corosync corosync', 'apache2 apache2', 'libqb100 libqb', 'tix tix', 'tix-c++ tix'];
  tool('dpkg-query', `printf '${installed.map((each) => `ii ${each}\\n`).join('')}rc sbd sbd\\n'`);
  tool('apt-cache', `shift; for name; do echo "$name:\n  ${policy(newer)}"; done; echo "$@" >${folder}/asked`);
  tool('due', `printf '%s ' "$1" >>${folder}/noted`);
  for (const each of ['var/lib/apt/lists', 'etc/dbconfig-common/tix', 'etc/apt/apt.conf.d'])
    mkdirSync(path.join(folder, each), { recursive: true });
  tool('etc/dbconfig-common/tix/default.conf', "dbc_install='true'");
  tool('etc/dbconfig-common/apache2.conf', "dbc_install='false'");
  const at = new Date(Date.now() - daysOld * 86_400_000);
  utimesSync(path.join(folder, 'var/lib/apt/lists'), at, at);
  tool('held-updates', (fileNamed('held-updates') ?? '').replace('/usr/local/lib/relais/due', `${folder}/due`));
  const env = { PATH: `${folder}:${process.env.PATH}`, RELAIS_ROOT: folder };
  execFileSync(path.join(folder, 'held-updates'), { env });
  expect(readFileSync(path.join(folder, 'noted'), 'utf8').trim()).toBe(notes);
  expect(readFileSync(path.join(folder, 'asked'), 'utf8').trim()).toBe('corosync libqb100 tix tix-c++');
  const list = ['--config-file', `${folder}/etc/apt/apt.conf.d/53relais-applications`, 'dump', '--format', '%v '];
  expect(execFileSync('apt-config', list, { encoding: 'utf8' })).toContain(' tix$ tix-c[+][+]$ ');
});

test('both are left to Debian where the file says so', () => {
  expect(fileNamed('', 'updates: unattended\n')).toBeUndefined();
});
