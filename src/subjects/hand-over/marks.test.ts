/** The plan of a hand-over and the watchers of its parts each spell the marks themselves. Here they meet, in a /run of their own. */
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { filesParts } from '../uploads/hand-over.ts';
import { valkeyPart } from '../valkey/of-stacks.ts';

const ownRun = 'mount -t tmpfs none /run';
const canRun = hasPython && spawnSync('unshare', ['--mount', 'sh', '-c', ownRun]).status === 0;

const service = { name: 'web', sync: ['/srv/my files'] } as unknown as ServiceConfig;
const [files] = filesParts({ services: [service], backends: [] } as unknown as ClusterConfig);

const inPython = `import json, pathlib
from relais.uploads.settings import Folder
from relais.valkey import machine, of_stack
of_stack.STACKS = "/run"
pathlib.Path("/run/shop.json").write_text(json.dumps(dict(own="", address="127.0.0.1", ports={}, host="", port=1)))
follows = {
    "files": Folder("", pathlib.Path("/srv/my files"), "127.0.0.1", None).has_visitors(),
    "Valkey": machine.Machine("", "127.0.0.1", {}, "").has_address(),
    "stack": of_stack.machine_of_stack("shop").has_address(),
}
print(*(name for name in follows if not follows[name]), end="")`;

it.skipIf(!canRun).each([
  ['files', files],
  ['Valkey', valkeyPart(service)],
  ['stack', valkeyPart(service, { name: 'shop' })],
])('a mark keeps only these from following the address: %s', (expected, part) => {
  const script = `${ownRun}; install -D /dev/null "$1"; python3 -Bc "$2"`;
  const words = ['--mount', 'sh', '-ec', script, 'sh', part?.marks?.[0] ?? '', inPython];
  const { stdout, stderr } = spawnSync('unshare', words);
  expect(String(stdout), String(stderr)).toBe(expected);
});
