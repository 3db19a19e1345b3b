import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const python = startPython('import sys\nsys.dont_write_bytecode = True\nfrom relais.ingress import machine\n');

/** Five turns of the watch. `given` has what is left right after each installation. */
const turns = `files, states = {}, [""]
machine.read_text = lambda path: files.get(path, "")
machine.write_file = lambda path, text, **_: files.update({path: text})
machine.report = lambda _: None
for turn in range(5):
    machine.ensure("rules", "wanted", lambda: states[-1], lambda: states.append(given.pop(0)))
print(json.dumps(states[1:]))`;

describe.skipIf(!hasPython)('the rules of the door', () => {
  it('are installed once', async () => {
    expect(await python(turns, ['table', 'table'])).toEqual(['table']);
  });

  it('return after a firewall has flushed them right after their installation', async () => {
    expect(await python(turns, ['', 'table', 'table'])).toEqual(['', 'table']);
  });
});
