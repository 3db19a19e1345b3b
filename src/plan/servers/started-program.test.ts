import { expect, it } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { findProgram, startedProgram } from './started-program.ts';

it.each([
  ['ExecStart=/usr/bin/node server.js', '/usr/bin/node'],
  ['ExecStart=-@"/usr/bin/node" node server.js', '/usr/bin/node'],
  ['ExecStart = node server.js', 'node'],
  ['ExecStart=/bin/old\nExecStart=\nExecStart=/bin/new --port 1', '/bin/new'],
  ['ExecStart=/srv/relais/app/current/start', undefined],
  ['ExecStart=%h/start', undefined],
  ['ExecStartPre=/bin/true', undefined],
])('knows what a unit file starts: %j', (line, program) => {
  expect(startedProgram(`[Unit]\nDescription=x\n[Service]\n${line}\n`)).toBe(program);
});

it('finds it as systemd does, and names the package where it is missing', () => {
  expect(['/bin/sh', 'sh'].map((each) => askHere(findProgram(each)).exitCode)).toEqual([0, 0]);
  const { exitCode, stderr } = askHere(findProgram('/nowhere/node'));
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('/nowhere/node, which does not exist')]);
  expect(stderr).toContain('packages: [nodejs]');
});
