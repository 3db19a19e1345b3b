import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { putProgram } from '../../../../test/support/put-program.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-once-'));
afterAll(() => rmSync(folder, { recursive: true }));
putProgram(`${folder}/crm_simulate`, '#!/bin/sh\necho "$PLAN"\n');
putProgram(`${folder}/systemctl`, '#!/bin/sh\nprintf "$*" >"$0.said"\n');

it.each([
  ['moves it here', 'action="move" resource="notes" source="web2" dest="web1"', true],
  ['starts it here', 'action="start" resource="notes" node="web1"', true],
  ['moves it elsewhere', 'action="move" resource="notes" source="web1" dest="web10"', false],
  ['can not start it', 'action="start" resource="notes" node="web1" blocked="true"', false],
  ['leaves it stopped', 'action="start" resource="notes-2" node="web1"', false],
])('a program starts with its address only if Pacemaker wants it there: Pacemaker %s', (_, action, starts) => {
  const call = 'from relais.websites import once; once.start(once.Program("", "notes.service", "notes-ready", "", ""))';
  const env = {
    ...process.env,
    PATH: `${folder}:${process.env.PATH}`,
    PLAN: `<rsc_action ${action}/>`,
    RELAIS_MOVE_TO: 'web1',
  };
  writeFileSync(`${folder}/systemctl.said`, '');
  execFileSync('python3', ['-c', call], { env });
  expect(readFileSync(`${folder}/systemctl.said`, 'utf8')).toBe(starts ? 'start notes.service' : '');
});
