import { expect, it } from 'vitest';
import { startPython } from '../../../../test/support/python.ts';
import { programOfNodes } from '../compose.ts';

const python = startPython(
  'import sys\nsys.dont_write_bytecode = True\nsys.path.insert(0, sys.argv[1])\nfrom unittest import mock\n',
  import.meta.dirname,
);

const ends = `
stack = {"__name__": "stack"}
exec(given[0], stack)
stack["run"] = lambda *words: given[1]
container = stack["Container"](mock.Mock(), {"name": "app"})
container.note_failure(1, "")
print(json.dumps(container.failures["said"]))`;

it.each([
  ['[I] Start\n\u001b[1;41m[F]\u001b[0m No index\n[E] Closed\nReceived signal 15; terminating.', '[F] No index'],
  ['TypeError: a is null\n    at main (/app.js:1:1)\n\nNode.js v22.0.0', 'TypeError: a is null'],
  ['GET /error.png 200\nNo settings', 'No settings'],
  ['', 'exit code 1'],
])('quotes the error of a container that has ended: %j', async (log, wanted) => {
  expect(await python(ends, [programOfNodes, log])).toBe(wanted);
});
