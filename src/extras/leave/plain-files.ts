/** Collects the files of the plain server from the subjects, for leave/hand_on.py. */
import { type Command, command, withStdin } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import { secret } from '../../command/secret.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { LeaveFiles } from '../../contracts/leave.ts';
import { desiredState } from '../../plan/desired.ts';
import type { PlainFile } from '../../subjects/plain-server.ts';
import { standaloneParts } from '../../subjects/subject-list.ts';

/** A file whose content is known. */
type Resolved = Exclude<PlainFile, { kind: 'derived' }>;

export interface PlainFiles {
  readonly files: readonly Resolved[];
  /** Copies of the node's files that differ from what relais.yaml gives. No server reads them. */
  readonly copies: readonly string[];
}

/** @param read returns the text of a file on the kept node, or undefined if there is none */
export const findPlainFiles = async (
  config: ClusterConfig,
  keep: string,
  read: (path: string) => Promise<string | undefined>,
): Promise<PlainFiles> => {
  const declared = standaloneParts.flatMap(({ files }) => files?.(config) ?? []);
  // Services of one kind need the same files.
  const unique = [...new Map(declared.map((file) => [file.path, file])).values()];
  const installed = new Map(
    [...(desiredState(config).nodes.get(keep)?.values() ?? [])].flatMap((each) =>
      each.kind === 'file' ? [[each.path, each.content] as const] : [],
    ),
  );
  const resolve = async (file: PlainFile): Promise<readonly Resolved[]> => {
    if (file.kind === 'derived') {
      const content = file.derive((await Promise.all(file.from.map(read))).join(''));
      return content === undefined ? [] : [{ kind: 'text', path: file.path, mode: file.mode, content }];
    }
    if (file.kind !== 'text' || file.former === undefined) return [file];
    const found = await read(file.former);
    if (found === undefined || found === installed.get(file.former)) return [file];
    return [file, { kind: 'copy', path: `${file.path}${copyEnding}`, from: file.former }];
  };
  const files = (await Promise.all(unique.map(resolve))).flat();
  return { files, copies: files.map(({ path }) => path).filter((path) => path.endsWith(copyEnding)) };
};

const copyEnding = '.before-leave';

/** @param tests pairs of a server's unit and the command that tests its configuration. @param root only for tests */
export const handOn = (files: readonly Resolved[], tests: readonly string[], root = ''): Command =>
  withStdin(command(...sentProgram('leave.hand_on'), root, ...tests), secret(JSON.stringify(byKind(files))));

const byKind = (files: readonly Resolved[]): LeaveFiles => {
  const moved = (kind: 'copy' | 'folder') =>
    files.flatMap((file) => (file.kind === kind ? { path: file.path, source: file.from } : []));
  return {
    texts: files.flatMap((file) =>
      file.kind === 'text' ? { path: file.path, content: file.content, mode: file.mode } : [],
    ),
    copies: moved('copy'),
    folders: moved('folder'),
    links: files.flatMap((file) => (file.kind === 'link' ? { path: file.path, target: file.target } : [])),
    gone: files.flatMap((file) =>
      file.kind === 'gone' ? expandBraces(file.path).map((pattern) => ({ pattern, target: file.target })) : [],
    ),
  };
};

const expandBraces = (pattern: string): readonly string[] => {
  const [, before, choices, after] = /^(.*?)\{(.*?)\}(.*)$/.exec(pattern) ?? [];
  return choices?.split(',').flatMap((each) => expandBraces(`${before}${each}${after}`)) ?? [pattern];
};
