/** The port at 127.0.0.1 of each stack behind a site. The addresses of its Valkey follow from it. */
import { createHash } from 'node:crypto';

/** Above the ports that Linux gives to outgoing connections. */
const [first, count] = [61_000, 4500];

/** It stays when other stacks come and go. */
export const portOf = (name: string): number =>
  first + (createHash('sha256').update(name).digest().readUInt32BE() % count);

interface Asking {
  readonly name: string;
  readonly published?: number | undefined;
}

/**
 * Among names with the same port, the first keeps it, unless it has chosen another one of this range by `published`.
 * The others never get the port of a third name.
 */
export const choosePorts = (stacks: readonly Asking[]): ReadonlyMap<string, number> => {
  const groups = Map.groupBy(stacks, ({ name }) => portOf(name));
  const taken = new Set([...groups.keys(), ...stacks.map(({ published }) => published)]);
  const chosenBy = ({ published = 0 }: Asking): number | undefined =>
    published >= first && published < first + count && !groups.has(published) ? published : undefined;
  const takeAfter = (usual: number): number => {
    let port = usual;
    for (let step = 1; step <= count && taken.has(port); step++) port = first + ((usual - first + step) % count);
    taken.add(port);
    return port;
  };
  const ports = new Map<string, number>();
  for (const [usual, same] of groups) {
    const keeper =
      same.find(({ published }) => published === usual) ?? same.find((each) => chosenBy(each) === undefined) ?? same[0];
    for (const each of same)
      ports.set(each.name, each.name === keeper?.name ? usual : (chosenBy(each) ?? takeAfter(usual)));
  }
  return ports;
};
