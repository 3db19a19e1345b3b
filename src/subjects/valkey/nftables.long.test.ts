import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';

const canRun = hasPython && spawnSync('unshare', ['--net', 'nft', 'list', 'tables']).status === 0;

it.skipIf(!canRun)('notices that a firewall has deleted the rules for Valkey', () => {
  const code = `import subprocess
from relais.valkey.nftables import confirms_table
for change in ("add table inet other", "add table inet relais_valkey", "delete table inet relais_valkey"):
    subprocess.run(["nft", change], check=True)
    print(confirms_table("relais_valkey"))`;
  const { stdout, stderr } = spawnSync('unshare', ['--net', 'python3', '-Bc', code], { encoding: 'utf8' });
  expect(stdout, stderr).toBe('False\nTrue\nFalse\n');
});
