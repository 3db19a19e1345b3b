import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { secret } from '../../command/secret.ts';
import { arbiterStore } from './store-address.ts';
import { storeKey } from './store-key.ts';

const keyOf = (password: string, cluster = 'shop') => storeKey(secret(password), arbiterStore('192.0.2.13', cluster));

it('is the same in every version of relais, since stores know it', () => {
  expect(keyOf('correct horse').publicKey).toMatchInlineSnapshot(
    `"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIF1u1dPEsowJNtqwdF8yQEF7ssleYw6HQARq7hK7AKEo relais-backups"`,
  );
});

it('differs by password and cluster, and not by the line end of a file', () => {
  const keys = [keyOf('one'), keyOf('one \r'), keyOf('two'), keyOf('one', 'blog')].map(({ publicKey }) => publicKey);
  expect(keys.map((each) => keys.indexOf(each))).toEqual([0, 0, 2, 3]);
});

it.skipIf(spawnSync('ssh-keygen', ['-?']).error)('is one that OpenSSH reads', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-key-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { privateKey, publicKey } = keyOf('correct horse');
  writeFileSync(path.join(folder, 'key'), privateKey.reveal(), { mode: 0o600 });
  const { stdout } = spawnSync('ssh-keygen', ['-y', '-f', path.join(folder, 'key')], { encoding: 'utf8' });
  expect(`${stdout.trim()} relais-backups`).toBe(publicKey);
});
