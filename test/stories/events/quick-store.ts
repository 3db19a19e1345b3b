/** Saves the processor time that restic spends on its password. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { quickKey } from '../../support/quick-restic-key.ts';
import type { Scene } from '../scene.ts';

/** $1 the old key's file, $2 the name of the new one, $3 its text. */
const replaceKey = `set -e; cd "$(dirname "$1")"
cp -p "$1" ../key.new; printf %s "$3" >../key.new; sync ../key.new; mv ../key.new "$2"; rm "$1"; sync .`;

/** @param store the folder on the arbiter that has both repositories */
export const quickenStore = async (
  { admin, folder }: Pick<Scene, 'admin' | 'folder'>,
  store: string,
): Promise<void> => {
  const password = readFileSync(path.join(folder, 'backup-password'), 'utf8').trim();
  const files = (await admin.on('arbiter', 'ls "$1"/*/keys/*', store)).split('\n');
  expect(files).toHaveLength(2);
  for (const file of files) {
    const { name, text } = quickKey(await admin.on('arbiter', 'cat "$1"', file), password);
    await admin.on('arbiter', replaceKey, file, name, text);
  }
};
