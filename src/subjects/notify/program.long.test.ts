import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { notifyDowntime, notifyProgram, notifyTargets, notifyTargetsText, waitingNotices } from './program.ts';

/** Each call starts some 50 processes, which takes a busy machine its time. */
vi.setConfig({ testTimeout: 120_000 });

/** A node of a cluster whose tools are scripts: what people were told there, and a way to call the program. */
const nodeNamed = (name: string, shared = mkdtempSync(path.join(tmpdir(), 'relais-notify-'))) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-notify-'));
  onTestFinished(() => {
    for (const each of [folder, shared]) rmSync(each, { recursive: true, force: true });
  });
  const at = (file: string): string => path.join(folder, file);
  const tool = (file: string, script: string): void => {
    writeFileSync(at(file), `#!/bin/sh\n${script}\n`);
    chmodSync(at(file), 0o755);
  };
  tool('uname', `echo ${name}`);
  tool('sleep', ':');
  tool('crm_node', 'echo two one');
  tool('runuser', 'shift 3; exec "$@"');
  // No grammar checks a target that comes from a variable.
  const mail = `it's $(mail) "&"`;
  tool(mail, `echo "$2" >>${at('told')}`);
  tool('refuses', 'exit 1');
  tool('openssl', ':');
  // Its memory is that of all nodes; names and values come as attrd_updater(8) prints them.
  tool(
    'attrd_updater',
    `while [ $# -gt 0 ]; do case $1 in --name) name=$2 ;; --update) value=$2 ;; esac; shift; done
if [ -n "$value" ]; then echo "$value" >${shared}/$name; elif [ -e ${shared}/$name ]; then echo "name=\\"$name\\" host=\\"x\\" value=\\"$(cat ${shared}/$name)\\""; fi`,
  );
  const recipients = ['refuses', mail].map((file) => ({ kind: 'command', target: at(file) }));
  writeFileSync(at('targets'), notifyTargetsText('c', recipients));
  const program = notifyProgram
    .replace(notifyTargets, at('targets'))
    .replace('/run/crm/relais-lost', at('lost'))
    .replace('/run/relais-arbiter-here', at('arbiter-here'))
    .replace(waitingNotices, at('waiting'))
    .replace('/etc/*/relais/*.pem', at('targets'));
  tool('program', program.replace('#!/bin/sh\n', ''));
  const call = (words: readonly string[], env: Readonly<Record<string, string>> = {}): readonly string[] => {
    try {
      execFileSync(at('program'), words, { env: { PATH: `${folder}:${process.env.PATH}`, ...env }, stdio: 'pipe' });
    } catch {
      // One of the two who are told refuses.
    }
    const told = existsSync(at('told')) ? readFileSync(at('told'), 'utf8').trimEnd().split('\n') : [];
    rmSync(at('told'), { force: true });
    return told;
  };
  return { call, tool, shared };
};

const arbiterIs = (state: string): string => `echo "State:              ${state}"`;

test('that the arbiter is lost, and back, one node tells, once, though another person can’t be reached', () => {
  const one = nodeNamed('one');
  const two = nodeNamed('two', one.shared);
  const look = (): readonly string[] => [two, one].flatMap(({ call }) => call(['arbiter', '192.0.2.30']));
  const answer = (state: string): void => {
    for (const { tool } of [one, two]) tool('corosync-qdevice-tool', arbiterIs(state));
  };
  answer('Connected');
  expect(look()).toEqual([]);
  answer('Connect failed');
  expect(look()).toEqual([expect.stringMatching(/^The arbiter 192\.0\.2\.30 is lost\./)]);
  expect(look()).toEqual([]);
  answer('Connected');
  expect(look()).toEqual(['The arbiter 192.0.2.30 is back.']);
  expect(look()).toEqual([]);
  // From then on nothing but its state is asked for, until that is another one.
  for (const { tool } of [one, two]) tool('attrd_updater', 'exit 1');
  expect(look()).toEqual([]);
  answer('Connect failed');
  for (const { call } of [one, two]) expect(call(['arbiter', '192.0.2.30'])).toEqual([]);
});

test('a certificate below a quarter of its lifetime is told once, by whichever node shows it', () => {
  const one = nodeNamed('one');
  const two = nodeNamed('two', one.shared);
  const look = (): readonly string[] => [one, two].flatMap(({ call }) => call(['certificates']));
  /** Of 90 days so many are left. */
  const show = ({ tool }: typeof one, daysLeft: number): void => {
    const [from, until] = [daysLeft - 90, daysLeft].map((days) =>
      new Date(Date.now() + days * 86_400_000 + 60_000).toUTCString(),
    );
    tool(
      'openssl',
      `case $* in *-in*) echo DNS:inform.test ;; *-enddate*) echo "notBefore=${from}"; echo "notAfter=${until}" ;; esac`,
    );
  };
  show(one, 60);
  show(two, 60);
  expect(look()).toEqual([]);
  show(two, 20);
  expect(look()).toEqual([expect.stringMatching(/^The certificate of inform\.test ends in 20 days/)]);
  show(one, 21);
  expect(look()).toEqual([]);
  show(one, -1);
  rmSync(path.join(one.shared, 'relais-certificate-inform.test'));
  expect(look()).toEqual([expect.stringMatching(/has ended/)]);
});

test('who serves now is told with the loss of a node, in one sentence', () => {
  const one = nodeNamed('one');
  one.tool('crm_node', 'echo one');
  one.tool(
    'crm_resource',
    'case $* in *raw*) printf "web-ip\\napache\\napp-ip\\n" ;; *) echo "resource x is running on: one " ;; esac',
  );
  const event = { CRM_alert_kind: 'node', CRM_alert_node: 'two', CRM_alert_desc: 'lost' };
  expect(one.call([], event)).toEqual(['two is lost. one serves web, app now. For details, run: relais status']);
  const start = { CRM_alert_kind: 'resource', CRM_alert_task: 'start', CRM_alert_rc: '0', CRM_alert_rsc: 'web-ip' };
  expect(one.call([], { ...start, CRM_alert_node: 'one' })).toEqual(['web is served by one now.']);
});

test('what is done on purpose is not told, but for a node that does not come back', () => {
  const one = nodeNamed('one');
  const event = (name: string, desc: string) => ({
    CRM_alert_kind: 'node',
    CRM_alert_node: name,
    CRM_alert_desc: desc,
  });
  const start = { CRM_alert_kind: 'resource', CRM_alert_task: 'start', CRM_alert_rc: '0', CRM_alert_rsc: 'web-ip' };
  one.tool('crm_resource', ':');
  const until = (seconds: number, node: string): void =>
    writeFileSync(path.join(one.shared, notifyDowntime), `${Math.round(Date.now() / 1000) + seconds} ${node}`);
  until(60, 'two');
  expect(one.call([], event('two', 'lost'))).toEqual([]);
  expect(one.call([], { ...start, CRM_alert_node: 'one' })).toEqual([]);
  expect(one.call([], event('three', 'lost'))).toEqual([expect.stringMatching(/^three is lost/)]);
  expect(one.call(['overdue', 'two'])).toEqual([]);
  one.tool('crm_node', 'echo one');
  expect(one.call(['overdue', 'two'])).toEqual([
    expect.stringMatching(/^two did not come back after its planned reboot/),
  ]);
  until(-1, 'two');
  expect(one.call([], event('two', 'lost'))).toEqual([expect.stringMatching(/^two is lost/)]);
});

test('to a node that has just started the others are no news; that it is back one of the others tells', () => {
  const one = nodeNamed('one');
  const two = nodeNamed('two', one.shared);
  const back = (name: string) => ({ CRM_alert_kind: 'node', CRM_alert_node: name, CRM_alert_desc: 'member' });
  // cut(1) is asked for the uptime, then for when Pacemaker was started.
  one.tool('cut', 'case $* in *uptime) echo 1000 ;; *) echo 99000 ;; esac');
  two.tool('cut', 'case $* in *uptime) echo 1000 ;; *) echo 2000 ;; esac');
  expect(one.call([], back('two'))).toEqual([]);
  expect(one.call([], back('one'))).toEqual([]);
  expect(two.call([], back('one'))).toEqual(['one is back.']);
});
