/** Removes `sudo` and `crm configure` before a command, and follows the levels of the crm shell. */

import { type Diagnostic, note, warning } from '../../../../diagnostic/diagnostic.ts';
import type { Word } from '../syntax/words.ts';
import { type Level, type LogicalLine, logicalLines } from './logical-line.ts';
import { shown } from './reader.ts';

export interface Stripped {
  /** The level of the words. */
  readonly level: Level;
  readonly words: readonly Word[];
  /** The level of the next lines. */
  readonly after: Level;
  /** The next lines, up to this one, are input of the command: `<<EOF`. */
  readonly hereDocumentEnd?: string;
  /** Commands that the shell gets on its standard input, for `level`. */
  readonly fed?: Fed;
}

/** `level` is the level after the line before, `prompt` that of this line's prompt. */
export const stripPrefix = (all: readonly Word[], prompt: Level | undefined, level: Level): Stripped => {
  const words = withoutSudo(all);
  const here = prompt ?? level;
  const first = words[0]?.text ?? '';
  if (isCrm(words[0])) return stripCrm(words.slice(1), here);
  if (here === 'system') return { level: 'system', words, after: 'system' };
  if (isUp(first) && words.length === 1)
    return { level: here, words: [], after: here === 'configure' ? 'root' : 'any' };
  if (isConfigure(first) && here !== 'elsewhere') return stripConfigure(words.slice(1), here);
  if (here !== 'any' && here !== 'configure' && words.length === 1 && levels.includes(first)) {
    return { level: here, words: [], after: 'elsewhere' };
  }
  return { level: here, words, after: here };
};

/** Reads a pipeline with the crm shell, for example `cat <<EOF | crm configure`. */
export const stripPipeline = (
  pipeline: readonly (readonly Word[])[],
  prompt: Level | undefined,
  level: Level,
): Stripped => {
  const at = pipeline.findIndex((words) => isCrm(withoutSudo(words)[0]));
  const stripped = stripPrefix(pipeline[Math.max(0, at)] ?? [], prompt, level);
  const before = pipeline[at - 1];
  if (before === undefined) {
    // The end of another program's input is not a command.
    const { end } = at < 0 ? findHere(pipeline[0] ?? []) : {};
    return end === undefined ? stripped : { ...stripped, hereDocumentEnd: end };
  }
  const isLoaded = stripped.words[0]?.text === 'load' && stripped.words.at(-1)?.text === '-';
  if (stripped.words.length > 0 && !isLoaded) return stripped;
  const here = findHere(before);
  if (here.end !== undefined && at === 1) {
    return { level: stripped.level, words: [], after: stripped.level, hereDocumentEnd: here.end };
  }
  const fed: Fed = at === 1 ? textFrom(before) : { unread: before };
  return { level: stripped.level, words: [], after: prompt ?? level, fed };
};

/** Reads options after `crm`, then a level or a command of the root level. */
const stripCrm = (words: readonly Word[], before: Level): Stripped => {
  let at = 0;
  let file: Word | undefined;
  while (words[at]?.text.startsWith('-') === true) {
    const option = words[at]?.text ?? '';
    if (option === '-f' || option === '--file') file = words[at + 1];
    at += /^-[DcXfHo]$|^--(display|cib|file|history|opt|scriptdir)$/.test(option) ? 2 : 1;
  }
  const { words: plain, end, given } = findHere(words.slice(at));
  const into = end === undefined ? {} : { hereDocumentEnd: end };
  const fedBy = (text: Word): Stripped => ({
    level: isConfigure(plain[0]?.text ?? '') ? 'configure' : 'root',
    words: [],
    after: before,
    fed: { text: text.text, at: text },
  });
  if (file !== undefined && file.text !== '-') {
    return { level: 'root', words: [], after: before, fed: { unread: [file] } };
  }
  const redirected = plain.findIndex((word) => /^<[^<]*$/.test(word.text) && !word.text.includes('>'));
  if (redirected >= 0) {
    return {
      level: 'root',
      words: [],
      after: before,
      fed: { unread: plain.slice(plain[redirected]?.text === '<' ? redirected + 1 : redirected) },
    };
  }
  if (given !== undefined) return fedBy(given);
  const [first, ...others] = plain;
  if (first === undefined) return { level: 'root', words: [], after: 'root', ...into };
  if (!isConfigure(first.text)) return { level: 'elsewhere', words: plain, after: before, ...into };
  if (others.length === 0) return { level: 'configure', words: [], after: 'configure', ...into };
  // crm configure load update - <<EOF
  if (end !== undefined) return { level: 'configure', words: [], after: 'configure', ...into };
  // After `show`, the next lines are definitions.
  const after = others[0]?.text === 'show' ? 'any' : before;
  return { level: 'configure', words: others, after };
};

const stripConfigure = (words: readonly Word[], before: Level): Stripped =>
  words.length === 0
    ? { level: 'configure', words: [], after: 'configure' }
    : { level: 'configure', words, after: before };

/** Removes `sudo`, `sudo -i` and `sudo -u root`. */
export const withoutSudo = (words: readonly Word[]): readonly Word[] => {
  if (words[0]?.text !== 'sudo') return words;
  let at = 1;
  while (words[at]?.text.startsWith('-') === true) at += /^-[CDghpRTUu]$/.test(words[at]?.text ?? '') ? 2 : 1;
  return words.slice(at);
};

export const isCrm = (word: Word | undefined): boolean =>
  word !== undefined && /^(?:(?:\/usr)?\/s?bin\/)?crm$/.test(word.text);

const isUp = (word: string): boolean => ['up', '..', 'end', 'back', 'exit', 'quit', 'bye'].includes(word);

/** The crm shell accepts unique short forms. */
export const isConfigure = (word: string): boolean => word.length >= 3 && 'configure'.startsWith(word);

const levels = [
  'cib',
  'cibstatus',
  'cluster',
  'corosync',
  'history',
  'maintenance',
  'node',
  'options',
  'ra',
  'resource',
];

interface Here {
  /** The line that ends the text. */
  readonly end?: string;
  /** The text itself. */
  readonly given?: Word;
  /** Words of the command before it. */
  readonly words: readonly Word[];
}

/** Finds input of a command that is written in the text: `<<EOF` with the lines up to it, or `<<<` with a word. */
const findHere = (words: readonly Word[]): Here => {
  const at = words.findIndex((word) => word.text.startsWith('<<'));
  const found = words[at];
  if (found === undefined) return { words };
  const before = words.slice(0, at);
  const isString = found.text.startsWith('<<<');
  const joined = isString ? found.text.slice(3) : found.text.slice(2).replace(/^-/, '');
  const named = joined === '' ? words[at + 1] : { ...found, text: joined };
  if (named === undefined) return { words: before };
  return isString ? { words: before, given: named } : { words: before, end: named.text };
};

/** Commands that change definitions, so ignoring them matters. */
const changing = [
  'delete rm remove rename modgroup erase filter load import set edit template assist default-timeouts bug op schema upgrade',
].flatMap((words) => words.split(' '));

const harmless = [
  'show verify commit cib cibstatus status save ptest simulate graph refresh reset validate-all rsctest ra resource cluster',
  'get-property get_property show-property show_property options history help quit bye exit end up back ls cd corosync script',
  'configure maintenance site report list_resource list-resource validate_all',
].flatMap((words) => words.split(' '));

/** Other programs that tutorials use between the commands. */
const programs = [
  'apt apt-get aptitude dpkg yum dnf zypper systemctl service update-rc.d chkconfig ssh scp rsync ping ip ifconfig iptables',
  'nft ufw vi vim nano cat echo printf cp mv chmod chown mkdir ls cd grep sed tee hostnamectl hostname corosync-keygen corosync-cfgtool',
  'corosync-quorumtool corosync-cmapctl crm_mon crm_verify crm_resource crm_node crm_simulate crm_attribute cibadmin',
  'stonith_admin reboot passwd export for do done',
].flatMap((words) => words.split(' '));

/** Tells whether a line with this first word is for the system, not for the crm shell. */
export const isProgram = (word: string): boolean => programs.includes(word.toLowerCase());

/** Returns a message about a line that defines nothing, or undefined if its first word is unknown. */
export const skipped = (words: readonly Word[], isSystem: 'system' | 'shell'): Diagnostic | undefined => {
  const [first] = words;
  if (first === undefined) return undefined;
  const text = shown(shortened(words));
  const word = first.text.toLowerCase();
  const about = { place: first.place };
  if (isSystem === 'shell' && changing.includes(word)) {
    return warning('crmsh/not-run', {
      message: `${text} changes other definitions. It is ignored.`,
      remedy: 'Make the change directly in the text.',
      ...about,
    });
  }
  if (isSystem === 'system' || harmless.includes(word) || programs.includes(word)) {
    return note('crmsh/left-aside', {
      message: `${text} defines nothing. It is ignored.`,
      remedy: 'Nothing to do.',
      ...about,
    });
  }
  return undefined;
};

/** Returns the command and its first argument. The rest can contain secrets. */
const shortened = (words: readonly Word[]): string => {
  const texts = words.slice(0, 3).map((word) => word.text);
  return words.length > 3 ? `${texts.join(' ')} …` : texts.join(' ');
};

/** `unread` are the words of a program or file with the input, which is not read. */
type Fed = { readonly text: string; readonly at: Word } | { readonly unread: readonly Word[] };

/** Returns the output of `echo`, and of `printf` without a format, as in bash. */
const textFrom = (words: readonly Word[]): Fed => {
  const [program, ...rest] = words;
  const options = rest.findIndex((word) => !/^-[neE]+$/.test(word.text));
  const given = options < 0 ? [] : rest.slice(options);
  const [first] = given;
  if (first === undefined) return { unread: words };
  const text = given.map((word) => word.text).join(' ');
  if (program?.text === 'printf') return text.includes('%') ? { unread: words } : { text: withFeeds(text), at: first };
  if (program?.text !== 'echo') return { unread: words };
  const isExpanded = rest.slice(0, options).some((word) => word.text.includes('e'));
  return { text: isExpanded ? withFeeds(text) : text, at: first };
};

const withFeeds = (text: string): string => text.replaceAll('\\n', '\n');

/** Returns the lines of such a text with their places in the word. Each line break has two characters there. */
export const linesFed = (text: string, at: Word): LogicalLine[] => {
  const starts = [0];
  for (const line of text.split('\n')) starts.push((starts.at(-1) ?? 0) + line.length + 2);
  const quote = at.place !== undefined && at.place.length !== undefined && at.place.length > at.text.length ? 1 : 0;
  return logicalLines(text).map((line) => ({
    ...line,
    pieces: line.pieces.map((piece) => ({
      ...piece,
      line: at.place?.line ?? 1,
      column: (at.place?.column ?? 1) + quote + (starts[piece.line - 1] ?? 0) + piece.column - 1,
    })),
  }));
};
