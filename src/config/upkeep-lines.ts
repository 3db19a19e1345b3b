/** The lines `notify:` and `backups:` of a file that relais writes. */
import { stringify } from 'yaml';

/** Any other URL gets JSON. */
const kinds: readonly (readonly [RegExp, string])[] = [
  [/^\//, 'command'],
  [/^(?!https?:)/, 'mail'],
  [/^https?:\/\/[^/]*\bntfy\b/, 'ntfy'],
  [/^https:\/\/hooks\.slack\.com\//, 'slack'],
  [/^https?:\/\/[^/]+\/hooks\//, 'mattermost'],
  [/^https:\/\/[^/]+\.(powerplatform|logic\.azure)\.com[:/]/, 'teams'],
];

/** @param answer a mail address, a URL, or either of them after its kind and = */
export const alertTargetOf = (answer: string): { readonly kind: string; readonly target: string } => {
  const [, named, target = ''] = /^(?:([a-z]+)=)?(.*)$/s.exec(answer) ?? [];
  return { kind: named ?? kinds.find(([pattern]) => pattern.test(target))?.[1] ?? 'webhook', target };
};

export const notifyLine = (answer: string | undefined): string => {
  if (!answer)
    return '# notify: [{ mail: admin@example.org }] # without it, nobody hears of a lost node or a failed backup';
  const { kind, target } = alertTargetOf(answer);
  return `notify: ${stringify([{ [kind]: target }], { collectionStyle: 'flow', lineWidth: 0 }).trimEnd()} # gets an alert when something fails`;
};

/** @param arbiter its address */
export const backupsComment = (arbiter: string | undefined): string =>
  `# backups: sftp://USER@HOST/FOLDER # ${arbiter === undefined ? 'sites with data need a store, an arbiter, or backups: none' : 'without this line, the arbiter gets the backups of database and files'}`;
