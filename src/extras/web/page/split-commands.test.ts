import { expect, it } from 'vitest';
import { splitCommands } from './split-commands.ts';

const commandsIn = (text: string): readonly string[] =>
  splitCommands(text, ['lan-slave', 'web']).flatMap(({ kind, words }) => (kind === 'command' ? [words] : []));

it.each([
  ['To let it serve again: relais resume lan-slave', ['relais resume lan-slave']],
  ['To let it serve again: relais resume lan-slave other.yaml', ['relais resume lan-slave other.yaml']],
  ['Check the network and ssh. `relais check` shows the problem of each node.', ['relais check']],
  ['Bring the others back first: relais status says what is wrong with them.', ['relais status']],
  [
    'To remove it from the cluster: relais apply --allow stop:web. To keep it, add it to the file.',
    ['relais apply --allow stop:web'],
  ],
  ['See what stopped it (relais history show 1), then: relais apply.', ['relais history show 1', 'relais apply']],
  [
    'Have lan-slave give it up, on lan-slave: systemctl stop pacemaker. Its visitors wait.',
    ['systemctl stop pacemaker'],
  ],
  ['Let it look again: crm_resource --refresh --resource web-ip', ['crm_resource --refresh --resource web-ip']],
  ['See what loads it, there: uptime. Then ask again: relais status', ['uptime', 'relais status']],
  ['Run it again. relais first checks the state, and relais does not wait.', []],
  ['To make one: relais backup now', ['relais backup now']],
  ['Look at the machine: its power, its cables, its console.', []],
])('%s', (text, commands) => {
  expect(commandsIn(text)).toEqual(commands);
  expect(
    splitCommands(text, ['lan-slave', 'web'])
      .map(({ words }) => words)
      .join(''),
  ).toBe(text.replaceAll('`', ''));
});
