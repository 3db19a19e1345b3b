/** Adds the name of the file to relais commands in remedies, if it is not relais.yaml. */
import { fileWord } from './quote.ts';

/** The arguments of each verb before the file. Verbs without a file are missing. */
const wordsBeforeFile = {
  'apply|ca|check|leave|level|notify|plan|recover|render|report|rotate-key|status|upgrade|web|why': '',
  'reboot|resume|standby': ' [\\w.-]+',
  'drill fence': ' [\\w.-]+',
  maintenance: ' (?:on|off)',
  move: ' [\\w.-]+ [\\w.-]+',
  history: '(?: show (?:\\d+|in-force))?',
  rollback: '(?: \\d+)?',
} as const;

const verbs = Object.entries(wordsBeforeFile).map(([verb, words]) => `(?:${verb})\\b${words}`);

/** Leaves out commands that already name a file, and descriptions such as `relais upgrade, by root`. */
const advised = new RegExp(
  `\\brelais (?:${verbs.join('|')})(?![\\w-]|, by )(?! (?:show |\\d|-(?!\\S)|['"]|[\\w~-]*[./]\\S*\\w))`,
  'g',
);

export const nameFile = (text: string, file: string): string =>
  file === 'relais.yaml' ? text : text.replace(advised, (command) => `${command}${fileWord(file)}`);
