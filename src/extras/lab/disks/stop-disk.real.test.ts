import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { quote } from '../../../command/quote.ts';
import { realHostsImpossible } from '../choose-engine.ts';
import { stopDisk } from '../power-program.ts';
import { askTool, runTool } from '../tool.ts';
import { loopDeviceOf, mountDisk, removeDisk, rootOf } from './own-disk.ts';
import { formatDisk } from './prepared-image.ts';

const impossible = await realHostsImpossible();

/** Only with file systems that the test has made: a wrong stop of this machine's own would end everything. */
describe.skipIf(impossible !== undefined)('the stop of a disk', () => {
  let [folder, one, other] = ['', '', ''];
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), "relais-stop, it's:"));
    [one, other] = [join(folder, 'one'), join(folder, 'other')];
    for (const disk of [one, other]) {
      await mkdir(join(disk, 'prepared', 'usr'), { recursive: true });
      await formatDisk(disk, '16M');
      await mountDisk(disk);
    }
  });
  afterEach(async () => {
    for (const disk of [one, other]) await removeDisk(disk);
    await rm(folder, { recursive: true });
  });
  const stop = (root: string, disk: string): ReturnType<typeof askTool> =>
    askTool(['sh', '-c', stopDisk(quote(root), disk, 'unsynced')]);
  const works = (disk: string): Promise<boolean> =>
    writeFile(join(rootOf(disk), 'file'), 'text', { flush: true }).then(
      () => true,
      () => false,
    );

  it('reaches that disk alone, until it is mounted again', async () => {
    expect(await stop(rootOf(one), one)).toMatchObject({ exitCode: 0, stderr: '' });
    expect([await works(one), await works(other)]).toEqual([false, true]);
    await mountDisk(one);
    expect(await works(one)).toBe(true);
  });

  it('is no error for a disk that another cut has just stopped', async () => {
    await stop(rootOf(one), one);
    expect(await stop(rootOf(one), one)).toMatchObject({ exitCode: 0, stderr: '' });
  });

  it('is refused for a folder on another disk, or if the disk is missing', async () => {
    for (const disk of [one, join(folder, 'missing')]) {
      const { exitCode, stderr } = await stop(rootOf(other), disk);
      expect([exitCode === 0, stderr]).toEqual([false, expect.stringContaining(`not on ${disk}/disk.img`)]);
    }
    expect([await works(one), await works(other)]).toEqual([true, true]);
  });

  it('is refused for a folder that has no loop device', async () => {
    const memory = join(rootOf(other), 'memory');
    await runTool(['mount', '--mkdir', '-t', 'tmpfs', 'tmpfs', memory]);
    expect((await stop(memory, other)).stderr).toContain('is not on a loop device');
    expect(await works(other)).toBe(true);
  });

  it('leaves no loop device, although another mount namespace has a copy of the mount', async () => {
    const end = new AbortController();
    const ready = join(folder, 'ready');
    const holding = askTool(['unshare', '--mount', 'sh', '-c', ': >"$0"; exec sleep 100', ready], {
      signal: end.signal,
    });
    try {
      await expect.poll(async () => (await askTool(['test', '-e', ready])).exitCode, { timeout: 20_000 }).toBe(0);
      await stop(rootOf(one), one);
      expect(await loopDeviceOf(one)).toMatch(/^loop\d+$/);
      await removeDisk(one);
      expect(await runTool(['losetup', '--list'])).not.toContain(one);
    } finally {
      end.abort();
      await holding;
    }
  });
});
