import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { needPackage, realHostsImpossible } from './choose-engine.ts';
import { askTool } from './tool.ts';

const impossible = await realHostsImpossible();

/** In a network namespace of its own: a firewall that drops would cut off every lab of this machine. */
const inOwnNetwork = async (chain: string): Promise<readonly string[]> => {
  const program = fileURLToPath(new URL('../../../test/support/pass-firewall.ts', import.meta.url));
  const script = `nft -f - <<END\n${chain}\nEND\nexec "$@"`;
  const answer = await askTool(['unshare', '--net', 'sh', '-c', script, 'sh', process.execPath, program]);
  expect(answer.stderr).toBe('');
  return answer.stdout.split('----');
};

describe.skipIf(impossible !== undefined)('a firewall of this machine', () => {
  beforeAll(() => needPackage('nft', 'nftables', () => undefined));

  const chain = (policy: string): string =>
    `table ip filter { chain FORWARD { type filter hook forward priority 0; policy ${policy}; ip daddr 10.9.9.9 drop; }; }`;

  it('that drops by default lets the bridges through, once each, until the lab is gone', async () => {
    const [during = '', after = ''] = await inOwnNetwork(chain('drop'));
    for (const bridge of ['rlb1-0', 'rlb1-1', 'rlb2-0']) {
      expect(during.match(new RegExp(`ifname "${bridge}" .*accept`, 'g'))).toHaveLength(2);
    }
    expect(after).not.toContain('rlb1');
    expect(after.match(/"rlb2-0".*accept/g)).toHaveLength(2);
    expect(after).toContain('ip daddr 10.9.9.9 drop');
  });

  it('that accepts is left alone', async () => {
    const [during = ''] = await inOwnNetwork(chain('accept'));
    expect(during).not.toContain('rlb');
  });

  it('that is not there is not made', async () => {
    const [during = ''] = await inOwnNetwork('');
    expect(during).not.toContain('table');
  });
});
