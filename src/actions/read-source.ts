/** Reads a text file or standard input, checks its encoding, and recognises files of another format. */

import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { quote } from '../command/quote.ts';
import { fileSchema } from '../config/schema/file-schema.ts';
import { keysOf, schemaAt } from '../config/schema-at.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { rememberSource } from '../diagnostic/source-texts.ts';
import type { ActionEnvironment } from './action-context.ts';

/** Code for a file that can't be read: a mistake on the command line, not in the file. */
export const unreadable = 'config/unreadable';

/** Keeps standard input, because it can be read only once, and some verbs read their file again. */
const readBy = new WeakMap<ActionEnvironment['signal'], Promise<Buffer>>();

const standardInput = ({ signal }: ActionEnvironment, input: Readable): Promise<Buffer> => {
  const read = readBy.get(signal) ?? buffer(input);
  readBy.set(signal, read);
  return read;
};

/** A relais.yaml, or a file of another tool. */
type Wanted = 'relais.yaml' | 'other';

/** @param file `-` for standard input. @returns its text, or why it can't be read */
export const readSource = async (
  file: string,
  context: ActionEnvironment,
  wanted: Wanted = 'relais.yaml',
  input: Readable = process.stdin,
): Promise<string | Diagnostic> => {
  try {
    const bytes = file === '-' ? await standardInput(context, input) : await readFile(path.resolve(context.cwd, file));
    const text = decodeText(bytes, file);
    // YAML allows a byte order mark; the other formats do not.
    return wanted === 'other' && typeof text === 'string' ? text.replace(/^\uFEFF/, '') : text;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EISDIR') return fault(unreadable, aFolder(file, context.cwd));
    return fault(unreadable, {
      message: code === 'ENOENT' ? `There is no file ${file}.` : `${file} can’t be read (${code ?? String(error)}).`,
      remedy: code === 'ENOENT' ? whenAbsent[wanted] : 'Check the permissions of the file.',
    });
  }
};

const whenAbsent: Readonly<Record<Wanted, string>> = {
  'relais.yaml': 'Create one with relais init, or name another file.',
  other: 'Name an existing file, or - for standard input.',
};

/** The message for a folder in place of a file. Suggests the relais.yaml in it. */
export const aFolder = (folder: string, cwd: string): { readonly message: string; readonly remedy: string } => {
  const within = path.join(folder, 'relais.yaml');
  return {
    message: `${folder} is a folder, not a file.`,
    remedy: existsSync(path.resolve(cwd, within)) ? `Name the file in it: ${quote(within)}` : 'Name a file.',
  };
};

/** The message for empty input, often because the command before a pipe failed. */
export const nothingIn = (file: string): Diagnostic =>
  fault('config/nothing', {
    message: file === '-' ? 'Standard input is empty.' : `${file} is empty.`,
    remedy: file === '-' ? 'Check whether the command before the pipe failed.' : 'Name a file that is not empty.',
  });

/** Keeps a byte order mark. @param file the name for diagnostics */
export const decodeText = (bytes: Buffer, file: string): string | Diagnostic => {
  const text = bytes.toString();
  if (isUtf8(bytes)) return text;
  // The diagnostic shows its line.
  rememberSource(file, text);
  const before = text.slice(0, text.indexOf('\uFFFD'));
  const convert = (from: string): string => `iconv -f ${from} -t utf8${file === '-' ? '' : ` ${quote(file)}`}`;
  return fault('config/not-utf-8', {
    message: 'This byte is not valid UTF-8, and would be lost.',
    remedy: `Save the file as UTF-8. To convert it from Latin-1: ${convert('latin1')}\nFrom UTF-16, which PowerShell writes: ${convert('utf16')}`,
    place: { file, line: before.split('\n').length, column: before.length - before.lastIndexOf('\n') },
  });
};

type Format = 'cib' | 'crm' | 'corosync' | 'keepalived';

interface Given {
  readonly text: string;
  readonly file: string;
  /** The format that was expected. */
  readonly from: Format | 'relais.yaml';
  readonly verb: 'import' | 'convert' | 'other';
}

/** Recognises commands and output of pcs, which relais can't import. The cluster itself has their result. */
export const ofPcs = (text: string, file: string): Diagnostic | undefined => {
  const found = pcsSigns.map((sign) => text.search(sign)).find((at) => at !== -1);
  if (found === undefined) return undefined;
  const before = text.slice(0, found);
  return fault('import/of-pcs', {
    message: 'This is input or output of pcs, which relais can’t read.',
    remedy:
      'Import the running cluster: relais import --from live HOST > relais.yaml. Or save its CIB on a node: pcs cluster cib cib.xml; then: relais import --from cib cib.xml > relais.yaml',
    place: { file, line: before.split('\n').length, column: found - before.lastIndexOf('\n') },
  });
};

/** Commands, also after a prompt or sudo, and the output of `pcs config`, `pcs resource config` and `pcs status`. */
const pcsSigns: readonly RegExp[] = [
  /(?<=^[ \t]*(?:(?:\[[^\]\n]{0,80}\]|[\w.@-]{1,80}:[^\s#$]{0,80})[#$][ \t]+)?(?:sudo[ \t]+)?)pcs[ \t]+(?:-{1,2}\S+[ \t]+)*(?:cluster|resource|stonith|constraint|property|host|node|alert|tag|quorum|acl|config|status)\b/m,
  /(?<=^[ \t]*)(?:Resource|Clone|Group|Bundle|Master): \S+(?: \(class=.*)?\r?\n[ \t]+(?:Attributes|Meta Attrs|Meta Attributes|Operations|Resource|Group):/m,
  /^Cluster Name: .*\r?\n(?:Corosync|Pacemaker) Nodes:/m,
];

/** Recognises a file of another format. Call it only for a text with faults. @returns undefined when the format is, or may be, the expected one */
export const wrongFormat = (given: Given): Diagnostic | undefined => {
  const { text, file, from } = given;
  if (isOwn(text, from)) return undefined;
  const pcs = ofPcs(text, file);
  if (pcs !== undefined) return pcs;
  const other = signs.find(([format, sign]) => format !== from && sign.test(text));
  if (other === undefined && from !== 'cib') return undefined;
  const [format, sign] = other ?? [undefined, /\S/];
  const found = text.slice(text.search(sign));
  const before = text.slice(0, text.length - found.trimStart().length);
  return fault('import/wrong-format', {
    ...(format === undefined ? isNoXml : looksLike(format, given)),
    place: { file, line: before.split('\n').length, column: before.length - before.lastIndexOf('\n') },
  });
};

/** Whether the text has a feature that only the expected format has. */
const isOwn = (text: string, from: Given['from']): boolean =>
  from === 'relais.yaml' ? ownKeys.test(text) : signs.some(([format, sign]) => format === from && sign.test(text));

const looksLike = (format: Format, { file, from, verb }: Given) => ({
  message: `This looks like ${names[format]}, not like ${names[from]}.`,
  remedy:
    verb === 'other' || (verb === 'convert' && format === 'keepalived')
      ? `Convert it to a relais.yaml: relais import --from ${format} ${quote(file)} > ${targetFor(file)}`
      : `Use the option --from ${format}`,
});

/** The shell empties the target before the source is read. */
const targetFor = (file: string): string => (path.basename(file) === 'relais.yaml' ? 'new.yaml' : 'relais.yaml');

const isNoXml = {
  message: 'This is not a CIB, because it is not XML.',
  remedy: 'Use the output of “cibadmin --query”, or choose another format with --from.',
};

const names: Readonly<Record<Given['from'], string>> = {
  cib: 'a CIB',
  crm: 'text of the crm shell',
  corosync: 'a corosync.conf',
  keepalived: 'a keepalived.conf',
  'relais.yaml': 'a relais.yaml',
};

const crmWords = [
  ...['node', 'primitive', 'rsc_template', 'group', 'clone', 'ms', 'bundle', 'tag', 'fencing_topology', 'alert'],
  ...['location', 'colocation', 'order', 'rsc_ticket', 'property', 'rsc_defaults', 'op_defaults', 'acl_target'],
];

/** Only a CIB is XML. */
const signs: readonly (readonly [Format, RegExp])[] = [
  ['cib', /^\s*<[?!\w]/],
  ['corosync', /^[ \t]*(totem|nodelist|quorum|logging)[ \t]*\{/m],
  ['keepalived', /^[ \t]*(global_defs|vrrp_\w+|virtual_server|static_\w+)\b/m],
  // Sections of other formats can have the name of a crm command, but a brace or colon follows them.
  ['crm', new RegExp(String.raw`^[ \t]*(configure[ \t]*$|crm[ \t]|(${crmWords.join('|')})[ \t]+[^\s{:])`, 'm')],
];

/** Keys of a relais.yaml, at the start of a line. */
const ownKeys = new RegExp(`^["']?(${keysOf(schemaAt(fileSchema, [])).join('|')})["']?[ \\t]*:`, 'm');
