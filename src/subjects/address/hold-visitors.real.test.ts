/** Visitors of a site that needs something which starts again, in networks of their own on this machine: none of them gets an error. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { Fared } from '../../../test/support/visitors-of-a-restart.ts';
import { sentProgram } from '../../command/node-package.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { askTool } from '../../extras/lab/tool.ts';
import { waitModule } from './hold-visitors.ts';

const impossible = await realHostsImpossible();

const wait = sentProgram(waitModule);

const inOwnNetworks = `set -e
ip link set lo up
mount -t tmpfs tmpfs /run
unshare --net sleep 60 &
visitors=$!
trap 'kill $visitors' EXIT
until [ "$(readlink /proc/$visitors/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do sleep 0.01; done
ip link add site type veth peer name visitors netns $visitors
ip address add 192.0.2.20/24 dev site
ip address add 2001:db8::20/64 dev site nodad
ip link set site up
nsenter --net=/proc/$visitors/ns/net sh -ec 'ip address add 192.0.2.1/24 dev visitors
ip address add 2001:db8::1/64 dev visitors nodad
ip link set visitors up'
program=$1 node=$2
shift 2
"$node" "$program" site $visitors "$@"`;

const visit = async (...words: readonly string[]): Promise<Fared> => {
  const program = fileURLToPath(new URL('../../../test/support/visitors-of-a-restart.ts', import.meta.url));
  const answer = await askTool(
    ['unshare', '--net', '--mount', 'sh', '-c', inOwnNetworks, 'sh', program, process.execPath, ...words],
    { timeoutMs: 60_000 },
  );
  expect(answer.stderr).toBe('');
  return JSON.parse(answer.stdout);
};

describe.skipIf(impossible !== undefined)('visitors of a site whose database starts again', () => {
  it.each([
    ['by the address', '192.0.2.20', '192.0.2.20,2001:db8::20', '3'],
    ['by IPv6', '2001:db8::20', '192.0.2.20,2001:db8::20', '3'],
    ['by the port, and for longer than their server keeps a connection', '192.0.2.20', '80,443', '7'],
    ['as long, although they are programs that send no request twice', '192.0.2.20', '80,443', '7', 'programs'],
  ])('wait %s', async (_, ip, visited, seconds, kind = 'browsers') => {
    const { output, requests, longestMs, ...fared } = await visit(ip, visited, seconds, kind);
    expect(fared).toEqual({ errors: {}, repeated: 0, downloadedBytes: 60_000_000 });
    expect(requests).toBeGreaterThan(100);
    const [, heldSeconds = ''] = /new visitors waited for ([\d.]+) s/.exec(output) ?? [];
    expect(Number(heldSeconds)).toBeLessThan(Number(seconds) + 3);
    process.stderr.write(
      `${seconds} s: visitors held for ${heldSeconds} s, the longest request took ${longestMs} ms\n`,
    );
  });

  it('stay held while another program holds and releases them, too', async () => {
    const both = `"$@" 192.0.2.20 '' sh -ec '"$@" 192.0.2.20 "" true; nft list ruleset' sh "$@"`;
    const { stdout } = await askTool(['unshare', '--net', 'sh', '-c', both, 'sh', ...wait]);
    expect(stdout.match(/elements = \{ 192\.0\.2\.20 /g)).toHaveLength(1);
  });

  it('stay held from one step of a hand-over to its last one', async () => {
    const steps = `for step in --hold --release; do "$@" $step 192.0.2.20 ''; echo "[$(nft list tables)]"; done`;
    const { stdout } = await askTool(['unshare', '--net', 'sh', '-c', steps, 'sh', ...wait]);
    expect(stdout).toBe('[table inet relais_hold_move_192_0_2_20]\n[]\n');
  });

  it('are released when the program that holds them is killed', async () => {
    const killed = `setsid "$@" 192.0.2.20 '' sleep 30 &
until nft list tables | grep -q relais_hold; do sleep 0.1; done
kill -9 -$!
for turn in $(seq 100); do nft list tables | grep -q relais_hold || exec echo released; sleep 0.1; done`;
    const { stdout } = await askTool(['unshare', '--net', 'sh', '-c', killed, 'sh', ...wait], {
      timeoutMs: 60_000,
    });
    expect(stdout.trim()).toBe('released');
  });
});
