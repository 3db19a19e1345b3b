import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { putAgent } from '../../../test/support/put-agent.ts';
import { putProgram } from '../../../test/support/put-program.ts';

let folder = '';
const put = (name: string, content: string): void => putProgram(path.join(folder, name), content);

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-address-'));
});
// The agent leaves work in the background, which may still write there.
afterEach(() => rmSync(folder, { recursive: true, maxRetries: 10 }));

/** A stand-in for ip(8), whose one interface holds what the file `held` lists. */
const ip = (): string => `#!/bin/sh
held=${folder}/held
case "$*" in
  *route*) case $* in *:*) echo '2001:db8::/64 dev eth0 metric 1' ;; *) echo '192.0.2.0/24 dev eth0 metric 1' ;; esac ;;
  *show*) for last; do :; done; grep "^\${last%/*}/" $held | sed 's/.*/2: eth0    inet & scope global/' ;;
  *delete*) grep -vx "$4" $held >$held.new; mv $held.new $held ;;
  *add*) case $4 in '2001:db8::bad/'*) exit 2 ;; esac; ! grep -qx "$4" $held && echo "$4" >>$held ;;
esac
`;

/** @returns its exit code, and the addresses that are held then */
const runAddress = (action: string, more: string, interval = '2000'): readonly [number | null, readonly string[]] => {
  const agent = putAgent(folder, 'address', (text) =>
    text
      .replaceAll(/\/sys\/class\/net|\/proc\/sys\/net/g, `${folder}/net`)
      .replaceAll(/\/usr\/local\/lib\/relais|\/etc\/relais\/moves/g, folder),
  );
  put('ip', ip());
  put('systemctl', '#!/bin/sh\nexit 1\n');
  const { status } = spawnSync(agent, [action], {
    env: {
      PATH: `${folder}:${process.env.PATH ?? ''}`,
      HA_RSCTMP: folder,
      OCF_RESOURCE_INSTANCE: 'web-ip',
      OCF_RESKEY_ip: '192.0.2.10',
      OCF_RESKEY_cidr_netmask: '24',
      OCF_RESKEY_more: more,
      OCF_RESKEY_CRM_meta_interval: interval,
    },
    timeout: 10_000,
  });
  return [status, readFileSync(path.join(folder, 'held'), 'utf8').split('\n').filter(Boolean)];
};

it('takes all addresses of a service, and leaves them all', () => {
  put('held', '');
  expect(runAddress('monitor', '2001:db8::10/64', '0')).toEqual([7, []]);
  expect(runAddress('start', '2001:db8::10/64')).toEqual([0, ['192.0.2.10/24', '2001:db8::10/64']]);
  expect(runAddress('monitor', '2001:db8::10/64')[0]).toBe(0);
  expect(runAddress('stop', '2001:db8::10/64')).toEqual([0, []]);
});

it('keeps the first address up where another can’t be had, and has that back as soon as it can', () => {
  put('held', '');
  expect(runAddress('start', '2001:db8::bad/64')).toEqual([0, ['192.0.2.10/24']]);
  expect(runAddress('monitor', '2001:db8::10/64')).toEqual([0, ['192.0.2.10/24', '2001:db8::10/64']]);
  put('held', '2001:db8::10/64\n');
  expect(runAddress('monitor', '2001:db8::10/64')[0]).toBe(7);
});

it('takes over an address that the machine has set itself with another prefix', () => {
  put('held', '192.0.2.10/32\n');
  expect(runAddress('monitor', '', '0')).toEqual([0, ['192.0.2.10/32']]);
  expect(runAddress('monitor', '')).toEqual([0, ['192.0.2.10/32']]);
  expect(runAddress('stop', '')).toEqual([0, []]);
});

it('ends its announcements before the next node begins its own', async () => {
  const announcer = spawn('sleep', ['20']);
  put('held', '192.0.2.10/24\n');
  put('relais-announcer-192.0.2.10.pid', `${announcer.pid}\n`);
  runAddress('migrate_to', '');
  await vi.waitFor(() => expect(announcer.signalCode).toBe('SIGTERM'), 10_000);
  runAddress('stop', '');
});

it('changes the further addresses without a touch on the first', () => {
  put('held', '');
  runAddress('start', '192.0.2.20/24 192.0.2.21/24');
  expect(runAddress('reload-agent', '192.0.2.21/24 2001:db8::10/64/eth0')).toEqual([
    0,
    ['192.0.2.10/24', '192.0.2.21/24', '2001:db8::10/64'],
  ]);
});

it('leaves an interface without a link at its first failure where it is to, and notes for others by which one visitors come', () => {
  put('held', '');
  mkdirSync(path.join(folder, 'net/eth0'), { recursive: true });
  put('net/eth0/carrier', '1\n');
  put('crm_resource', '#!/bin/sh\necho 1\n');
  runAddress('start', '');
  expect(readFileSync(path.join(folder, 'relais-interface-web-ip'), 'utf8')).toBe('eth0\n');
  expect(runAddress('monitor', '')[0]).toBe(0);
  put('net/eth0/carrier', '0\n');
  expect(runAddress('monitor', '')[0]).toBe(1);
  put('crm_resource', '#!/bin/sh\nexit 1\n');
  expect(runAddress('monitor', '')[0]).toBe(0);
});

it('takes no address in a live move whose hand-over fails, but starts and stops after a second attempt', () => {
  put('held', '');
  put('192.0.2.10.json', '');
  put('move', `#!/bin/sh\nprintf '%s ' "$1" >>${folder}/handed; exit 1\n`);
  expect(runAddress('migrate_from', '')).toEqual([1, []]);
  expect(runAddress('start', '')).toEqual([0, ['192.0.2.10/24']]);
  expect(runAddress('migrate_to', '')).toEqual([1, ['192.0.2.10/24']]);
  expect(runAddress('stop', '')).toEqual([0, []]);
  expect(readFileSync(path.join(folder, 'handed'), 'utf8')).toBe(
    'arrive-live arrive arrive arrived arrived leave-live leave leave left left ',
  );
});

/** Live moves that are on record as arrived, by the keys of their transitions. */
const arrived = (...keys: readonly string[]): void =>
  put(
    'cibadmin',
    `#!/bin/sh\n${keys.map((key) => `echo '<lrm_rsc_op transition-key="${key}" rc-code="0"/>'`).join('\n')}\n`,
  );

it('lets go of an address that has arrived elsewhere, however late Pacemaker has it stop', async () => {
  put('held', '');
  put('rules', '');
  put('nft', `#!/bin/sh\necho "$*" >>${folder}/rules\n`);
  arrived('3:7');
  runAddress('start', '');
  runAddress('migrate_to', '');
  const rules = (): string => readFileSync(path.join(folder, 'rules'), 'utf8');
  expect(rules()).not.toContain('arp saddr');
  arrived('3:7', '3:9');
  await vi.waitFor(() => expect(rules()).toContain('arp saddr ip 192.0.2.10 drop'), { timeout: 15_000 });
});

it('lets visitors finish only where another node has the address: a move may be given up half-way', () => {
  put('held', '');
  // Notes that it was asked whether a connection is at work.
  put('ss', `#!/bin/sh\n[ "$1" = -K ] || echo asked >>${folder}/asked\n`);
  put('nft', '#!/bin/sh\n');
  put('asked', '');
  const asked = (): string => readFileSync(path.join(folder, 'asked'), 'utf8').trim();
  arrived('3:7');
  runAddress('start', '');
  runAddress('migrate_to', '');
  runAddress('stop', '');
  expect(asked()).toBe('');
  runAddress('start', '');
  runAddress('migrate_to', '');
  arrived('3:7', '3:9');
  runAddress('stop', '');
  expect(asked()).toBe('asked');
});
