import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { readConfig } from './read-config.ts';
import { notifyLine } from './upkeep-lines.ts';

it.each([
  ['admin@example.test', 'mail'],
  ['https://ntfy.example.test/shop', 'ntfy'],
  ['https://chat.example.test/hooks/abc', 'mattermost'],
  ['https://example.test/alerts?a=1,b=2', 'webhook'],
  ['ntfy=https://push.example.test/shop', 'ntfy'],
  ['/usr/local/bin/page', 'command'],
])('writes the answer %s as a valid line with %s', (answer, kind) => {
  const line = notifyLine(answer);
  expect(parse(line)).toEqual({ notify: [{ [kind]: answer.replace(/^ntfy=/, '') }] });
  const file = `cluster: c\nnodes: { one: 192.0.2.1, two: 192.0.2.2 }\nfencing: none\n${line}\n`;
  expect(readConfig(file, 'relais.yaml').diagnostics.filter(({ severity }) => severity === 'error')).toEqual([]);
});
