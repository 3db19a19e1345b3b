/** Finds the commands in a remedy. */

interface Part {
  readonly kind: 'text' | 'command';
  readonly words: string;
}

/** Programs in remedies. Their arguments continue to the end of the clause. */
const programs = 'systemctl|journalctl|corosync-[a-z]+|crm_[a-z]+|cibadmin|ip address|uptime';

/** Verbs of the command line: in "relais first checks", relais is the subject of a sentence. */
const verbs = [
  ...['init', 'import', 'twin', 'check', 'plan', 'apply', 'lab', 'status', 'why', 'report', 'move', 'standby'],
  ...['resume', 'reboot', 'maintenance', 'upgrade', 'web', 'recover', 'drill', 'backup', 'files', 'history'],
  ...['notify', 'rotate-key', 'ca', 'rollback', 'leave', 'render', 'logs'],
];

/** @param names nodes and services, which can be arguments of a relais command */
export const splitCommands = (text: string, names: readonly string[]): readonly Part[] => {
  const known = names.map((name) => name.replaceAll(/[^\w-]/g, '\\$&'));
  const words = [
    '--?[\\w-]+(?:[= ][\\w-]+:[\\w-]+(?:\\.[\\w-]+)*)?',
    '\\S+\\.ya?ml',
    'on',
    'off',
    'fence',
    'show',
    'list',
    'now',
    'restore',
    '\\d+',
    ...known,
  ].join('|');
  const command = new RegExp(
    `\`([^\`]+)\`|(\\brelais (?:${verbs.join('|')})(?![\\w-])(?: (?:${words})(?![\\w-]))*|\\b(?:${programs})\\b(?: (?![A-Z(])[^\\s,;:)]*[^\\s,;:).])*)`,
    'g',
  );
  const parts: Part[] = [];
  let end = 0;
  for (const match of text.matchAll(command)) {
    parts.push({ kind: 'text', words: text.slice(end, match.index) });
    parts.push({ kind: 'command', words: match[1] ?? match[2] ?? '' });
    end = match.index + match[0].length;
  }
  return [...parts, { kind: 'text' as const, words: text.slice(end) }].filter((part) => part.words !== '');
};
