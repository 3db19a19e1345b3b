import { expect, it } from 'vitest';
import { markChanges } from './in-docker.ts';
import type { DockerSeen } from './stack.ts';

/** Each node as `known|new PROJECT MARK`. @returns what becomes of the mark on each node */
const changesFor = (...nodes: readonly string[]): string => {
  const seen = nodes.map((text, at) => {
    const [known, project, mark] = text.split(' ');
    return [`web${at + 1}`, { isKnown: known === 'known', project, mark } as DockerSeen] as const;
  });
  const origin = { file: 'relais.yaml', line: 1, column: 1 };
  const stack = { kind: 'stack', node: 'web1', origin, service: 'read', images: [], replaces: 'reader' } as const;
  return markChanges(stack, new Map(seen))
    .map(({ difference: { node, change } }) => `${node} ${change === 'add' ? 'waits' : 'may start'}`)
    .join(', ');
};

it.each([
  ['a new stack next to its project', 'new runs none', 'new absent none', 'web1 waits, web2 waits'],
  ['a project that is stopped', 'new absent none', 'new stopped none', 'web1 waits, web2 waits'],
  ['a Docker that does not answer', 'new silent none', 'new absent none', 'web1 waits, web2 waits'],
  ['a second apply before the adoption', 'known runs docker', 'known absent docker', ''],
  ['a spare that was replaced before it', 'known runs docker', 'new absent none', 'web2 waits'],
  ['an adoption that was cut off at its end', 'known stopped adopted', 'known absent docker', 'web2 may start'],
  ['old containers that somebody starts after it', 'known runs adopted', 'known absent none', ''],
  ['a spare that was replaced after it', 'known stopped adopted', 'new absent none', ''],
  ['the loss of the only node with the data', 'new absent none', 'known absent docker', ''],
  ['a restore on new machines', 'new absent none', 'new absent none', ''],
  ['a return after relais leave', 'new stopped adopted', 'new absent none', ''],
  ['a return from Docker Compose', 'new runs adopted', 'new absent none', 'web1 waits, web2 waits'],
  ['a stack that ran before it got replaces', 'known runs none', 'known absent none', ''],
])('decides who has the data, for %s', (_, first, second, changes) => {
  expect(changesFor(first, second)).toBe(changes);
});
