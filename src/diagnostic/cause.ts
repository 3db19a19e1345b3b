/** Finds the lines that tell why a program has failed. */

/** dpkg goes on with other packages after one has failed, and apt ends with a list of names. */
const ofDpkg = (lines: readonly string[]): readonly string[] | undefined => {
  const at = lines.findIndex((line) => /^dpkg: (error processing|unrecoverable fatal error)/.test(line));
  if (at < 0) return undefined;
  const begin = lines.slice(0, at).findLastIndex((line) => /^(Setting up|Unpacking|Removing) /.test(line));
  const printed = lines.slice(Math.max(0, begin), at);
  const end = lines.findIndex((line, index) => index > at && !line.startsWith(' '));
  // A stack trace has its message at the start, and a script its last words at the end.
  const ofScript = printed.length > 13 ? [...printed.slice(0, 6), '…', ...printed.slice(-6)] : printed;
  return [...ofScript, ...lines.slice(at, end < 0 ? undefined : end).slice(0, 4)];
};

/** Returns what the first package that failed has printed. Of other programs, the last lines. */
export const causeIn = (output: string, count = 5): string => {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  return (ofDpkg(lines) ?? lines.slice(-count)).join('\n');
};

/** For a command of which only standard error is of interest, unless dpkg has failed in it. */
export const causeOf = ({ stdout, stderr }: { readonly stdout: string; readonly stderr: string }, count = 5): string =>
  ofDpkg(stdout.split('\n').filter(Boolean))?.join('\n') ?? causeIn(stderr.trim() || stdout, count);
