import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { script } from '../../command/command.ts';
import { dpkgLock } from '../../facts/packages.ts';
import { awaitLocks } from './packages.ts';

const hold = `open F, ">", shift; my $lock = pack("ssx4qqlx4", 1); fcntl(F, 6, $lock) or die; syswrite STDOUT, 1; <STDIN>`;

it('an installation waits for the holder of a lock, names it, and gives up at its limit', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-lock-'));
  const holder = spawn('perl', ['-e', hold, `${folder}/lock`]);
  onTestFinished(() => {
    holder.kill();
    rmSync(folder, { recursive: true });
  });
  await once(holder.stdout, 'data');
  const find = { ...dpkgLock.ask, argv: [...dpkgLock.ask.argv.slice(0, 4), `${folder}/lock`] };
  expect(askHere(script(awaitLocks(find, 0)))).toMatchObject({
    exitCode: 100,
    stderr: expect.stringContaining('Could not get lock'),
  });

  const waiting = spawn('sh', ['-c', awaitLocks(find, 60)]);
  expect(String(await once(waiting.stdout, 'data'))).toMatch(new RegExp(`^waiting for .* \\(process ${holder.pid}\\)`));
  holder.stdin.end();
  expect(await once(waiting, 'exit')).toEqual([0, null]);
}, 30_000);
