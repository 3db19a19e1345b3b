/** Chooses the files on real hosts that CI runs after the stories, in the time that is left. */

/** As many as vitest.config.ts runs side by side. */
const lanes = 3;

/**
 * @param seconds by the paths of the files
 * @param turn any number that differs between commits. It says at which file the choice begins
 */
export const chooseFiles = (
  seconds: Readonly<Record<string, number>>,
  turn: number,
  leftS: number,
): readonly string[] => {
  const all = Object.keys(seconds).toSorted();
  const first = turn % all.length;
  const endOf = (files: readonly string[]): number => {
    const ends = Array.from({ length: lanes }, () => 0);
    // The longest begins first, in the lane that is free first: test/longest-first.ts.
    for (const each of files.map((file) => seconds[file] ?? 0).toSorted((a, b) => b - a))
      ends[ends.indexOf(Math.min(...ends))] = Math.min(...ends) + each;
    return Math.max(...ends);
  };
  const chosen: string[] = [];
  for (const file of [...all.slice(first), ...all.slice(0, first)])
    if (endOf([...chosen, file]) <= leftS) chosen.push(file);
  return chosen;
};
