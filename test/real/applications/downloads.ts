/** Programs that Debian lacks. This machine downloads them, with its own settings for npm and conda-forge. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { wordsOn } from '../../../src/extras/lab/log-in.ts';
import { folderOf, type Scene } from '../../stories/scene.ts';
import { makeImageOf } from '../../support/php-image.ts';

const run = promisify(execFile);

/** @returns the folder that has bin/ */
export const fromCondaForge = async ({ site }: Scene, name: string, version: string): Promise<string> => {
  const folder = path.join(folderOf(site), 'downloads', name);
  const words = ['create', '-qy', '-p', folder, '-c', 'conda-forge', '--no-deps', `${name}=${version}`];
  await run('micromamba', words).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
    throw new Error(`This test gets ${name} from conda-forge. Install micromamba, and put it on the PATH.`);
  });
  return folder;
};

/** @returns the folder that has node_modules/ */
export const fromNpm = async ({ site }: Scene, name: string, version: string): Promise<string> => {
  const folder = path.join(folderOf(site), 'downloads', name);
  await run('npm', ['install', '--prefix', folder, '--ignore-scripts', '--no-audit', `${name}@${version}`]);
  return folder;
};

export const copyToHost = async ({ lab }: Scene, folder: string, host: string, target: string): Promise<void> => {
  const unpack = await wordsOn(lab, host, ['sh', '-c', 'mkdir -p "$0" && tar -x -C "$0"', target], 'pipes');
  await run('sh', ['-c', 'tar -c -C "$0" . | "$@"', folder, ...unpack]);
};

/** Makes `localhost/NAME:1` on web1, with the folder as /opt, and the user `git` as 1000. */
export const makeImage = async (
  scene: Scene,
  name: string,
  folder: string,
  packages: readonly string[],
): Promise<void> => {
  await copyToHost(scene, folder, 'web1', '/tmp/opt');
  const complete = `mv /tmp/opt root/opt; install -d -o 1000 -g 1000 root/data
echo git:x:1000:1000::/data:/bin/sh >root/etc/passwd`;
  await scene.admin.on('web1', makeImageOf(name, packages, complete));
};
