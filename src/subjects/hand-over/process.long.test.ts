/** The real program with real commands, but without a cluster. The hosts of the story `hand-over` have the rest. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { putProgram } from '../../../test/support/put-program.ts';
import { hasPython } from '../../../test/support/python.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-move-'));
  putProgram(
    `${folder}/attrd_updater`,
    `#!/bin/sh\n[ "$1" = --query ] || exec echo "$5 $7" >>${folder}/noted\ncat ${folder}/attributes\n`,
  );
});
afterEach(() => rmSync(folder, { recursive: true }));

const inFolder = `import os
from relais.hand_over import machine
machine.Machine.join = lambda _: False
machine.PLANS, machine.paths.MOVES = os.getcwd(), os.getcwd() + "/run"
from relais.hand_over.action import main
main()`;

const act = (action: string, timeoutMs = 300_000) => {
  const agent = {
    OCF_RESKEY_ip: '127.0.0.1',
    OCF_RESOURCE_INSTANCE: 'web-ip',
    OCF_RESKEY_CRM_meta_migrate_source: 'one',
    OCF_RESKEY_CRM_meta_migrate_target: 'two',
    OCF_RESKEY_CRM_meta_timeout: `${timeoutMs}`,
  };
  const env = { ...process.env, ...agent, PATH: `${folder}:${process.env.PATH}` };
  return spawnSync('python3', ['-Bc', inFolder, action], { cwd: folder, env, encoding: 'utf8' });
};

/** @param scripts by part and step */
const writePlan = (scripts: Readonly<Record<string, Readonly<Record<string, string>>>>): void => {
  const parts = Object.entries(scripts).map(([name, steps]) => {
    const commands = Object.entries(steps).map(([step, text]) => [step, ['sh', '-c', `cd "$0"; ${text}`, folder]]);
    return { name, kind: 'exclusive', needs: [], commands: Object.fromEntries(commands) };
  });
  writeFileSync(`${folder}/127.0.0.1.json`, JSON.stringify({ service: 'web', parts, isSequential: true }));
};

const readLog = (): string => readFileSync(`${folder}/log`, 'utf8');

describe.skipIf(!hasPython)('a hand-over', () => {
  it('runs parts side by side', () => {
    writePlan({ one: { take: 'echo met >pipe' }, other: { take: 'cat pipe >log' } });
    spawnSync('mkfifo', [`${folder}/pipe`]);
    expect([act('arrive').status, readLog()]).toEqual([0, 'met\n']);
  });

  it('refuses a live move if a program does not stop in time, and names it', () => {
    writePlan({ shop: { release: 'sleep 600' } });
    expect(act('leave-live', 1000)).toMatchObject({
      status: 1,
      stderr: 'ocf-exit-reason:hand-over failed: shop may still run here\n',
    });
  });

  it('records for both nodes that a move is sequential', () => {
    writePlan({ shop: { release: 'touch log' } });
    expect([act('leave-live').status, readFileSync(`${folder}/noted`, 'utf8')]).toEqual([0, '0 one\n0 two\n']);
  });

  it.each([
    ['takes the parts after a sequential move', { one: 0, two: 0 }, 0],
    ['takes them from an earlier relais that found no record of this node', { one: 1 }, 0],
    ['takes nothing if the process of the old node is missing', { one: 1, two: 1 }, 1],
  ])('%s', (_, values, status) => {
    const lines = Object.entries(values).map(([node, value]) => `name="x" host="${node}" value="${value}"\n`);
    writeFileSync(`${folder}/attributes`, lines.join(''));
    putProgram(`${folder}/crm_node`, '#!/bin/sh\necho one two\n');
    writePlan({ shop: { take: 'touch log' } });
    expect([act('arrive-live').status, existsSync(`${folder}/log`)]).toEqual([status, status === 0]);
  });

  it('releases nothing if Pacemaker gives no answer about the other node', () => {
    putProgram(`${folder}/attrd_updater`, '#!/bin/sh\nexit 102\n');
    writePlan({ shop: { release: 'touch log' } });
    expect([act('leave-live').status, existsSync(`${folder}/log`)]).toEqual([1, false]);
  });

  it('waits for the commands of a process that was killed', () => {
    const take = 'read -r pid _ <run/127.0.0.1.lock; kill -9 $pid; sleep 1; echo taken >>log';
    writePlan({ shop: { take, finish: 'echo finished >>log' } });
    expect([act('arrive').status, act('left').status, readLog()]).toEqual([1, 0, 'taken\nfinished\n']);
  });

  it('does not let Pacemaker wait for a start, and ends that when the address leaves', async () => {
    writePlan({ shop: { start: 'flock held sh -c ">log; sleep 80"', finish: 'flock held echo ended >log' } });
    expect(act('arrived').status).toBe(0);
    await vi.waitFor(readLog, 20_000);
    expect([act('left').status, readLog()]).toEqual([0, 'ended\n']);
  });
});
