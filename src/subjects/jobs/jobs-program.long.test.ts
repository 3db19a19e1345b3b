/** Never twice, never left out: the program itself on two nodes whose clock, cluster and systemd are files of the test. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import type { JobsSettings } from '../../contracts/jobs.ts';
import { jobsAgent } from './jobs-agent.ts';

let folder: string;
const at = (...names: readonly string[]): string => path.join(folder, ...names);
type Node = 'one' | 'two';
const nodes: readonly Node[] = ['one', 'two'];

const timer = (job: string): string => at(`relais-job-web:${job}.timer`);

/** Seconds since 1970 of a time on 23 December 2026. */
const seconds = (time: string): number => Date.parse(`2026-12-23T${time}Z`) / 1000;

let now: number;

const jobs = [
  { name: 'mail', repeats: false, calendar: '07:00' },
  { name: 'index', repeats: true, calendar: '*:0/5 UTC' },
];
const settings: JobsSettings = {
  nodes: [...nodes],
  services: [{ name: 'web', address: '192.0.2.1', readyAttribute: '', jobs }],
};

const sources = path.join(import.meta.dirname, '../../node');

const tools = {
  program: `PYTHONPATH='${sources}' exec python3 -BS '${sources}/../../test/support/jobs_on_files.py' "$@"`,
  setsid: `echo "$3 $4" >>${'@'}/apart`,
  // A value for each node, on a folder that both reach: a file with the name of the node.
  attrd_updater: `[ -z "$COUNTS" ] || echo >>${'@'}/questions
[ ! -e ${'@'}/silent-$NODE ] || exit 1
for word; do case $last in --name) name=$word ;; --update) value=$word ;; --node) host=$word ;; esac; last=$word; done
mkdir -p ${'@'}/attrd/$name; cd ${'@'}/attrd/$name
case $* in
  *--query*) for host in *; do [ ! -e "$host" ] || echo "name=\\"$name\\" host=\\"$host\\" value=\\"$(cat $host)\\""; done ;;
  *) echo "$value" >$host
     # The node loses its network at its first claim. It still gets that value, and the next one only in a new ring.
     if [ -e ${'@'}/alone ]; then echo new >${'@'}/ringid_1; fi
     case $value in *:running:*) [ ! -e ${'@'}/cut ] || touch ${'@'}/alone ;; esac ;;
esac`,
  crm_node: `case $1 in --partition) ls ${'@'}/members | tr '\\n' ' ' ;; --quorum) echo 1 ;; esac`,
  'systemd-run': `echo "$7" >>${'@'}/notices`,
  logger: `echo "$4 $5" >>${'@'}/journal`,
  systemctl: `case $1 in is-active) cat ${'@'}/active-$NODE 2>/dev/null || echo inactive ;; start) echo "$3" >>${'@'}/started-$NODE ;; --quiet) touch ${'@'}/stopped ;; esac`,
};

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-jobs-'));
  const made = folder;
  onTestFinished(() => rmSync(made, { recursive: true }));
  now = seconds('06:00:00');
  for (const name of ['attrd', 'members']) mkdirSync(at(name));
  for (const node of nodes) {
    mkdirSync(at(node));
    writeFileSync(at('members', node), '');
    const text = jobsAgent
      .replace('program=/usr/local/lib/relais/jobs', `program=${at('program')}`)
      .replace('/run/relais-jobs', at(node, 'run'));
    writeFileSync(at(`jobs-${node}`), text, { mode: 0o755 });
  }
  for (const [name, text] of Object.entries(tools)) {
    writeFileSync(at(name), `#!/bin/sh\n${text.replaceAll('@/', `${folder}/`)}\n`);
    chmodSync(at(name), 0o755);
  }
  writeFileSync(at('jobs.json'), JSON.stringify(settings));
  for (const job of ['mail', 'index']) {
    writeFileSync(timer(job), '');
    utimesSync(timer(job), now, now);
  }
});

const call = (node: Node, words: readonly string[], env: Readonly<Record<string, string>> = {}): number => {
  const { status, stderr } = spawnSync(at(`jobs-${node}`), words, {
    encoding: 'utf8',
    env: {
      PATH: `${folder}:${process.env.PATH}`,
      FOLDER: folder,
      NODE: node,
      NOW: `${now}`,
      TZ: 'UTC',
      OCF_RESKEY_service: 'web',
      ...env,
    },
  });
  expect(stderr).toBe('');
  return status ?? -1;
};

const begins = (node: Node, job: string): boolean =>
  call(node, ['begin', 'web', job], { TRIGGER_UNIT: `relais-job-web:${job}.timer` }) === 0;

const ends = (node: Node, job: string, status = '0'): void => {
  call(node, ['end', 'web', job], { SERVICE_RESULT: 'exit-code', EXIT_CODE: 'exited', EXIT_STATUS: status });
};

/** The cluster forgets the values of a lost node. */
const losesPower = (node: Node): void => {
  for (const name of ['attrd/relais-jobs-web', 'attrd/relais-turn-web', 'members'])
    rmSync(at(name, node), { force: true });
  rmSync(at(node, 'run'), { recursive: true, force: true });
};

/** Pacemaker starts this on the node with the address every ten seconds. */
const startedOn = (node: Node): readonly string[] => {
  call(node, ['catch-up', 'web']);
  const file = at(`started-${node}`);
  if (!existsSync(file)) return [];
  const units = readFileSync(file, 'utf8').trim().split('\n');
  rmSync(file);
  return units.map((unit) => unit.replace('relais-job-web:', '').replace('.service', ''));
};

/** STATE of a job, and the node of its last run. */
const known = (node: Node, job: string): string => {
  const [, run = ''] =
    new RegExp(` ${job}:\\d+:([^:]+:[^:]+):`).exec(` ${readFileSync(at(node, 'disk/web'), 'utf8')}`) ?? [];
  return run;
};

it('runs at its time, on the node with the address alone, and not again when it is woken again', () => {
  call('one', ['start']);
  expect(begins('one', 'mail')).toBe(false);
  now = seconds('07:00:00');
  expect([begins('two', 'mail'), begins('one', 'mail')]).toEqual([false, true]);
  ends('one', 'mail');
  expect([begins('one', 'mail'), known('one', 'mail')]).toEqual([false, 'one:ok']);
  now += 86_400;
  expect(begins('one', 'mail')).toBe(true);
});

it('does not run again where the address went after the run, and later there', () => {
  call('one', ['start']);
  now = seconds('07:00:00');
  begins('one', 'mail');
  ends('one', 'mail');
  call('one', ['stop']);
  call('two', ['start']);
  expect([begins('one', 'mail'), begins('two', 'mail'), startedOn('two')]).toEqual([false, false, ['index']]);
  now += 86_400;
  expect([begins('one', 'mail'), begins('two', 'mail')]).toEqual([false, true]);
});

it('runs once, late, what was due while nobody served', () => {
  call('one', ['start']);
  losesPower('one');
  now = seconds('09:02:00');
  call('two', ['start']);
  expect(startedOn('two')).toEqual(['mail', 'index']);
  expect([begins('two', 'mail'), begins('two', 'mail')]).toEqual([true, false]);
});

it('runs what a power cut ended again only where the file allows it', () => {
  call('one', ['start']);
  now = seconds('07:00:00');
  expect([begins('one', 'mail'), begins('one', 'index')]).toEqual([true, true]);
  losesPower('one');
  now += 5;
  call('two', ['start']);
  expect([startedOn('two'), known('two', 'mail'), known('two', 'index')]).toEqual([['index'], 'one:cut', 'one:cut']);
  expect([begins('two', 'mail'), begins('two', 'index')]).toEqual([false, true]);
  expect(readFileSync(at('journal'), 'utf8')).toContain('web:mail The job mail of web was cut off');
});

it('knows after a power cut of all nodes what any of them had begun', () => {
  call('one', ['start']);
  now = seconds('07:00:00');
  begins('one', 'mail');
  for (const node of nodes) losesPower(node);
  for (const node of nodes) {
    writeFileSync(at('members', node), '');
    expect(call(node, ['monitor'])).toBe(7);
  }
  call('two', ['start']);
  expect([begins('two', 'mail'), known('two', 'mail')]).toEqual([false, 'one:cut']);
});

it('begins nothing on a node that lost the service without knowing it, or that the cluster does not answer', () => {
  call('one', ['start']);
  call('two', ['start']);
  now = seconds('07:00:00');
  expect([begins('one', 'mail'), startedOn('one'), call('one', ['monitor'])]).toEqual([false, [], 7]);
  writeFileSync(at('silent-two'), '');
  expect([begins('two', 'mail'), known('two', 'mail')]).toEqual([false, '']);
  rmSync(at('silent-two'));
  expect(begins('two', 'mail')).toBe(true);
});

it('repeats nothing on a node that stood still for a moment, and has overwritten the newer record', () => {
  call('one', ['start']);
  now = seconds('06:59:55');
  begins('one', 'index');
  ends('one', 'index');
  call('two', ['start']);
  now = seconds('07:00:00');
  expect(begins('two', 'mail')).toBe(true);
  writeFileSync(at('alone'), '');
  expect([begins('one', 'mail'), begins('one', 'mail')]).toEqual([false, false]);
  ends('two', 'mail');
  for (const node of ['two', 'one'] as const) call(node, ['stop']);
  call('one', ['start']);
  expect([begins('one', 'mail'), known('one', 'mail')]).toEqual([false, 'two:ok']);
});

it('begins nothing that the other node may not know of, because the network was lost at that moment', () => {
  call('one', ['start']);
  now = seconds('07:00:00');
  writeFileSync(at('cut'), '');
  expect([begins('one', 'mail'), known('one', 'mail')]).toEqual([false, '']);
});

it('runs nothing twice when the clock goes back, and does not wait for a clock that was far ahead', () => {
  call('one', ['start']);
  now = seconds('07:00:00');
  begins('one', 'mail');
  ends('one', 'mail');
  now = seconds('06:30:00');
  expect(begins('one', 'mail')).toBe(false);
  now = seconds('07:00:00');
  expect(begins('one', 'mail')).toBe(false);
  now = seconds('07:00:00') + 400 * 86_400;
  expect(begins('one', 'mail')).toBe(true);
  ends('one', 'mail');
  now = seconds('09:00:00');
  expect([startedOn('one'), begins('one', 'mail')]).toEqual([['index'], false]);
});

it('knows what was done while a node was away, also after the other one is lost', () => {
  call('one', ['start']);
  losesPower('one');
  call('two', ['start']);
  now = seconds('07:00:00');
  begins('two', 'mail');
  ends('two', 'mail');
  writeFileSync(at('members/one'), '');
  call('one', ['monitor']);
  losesPower('two');
  now = seconds('09:00:00');
  call('one', ['start']);
  expect([begins('one', 'mail'), known('one', 'mail')]).toEqual([false, 'two:ok']);
});

it('starts at any time by hand, and notes how it failed', () => {
  call('one', ['start']);
  expect([call('two', ['begin', 'web', 'mail']), call('one', ['begin', 'web', 'mail'])]).toEqual([1, 0]);
  ends('one', 'mail', '3');
  expect(known('one', 'mail')).toBe('one:3');
});

/** `one` was frozen during a run, and `two` has taken over and run the mail. Now they have found each other. */
const thawAfterTakeover = (): void => {
  call('one', ['start']);
  now = seconds('06:55:00');
  expect(begins('one', 'index')).toBe(true);
  call('two', ['start']);
  now = seconds('07:00:00');
  expect(begins('two', 'mail')).toBe(true);
  ends('two', 'mail');
};

it('keeps the record of a node that took over, when a run ends on the node that was frozen', () => {
  thawAfterTakeover();
  call('two', ['stop']);
  writeFileSync(at('attrd/relais-jobs-web/one'), readFileSync(at('one/disk/web')));
  ends('one', 'index');
  call('one', ['stop']);
  call('one', ['start']);
  expect(begins('one', 'mail')).toBe(false);
});

it('sends its record again at a stop, also as its own value, which a node that was frozen has overwritten', () => {
  thawAfterTakeover();
  ends('one', 'index');
  writeFileSync(at('attrd/relais-jobs-web/two'), readFileSync(at('one/disk/web')));
  call('two', ['stop']);
  // At a join, each node keeps its own value of itself, whatever the other one has seen.
  writeFileSync(at('attrd/relais-jobs-web/one'), readFileSync(at('one/disk/web')));
  call('one', ['stop']);
  call('one', ['start']);
  expect(begins('one', 'mail')).toBe(false);
});

const allLosePowerAndReturn = (...returning: readonly Node[]): void => {
  for (const node of nodes) losesPower(node);
  for (const node of returning) call(node, ['monitor']);
};

it('runs nothing on a node that may lack runs, and does not repeat those of the node that returns', () => {
  call('one', ['start']);
  losesPower('two');
  now = seconds('07:00:00');
  expect(begins('one', 'mail')).toBe(true);
  ends('one', 'mail');
  rmSync(at('two/disk/web'), { force: true });
  allLosePowerAndReturn('two');
  mkdirSync(at('two/relais-behind'));
  writeFileSync(at('two/relais-behind/files'), '');
  now = seconds('07:10:00');
  const monitor = () => call('two', ['monitor'], { OCF_RESKEY_CRM_meta_interval: '10000' });
  expect([call('two', ['start']), monitor(), begins('two', 'index')]).toEqual([0, 0, false]);
  call('one', ['monitor']);
  rmSync(at('two/relais-behind/files'));
  expect([monitor(), startedOn('two')]).toEqual([0, ['index']]);
});

it('answers the recurring monitor without its program, and lets that catch up apart', () => {
  const monitor = () => call('one', ['monitor'], { OCF_RESKEY_CRM_meta_interval: '10000' });
  expect([monitor(), call('one', ['start']), call('one', ['monitor'])]).toEqual([7, 0, 0]);
  expect(existsSync(at('apart'))).toBe(false);
  rmSync(at('program'));
  expect([monitor(), readFileSync(at('apart'), 'utf8')]).toEqual([0, 'catch-up web\n']);
});

it('sends one notice when a job begins to fail, and one when it works again', () => {
  writeFileSync(at('notify'), '', { mode: 0o755 });
  call('one', ['start']);
  for (const status of ['0', '3', '3', '0', '0']) {
    call('one', ['begin', 'web', 'mail']);
    ends('one', 'mail', status);
  }
  expect(readFileSync(at('notices'), 'utf8')).toBe(
    'The job mail of web failed on one (3). To see what to do, run: relais status\nThe job mail of web works again.\n',
  );
});

it('has each beginning and end on the disk of the other node, which may return alone', () => {
  call('one', ['start']);
  now = seconds('07:00:00');
  begins('one', 'mail');
  ends('one', 'mail');
  call('two', ['follow']);
  allLosePowerAndReturn('two');
  call('two', ['start']);
  expect([begins('two', 'mail'), known('two', 'mail')]).toEqual([false, 'one:ok']);
});

it.each([
  ['only after a message of Corosync', '7 7 7 7 8 8 8', [], 5],
  ['each second without the number of messages', '7 7 7 7 - - -', [], 6],
  ['each second until it gets an answer', '7 7 7 7 7 7 7', ['silent-two'], 8],
])('asks for the record %s', (_, counts, marks, questions) => {
  call('one', ['start']);
  for (const mark of marks) writeFileSync(at(mark), '');
  call('two', ['follow'], { COUNTS: `${counts.replaceAll('-', '0')} 0` });
  expect(readFileSync(at('questions'), 'utf8')).toHaveLength(questions);
});

it.each(['old', 'empty'])('forgets no run of either node when one with an %s record has served alone', (kind) => {
  call('one', ['start']);
  const snapshot = kind === 'old' ? readFileSync(at('one/disk/web')) : '';
  for (const node of ['one', 'two', 'one'] as const) {
    call(node, ['stop']);
    call(node === 'one' ? 'two' : 'one', ['start']);
  }
  now = seconds('06:30:00');
  // By hand: the other node has no reason to run it.
  expect(call('two', ['begin', 'web', 'mail'])).toBe(0);
  ends('two', 'mail');
  writeFileSync(at('one/disk/web'), snapshot);
  allLosePowerAndReturn('one');
  call('one', ['start']);
  expect(begins('one', 'index')).toBe(true);
  ends('one', 'index');
  call('two', ['monitor']);
  call('one', ['stop']);
  call('two', ['start']);
  expect([begins('two', 'index'), known('two', 'index'), known('two', 'mail')]).toEqual([false, 'one:ok', 'two:ok']);
});

it('runs at its next time although the record has a run from a clock that was far ahead', () => {
  call('one', ['start']);
  now = seconds('07:00:00') + 400 * 86_400;
  begins('one', 'mail');
  ends('one', 'mail');
  now = seconds('09:00:00');
  expect(begins('one', 'mail')).toBe(false);
  now = seconds('07:00:00') + 86_400;
  expect([begins('one', 'mail'), begins('one', 'mail')]).toEqual([true, false]);
});

it('begins nothing while a database is about to leave, and makes up for it if the address stays', () => {
  call('one', ['start']);
  const lock = openSync(at('work-rests-192.0.2.1'), 'w');
  spawnSync('flock', ['0'], { stdio: [lock] });
  now = seconds('07:00:00');
  expect([call('one', ['rest', '192.0.2.1']), begins('one', 'mail'), call('one', ['monitor'])]).toEqual([0, false, 0]);
  closeSync(lock);
  now += 20;
  expect(startedOn('one')).toContain('mail');
  expect(begins('one', 'mail')).toBe(true);
});

it('cuts off no run for a move that was interrupted', () => {
  call('one', ['start']);
  call('one', ['begin', 'web', 'mail']);
  writeFileSync(at('active-one'), 'active');
  expect([call('one', ['rest', '192.0.2.1']), existsSync(at('stopped'))]).toEqual([0, false]);
  expect([call('one', ['stop']), existsSync(at('stopped'))]).toEqual([0, true]);
});
