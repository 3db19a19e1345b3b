/** Tells the configuration that people made from files that each machine has for itself. */
import { ofMachine } from '../../facts/setup/of-machine.ts';
import type { RunningServer } from './server.ts';

/** Returns the files in /etc that people changed or added, and that a second machine needs, too. */
export const ownFiles = ({ configuration: { changed, added } }: RunningServer): readonly string[] =>
  [...changed, ...added.map(({ file }) => file)].filter((file) => !ofMachine.test(file)).toSorted();
