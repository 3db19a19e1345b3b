import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { setTimeout as pass } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { engineContract } from '../../../../test/support/engine-contract.ts';
import { availableEngines, openEngine, realHostsImpossible } from '../choose-engine.ts';
import { downLab } from '../down-lab.ts';
import { ensureImage } from '../image.ts';
import { askTool, runTool } from '../tool.ts';
import { docker } from './docker.ts';
import { podman } from './podman.ts';

const impossible = await realHostsImpossible();
const engines = impossible === undefined ? await availableEngines() : [];
const reasons = (await Promise.all([podman(), docker()])).filter((one) => typeof one === 'string');

for (const engine of engines) engineContract(engine);

it.runIf(engines.some(({ kind }) => kind === 'podman'))(
  'lab down removes a host whose removal was killed',
  async () => {
    const engine = await openEngine('podman');
    const lab = `test-removing-${randomBytes(3).toString('hex')}`;
    const image = await ensureImage(engine, '13', [], () => {});
    await engine.createHost({ container: lab, lab, host: 'one', image, mounts: [] });
    onTestFinished(async () => void (await askTool(['podman', 'rm', '--force', '--volumes', lab])));
    // So many files make the removal last long enough.
    const layer = (await runTool(['podman', 'inspect', '--format', '{{.GraphDriver.Data.UpperDir}}', lab])).trim();
    await runTool(['sh', '-c', 'cd "$0" && seq 30000 | xargs touch', layer]);
    const some = Array.from({ length: 100 }, (_, at) => `${layer}/${300 * at + 1}`);
    const removal = spawn('podman', ['rm', '--force', lab], { stdio: 'ignore' });
    const ended = once(removal, 'exit');
    while (removal.exitCode === null && some.every((file) => existsSync(file))) await pass(5);
    removal.kill('SIGKILL');
    await ended;
    const state = (): Promise<string> =>
      runTool(['podman', 'ps', '--all', '--filter', `name=${lab}`, '--format', '{{.Status}}']);
    expect(await state()).toBe('Removing\n');
    expect(await downLab(lab)).toBe(true);
    expect(await state()).toBe('');
  },
);

describe.runIf(impossible !== undefined || reasons.length > 0)(
  'lab engines that are not held to the contract here',
  () => {
    for (const reason of impossible === undefined ? reasons : [impossible]) {
      it(`since ${reason}`, ({ skip }) => skip(reason));
    }
  },
);
