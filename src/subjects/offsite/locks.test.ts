/** Locks and retries of restic, with a program in its place that prints what restic prints. */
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

/** The blanks are more than a pipe holds, so it ends only after relais has read the lines before them. */
const retryingRestic = `printf '%s\\n%300000s\\n' "$0" '' >&2
[ -n "$1" ] || exec echo sent
echo "$1" >&2
exit 1`;

const sendAfter = (warnings: readonly string[], error = ''): Promise<unknown> =>
  python(
    `from unittest.mock import patch
offsite.ACCESS.store = {"kind": "sftp"}
with patch.object(offsite, "restic_words", return_value=["sh", "-c", *given]):
    try:
        output = offsite.restic("all", "backup")
    except offsite.Refused as error:
        output = str(error)
print(json.dumps(output))`,
    [retryingRestic, warnings.join('\n'), error],
  );

const loadLock = 'Load(<lock/74d8076c70>, 0, 0)';
const loadIndex = 'Load(<index/1aba3843b3>, 0, 0)';
const missingLock = '<lock/74d8076c70> does not exist';
const retries = (count: number, action: string, why: string): readonly string[] =>
  Array.from({ length: count }, () => `${action} returned error, retrying after 1.054928461s: ${why}`);
const oneRoundOf018 = [...retries(4, loadLock, missingLock), `${loadLock} failed: ${missingLock}`];

it.skipIf(!hasPython).each([
  ['0.14 on an arbiter', retries(10, loadLock, missingLock)],
  ['0.14 by SFTP', retries(10, loadLock, 'file does not exist')],
  ['0.14 on S3', retries(10, loadLock, 'The specified key does not exist.')],
  ['0.18 on an arbiter', [...oneRoundOf018, ...oneRoundOf018]],
])('sends although another restic has just removed its lock: %s', async (_, warnings) => {
  expect(await sendAfter(warnings)).toBe('sent\n');
});

it.skipIf(!hasPython).each([
  ["a lock that can't be read", retries(5, loadLock, 'unexpected HTTP response (500): 500 Internal Server Error')],
  ['a missing index', retries(5, loadIndex, '<index/1aba3843b3> does not exist')],
])('does not wait for %s', async (_, warnings) => {
  expect(await sendAfter(warnings)).toBe(warnings[0]);
});

const fatal = 'Fatal: unable to save snapshot: snapshot is empty';

it.skipIf(!hasPython).each([
  ['as text', fatal],
  ['as JSON', JSON.stringify({ message_type: 'exit_error', code: 1, message: fatal })],
])('reports the error that has ended restic, not an earlier retry: %s', async (_, error) => {
  expect(await sendAfter(retries(1, loadIndex, 'unexpected EOF'), error)).toContain(fatal);
});

it.skipIf(!hasPython)('reports the retry if restic only adds that it was interrupted', async () => {
  const warnings = retries(1, loadIndex, 'unexpected EOF');
  expect(await sendAfter(warnings, 'Fatal: unable to save snapshot: context canceled')).toBe(warnings[0]);
});
