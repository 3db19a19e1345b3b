/** The watcher's own look at the addresses, beside ip(8), in a network of its own. */
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';

const canRun = hasPython && spawnSync('unshare', ['--net', 'ip', 'address', 'add', '::2', 'dev', 'lo']).status === 0;

const asked = ['192.0.2.1', '192.0.2.2', '192.0.2.3', '192.0.2.4', '2001:db8:0::1', '2001:db8::2', '10.0.3.200'];

const program = `import sys
from relais.system.addresses import find_held, find_present
for find in (find_present, find_held): print(*(each for each in sys.argv[1:] if each in find(sys.argv[1:])))`;

/** A thousand addresses need several answers of the kernel. */
const script = `program=$1; shift
for a in 0 1 2 3; do seq 250 | sed "s/.*/address add 10.0.$a.& dev lo/"; done | ip -batch -
ip address add 192.0.2.1/32 dev lo
ip address add 192.0.2.2/32 dev lo valid_lft 60 preferred_lft 60
ip address add 192.0.2.3 peer 192.0.2.4 dev lo
ip address add 2001:db8::1/64 dev lo
ip address add 2001:db8::2/64 dev lo valid_lft 60 preferred_lft 60
python3 -B -c "$program" "$@"
for flag in '' permanent; do echo $(for each; do [ -z "$(ip -o address show to "$each" $flag)" ] || echo "$each"; done); done`;

it.skipIf(!canRun)('finds the addresses that ip finds, and those of them that stay', () => {
  const { stdout } = spawnSync('unshare', ['--net', 'sh', '-ec', script, 'sh', program, ...asked]);
  const expected = [
    '192.0.2.1 192.0.2.2 192.0.2.3 2001:db8:0::1 2001:db8::2 10.0.3.200',
    '192.0.2.1 192.0.2.3 2001:db8:0::1 10.0.3.200',
  ];
  expect(String(stdout).trim().split('\n')).toEqual([...expected, ...expected]);
});
