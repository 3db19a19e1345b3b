import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { putProgram } from '../../../../test/support/put-program.ts';

const text = readFileSync(new URL('./unit.sh', import.meta.url), 'utf8');

/** The real actions, with the test's clock and health check. */
const actions = (folder: string): string => `import sys
sys.path.append("${process.env.PYTHONPATH}")
from relais.websites.health import agent, main
agent.HEALTH = "${folder}/health"
agent.look = lambda _: agent.read_output(agent.HEALTH, "look").strip()
agent.read_uptime = lambda: float(agent.first_line("${folder}/uptime").split()[0])
agent.time = type("Clock", (), {"sleep": lambda _: agent.call("sleep")})
main.main()
`;

let folder = '';
const put = (name: string, content: string): void => putProgram(path.join(folder, name), content);
const read = (name: string): string =>
  existsSync(path.join(folder, name)) ? readFileSync(path.join(folder, name), 'utf8').trim() : '';

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-unit-'));
  put(
    'agent',
    text
      .replaceAll('/usr/local/lib/relais/health', `${folder}/entry`)
      .replaceAll('/proc/uptime', `${folder}/uptime`)
      .replaceAll('/run/systemd/units', folder),
  );
  put('entry', `#!/usr/bin/python3 -B\n${actions(folder)}`);
  // Stand-ins for what the agent calls: the unit's state, what its pages answer, the node attribute here and there, a clock that only sleep moves.
  put(
    'systemctl',
    `#!/bin/sh\necho "$*" >>${folder}/called\n[ "$1" != show ] || echo "ActiveState=$(cat ${folder}/active)"\n`,
  );
  put('health', `#!/bin/sh\n[ "$1" = look ] && cat ${folder}/answers || echo watch >>${folder}/called\n`);
  put(
    'attrd_updater',
    `#!/bin/sh\ncase $* in *--query*) cat ${folder}/elsewhere ;; *--refresh*) echo refresh >>${folder}/called ;; *) echo "$4" >${folder}/ready ;; esac\n`,
  );
  put('crm_node', '#!/bin/sh\necho one\n');
  put('sleep', `#!/bin/sh\nread -r now rest <${folder}/uptime\necho "$((\${now%.*} + 1)).00 1" >${folder}/uptime\n`);
  put('uptime', '1000.00 1');
  put('active', 'active');
  put('answers', 'well');
  put('elsewhere', 'name="x" host="one" value="1"\nname="x" host="two" value="1"');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** What health saw last, and for how many seconds. */
const seen = (found: string, forSeconds = 5): void =>
  put('relais-apache2-ready.seen', `       999 ${found.padEnd(11)} ${1000 - forSeconds} http://inform.test/|||3|2\n`);

/** @returns its exit code, and what the node attribute is then */
const run = (
  action: string,
  interval = '5000',
  unit = 'apache2.service',
  pages = 'http://inform.test/',
): readonly [number | null, string] => {
  const { status } = spawnSync(path.join(folder, 'agent'), [action], {
    env: {
      PATH: `${folder}:${process.env.PATH ?? ''}`,
      HA_RSCTMP: folder,
      OCF_RESKEY_unit: unit,
      OCF_RESKEY_ready: 'apache2-ready',
      OCF_RESKEY_pages: pages,
      OCF_RESKEY_CRM_meta_interval: interval,
    },
    timeout: 10_000,
  });
  return [status, read('ready')];
};

it('has visitors with its start where it answers at once', () => {
  expect(run('start')).toEqual([0, '1']);
  expect(read('relais-apache2-ready')).toBe('well');
});

it('starts no program for a stack that runs, and notices its end', () => {
  const [unit, link] = ['compose-shop.service', path.join(folder, 'invocation:compose-shop.service')];
  put('relais-apache2-ready.seen', '999 well 995 |||3|2\n');
  symlinkSync('85e39d5c', link);
  expect(run('monitor', '5000', unit, '')).toEqual([0, '']);
  expect(read('called')).toBe('');
  rmSync(link);
  put('active', 'failed');
  expect(run('monitor', '5000', unit, '')).toEqual([7, '0']);
});

it.each(['silent', 'errors', 'unavailable'])(
  'is started when its unit runs, and has no visitors while it is %s',
  (found) => {
    put('answers', found);
    expect(run('start')).toEqual([0, '0']);
    expect(read('relais-apache2-ready')).toBe('starting');
    // For as long as it needs to its first answer.
    seen(found, 600);
    expect(run('monitor')).toEqual([0, '0']);
  },
);

it('is started a second time where it ended at once, and fails with the reason where that is no better', () => {
  put(
    'systemctl',
    `#!/bin/sh
case $* in
  start*) echo x >>${folder}/starts; [ "$(wc -l <${folder}/starts)" = 1 ] || echo active >${folder}/active ;;
  *ExecMainStatus*) echo 203 ;;
  show*) echo "ActiveState=$(cat ${folder}/active)" ;;
esac\n`,
  );
  put('active', 'failed');
  expect(run('start')).toEqual([0, '1']);
  put('active', 'failed');
  rmSync(path.join(folder, 'starts'));
  put('health', `#!/bin/sh\necho failed >${folder}/active; echo silent\n`);
  const { status, stderr } = spawnSync(path.join(folder, 'agent'), ['start'], {
    env: {
      PATH: `${folder}:${process.env.PATH ?? ''}`,
      HA_RSCTMP: folder,
      OCF_RESKEY_unit: 'hello.service',
      OCF_RESKEY_ready: 'hello-ready',
    },
    encoding: 'utf8',
  });
  expect([status, stderr.trim()]).toEqual([
    1,
    'ocf-exit-reason:hello.service did not start: the program of its ExecStart= is not there, or can not be run',
  ]);
  expect((stderr.trim().split('ocf-exit-reason:')[1] ?? '').length).toBeLessThan(128);
});

it('starts no program for a healthy server but itself', () => {
  seen('well');
  expect(run('monitor')).toEqual([0, '']);
  expect(read('called')).toBe('');
});

it('has health started again where that has ended, or asks for other pages', async () => {
  run('monitor');
  await vi.waitFor(() => expect(read('called')).toContain('watch'));
});

it('is not taken for stopped while systemd itself starts again', () => {
  put(
    'systemctl',
    `#!/bin/sh
echo x >>${folder}/asked
[ "$(wc -l <${folder}/asked)" -gt 3 ] || { echo 'Failed to connect to bus: Connection refused' >&2; exit 1; }
echo ActiveState=active\n`,
  );
  seen('silent');
  expect(run('monitor')[0]).toBe(0);
  expect(read('asked').split('\n')).toHaveLength(4);
});

it('fails where its unit has ended, and a probe then writes nothing', () => {
  put('active', 'inactive');
  expect(run('monitor', '0')).toEqual([7, '']);
  seen('silent');
  expect(run('monitor')).toEqual([7, '0']);
});

it('is started again when it was healthy and is no more, once its visitors are elsewhere', () => {
  put('relais-apache2-ready', 'away\n');
  seen('silent', 1);
  expect(run('monitor')[0]).toBe(0);
  seen('silent', 4);
  expect(run('monitor')[0]).toBe(1);
});

it('is started again for errors where it makes the pages itself', () => {
  put('relais-apache2-ready', 'away\n');
  seen('errors', 11);
  expect(run('monitor', '5000', 'shop.service')[0]).toBe(1);
  expect(run('monitor')[0]).toBe(0);
});

it('goes on where no other node does better, but for one that hangs for half a minute', () => {
  put('relais-apache2-ready', 'away\n');
  put('elsewhere', 'name="x" host="one" value="1"\nname="x" host="two" value="0"');
  seen('errors', 600);
  expect(run('monitor')[0]).toBe(0);
  seen('silent', 20);
  expect(run('monitor')[0]).toBe(0);
  seen('silent', 31);
  expect(run('monitor')[0]).toBe(1);
});

it.each(['unavailable', 'cut'])('is never started again because it is %s', (found) => {
  put('relais-apache2-ready', 'away\n');
  seen(found, 600);
  expect(run('monitor')[0]).toBe(0);
});

it('is left alone while an apply starts it again', () => {
  put('relais-apache2-ready', 'updating\n');
  put('active', 'inactive');
  seen('silent', 60);
  expect(run('monitor')).toEqual([0, '']);
});

it('is running for a probe whatever its pages answer, and has its attribute again where they are right', () => {
  expect(run('monitor', '0')).toEqual([0, '1']);
  expect(read('called')).toContain('refresh');
  put('ready', '');
  put('answers', 'unavailable');
  expect(run('monitor', '0')).toEqual([0, '']);
  rmSync(path.join(folder, 'relais-apache2-ready'));
  expect(run('monitor', '0')).toEqual([0, '0']);
});

it('is killed where it does not end in time, and waited for while systemd starts again', () => {
  put(
    'timeout',
    `#!/bin/sh\necho "timeout $*" >>${folder}/called; echo "$((1000 + $(wc -l <${folder}/called) * 20)).00 1" >${folder}/uptime; exit 124\n`,
  );
  run('stop');
  expect(read('called')).toMatch(
    /timeout 40 systemctl stop .*\n(.*\n)+kill --signal=KILL apache2.service\ntimeout 10 systemctl stop/,
  );
  put('called', '');
  put('uptime', '1000.00 1');
  put('timeout', `#!/bin/sh\necho inactive >${folder}/active; exit 1\n`);
  expect(run('stop')).toEqual([0, '0']);
  expect(read('called')).not.toContain('kill');
});

it.each(['unavailable', 'errors', 'cut'])('needs no Python for a web server that runs and is %s', (found) => {
  put('entry', `#!/bin/sh\necho python >>${folder}/called\n`);
  seen(found, 600);
  expect(run('monitor')).toEqual([0, '']);
  expect(read('called')).not.toContain('python');
});

it.each([0, 1, 127])('asks systemd alone where health can not run, and ends with %i', (code) => {
  put('entry', `#!/bin/sh\nexit ${code}\n`);
  put('systemctl', `#!/bin/sh\necho "$*" >>${folder}/called\n[ "$1" != is-active ] || cat ${folder}/active\n`);
  expect([run('start'), run('monitor', '0'), run('monitor'), run('stop')].join(' ')).toBe('0, 0, 0, 0,0');
  expect(read('called')).toMatch(/^start apache2.service$.*^stop \S+ apache2.service$/ms);
  put('active', 'failed');
  expect(run('monitor')[0]).toBe(7);
});

it('describes itself as XML', () => {
  const described = execFileSync(path.join(folder, 'agent'), ['meta-data'], { encoding: 'utf8' });
  expect(described).toContain('<resource-agent name="unit"');
  expect(described).toContain('<action name="reload-agent"');
});
