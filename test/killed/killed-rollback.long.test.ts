/**
 * What a node runs to put itself back is cut off at each of its commands, by a loss of power or a kill, and begun anew by the node's own timer: it has
 * to end as if it never was cut off. The program is the one that nodes run, in a folder of its own, with models of systemd and Pacemaker.
 */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { restoreProgram } from '../../src/work/rollback/restore-program.ts';
import { rollbackProgram } from '../../src/work/rollback-timer/rollback-program.ts';
import { isLongRun } from '../fuzz/runs.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-killed-'));
afterAll(() => rmSync(folder, { recursive: true }));

const id = '20261122-155012-7f3a';

/** Before each command of a model the power may go: all that runs ends at once. */
const count = `read -r n <"$ROOT/passed"; read -r end <"$ROOT/end-at"
n=$((n + 1)); echo $n >"$ROOT/passed"
[ $n -ne $end ] || kill -9 0
`;
const models: Readonly<Record<string, string>> = {
  systemctl: `verb= units=
for word; do case $word in -*) ;; *) if [ -z "$verb" ]; then verb=$word; else units="$units $word"; fi ;; esac; done
for unit in $units; do
  case $verb in
    is-active) [ -e "$ROOT/active/$unit" ] || { echo inactive; exit 3; }; echo active ;;
    is-enabled) [ -e "$ROOT/enabled/$unit" ] || { echo disabled; exit 1; }; echo enabled ;;
    start) : >"$ROOT/active/$unit" ;;
    stop) rm -f "$ROOT/active/$unit" ;;
    enable) : >"$ROOT/enabled/$unit" ;;
    disable) rm -f "$ROOT/enabled/$unit" ;;
  esac
done`,
  // A patch is both of its sides, and taken only where the first is what there is.
  cibadmin: `[ -e "$ROOT/active/pacemaker.service" ] || exit 102
case $* in
  *--xpath*) grep -q held "$ROOT/cib.xml" ;;
  *--query*) cat "$ROOT/cib.xml" ;;
  *--patch*) for file; do :; done
    [ "$(sed -n 2p "$file")" = "$(base64 -w0 "$ROOT/cib.xml")" ] || exit 1
    sed -n 3p "$file" | base64 -d >"$ROOT/cib.new"; /bin/mv "$ROOT/cib.new" "$ROOT/cib.xml" ;;
esac`,
  crm_diff: `cmp -s "$3" "$5" || { echo '<change path="/cib/configuration"/>'; base64 -w0 "$3"; echo; base64 -w0 "$5"; echo; }`,
  crm_mon: `[ -e "$ROOT/active/pacemaker.service" ] && [ -e "$ROOT/active/corosync.service" ] && echo '<current_dc with_quorum="true"/>'`,
  crm_attribute: ':',
  crm_resource: ':',
  apache2ctl: ':',
  'corosync-cfgtool': ':',
  timeout: 'shift; exec "$@"',
  sleep: ':',
  sync: ':',
};
/** Real ones, which are cut off too. */
const tools = ['mv', 'cp', 'rm'];

const write = (root: string, name: string, text: string): void => {
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), text);
};

/** A node on which an apply was cut off that had Corosync started anew, and had changed files and the CIB. */
const cutOffApply = (root: string): void => {
  const conf = `${root}/etc/corosync/corosync.conf`;
  const own = (text: string): string =>
    text
      .replaceAll('/var/lib/relais', root)
      .replaceAll('/run/relais', `${root}/run/relais`)
      .replaceAll('/etc/systemd/system', `${root}/units`)
      .replaceAll('/etc/corosync', `${root}/etc/corosync`)
      .replace(/^PATH=.*$/m, `PATH=${root}/bin:/usr/sbin:/usr/bin:/sbin:/bin ROOT=${root} LC_ALL=C.UTF-8`)
      .replace('export PATH', 'export ROOT PATH');
  const history = `history/${id}`;
  write(root, `${history}/rollback`, own(rollbackProgram(id, [])));
  write(root, `${history}/put-back`, own(restoreProgram));
  write(root, `${history}/armed`, '90\n');
  write(root, `${history}/about.json`, '{"missing":[]}\n');
  write(root, `${history}/snapshot/root${conf}`, 'token: 1000\n');
  write(root, `${history}/snapshot/root${root}/etc/corosync/authkey`, 'the key of before');
  write(root, `${history}/snapshot/root${root}/etc/site.conf`, 'old\n');
  const entries = [
    ['path', 'files', 'kept', conf],
    ['path', 'key', 'kept', `${root}/etc/corosync/authkey`],
    ['path', 'files', 'kept', `${root}/etc/site.conf`],
    ['path', 'files', 'absent', `${root}/etc/new.conf`],
    ['unit', 'down', 'enabled,active', 'corosync.service'],
    ['unit', 'down', 'enabled,active', 'pacemaker.service'],
  ];
  write(root, `${history}/snapshot/manifest`, entries.map((words) => `${words.join('\t')}\n`).join(''));
  for (const [name, text] of [
    ['before', 'web on one\n'],
    ['after', 'web on two\n'],
  ] as const) {
    write(root, 'cib.xml', text);
    spawnSync('sh', ['-c', `gzip -nc <cib.xml >${history}/cib-${name}.xml.gz`], { cwd: root });
  }
  write(root, 'etc/corosync/corosync.conf', 'token: 500\n');
  write(root, 'etc/corosync/authkey', 'a newer key');
  write(root, 'etc/site.conf', 'new\n');
  write(root, 'etc/new.conf', 'new\n');
  write(root, `units/relais-rollback-${id}.timer`, 'OnActiveSec=90\n');
  for (const unit of ['corosync.service', 'pacemaker.service']) {
    for (const state of ['active', 'enabled']) write(root, `${state}/${unit}`, '');
  }
  write(root, 'run/relais/lock', '');
  for (const [name, text] of Object.entries(models)) write(root, `bin/${name}`, `#!/bin/sh\n${count}${text}\n`);
  for (const name of tools) write(root, `bin/${name}`, `#!/bin/sh\n${count}exec /usr/bin/${name} "$@"\n`);
  for (const name of readdirSync(`${root}/bin`)) chmodSync(`${root}/bin/${name}`, 0o755);
};

/** @param endAt the command before which all ends; 0 for none. @returns how many there were */
const run = (root: string, endAt: number, how: readonly string[]): number => {
  write(root, 'passed', '0\n');
  write(root, 'end-at', `${endAt}\n`);
  spawnSync('setsid', ['--wait', 'sh', `${root}/history/${id}/rollback`, ...how]);
  return Number(readFileSync(`${root}/passed`, 'utf8'));
};

const reboot = (root: string): void => {
  rmSync(`${root}/run`, { recursive: true });
  mkdirSync(`${root}/run`);
  rmSync(`${root}/active`, { recursive: true });
  cpSync(`${root}/enabled`, `${root}/active`, { recursive: true });
};

/** All that there is on the node; when, and at whose word, may be another matter: cut off before it began, the timer does it by itself. */
const stateOf = (root: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    ['etc', 'active', 'enabled', 'units', 'cib.xml', 'history']
      .flatMap((name) => filesIn(root, name))
      .filter(([name]) => !name.endsWith('/why')),
  );

const filesIn = (root: string, name: string): readonly (readonly [string, string])[] => {
  const at = path.join(root, name);
  if (statSync(at).isDirectory()) return readdirSync(at).flatMap((each) => filesIn(root, `${name}/${each}`));
  const text = readFileSync(at, 'latin1')
    .replaceAll(root, '')
    .replace(/"ended":.*(?=\})/, '');
  return [[name.replaceAll(root, ''), text]];
};

describe('a node that puts itself back', () => {
  it.each([
    ['its power goes', ['timer'], reboot],
    ['the apply that had it do so is killed', ['now', '"it went wrong"'], () => {}],
  ] as const)(
    'ends as if it had not been cut off where %s',
    (_, how, between) => {
      const whole = path.join(folder, 'whole');
      rmSync(whole, { recursive: true, force: true });
      cutOffApply(whole);
      const places = run(whole, 0, how);
      const end = stateOf(whole);
      expect(end).toMatchObject({ 'cib.xml': 'web on one\n', 'etc/site.conf': 'old\n' });
      expect(end['etc/corosync/authkey']).toBe('the key of before');
      expect(end[`history/${id}/outcome.json`]).toMatch(/^\{"outcome":"rolled back",.*\}\n$/);
      expect(Object.keys(end).filter((name) => name.includes('snapshot') && name.includes('authkey'))).toEqual([]);
      expect(places).toBeGreaterThan(40);
      const wrong: string[] = [];
      for (let place = 1; place <= places; place += isLongRun ? 1 : Math.ceil(places / 3)) {
        const root = path.join(folder, `cut-${place}`);
        cutOffApply(root);
        run(root, place, how);
        between(root);
        run(root, 0, ['timer']);
        const found = stateOf(root);
        const differing = [...new Set([...Object.keys(end), ...Object.keys(found)])].filter(
          (name) => end[name] !== found[name],
        );
        if (differing.length > 0)
          wrong.push(`${place}: ${differing.map((name) => `${name}: ${found[name]}`).join(', ')}`);
        rmSync(root, { recursive: true });
      }
      expect(wrong).toEqual([]);
    },
    120_000,
  );
});
