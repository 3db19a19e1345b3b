/** The program that looks after MariaDB, beside commands that stand for MariaDB, systemd and Pacemaker. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { entryPoint } from '../../../../command/node-package.ts';
import { packageTexts } from '../../../../command/package-texts.ts';
import type { Settings } from '../../../../contracts/mariadb.ts';

const [own, other] = ['7e08d1ee-fe1f-11f1-b0d3-0fa0c8e3d0eb', '86197937-fe29-11f1-a17e-7fd85c5f93db'];

const setAside = `perl ${path.join(import.meta.dirname, '../../../set-aside/set-aside.pl')}`;

const modules = Object.entries(packageTexts()).filter(([file]) =>
  /^relais\/(__|(mariadb|system)\/|(clients|contracts)\/(__|mariadb|slow_statements|look_back|postgresql))/.test(file),
);

let folder: string;
let running: ChildProcess[];

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-database-'));
  running = [];
  const commands = {
    systemctl: `echo "$*" >>"$NODE/log"
case $* in *ActiveState* | is-active*) cat "$NODE/active" ;; *MainPID*) echo 1 ;; *NRestarts*) cat "$NODE/restarts" 2>/dev/null || echo 0 ;; "start --no-block"*) rm -f "$NODE/stopped" ;; esac`,
    attrd_updater: `case $* in
  *--query*) for each in "$NODE"/../*/$2; do [ ! -e "$each" ] || echo "name=\\"$2\\" host=\\"$(basename "$(dirname "$each")")\\" value=\\"$(cat "$each")\\""; done ;;
  *--update*) echo "$4" >"$NODE/new.$$"; mv "$NODE/new.$$" "$NODE/$2"; echo "$2 $4" >>"$NODE/attributes" ;;
esac`,
    setpriv: 'while case $1 in --*) ;; *) false ;; esac; do shift; done; exec "$@"',
    my_print_defaults: 'echo "--datadir=$NODE/data"',
    mariadb: `echo started >"$NODE/client"; while [ -e "$NODE/client-starts" ]; do :; done
[ ! -e "$NODE/closed" ] || { cat "$NODE/closed"; exit 1; }
case $* in *REPLACE*) while [ -e "$NODE/rows-wait" ]; do sleep 0.2; done; [ ! -e "$NODE/refuses-rows" ] || { cat "$NODE/refuses-rows"; exit 1; }; exit ;; esac
while read -r line; do case $line in *Uptime*) [ ! -e "$NODE/silent" ] || continue; [ -e "$NODE/status" ] || exit 1; cat "$NODE/status"; printf 'Uptime\\t1\\n'; [ ! -e "$NODE/hangs-up" ] || exit ;; esac; done`,
    galera_new_cluster: `echo "new cluster" >>"$NODE/log"; cp "$NODE/ready" "$NODE/status"`,
    'mariadb-upgrade': 'echo upgrade >>"$NODE/log"; [ ! -e "$NODE/upgrade-fails" ] || ! cat "$NODE/upgrade-fails"',
    crm_attribute: 'cat "$NODE/database-ready"',
    'systemd-notify': 'echo "$*" >>"$NODE/log"',
    crmadmin: `[ ! -e "$NODE/pacemaker-silent" ] || exit 124
if [ -e "$NODE/pacemaker-works" ]; then echo S_TRANSITION_ENGINE; else echo S_IDLE; fi`,
    pidof: '[ ! -e "$NODE/pacemaker-stopped" ]',
    'corosync-quorumtool':
      'echo "Nodes:            2"; echo "Quorate:          $(cat "$NODE/quorate" 2>/dev/null || echo Yes)"',
    sync: 'echo "sync $*" >>"$NODE/log"; [ ! -e "$NODE/disk-fails" ]',
    journalctl: 'cat "$NODE/journal" 2>/dev/null',
  };
  mkdirSync(path.join(folder, 'bin'));
  for (const [name, script] of Object.entries(commands)) {
    writeFileSync(path.join(folder, 'bin', name), `#!/bin/sh\n${script}\n`);
    chmodSync(path.join(folder, 'bin', name), 0o755);
  }
});

afterEach(() => {
  for (const one of running) one.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

const statusOf = (variables: Readonly<Record<string, string | number>>): string =>
  Object.entries(variables)
    .map(([name, value]) => `wsrep_${name}\t${value}\n`)
    .join('');

const status = (state: 'ready' | 'alone', history = own): string =>
  statusOf(
    state === 'ready'
      ? {
          ...{ ready: 'ON', connected: 'ON', cluster_status: 'Primary', cluster_size: 3 },
          ...{ local_state_comment: 'Synced', cluster_state_uuid: history },
        }
      : { ready: 'OFF', connected: 'OFF', cluster_status: 'Disconnected', cluster_size: 0 },
  );

interface NodePlan {
  /** Absent: MariaDB does not answer. */
  readonly status?: string;
  readonly position?: number;
  readonly member?: 'no';
}

/** A node's files, with short waits in its program. */
const makeNode = (name: string, plan: NodePlan): string => {
  const node = path.join(folder, name);
  mkdirSync(path.join(node, 'data', 'shop'), { recursive: true });
  const put = (file: string, content: string): void => writeFileSync(path.join(node, file), content);
  put('active', 'activating\n');
  put('log', '');
  put('ready', status('ready'));
  put('settings', JSON.stringify({ node: name, nodes: ['one', 'two'], addresses: ['192.0.2.99'] } satisfies Settings));
  put('cmdline', `mariadbd --wsrep_start_position=${own}:${plan.position ?? 1}`);
  put('data/ibdata1', 'rows');
  put('data/grastate.dat', `uuid:    ${own}\nseqno:   -1\nsafe_to_bootstrap: 0\n`);
  if (plan.status !== undefined) put('status', plan.status);
  symlinkSync('start-1', path.join(node, 'invocation'));
  if (plan.member !== 'no') put('run.started', 'digest digest start-1\n');
  mkdirSync(path.join(node, 'programs'));
  const setAsideHere = `#!/bin/sh\nRELAIS_SET_ASIDE=${node}/list exec ${setAside} "$@"\n`;
  writeFileSync(path.join(node, 'programs/set-aside'), setAsideHere, { mode: 0o755 });
  writeFileSync(path.join(node, 'database'), entryPoint('mariadb.verbs', path.join(node, 'programs')), { mode: 0o755 });
  for (const [file, text] of modules) {
    mkdirSync(path.dirname(moduleOf(node, file)), { recursive: true });
    writeFileSync(moduleOf(node, file), text);
  }
  const replaced: readonly (readonly [file: string, from: string, to: string])[] = [
    ['system/paths', '/usr/local/lib/relais', `${node}/programs`],
    ['system/paths', '/run/relais-database', `${node}/run`],
    ['system/paths', '/run/relais-behind', `${node}/behind`],
    ['system/paths', '/run/relais-tables', `${node}/tables`],
    ['system/paths', '/run/relais-sends-', `${node}/sends-`],
    ['system/look_back', '/var/lib/relais/look-back', `${node}/look-back`],
    ['mariadb/places', '/var/lib/relais/database', `${node}/memory`],
    ['mariadb/places', '/etc/mysql/mariadb.conf.d/70-relais.cnf', `${node}/conf`],
    ['mariadb/cluster', '/etc/relais/database/mariadb.json', `${node}/settings`],
    ['mariadb/cluster', 'find_present(read_settings()["addresses"])', `modified_at("${node}/address")`],
    ['mariadb/unit', '/run/systemd/units/invocation:mariadb.service', `${node}/invocation`],
    ['mariadb/connection', '/run/mysqld/mysqld.pid', `${node}/pid`],
    ['mariadb/machine', 'os.listdir("/proc")', '()'],
    ['mariadb/position', '/proc/{pid}/cmdline', `${node}/cmdline`],
    ['mariadb/stop', 'until = now() + 15', 'until = now()'],
    ['mariadb/before_start', 'until_noticed_s() + 2', '2'],
    ['mariadb/upgrade', 'now() - began < 60', 'False'],
    ['mariadb/watch/daemon', 'clock() - self.since > 20', 'clock() - self.since >= 0'],
    ['mariadb/watch/daemon', 'copies_alone_since > 60', 'copies_alone_since > 1'],
    ['mariadb/watch/repair', 'seconds > (30 if is_busy() else 20)', 'True'],
    ['mariadb/watch/repair', '(30 if is_busy() else 8)', '1'],
    ['mariadb/watch/repair', 'seconds > 10', 'True'],
    ['mariadb/watch/repair', 'elsewhere_since > 15', 'elsewhere_since > 3'],
    ['mariadb/watch/behind', 'seconds > 10', 'True'],
    ['mariadb/watch/resume', 'compared_at >= 3', 'compared_at >= 0.5'],
    ['mariadb/watch/resume', 'others_held_since >= 4', 'others_held_since >= 0.5'],
    ['mariadb/watch/resume', 'time.sleep(until_noticed_s())', ''],
    ['mariadb/watch/resume', 'time.sleep(10)', ''],
    ['mariadb/watch/readiness', '(3 if is_unsettled() else 60)', '0.5'],
    ['mariadb/watch/entries', 'self.began >= 10', 'self.began >= 0.5'],
  ];
  for (const each of replaced) edit(node, ...each);
  return node;
};

const moduleOf = (node: string, file: string): string => path.join(node, 'programs/python/current', file);

const edit = (node: string, module: string, from: string, to: string): void => {
  const file = moduleOf(node, `relais/${module}.py`);
  const text = readFileSync(file, 'utf8');
  expect(text, from).toContain(from);
  writeFileSync(file, text.replaceAll(from, to));
};

const environment = (node: string) => ({
  env: { ...process.env, NODE: node, PATH: `${folder}/bin:${process.env.PATH}` },
});
const watch = (node: string): void => {
  running.push(spawn(path.join(node, 'database'), ['watch'], { ...environment(node), stdio: 'ignore' }));
};
const read = (node: string, file: string): string => {
  const at = path.join(node, file);
  return existsSync(at) ? readFileSync(at, 'utf8') : '';
};
const soon = (test: () => void): Promise<void> => vi.waitFor(test, { timeout: 30_000, interval: 100 });

it('leads visitors to a node that accepts writes, and leaves a server alone that runs without the group', async () => {
  const one = makeNode('one', { status: status('ready') });
  const two = makeNode('two', { status: status('alone'), member: 'no' });
  watch(one);
  watch(two);
  await soon(() => expect(read(one, 'database-ready')).toBe('1\n'));
  await soon(() => expect(read(two, 'database-ready')).toBe('0\n'));
  await soon(() => expect(read(two, 'run.json')).toContain('"state":"outside"'));
  expect(read(two, 'log')).not.toContain('kill');
}, 60_000);

it.each([
  ['oom-kill', true],
  ['signal', false],
])('reports a kill for memory after the result %s of systemd: %s', (result, isReported) => {
  const node = makeNode('one', {});
  const run = (verb: string): string =>
    spawnSync(path.join(node, 'database'), [verb], {
      env: { ...environment(node).env, SERVICE_RESULT: result },
      encoding: 'utf8',
    }).stdout;
  run('stopped');
  expect('killedForMemory' in JSON.parse(run('state'))).toBe(isReported);
});

it('calls visitors, and deletes its old data, only when a full copy is on the disk', async () => {
  const node = makeNode('one', { status: status('ready') });
  mkdirSync(path.join(node, 'data.relais-before'));
  writeFileSync(path.join(node, 'data.relais-before', 'relais-history'), `${own}\n`);
  writeFileSync(path.join(node, 'disk-fails'), '');
  watch(node);
  await soon(() => expect(read(node, 'log').split(`sync -f ${node}/data\n`).length).toBeGreaterThan(2));
  expect(read(node, 'attributes')).not.toContain('database-ready 1');
  expect(existsSync(path.join(node, 'data.relais-before'))).toBe(true);
  rmSync(path.join(node, 'disk-fails'));
  await soon(() => expect(read(node, 'database-ready')).toBe('1\n'));
  await soon(() => expect(existsSync(path.join(node, 'data.relais-before'))).toBe(false));
}, 60_000);

it.each([
  ['was a member before', '1799000000', true],
  ['never was a member', '0', false],
])(
  'marks a node that %s as behind from its boot until it has joined: %s',
  async (_, memberAt, isMarked) => {
    const node = makeNode('one', {});
    const isBehind = () => existsSync(path.join(node, 'behind/mariadb'));
    writeFileSync(path.join(node, 'memory'), memberAt);
    watch(node);
    await soon(() => expect(read(node, 'database-ready')).toBe('0\n'));
    expect(isBehind()).toBe(isMarked);
    writeFileSync(path.join(node, 'status'), status('ready'));
    await soon(() => expect(read(node, 'database-ready')).toBe('1\n'));
    expect(isBehind()).toBe(false);
    // A restart.
    writeFileSync(path.join(node, 'active'), 'inactive\n');
    rmSync(path.join(node, 'status'));
    await soon(() => expect(read(node, 'database-ready')).toBe('0\n'));
    expect(isBehind()).toBe(false);
  },
  60_000,
);

it('repeats an upgrade that fails, and reports its error until then', async () => {
  const node = makeNode('one', { status: status('ready') });
  const state = () => String(spawnSync(path.join(node, 'database'), ['state'], environment(node)).stdout);
  writeFileSync(path.join(node, 'active'), 'active\n');
  writeFileSync(path.join(node, 'upgrade-fails'), 'ERROR 1317 (70100): Query execution was interrupted\n');
  watch(node);
  await soon(() => expect(state()).toContain('"upgradeFails":"ERROR 1317'));
  rmSync(path.join(node, 'upgrade-fails'));
  await soon(() => expect(state()).not.toContain('upgradeFails'));
}, 60_000);

it.each([
  ['deletes half a copy where another node goes on', '00000000-0000-0000-0000-000000000000', '1', false],
  ['keeps half a copy where no other node goes on', '00000000-0000-0000-0000-000000000000', '0', true],
  ["keeps whole data next to an old copy's folder", own, '1', true],
])(
  '%s',
  (_, history, otherIsReady, isKept) => {
    const node = makeNode('one', {});
    writeFileSync(path.join(makeNode('two', {}), 'database-ready'), `${otherIsReady}\n`);
    mkdirSync(path.join(node, 'data/.sst'));
    writeFileSync(path.join(node, 'data/grastate.dat'), `uuid:    ${history}\n`);
    spawnSync(path.join(node, 'database'), ['keep'], environment(node));
    expect(existsSync(path.join(node, 'data/ibdata1'))).toBe(isKept);
    expect(read(node, 'data.relais-before/ibdata1')).toBe('rows');
  },
  30_000,
);

it.each([
  ['a crash', '-1', false],
  ['a stop in order', '7', true],
])(
  'trusts a new MyISAM table after %s: %s, %s',
  (_, position, isTrusted) => {
    const node = makeNode('one', {});
    writeFileSync(path.join(makeNode('two', {}), 'database-ready'), '1\n');
    writeFileSync(path.join(node, 'memory'), String(Math.round(Date.now() / 1000)));
    writeFileSync(path.join(node, 'data/shop/notes.frm'), Buffer.from([0xfe, 1, 10, 9, ...Array(80).fill(0)]));
    writeFileSync(path.join(node, 'data/grastate.dat'), `uuid:    ${own}\nseqno:   ${position}\n`);
    spawnSync(path.join(node, 'database'), ['keep'], environment(node));
    expect(existsSync(path.join(node, 'data/ibdata1'))).toBe(isTrusted);
    expect(read(node, 'data.relais-before/relais-history')).toBe(isTrusted ? `${own}\n` : 'none\n');
  },
  30_000,
);

it('calls no visitors back while their address is on its way to a node that accepts writes', async () => {
  const one = makeNode('one', { status: `${status('ready')}read_only\tON\n` });
  watch(one);
  watch(makeNode('two', { status: status('ready') }));
  await soon(() => expect([read(one, 'database-ready'), read(one, '../two/database-ready')]).toEqual(['0\n', '1\n']));
  writeFileSync(path.join(one, 'sends-web-ip'), '');
  writeFileSync(path.join(one, 'status'), status('ready'));
  // The history is set after the decision.
  await soon(() => expect(read(one, 'database-history')).toBe(`${own}\n`));
  expect(read(one, 'database-ready')).toBe('0\n');
  rmSync(path.join(one, 'sends-web-ip'));
  await soon(() => expect(read(one, 'database-ready')).toBe('1\n'));
}, 60_000);

it('says it again to a Pacemaker that was started again, and takes no ended connection for a dead server', async () => {
  const node = makeNode('one', { status: status('ready') });
  writeFileSync(path.join(node, 'hangs-up'), '');
  watch(node);
  await soon(() => expect(read(node, 'database-ready')).toBe('1\n'));
  rmSync(path.join(node, 'database-ready'));
  await soon(() => expect(read(node, 'database-ready')).toBe('1\n'));
  expect(read(node, 'attributes')).not.toContain('database-ready 0');
  // A change that Pacemaker has lost.
  writeFileSync(path.join(node, 'database-ready'), '0\n');
  await soon(() => expect(read(node, 'database-ready')).toBe('1\n'));
}, 60_000);

it.each([
  ['leaves a server alone that gets what it missed', 'Joining: receiving State Transfer', 'joining', 0],
  ['starts a server again that met others without a majority', 'Initialized', 'waiting', 1],
])(
  '%s',
  async (_, comment, state, kills) => {
    const behind = { ready: 'OFF', connected: 'ON', cluster_status: 'non-Primary', cluster_size: 2 };
    const node = makeNode('one', { status: statusOf({ ...behind, local_state_comment: comment }) });
    watch(node);
    await soon(() => expect(read(node, 'run.json')).toContain(`"state":"${state}"`));
    // The next look comes after all that this one did.
    rmSync(path.join(node, 'run.json'));
    await soon(() => expect(read(node, 'run.json')).toContain(`"state":"${state}"`));
    expect(Math.min(1, read(node, 'log').split('--signal=KILL').length - 1)).toBe(kills);
  },
  60_000,
);

it.each([
  ['a lost connection', 'end of file', '1', true],
  ['half a write set', 'Writeset checksum failed', '1', false],
  ['half a write set, with no other node', 'Writeset checksum failed', '0', true],
])(
  'starts a server again that could not catch up: %s',
  async (_, error, otherIsReady, keepsTables) => {
    const stuck = { ready: 'OFF', connected: 'ON', cluster_status: 'non-Primary', cluster_size: 3 };
    const one = makeNode('one', {
      status: statusOf({ ...stuck, local_state_comment: 'Joining: receiving State Transfer' }),
    });
    writeFileSync(path.join(makeNode('two', {}), 'database-ready'), `${otherIsReady}\n`);
    writeFileSync(
      path.join(one, 'journal'),
      `2 [ERROR] WSREP: Receiving IST failed, node restart required: ${error}\n`,
    );
    watch(one);
    await soon(() => expect(read(one, 'log')).toContain('--signal=KILL'));
    rmSync(path.join(one, 'run.json'));
    await soon(() => expect(read(one, 'run.json')).toContain('"state":"joining"'));
    expect(existsSync(path.join(one, 'data/ibdata1'))).toBe(keepsTables);
  },
  60_000,
);

it('starts a server again that waits beside one that accepts writes, once they had time to find each other', async () => {
  const alone = { ready: 'OFF', connected: 'ON', cluster_status: 'non-Primary', cluster_size: 1 };
  const one = makeNode('one', { status: statusOf({ ...alone, local_state_comment: 'Initialized' }) });
  const two = makeNode('two', {});
  watch(one);
  await soon(() => expect(read(one, 'run.json')).toContain('"state":"waiting"'));
  writeFileSync(path.join(two, 'database-ready'), '1\n');
  const seenAt = Date.now();
  await soon(() => expect(read(one, 'log')).toContain('--signal=KILL'));
  expect(Date.now() - seenAt).toBeGreaterThan(2500);
}, 60_000);

it('has MariaDB start when this program was started again while it held still', async () => {
  const node = makeNode('one', { position: 9 });
  writeFileSync(path.join(node, 'run.held'), '');
  watch(node);
  await soon(() => expect(read(node, 'log')).toContain('start --no-block mariadb.service'));
}, 60_000);

it('has the node with the newest data begin again when all wait, once the other one holds still', async () => {
  const one = makeNode('one', { position: 9 });
  const two = makeNode('two', { position: 12 });
  watch(one);
  await soon(() => expect(read(one, 'database-position')).toBe(`${own}:9\n`));
  // `relais status` reads words alone there.
  await soon(() => expect(read(one, 'run.json')).toContain('"state":"waiting"'));
  expect(read(one, 'run.json')).not.toContain('null');
  // Nobody goes on alone: the other one may have newer data.
  expect(read(one, 'log')).not.toContain('new cluster');
  watch(two);
  await soon(() => expect(read(two, 'log')).toContain('new cluster'));
  expect(read(one, 'log')).toContain('stop mariadb.service');
  expect(read(one, 'log')).not.toContain('new cluster');
  await soon(() => expect(read(one, 'log')).toContain('start --no-block mariadb.service'));
}, 90_000);

it('does not end a server that has found its group after a power cut, and still opens its tables', async () => {
  const [one, two] = [makeNode('one', { position: 9 }), makeNode('two', { position: 12 })];
  const joined = 'WSREP: Shifting CLOSED -> OPEN (TO: 0)\nWSREP: Shifting JOINED -> SYNCED (TO: 9)\n';
  writeFileSync(path.join(one, 'journal'), joined);
  watch(one);
  watch(two);
  await soon(() => expect(read(two, 'attributes').match(/database-position/g)?.length).toBeGreaterThan(2));
  expect(read(one, 'run.json')).toContain('"state":"joining"');
  expect(read(one, 'log')).not.toContain('kill');
  writeFileSync(path.join(one, 'journal'), `${joined}WSREP: Shifting SYNCED -> OPEN (TO: 9)\n`);
  await soon(() => expect(read(two, 'log')).toContain('new cluster'));
}, 90_000);

it('takes a silent server for one that catches up while it starts, and kills it only after its start', async () => {
  const [one, two] = [makeNode('one', {}), makeNode('two', {})];
  writeFileSync(path.join(one, 'silent'), '');
  writeFileSync(path.join(one, 'journal'), 'WSREP: Shifting PRIMARY -> JOINER (TO: 9)\n');
  writeFileSync(path.join(two, 'database-ready'), '1\n');
  watch(one);
  await soon(() => expect(read(one, 'attributes').match(/database-ready/g)?.length).toBeGreaterThan(3));
  expect(read(one, 'run.json')).toContain('"state":"joining"');
  expect(read(one, 'log')).not.toContain('KILL');
  writeFileSync(path.join(one, 'active'), 'active\n');
  await soon(() => expect(read(one, 'log')).toContain('KILL'));
}, 90_000);

it('does not blame the server while its own client needs long to start', async () => {
  const node = makeNode('one', { status: status('ready') });
  writeFileSync(path.join(node, 'client-starts'), '');
  watch(node);
  await soon(() => expect(read(node, 'client')).toBe('started\n'));
  // A server gets 2.5 s for its answer.
  await new Promise((resolve) => setTimeout(resolve, 4000));
  rmSync(path.join(node, 'client-starts'));
  await soon(() => expect(read(node, 'database-ready')).toBe('1\n'));
  expect(read(node, 'attributes')).not.toContain('database-ready 0');
}, 60_000);

it('begins again where a node died while another one got its copy: half a copy is not the newest', async () => {
  const one = makeNode('one', {});
  const two = makeNode('two', { position: 12 });
  mkdirSync(path.join(one, 'data', '.sst'));
  writeFileSync(path.join(one, 'data', 'grastate.dat'), 'uuid:    00000000-0000-0000-0000-000000000000\n');
  writeFileSync(path.join(one, 'data', 'galera.cache'), `Version: 2\nGID: ${own}\nsynced: 0\n\0`);
  watch(one);
  watch(two);
  await soon(() => expect(read(two, 'log')).toContain('new cluster'));
  expect(read(one, 'log')).not.toContain('new cluster');
}, 90_000);

it('goes by what a server has written since its start, not by what it began with', async () => {
  const alone = { ready: 'OFF', connected: 'ON', cluster_status: 'non-Primary', cluster_size: 1 };
  const one = makeNode('one', { position: 9, status: statusOf({ ...alone, last_committed: 15 }) });
  const two = makeNode('two', { position: 12 });
  watch(one);
  watch(two);
  await soon(() => expect(read(one, 'log')).toContain('new cluster'));
  expect(read(two, 'log')).not.toContain('new cluster');
}, 90_000);

it('restarts with other settings only after another node that is here has all data', async () => {
  const one = makeNode('one', { status: status('ready') });
  const two = makeNode('two', {});
  writeFileSync(path.join(two, 'database-ready'), '0\n');
  running.push(spawn(path.join(one, 'database'), ['restart'], { ...environment(one), stdio: 'ignore' }));
  await new Promise((resolve) => setTimeout(resolve, 1500));
  expect(read(one, 'log')).not.toContain('restart mariadb');
  writeFileSync(path.join(two, 'database-ready'), '1\n');
  await soon(() => expect(read(one, 'log')).toContain('restart mariadb'));
}, 60_000);

it('restarts with other settings only after its visitors have left', async () => {
  const one = makeNode('one', { status: status('ready') });
  writeFileSync(path.join(makeNode('two', {}), 'database-ready'), '1\n');
  writeFileSync(path.join(one, 'address'), '');
  watch(one);
  await soon(() => expect(read(one, 'database-ready')).toBe('1\n'));
  running.push(spawn(path.join(one, 'database'), ['restart'], { ...environment(one), stdio: 'ignore' }));
  await soon(() => expect(read(one, 'database-ready')).toBe('leaving\n'));
  expect(read(one, 'log')).not.toContain('restart mariadb');
  rmSync(path.join(one, 'address'));
  await soon(() => expect(read(one, 'log')).toContain('restart mariadb'));
}, 60_000);

it('does not wait for a restart where no node accepts writes: that may last until relais recover', () => {
  const one = makeNode('one', { status: status('alone') });
  const { status: exitCode } = spawnSync(path.join(one, 'database'), ['restart'], {
    ...environment(one),
    timeout: 20_000,
  });
  expect(exitCode).toBe(0);
  expect(read(one, 'log')).toContain('--no-block restart mariadb.service');
}, 30_000);

it.each([
  ['keeps data that the group does not have', other, 1],
  ['deletes what the group has, too', own, 0],
])(
  '%s, when a full copy has taken their place',
  async (_, history, kept) => {
    const node = makeNode('one', {});
    spawnSync(path.join(node, 'database'), ['keep'], environment(node));
    writeFileSync(path.join(node, 'run.started'), 'digest digest start-1\n');
    expect(read(node, 'data.relais-before/ibdata1')).toBe('rows');
    // As the copy does it: the old files are deleted, and new ones are put there.
    rmSync(path.join(node, 'data', 'ibdata1'));
    writeFileSync(path.join(node, 'data', 'ibdata1'), 'other rows');
    writeFileSync(path.join(node, 'status'), status('ready', history));
    watch(node);
    await soon(() => expect(existsSync(path.join(node, 'data.relais-before'))).toBe(false));
    const folders = readdirSync(node).filter((name) => name.startsWith('data.relais-before.kept-'));
    expect(folders).toHaveLength(kept);
    if (folders[0] !== undefined) expect(read(node, `${folders[0]}/ibdata1`)).toBe('rows');
  },
  60_000,
);

it('deletes what the group has, too, where Galera has forgotten to which group the data belonged', async () => {
  const node = makeNode('one', {});
  writeFileSync(path.join(node, 'data', 'grastate.dat'), 'uuid:    00000000-0000-0000-0000-000000000000\n');
  writeFileSync(path.join(node, 'data', 'galera.cache'), `Version: 2\nGID: ${own}\nsynced: 0\n\0`);
  spawnSync(path.join(node, 'database'), ['keep'], environment(node));
  expect(read(node, 'data.relais-before/relais-history')).toBe(`${own}\n`);
});

it('keeps them from the first moment of the copy, while the old files are still in place', async () => {
  const node = makeNode('one', {});
  writeFileSync(path.join(makeNode('two', {}), 'database-ready'), '1\n');
  spawnSync(path.join(node, 'database'), ['keep'], environment(node));
  writeFileSync(path.join(node, 'run.started'), 'digest digest start-1\n');
  writeFileSync(path.join(node, 'journal'), `Group state: ${other}:3\n`);
  mkdirSync(path.join(node, 'data', '.sst'));
  watch(node);
  await soon(() => expect(read(node, 'run.json')).toContain('"state":"copying"'));
  // The next look comes after all that this one did.
  rmSync(path.join(node, 'run.json'));
  await soon(() => expect(read(node, 'run.json')).toContain('"state":"copying"'));
  expect(read(node, 'data.relais-before/ibdata1')).toBe('rows');
}, 60_000);

it('starts MariaDB once the node is among the majority, and at once where it begins a new group', async () => {
  const node = makeNode('one', {});
  writeFileSync(path.join(node, 'quorate'), 'No');
  const keep = (env = {}) => {
    const one = spawn(path.join(node, 'database'), ['keep'], {
      env: { ...environment(node).env, ...env },
      stdio: 'ignore',
    });
    running.push(one);
    return new Promise<void>((resolve) => one.once('exit', () => resolve()));
  };
  await keep({ _WSREP_NEW_CLUSTER: '--wsrep-new-cluster' });
  let isStarted = false;
  const starting = keep().then(() => {
    isStarted = true;
  });
  await new Promise((resolve) => setTimeout(resolve, 1200));
  expect(isStarted).toBe(false);
  writeFileSync(path.join(node, 'quorate'), 'Yes');
  await starting;
}, 30_000);

it.each([
  ['forgets its last group when another node goes on, which Pacemaker says only later', ['', '1'], false],
  ['remembers its last group when the other node waits, too', ['', '0'], true],
  ['remembers its last group when the other node has not yet noticed that it lost the majority', ['1', '0'], true],
] as const)(
  'MariaDB %s',
  (_, [first, later], isRemembered) => {
    const node = makeNode('one', {});
    const word = path.join(makeNode('two', {}), 'database-ready');
    writeFileSync(path.join(node, 'data', 'gvwstate.dat'), 'notes');
    writeFileSync(path.join(node, 'data', 'galera.cache'), 'write sets');
    writeFileSync(word, first);
    // The word changes once it was asked for three times.
    const asked = path.join(folder, 'bin', 'attrd_updater');
    const change = `echo >>"$NODE/asked"; [ "$(wc -l <"$NODE/asked")" -lt 3 ] || echo ${later} >${word}\n`;
    writeFileSync(asked, readFileSync(asked, 'utf8').replace('\n', `\n${change}`));
    expect(spawnSync(path.join(node, 'database'), ['keep'], environment(node)).status).toBe(0);
    expect(existsSync(path.join(node, 'data', 'gvwstate.dat'))).toBe(isRemembered);
    expect(read(node, 'data/galera.cache')).toBe(isRemembered ? 'write sets' : '');
  },
  30_000,
);

it('leaves nothing behind where the data cannot be kept, which would look like data of this node alone', () => {
  const node = makeNode('one', {});
  writeFileSync(path.join(folder, 'bin', 'cp'), '#!/bin/sh\nmkdir "$3"; exit 1\n');
  chmodSync(path.join(folder, 'bin', 'cp'), 0o755);
  spawnSync(path.join(node, 'database'), ['keep'], environment(node));
  expect(existsSync(path.join(node, 'data.relais-before'))).toBe(false);
});

it('does not take a half-made copy for the data to keep', () => {
  const node = makeNode('one', {});
  const keep = () => spawnSync(path.join(node, 'database'), ['keep'], environment(node));
  keep();
  rmSync(path.join(node, 'data', 'ibdata1'));
  writeFileSync(path.join(node, 'data', 'grastate.dat'), 'uuid:    00000000-0000-0000-0000-000000000000\n');
  keep();
  expect(read(node, 'data.relais-before/ibdata1')).toBe('rows');
});

it('does nothing to servers that let relais not log in, and leaves their visitors where they are', async () => {
  const one = makeNode('one', { status: status('ready') });
  const two = makeNode('two', { status: status('ready') });
  watch(one);
  await soon(() => expect(read(one, 'database-ready')).toBe('1\n'));
  for (const node of [one, two])
    writeFileSync(path.join(node, 'closed'), "ERROR 1698 (28000): Access denied for user 'root'@'localhost'\n");
  // The connection that was open ends, as after a statement of the admin.
  writeFileSync(path.join(one, 'hangs-up'), '');
  watch(two);
  for (const node of [one, two]) {
    await soon(() => expect(read(node, 'run.json')).toContain('"state":"closed"'));
    expect(read(node, 'run.json')).toContain('1698');
  }
  await new Promise((resolve) => setTimeout(resolve, 3000));
  for (const node of [one, two]) expect(read(node, 'log')).not.toMatch(/KILL|stop|new cluster/);
  expect(read(one, 'database-ready')).toBe('1\n');
  expect(read(two, 'database-ready')).toBe('0\n');
}, 60_000);

it('leads visitors away from a server that is ready by its own words, and refuses entries', async () => {
  const readOnly = makeNode('one', { status: `${status('ready')}read_only\tON\n` });
  const locked = makeNode('two', { status: status('ready') });
  writeFileSync(path.join(locked, 'refuses-rows'), 'ERROR 1205 (HY000) at line 1: Lock wait timeout exceeded\n');
  watch(readOnly);
  watch(locked);
  await soon(() => expect(read(readOnly, 'run.json')).toContain('"why":"read_only"'));
  await soon(() => expect(read(locked, 'run.json')).toContain('Lock wait timeout exceeded'));
  for (const node of [readOnly, locked]) {
    await soon(() => expect(read(node, 'database-ready')).toBe('0\n'));
    expect(read(node, 'log')).not.toContain('KILL');
  }
}, 60_000);

it('leaves the address where it is while the rows of all nodes wait, as during a long ALTER TABLE', async () => {
  const nodes = [makeNode('one', { status: status('ready') }), makeNode('two', { status: status('ready') })];
  for (const node of nodes) {
    writeFileSync(path.join(node, 'rows-wait'), '');
    edit(node, 'mariadb/watch/entries', '(60 if is_busy() else 20)', '2');
    edit(node, 'mariadb/watch/entries', 'seconds > 5', 'seconds > 0.5');
    watch(node);
  }
  for (const node of nodes) await soon(() => expect(read(node, 'database-slow')).toBe('1\n'));
  await new Promise((resolve) => setTimeout(resolve, 3000));
  for (const node of nodes) expect(read(node, 'database-ready')).toBe('1\n');
  // The other one goes on: visitors are better off there.
  rmSync(path.join(nodes[1] ?? '', 'rows-wait'));
  await soon(() => expect(read(nodes[0] ?? '', 'database-ready')).toBe('0\n'));
  expect(read(nodes[1] ?? '', 'database-ready')).toBe('1\n');
}, 60_000);

it('leaves a server alone that stops in order, however long it writes its pages', async () => {
  const node = makeNode('one', { status: status('alone') });
  writeFileSync(path.join(node, 'active'), 'deactivating\n');
  watch(node);
  await soon(() => expect(read(node, 'run.json')).toContain('"state":"dropped"'));
  await new Promise((resolve) => setTimeout(resolve, 1500));
  expect(read(node, 'log')).not.toContain('KILL');
}, 60_000);

const join = (node: string, ...known: readonly string[]) =>
  spawnSync(path.join(node, 'database'), ['join', ...known], {
    ...environment(node),
    timeout: 20_000,
    encoding: 'utf8',
  });

it('replaces no databases whose history the plan did not know', () => {
  const node = makeNode('one', { status: status('ready') });
  writeFileSync(path.join(node, 'data', 'shop', 'orders.ibd'), 'a thousand orders');
  const refused = join(node, other);
  expect(refused.status).toBe(1);
  expect(refused.stderr).toContain('shop');
  expect(read(node, 'log')).not.toMatch(/^(start|stop|--no-block)/m);
  expect(join(node, other, own).status).toBe(0);
  // Data that never were in a group have none.
  rmSync(path.join(node, 'data', 'grastate.dat'));
  expect(join(node, own, other).status).toBe(1);
}, 60_000);

it('gets all data anew where it has run without its group, and keeps what was written then', () => {
  // By the position in its tables alone it would get what it "missed", on top of rows of its own.
  const node = makeNode('one', { status: status('ready'), member: 'no' });
  writeFileSync(path.join(node, 'data', 'shop', 'orders.ibd'), 'written alone');
  writeFileSync(path.join(node, 'active'), 'active\n');
  expect(join(node, own).status).toBe(0);
  expect(readdirSync(path.join(node, 'data'))).toEqual([]);
  expect(read(node, 'data.relais-before/shop/orders.ibd')).toBe('written alone');
  // So it is not taken for what the group has, too.
  expect(read(node, 'data.relais-before/relais-history')).toBe('none\n');
});

it.each([
  ['beside the folder', /^data\.relais-before\.kept-/, ''],
  ['on the disk that the data have of their own', /^mysql\.relais-before\.kept-/, 'data/relais-kept.sst'],
])('keeps rows that only this node had when MariaDB starts twice, %s', (_, name, inside) => {
  const node = makeNode('one', {});
  if (inside !== '') edit(node, 'mariadb/own_data', 'return own != above', 'return True');
  const keep = () => spawnSync(path.join(node, 'database'), ['keep'], environment(node));
  keep();
  // The full copy is done, and nobody has looked since.
  rmSync(path.join(node, 'data', 'ibdata1'));
  writeFileSync(path.join(node, 'data', 'ibdata1'), 'other rows');
  writeFileSync(path.join(node, 'data', 'grastate.dat'), `uuid:    ${other}\nseqno:   -1\n`);
  keep();
  const kept = readdirSync(path.join(node, inside)).filter((each) => name.test(each));
  expect(kept).toHaveLength(1);
  expect(read(node, path.join(inside, kept[0] ?? '', 'ibdata1'))).toBe('rows');
});

it('keeps tables that were made after a copy that never began', () => {
  const node = makeNode('one', {});
  const keep = () => spawnSync(path.join(node, 'database'), ['keep'], environment(node));
  rmSync(path.join(node, 'data', 'grastate.dat'));
  keep();
  mkdirSync(path.join(node, 'data', 'forum'));
  writeFileSync(path.join(node, 'data', 'forum', 'posts.ibd'), 'new');
  keep();
  expect(read(node, 'data.relais-before/forum/posts.ibd')).toBe('new');
});

it.each([
  'Aria recovery failed. Please run `aria_chk -r` on all Aria tables',
  "Got error 'Size of control file is smaller than expected' when trying to use aria control file",
])(
  'has a server get everything from the other node, and keeps what it had, where it says: %s',
  async (complaint) => {
    const one = makeNode('one', {});
    const two = makeNode('two', {});
    writeFileSync(path.join(two, 'database-ready'), '1\n');
    writeFileSync(path.join(one, 'restarts'), '5\n');
    writeFileSync(path.join(one, 'journal'), `2026-12-23 10:15:01 0 [ERROR] mariadbd: ${complaint}\n`);
    watch(one);
    await soon(() => expect(read(one, 'log')).toContain('start --no-block mariadb.service'));
    expect(readdirSync(path.join(one, 'data'))).toEqual([]);
    expect(read(one, 'data.relais-before/ibdata1')).toBe('rows');
  },
  60_000,
);

describe('a stop on the node with the address', () => {
  const stop = (value: string, ...files: readonly string[]) => {
    const one = makeNode('one', { status: status('ready'), member: 'no' });
    writeFileSync(path.join(one, 'database-ready'), value);
    writeFileSync(path.join(makeNode('two', {}), 'database-ready'), '1');
    for (const name of ['address', ...files]) writeFileSync(path.join(one, name), '');
    const child = spawn('env', ['MAINPID=1', path.join(one, 'database'), 'leave'], environment(one));
    running.push(child);
    return { one, child };
  };

  it('asks for a planned move, and serves until the address has left', async () => {
    const { one, child } = stop('1', 'pacemaker-works');
    await soon(() => expect(read(one, 'attributes')).toBe('database-ready leaving\n'));
    await new Promise((resolve) => setTimeout(resolve, 1000));
    expect(child.exitCode).toBeNull();
    await soon(() => expect(read(one, 'log')).toContain('--pid=1 EXTEND_TIMEOUT_USEC='));
    rmSync(path.join(one, 'address'));
    await soon(() => expect(child.exitCode).toBe(0));
    expect(read(one, 'attributes')).toBe('database-ready leaving\ndatabase-ready 0\n');
  });

  it('waits for a Pacemaker that does not answer, and keeps its request for the move alive', async () => {
    const { one, child } = stop('1', 'pacemaker-silent');
    await soon(() => expect(read(one, 'log')).toContain('EXTEND_TIMEOUT_USEC='));
    rmSync(path.join(one, 'run.leaving'), { force: true });
    await soon(() => expect(existsSync(path.join(one, 'run.leaving'))).toBe(true));
    expect(child.exitCode).toBeNull();
  });

  it.each([
    ['moves nothing', []],
    ['does not run', ['pacemaker-silent', 'pacemaker-stopped']],
  ])('does not wait if Pacemaker %s', async (_, files) => {
    const { one, child } = stop('1', ...files);
    await soon(() => expect([child.exitCode, read(one, 'database-ready')]).toEqual([0, '0\n']));
  });

  it('lets no job wait for a server that accepts no writes', async () => {
    const { one, child } = stop('0');
    await soon(() => expect([child.exitCode, read(one, 'attributes')]).toEqual([0, 'database-ready 0\n']));
  });
});

it('reports a server as lost if it fails while its visitors leave', async () => {
  const one = makeNode('one', { status: status('ready') });
  watch(one);
  await soon(() => expect(read(one, 'database-ready')).toBe('1\n'));
  writeFileSync(path.join(one, 'run.leaving'), '');
  await soon(() => expect(read(one, 'database-ready')).toBe('leaving\n'));
  writeFileSync(path.join(one, 'status'), status('alone'));
  await soon(() => expect(read(one, 'database-ready')).toBe('0\n'));
}, 60_000);
