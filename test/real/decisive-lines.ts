/** Picks the lines that explain a failure from the journals of a lab: what relais and the cluster decided, and what broke. */

const signs = [
  /^(relais[\w-]*|offsite): /,
  /^pacemaker\S*: +(error|crit|warning: (Unexpected result|Cluster node)|notice: Actions: )/,
  /^corosync: .*(A processor failed|Members (joined|left)|was not scheduled|non-primary component)/,
  /^systemd: .*(Failed with result|timed out|Startup finished)/,
  /^patroni: .*(promoted self|Demoting self|PANIC)/,
  /^(mariadbd|garb\S*): .*(\[ERROR\]|New COMPONENT)/,
  /^\S+: (\w+\.)*\w+(Error|Exception): |PHP Fatal error|\[(emerg|alert|crit)\]|No space left|Out of memory/,
];

/** The cause is usually among the first lines, and the state at the failure among the last. */
const keptAtEachEnd = 30;

/**
 * @param journals of `journalctl -o short-iso-precise --utc`
 * @returns the lines of all hosts in the order of their time. A line that its program repeats has its count
 */
export const findDecisiveLines = (journals: readonly string[]): readonly string[] => {
  const found: { readonly text: string; readonly shape: string; count: number }[] = [];
  const lastOf = new Map<string, (typeof found)[number]>();
  for (const line of journals.flatMap((journal) => journal.split('\n')).toSorted()) {
    const [, time, host, program, message] = /^[\d-]+T(\S{12})\S* (\S+) ([^\s:[]+)\S*: (.{0,200})/.exec(line) ?? [];
    if (message === undefined || !signs.some((sign) => sign.test(`${program}: ${message}`))) continue;
    const source = `${host} ${program}`;
    const entry = { text: `${time} ${source}: ${message.trim()}`, shape: message.replaceAll(/\b\d+/g, ''), count: 1 };
    const last = lastOf.get(source);
    if (last?.shape === entry.shape) last.count += 1;
    else {
      found.push(entry);
      lastOf.set(source, entry);
    }
  }
  const lines = found.map(({ text, count }) => (count === 1 ? text : `${text} (${count} times)`));
  const surplus = lines.length - 2 * keptAtEachEnd;
  return surplus > 0 ? lines.toSpliced(keptAtEachEnd, surplus, `… ${surplus} more`) : lines;
};
