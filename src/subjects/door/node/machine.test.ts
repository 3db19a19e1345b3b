import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const python = startPython(
  'import sys\nsys.dont_write_bytecode = True\nsys.path.insert(0, sys.argv[1])\nfrom relais_door import machine\n',
  import.meta.dirname,
);

/** Five turns of the watch. `given` has what is left right after each installation. */
const turns = `files, states = {}, [""]
machine.read, machine.write = lambda path: files.get(path, ""), files.__setitem__
machine.print = lambda *words, **options: None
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
