/** Removes the shell's prompts from a CIB that was copied from a terminal. */

/** Lines keep their numbers. Other text around the XML stays, so that the parser reports it. */
export const withoutPrompts = (text: string): string => {
  const lines = text.split('\n');
  const isXml = (line: string): boolean => line.trimStart().startsWith('<');
  const [first, last] = [lines.findIndex(isXml), lines.findLastIndex(isXml)];
  if (first === -1) return text;
  const kept = lines.map((line, at) => ((at < first || at > last) && prompt.test(line) ? '' : line));
  // An XML declaration must be at the very start.
  if (first > 0 && /^\s*<\?xml\s/.test(kept[first] ?? '') && kept.slice(0, first).join('').trim() === '')
    [kept[0], kept[first]] = [kept[first]?.trimStart() ?? '', ''];
  return kept.join('\n');
};

/** `root@n1:~# …`, `[root@n1 ~]# …`, `n1:~ # …`, `$ …` */
const prompt = /^\s*(?:\[[^\]]{0,200}\]|[\w.@-]{1,80}:[^\s#$]{0,200} ?)?[#$](?:\s|$)/;
