import { expect, it } from 'vitest';
import type { CopiedFolder } from './copied-folders-element.ts';
import type { SeenByNode } from './folder-owner.ts';
import { portOf } from './user-ports.ts';

/** @param users one for each folder of the file @param nodes the ports that each has now */
const portsFor = (users: string, ...nodes: readonly Readonly<Record<string, number>>[]): readonly number[] => {
  const folders = [...users].map((user, at) => ({ path: `/srv/${at}`, program: { user, isOwner: true } }));
  const seen = nodes.map((ports, at) => {
    const copies = Object.entries(ports).map(
      ([user, port]) =>
        [user, { configuration: `<listenAddress>tcp://[::1]:${22_000 + port}</listenAddress>` }] as const,
    );
    return [`web${at}`, { copies: new Map(copies) }] as const;
  });
  const all = [folders as unknown as CopiedFolder[], new Map(seen) as unknown as SeenByNode] as const;
  return [...new Set(users)].map((user) => portOf(user, ...all) - 22_000);
};

it('gives a new cluster the ports that earlier versions gave', () => {
  expect(portsFor('aab', {}, {})).toEqual([0, 2]);
});

it('takes no port from a user when a folder is added before its own, or a node is replaced', () => {
  expect(portsFor('cab', { a: 0, b: 1 }, { a: 0, b: 1 })).toEqual([2, 0, 1]);
  expect(portsFor('cab', {}, { c: 2, a: 0, b: 1 })).toEqual([2, 0, 1]);
});

it('moves only the user whose port is no longer open', () => {
  expect(portsFor('bc', { a: 0, b: 1, c: 2 })).toEqual([1, 0]);
});

it('gives no port twice where the nodes disagree', () => {
  expect(portsFor('ab', { a: 0 }, { b: 0, a: 1 })).toEqual([0, 1]);
});
