/** Whole files with their content, mode and owner, and symbolic links. */
import { structuredPatch } from 'diff';
import { script } from '../../command/command.ts';
import type { Secret } from '../../command/secret.ts';
import { absent, filesFact } from '../../facts/files.ts';
import type { CorosyncConf, CorosyncItem } from '../../formats/corosync/conf.ts';
import { diffCorosyncConf } from '../../formats/corosync/diff-corosync-conf.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import { editCorosyncConf, printCorosyncConf } from '../../formats/corosync/print-corosync-conf.ts';
import { corosyncHeader } from '../corosync-members.ts';
import { type FileElement, type LinkElement, sha256Of } from '../element.ts';
import type { ElementKind } from '../element-kind.ts';

const stateOf = ({ path, content }: FileElement) =>
  filesFact([{ path, want: typeof content === 'string' ? 'text' : 'digest' }]);

/** A manual corosync.conf may have the same settings in other lines. */
const saysTheSame = ({ content }: FileElement, desired: FileElement): boolean => {
  if (content === desired.content || sha256Of(content) === sha256Of(desired.content)) return true;
  if (sha256Of(desired.content) === '') return true;
  if (desired.of !== 'corosync' || typeof content !== 'string' || typeof desired.content !== 'string') return false;
  const [actual, wanted] = [content, desired.content].map((text) => parseCorosyncConf(text).conf);
  return actual !== undefined && wanted !== undefined && diffCorosyncConf(actual, wanted).length === 0;
};

export const fileKind: ElementKind<FileElement> = {
  kind: 'file',
  question: ({ path }) => `what is in ${path}`,
  id: (element) => `file ${element.path}`,
  query: (desired) => stateOf(desired).ask,
  read: (answer, desired) => {
    const state = stateOf(desired);
    state.check?.(answer);
    const { kind, mode, owner, sha256 = '', content } = state.read(answer).get(desired.path) ?? absent;
    // A link has its own mode and owner, so it differs. Its target is not read.
    if (kind !== 'file' && kind !== 'link') return undefined;
    const isSame = sha256 === sha256Of(desired.content);
    return { ...desired, mode, owner, content: isSame ? desired.content : (content ?? { kind: 'digest', sha256 }) };
  },
  change: (desired, actual) => {
    const sameContent = actual !== undefined && saysTheSame(actual, desired);
    if (actual !== undefined && sameContent && actual.mode === desired.mode && actual.owner === desired.owner) {
      return undefined;
    }
    const content = contentOver(actual, desired);
    const detail =
      actual === undefined
        ? []
        : [
            ...(actual.mode === desired.mode ? [] : [`mode ${actual.mode.toString(8)} → ${desired.mode.toString(8)}`]),
            ...(actual.owner === desired.owner ? [] : [`owner ${actual.owner} → ${desired.owner}`]),
            ...contentLines(actual, content),
          ];
    const { node, path, mode, owner, origin } = desired;
    return {
      difference: { node, change: actual === undefined ? 'add' : 'change', title: path, detail, origin },
      steps: [
        {
          id: `${node}/file ${path}`,
          node,
          wave: 'files',
          title: `write ${path}`,
          action: {
            kind: 'write',
            path,
            content,
            mode,
            owner,
            keepAs: desired.keepAs,
          },
          // An agent goes back with the programs that it starts. Only a new one stays: see backupTargetsOf.
          ...(desired.of === 'agent' && actual !== undefined && { backupTargets: [{ kind: 'path', path }] }),
          origin,
        },
      ],
    };
  },
};

const contentOver = (actual: FileElement | undefined, { of, path, content }: FileElement): string | Secret => {
  if (typeof content === 'string') {
    return of === 'corosync' && typeof actual?.content === 'string'
      ? corosyncTextOver(actual.content, content)
      : content;
  }
  if (content.kind === 'digest') throw new Error(`Only the digest of ${path} is known, so it cannot be written.`);
  return content;
};

/**
 * Without comments of the admin, returns the desired text itself, so that all nodes have the same bytes. Comments of another cluster, such as
 * Debian's default cluster, are not kept.
 */
const corosyncTextOver = (actual: string, wanted: string): string => {
  const [before, now] = [actual, wanted].map((text) => parseCorosyncConf(text).conf);
  if (before === undefined || now === undefined || !hasComments(before.items)) return wanted;
  if (clusterOf(before) !== clusterOf(now)) return wanted;
  const { items, ...rest } = editCorosyncConf(before, now);
  const isHeader = (item: CorosyncItem): boolean => item.kind === 'remark' && item.text === corosyncHeader;
  const header: CorosyncItem = { kind: 'remark', text: corosyncHeader };
  return printCorosyncConf({ ...rest, items: [header, ...items.filter((item) => !isHeader(item))] });
};

const hasComments = (items: readonly CorosyncItem[]): boolean =>
  items.some((item) =>
    item.kind === 'remark'
      ? item.text.trim() !== '' && item.text !== corosyncHeader
      : item.kind === 'section' && hasComments(item.items),
  );

const clusterOf = ({ items }: CorosyncConf): string | undefined => {
  const totem = items.flatMap((item) => (item.kind === 'section' && item.name === 'totem' ? item.items : []));
  const name = totem.findLast((item) => item.kind === 'setting' && item.key === 'cluster_name');
  return name?.kind === 'setting' ? name.value : undefined;
};

/** Does not show files that only some users may read, because they may contain secrets. */
const contentLines = ({ content: before, mode }: FileElement, after: string | Secret): readonly string[] => {
  if (typeof before === 'string' && typeof after === 'string' && (mode & 0o004) !== 0) return lineDiff(before, after);
  return sha256Of(before) === sha256Of(after) ? [] : ['content *** → ***'];
};

/** Returns the lines that differ between two texts, with some lines around them. */
const lineDiff = (before: string, after: string): readonly string[] =>
  structuredPatch('', '', before, after, '', '', { context: 1 }).hunks.flatMap((hunk) =>
    hunk.lines.filter((line) => !line.startsWith('\\')),
  );

const make = `if [ -n "$2" ]; then ln -sfn -- "$2" "$1.relais-new" && mv -fT -- "$1.relais-new" "$1"; else rm -f -- "$1"; fi`;

const linkStateOf = ({ path }: LinkElement) => filesFact([{ path, want: 'text' }]);

/** Symbolic links, such as those of a2enmod and a2ensite. */
export const linkKind: ElementKind<LinkElement> = {
  kind: 'link',
  question: ({ path }) => `where ${path} points to`,
  id: (element) => `link ${element.path}`,
  query: (desired) => linkStateOf(desired).ask,
  read: (answer, desired) => {
    const state = linkStateOf(desired);
    state.check?.(answer);
    const { kind, target = '?' } = state.read(answer).get(desired.path) ?? absent;
    return { ...desired, target: kind === 'absent' ? '' : target };
  },
  change: (desired, actual) => {
    const before = actual?.target ?? '';
    if (before === desired.target) {
      return undefined;
    }
    const { node, path, target, origin } = desired;
    const title = target === '' ? `${path} (deleted)` : path;
    return {
      difference: { node, change: target === '' ? 'remove' : before === '' ? 'add' : 'change', title, origin },
      steps: [
        {
          id: `${node}/link ${path}`,
          node,
          wave: 'files',
          title: target === '' ? `delete ${path}` : `link ${path}`,
          action: { kind: 'run', commands: [script(make, path, target)] },
          backupTargets: [{ kind: 'path', path }],
          origin,
        },
      ],
    };
  },
};
