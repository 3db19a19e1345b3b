import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { restartProgram } from '../../plan/servers/restart-program.ts';

let folder = '';
const put = (name: string, text: string): void => {
  writeFileSync(path.join(folder, name), `#!/bin/sh\n${text}\n`);
  chmodSync(path.join(folder, name), 0o755);
};

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-restart-'));
  put('called', '');
  put('crm_node', 'echo one');
  put('journalctl', 'echo SyntaxError');
});
afterEach(() => rmSync(folder, { recursive: true }));

interface Wish {
  readonly how: 'restart' | 'start' | 'reload';
  readonly way?: 'forth' | 'back';
  /** What the agent finds, one look after the other; the last one stays. */
  readonly looks?: readonly string[];
  /** How far the clock goes on from one look at it to the next. */
  readonly tickS?: number;
  /** The attribute, by node. */
  readonly ready: Readonly<Record<string, string>>;
  /** The number of looks that still find the address here. */
  readonly staysFor?: number;
  /** What those looks do. */
  readonly look?: 'echo one' | 'exit 102';
  /** Of PostgreSQL, whose primary is here. */
  readonly standby?: 'complete' | 'behind';
}

const run = ({
  how,
  way = 'forth',
  looks = ['well'],
  tickS = 5,
  ready,
  standby,
  staysFor = 0,
  look = 'echo one',
}: Wish) => {
  put(
    'systemctl',
    `echo "$*" >>${folder}/called
case $* in is-active*) [ ${how} != start ] ;; *ExecMainStatus*) echo 1 ;; esac`,
  );
  const lines = Object.entries(ready).map(([node, value]) => `name="x-ready" host="${node}" value="${value}"`);
  put(
    'attrd_updater',
    `echo "attrd_updater $*" >>${folder}/called
case $* in
  *--update*) echo "$4" >${folder}/value ;;
  *--all*) printf '%s\\n' '${lines.join("' '")}' ;;
  *) echo "value=\\"$(cat ${folder}/value)\\"" ;;
esac`,
  );
  writeFileSync(path.join(folder, 'value'), ready.one ?? '');
  put('cibadmin', `echo '<rsc_location id="web-ip-where-x-answers" rsc="web-ip">'`);
  if (standby !== undefined) {
    put('patroni.py', '');
    put('database', `[ "$1 ${standby}" = 'before-move complete' ]`);
  }
  put(
    'crm_resource',
    `echo "crm_resource $*" >>${folder}/called
[ "$1" != --locate ] || [ "$(grep -c locate ${folder}/called)" -gt ${staysFor} ] || ${look}`,
  );
  put('crm_failcount', 'echo "scope=status name=fail-count-x value=INFINITY"');
  writeFileSync(path.join(folder, 'looks'), looks.map((look) => `${look}\n`).join(''));
  put(
    'agent',
    `[ "$1" = look ] || { echo 'ended at once, with status 1'; exit; }
head -n 1 ${folder}/looks; [ "$(wc -l <${folder}/looks)" = 1 ] || sed -i 1d ${folder}/looks`,
  );
  put('date', `echo x >>${folder}/clock; echo $((${tickS} * $(wc -l <${folder}/clock)))`);
  put('sleep', '');
  const program = restartProgram
    .replaceAll('/usr/lib/ocf/resource.d/relais/unit', `${folder}/agent`)
    .replaceAll(/\/(run|var\/lib\/relais|usr\/local\/lib\/relais)\//g, `${folder}/`);
  const { status, stderr, stdout } = spawnSync(
    'sh',
    ['-c', program, 'sh', 'others serve', way, how, 'x.service', 'x-ready', 'x', ''],
    { encoding: 'utf8', env: { PATH: `${folder}:${process.env.PATH ?? ''}` }, timeout: 10_000 },
  );
  return { status, stderr, stdout, called: readFileSync(path.join(folder, 'called'), 'utf8') };
};

it('leads visitors to a new version once it answers, and tells how long it has not', () => {
  const { status, stderr, called } = run({ how: 'restart', looks: ['silent', 'well'], ready: { one: '1', two: '1' } });
  expect([status, stderr]).toEqual([0, 'still waiting after 5 s: x.service runs, but does not answer\n']);
  expect(called.split('\n').filter((line) => /--update|--wait|restart/.test(line))).toEqual([
    'attrd_updater --name x-ready --update leaving --delay 0',
    'crm_resource --wait',
    'attrd_updater --name x-ready --update 0 --delay 0',
    'restart x.service',
    'attrd_updater --name x-ready --update 1 --delay 0',
  ]);
});

it('moves visitors away from a program that has failed since it got its new files', () => {
  const { called } = run({ how: 'restart', ready: { one: '0', two: '1' }, standby: 'complete' });
  expect(called).toMatch(/--update leaving.*--wait.*restart x.service/s);
});

it.each([
  ['the other node is late', 'echo one'],
  ['Pacemaker does not answer at first', 'exit 102'],
] as const)('restarts only after the address has left, if %s', (_, look) => {
  const { called } = run({ how: 'restart', ready: { one: '1', two: '1' }, staysFor: 5, look });
  expect(called.split('restart x.service')[0]?.match(/--locate/g)).toHaveLength(6);
});

it('forgets the bad answers of the old version', () => {
  writeFileSync(path.join(folder, 'relais-x-ready.seen'), 'errors');
  expect(run({ how: 'restart', ready: { one: '1', two: '1' } }).status).toBe(0);
  expect(existsSync(path.join(folder, 'relais-x-ready.seen'))).toBe(false);
});

it.each([
  ['complete', true],
  ['behind', false],
] as const)("asks for a planned move if PostgreSQL's standby is %s: %s", (standby, isAsked) => {
  const { status, called } = run({ how: 'restart', ready: { one: '1', two: '1' }, standby });
  expect([status, called.includes('--update leaving')]).toEqual([0, isAsked]);
});

it('gives up one that runs and does not answer for three minutes', () => {
  const { status, stderr, called } = run({
    tickS: 30,
    how: 'restart',
    looks: ['silent'],
    ready: { one: '1', two: '1' },
  });
  expect(status).toBe(1);
  expect(stderr).toMatch(/x.service runs, but does not answer within 180 s: \n$/);
  expect(called).not.toContain('--update 1');
});

it('leads visitors away from a web server that answers with an error after a change, and gives up soon', () => {
  const { status, stderr, called } = run({ how: 'reload', looks: ['errors'], ready: { one: '1', two: '1' } });
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/x.service does not answer as expected after this change: \n$/),
  ]);
  expect(called).toContain('--update 0');
  expect(called).not.toContain('--update 1');
});

it('lets visitors arrive elsewhere before it calls back those whom it led away from a web server for a moment', () => {
  const { status, called } = run({ how: 'reload', looks: ['silent', 'well'], ready: { one: '1', two: '1' } });
  expect(status).toBe(0);
  expect(called.split('\n').filter((line) => /--update|--wait/.test(line))).toEqual([
    'attrd_updater --name x-ready --update 0 --delay 0',
    'crm_resource --wait',
    'attrd_updater --name x-ready --update 1 --delay 0',
  ]);
});

it('has a web server that is well with its former configuration serve again', () => {
  const { status, called } = run({ how: 'reload', way: 'back', ready: { one: '0', two: '1' } });
  expect([status, called]).toEqual([0, expect.stringContaining('--update 1')]);
});

it('leaves the only one that answers as it is', () => {
  const { status, stderr, called } = run({ how: 'restart', ready: { one: '1', two: '0' } });
  expect([status, stderr]).toEqual([3, 'x.service does not answer on any other node, so it was not changed\n']);
  expect(called).not.toContain('restart');
});

it('has Pacemaker forget the failures of one that it gave up, and says what the program said where it ends again', () => {
  const { status, stderr, stdout, called } = run({ how: 'start', ready: { one: '0', two: '1' } });
  expect(called).toContain('crm_resource --cleanup --resource x --node one');
  expect([status, stderr]).toEqual([1, 'x.service ended at once, with status 1\n']);
  expect(stdout).toContain('SyntaxError');
});
