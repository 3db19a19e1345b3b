import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { restartProgram } from './restart-program.ts';

const tools = `crm_node() { :; }; journalctl() { :; }; systemctl() { :; }; timeout() { echo "$3"; }\n`;

it.each([
  ['has deployed its new version', 'forth', 0, [0, false]],
  ['keeps its old version', 'forth', 65, [1, false]],
  ['can’t go back without a restart', 'back', 65, [0, true]],
  ['asks for a restart', 'forth', 75, [0, true]],
  ['has the program of an earlier relais again', 'back', 64, [0, true]],
  ['has a process that does not listen for deploys', 'forth', undefined, [0, true]],
  ['gets relais restart', 'again', 0, [0, true]],
])('restarts a stack only where it must: it %s', (_, way, code, wanted) => {
  const top = mkdtempSync(path.join(tmpdir(), 'relais-restart-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  writeFileSync(`${top}/stack`, `#!/bin/sh\nexit ${code ?? 0}`, { mode: 0o755 });
  if (code !== undefined) mkdirSync(`${top}/relais-stacks/.work-shop/overlap`, { recursive: true });
  const program = restartProgram.replaceAll(/\/(run|(etc|var\/lib|usr\/local\/lib)\/relais)\//g, `${top}/`);
  const words = ['interrupted', way, 'unmanaged', 'compose-shop.service', 'ready', 'shop', ''];
  const { status, stdout } = spawnSync('sh', ['-c', tools + program, 'sh', ...words], { encoding: 'utf8' });
  expect([status, stdout.includes('restart')]).toEqual(wanted);
});
