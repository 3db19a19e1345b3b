import { expect, it } from 'vitest';
import { startPython } from '../../../../test/support/python.ts';

const python = startPython('from relais.compose import container as module\nfrom unittest import mock\n');

const ends = `
module.run = lambda *words: given
container = module.Container(mock.Mock(), {"name": "app"})
container.note_failure(1, "")
print(json.dumps(container.failures["error"]))`;

it.each([
  ['[I] Start\n\u001b[1;41m[F]\u001b[0m No index\n[E] Closed\nReceived signal 15; terminating.', '[F] No index'],
  ['TypeError: a is null\n    at main (/app.js:1:1)\n\nNode.js v22.0.0', 'TypeError: a is null'],
  ['GET /error.png 200\nNo settings', 'No settings'],
  ['', 'exit code 1'],
])('quotes the error of a container that has ended: %j', async (log, wanted) => {
  expect(await python(ends, log)).toBe(wanted);
});
