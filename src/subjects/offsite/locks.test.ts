/** Locks of restic, with a program in its place that prints what restic 0.14 prints. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-offsite-locks-'));
afterAll(() => rmSync(root, { recursive: true }));

const python = startPython(
  `import json, os, sys
os.environ.update(RELAIS_ROOT=sys.argv[1], TZ="UTC")
sys.path.insert(0, sys.argv[2])
sys.dont_write_bytecode = True
from relais.offsite import restic as offsite
from relais.system.files import read_text
`,
  root,
  path.join(import.meta.dirname, '../../node'),
);

/** The file `lock` has the name of the machine whose restic was killed. This machine is `one`. */
const restic = `cd "$0"; echo "$1" >>asked
if [ "$1" = unlock ]; then ! grep -qx one lock || rm lock; exit 0; fi
[ -e lock ] || exec echo sent
echo "unable to create lock in backend: repository is already locked exclusively by PID 77 on $(cat lock) by root (UID 0, GID 0)" >&2
exit 1`;

const send = (holder: string, input: 'files' | 'a stream'): Promise<unknown> => {
  writeFileSync(path.join(root, 'lock'), `${holder}\n`);
  writeFileSync(path.join(root, 'asked'), '');
  return python(
    `from unittest.mock import patch
words = lambda _, *words, **__: ["sh", "-c", given[0], offsite.ROOT, *words]
offsite.ACCESS.store = {"kind": "sftp"}
with patch.multiple(offsite, SETTINGS={"nodes": ["one", "two"]}, restic_words=words):
    try:
        with open(os.devnull) as stream:
            output = offsite.restic("all", "backup", **({"stdin": stream} if given[1] == "a stream" else {}))
    except offsite.Refused as error:
        output = str(error)
print(json.dumps({"output": output, "asked": read_text(f"{offsite.ROOT}/asked").split()}))`,
    [restic, input],
  );
};

it.skipIf(!hasPython)('removes the lock of a restic that was killed on this node, and sends at once', async () => {
  expect(await send('one', 'files')).toEqual({ output: 'sent\n', asked: ['backup', 'unlock', 'backup'] });
});

it.skipIf(!hasPython)('does not send the rest of a stream as if it were whole', async () => {
  expect(await send('one', 'a stream')).toMatchObject({ asked: ['backup', 'unlock'] });
});

it.skipIf(!hasPython).each([
  ['two', /by process 77 on two\. .* type on two: \S+\/offsite restic all unlock$/],
  ['arbiter', /by process 77 on arbiter\. .* within 30 minutes\.$/],
])('names the holder of a lock on %s', async (holder, output) => {
  expect(await send(holder, 'files')).toMatchObject({ output: expect.stringMatching(output) });
});
