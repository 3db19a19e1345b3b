import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';

/** Writes random lists, cuts each off at any place, with zeros behind, and reads it again. */
const trial = `
import random, tempfile
from relais.sessions.removals import Removal, Removals
chance = random.Random(7)
for _ in range(200):
    with tempfile.NamedTemporaryFile() as file:
        removals = Removals(file.name, 1)
        for number in range(chance.randrange(20)):
            removals.add(f"sess_a,-{number}", Removal(chance.randrange(10**19), chance.random() < 0.5))
        text = "".join(removals.take_unsaved()[0]).encode()
        left = text[: chance.randrange(len(text) + 1)]
        file.write(left + bytes(chance.randrange(50)))
        file.flush()
        whole_lines = max(0, left.count(b"\\n") - 1)
        assert Removals(file.name, 1).by_name == dict(list(removals.by_name.items())[:whole_lines]), left
print("read")
`;

it('a list of removed sessions that a power cut has torn gives its whole lines, and nothing else', () => {
  const cwd = path.join(import.meta.dirname, '../../node');
  const { stdout, stderr } = spawnSync('python3', ['-B', '-c', trial], { cwd, encoding: 'utf8' });
  expect(stdout, stderr).toBe('read\n');
});
