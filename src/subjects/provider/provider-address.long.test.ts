import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { putAgent } from '../../../test/support/put-agent.ts';
import { putProgram } from '../../../test/support/put-program.ts';

let folder = '';
const put = (name: string, content: string): void => putProgram(path.join(folder, name), content);
const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8').trim();

/** Stand-ins for two nodes, for their provider, and for Pacemaker's memory of node attributes. */
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-provider-address-'));
  put('route', 'nobody\n');
  put('asked', '');
  put('down', '');
  put('attributes', '');
  for (const node of ['one', 'two']) {
    mkdirSync(path.join(folder, node));
    put(`${node}/held`, '');
    put(
      `${node}/ip`,
      `#!/bin/sh
held=${folder}/${node}/held
case "$*" in
  *route*) printf 'default via 192.0.2.1 dev eth0 \\n192.0.2.0/24 dev eth1 scope link \\n' ;;
  *show*) for last; do :; done; grep -q "^\${last%/*}/" $held && echo "2: eth1    inet \${last%/*}" ;;
  *'address delete'*) grep -vx "$4" $held >$held.new; mv $held.new $held ;;
  *'address add'*) echo "$4" >>$held ;;
esac
`,
    );
    put(
      `${node}/provider`,
      `#!/bin/sh
echo "${node} $*" >>${folder}/asked
why=$(cat ${folder}/down)
case $why in '') ;; readonly) [ "$1" != take ] || { echo "403 token_readonly" >&2; exit 1; } ;; *) echo "$why" >&2; exit 75 ;; esac
case $1 in take) echo ${node} >${folder}/route ;; holder) cat ${folder}/route ;; esac
`,
    );
    put(
      `${node}/crm_node`,
      `#!/bin/sh\ncase $1 in --name) echo ${node} ;; *) printf '1 one member\\n2 two member\\n' ;; esac\n`,
    );
    put(
      `${node}/attrd_updater`,
      `#!/bin/sh
all=${folder}/attributes node=${node}
case "$*" in *--node*) node=\${*##*--node }; node=\${node%% *} ;; esac
case "$*" in
  *--query*) grep -qx "$node" $all && echo 'value="1"' ;;
  *--update*) echo "$node" >>$all ;;
  *--delete*) grep -vx "$node" $all >$all.new; mv $all.new $all ;;
esac
`,
    );
  }
});
afterEach(() => rmSync(folder, { recursive: true }));

/** @returns its exit code and the reason that Pacemaker gets */
const run = (node: string, action: string, interval = '5000'): string => {
  const own = path.join(folder, node);
  const agent = putAgent(own, 'provider-address', (text) => text.replaceAll('/usr/local/lib/relais', own));
  const { status, stderr } = spawnSync(agent, [action], {
    env: {
      PATH: `${folder}/${node}:${process.env.PATH ?? ''}`,
      HA_RSCTMP: path.join(folder, node),
      OCF_RESOURCE_INSTANCE: 'web-ip',
      OCF_RESKEY_ip: '203.0.113.10',
      OCF_RESKEY_CRM_meta_interval: interval,
      OCF_RESKEY_CRM_meta_timeout: '20000',
    },
    encoding: 'utf8',
    timeout: 20_000,
  });
  return `${status} ${/^ocf-exit-reason:(.*)$/m.exec(stderr)?.[1] ?? ''}`.trim();
};

/** Lets the time pass after which the provider is asked again. */
const passMinutes = (node: string): void => {
  const asked = path.join(folder, node, 'relais-asked-web-ip');
  if (existsSync(asked)) utimesSync(asked, 0, 0);
};

it('moves live: the next node has the address before the former one lets go, and a stop asks no provider', () => {
  expect(run('one', 'monitor', '0')).toBe('7');
  expect(run('one', 'start')).toBe('0');
  expect([read('route'), read('one/held')]).toEqual(['one', '203.0.113.10/32']);
  expect(run('one', 'monitor')).toBe('0');
  expect(run('one', 'migrate_to')).toBe('0');
  expect(run('two', 'migrate_from')).toBe('0');
  expect([read('route'), read('one/held'), read('two/held')]).toEqual(['two', '203.0.113.10/32', '203.0.113.10/32']);
  put('asked', '');
  expect(run('one', 'stop')).toBe('0');
  expect([read('asked'), read('one/held'), read('route')]).toEqual(['', '', 'two']);
});

it.each([
  ['no answer', '1 no answer'],
  ['readonly', '1 403 token_readonly'],
])('a move fails where the provider says %s, and the former node goes on', (why, reason) => {
  run('one', 'start');
  put('down', why);
  run('one', 'migrate_to');
  expect(run('two', 'migrate_from')).toBe(reason);
  expect(read('two/held')).toBe('');
  run('one', 'stop');
  if (why === 'readonly') return;
  expect(run('one', 'start')).toBe('0');
  expect([read('route'), read('one/held')]).toEqual(['one', '203.0.113.10/32']);
  // The other one was not the last to have it.
  expect(run('two', 'start')).toBe(reason);
});

it('takes silence of the provider for no news, and takes back what went elsewhere at the second look', () => {
  run('one', 'start');
  put('down', 'no answer');
  expect(run('one', 'monitor')).toBe('0');
  put('down', '');
  put('route', 'two\n');
  expect(run('one', 'monitor')).toBe('0');
  expect(read('route')).toBe('two');
  passMinutes('one');
  run('one', 'monitor');
  expect(read('route')).toBe('two');
  run('one', 'monitor');
  expect(read('route')).toBe('one');
  put('asked', '');
  run('one', 'monitor');
  expect(read('asked')).toBe('');
});
