import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { filesIn, writeFiles } from '../../../test/content-here.ts';
import { pinnedImage } from './images.ts';

/** Story B has the real podman. This one notes each image that it saves, and says that it has $SIZE bytes. */
const podman = `podman() {
  [ "$1" = save ] || { echo "$SIZE"; return; }
  echo "$5" | tee "$4"
}`;

const aNode = () => {
  const root = mkdtempSync(path.join(tmpdir(), 'relais-images-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const pinOf = (image: string): string => pinnedImage('web', image, '').pin;
  const definition = (images: readonly string[]): string =>
    JSON.stringify({ containers: images.map((image) => ({ pin: pinOf(image), name: image })) }, undefined, 1);
  const save = (images: readonly string[], size = 1000) => {
    writeFiles(root, {
      'etc/relais/stacks/web.json': definition(images),
      'etc/relais/stacks/web.next.json': definition(['next']),
    });
    const program = path.join(import.meta.dirname, 'save-images.sh');
    const env = { ...process.env, RELAIS_ROOT: root, SIZE: String(size) };
    const { stdout, stderr } = spawnSync('sh', ['-c', `${podman}\n. "$0"`, program], { env, encoding: 'utf8' });
    const named = (text: string) => ['app:1', 'app:2', 'next', 'worker'].filter((image) => text.includes(pinOf(image)));
    const kept = Object.values(filesIn(path.join(root, 'var/lib/relais-images'))).join('');
    return { saved: named(stdout), kept: named(kept), stderr };
  };
  return save;
};

it('saves each image that runs once, and deletes that of the former version', () => {
  const save = aNode();
  expect(save(['app:1', 'worker'])).toEqual({ saved: ['app:1', 'worker'], kept: ['app:1', 'worker'], stderr: '' });
  expect(save(['app:2', 'worker'])).toEqual({ saved: ['app:2'], kept: ['app:2', 'worker'], stderr: '' });
});

it('keeps the former version where the disk has no room for the new one', () => {
  const save = aNode();
  save(['app:1']);
  expect(save(['app:2'], 1e15)).toEqual({ saved: [], kept: ['app:1'], stderr: expect.stringContaining('no room') });
});
