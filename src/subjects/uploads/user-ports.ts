/** One process copies all folders of a user, at the same port on all nodes. */
import { firstPort } from './copied-folder.ts';
import type { CopiedFolder } from './copied-folders-element.ts';
import { foldersByUser, type SeenByNode } from './folder-owner.ts';

/**
 * A user keeps its port as long as the firewall has it open. Syncthing would wait a minute for a port that another one is just giving up.
 * A new one gets that of its first folder, if that is free.
 */
export const portOf = (user: string, all: readonly CopiedFolder[], seen: SeenByNode): number => {
  const [users, open] = [foldersByUser(all, seen), all.map((_, at) => firstPort + at)];
  const ports = new Map<string, number>();
  const give = (name: string, wished: readonly number[]): void => {
    const port = wished.find((each) => open.includes(each) && ![...ports.values()].includes(each));
    if (port !== undefined && !ports.has(name)) ports.set(name, port);
  };
  const inUse = (name: string): readonly number[] =>
    [...seen.values()].map(({ copies }) =>
      Number(/:(\d+)<\/listenAddress>/.exec(copies.get(name)?.configuration ?? '')?.[1]),
    );
  for (const name of users.keys()) give(name, inUse(name));
  for (const [name, own] of users) give(name, [firstPort + all.findIndex((each) => own.includes(each)), ...open]);
  return ports.get(user) ?? firstPort;
};
