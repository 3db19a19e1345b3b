/** Runs `relais files`: lists the files that were deleted or replaced in a replicated folder, and restores them. */

import { type FoundFiles, restoreFiles } from '../actions/files.ts';
import { countText } from '../diagnostic/count-text.ts';
import { isFault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import { type KeptFile, printPath } from '../subjects/program-data/deleted-files.ts';
import type { CliContext } from './cli-context.ts';
import { type ConfirmFlags, isConfirmed } from './confirm.ts';
import { loadConfig } from './load-config.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface FilesFlags extends ConfirmFlags {
  readonly since: string;
  readonly replaced?: true;
  readonly output: 'text' | 'json';
}

export const runFilesList = async (
  folder: string,
  file: string,
  { since, output }: FilesFlags,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const { found, diagnostics } = await restoreFiles({ folder, since }, config, cliContext, async () => undefined);
  printDiagnostics(diagnostics, cliContext);
  if (found === undefined || diagnostics.some(isFault)) cliContext.exit(1);
  if (found === undefined) return;
  if (output === 'json') return cliContext.out(asJson(found));
  cliContext.err(`${headline(found, ['deleted', 'replaced'])}\n`);
  cliContext.out(
    allOf(found)
      .map((each) => `${lineOf(each)}\n`)
      .join(''),
  );
};

export const runFilesRestore = async (
  folder: string,
  file: string,
  { since, replaced, output, ...flags }: FilesFlags,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const kinds: readonly KeptFile['kind'][] = replaced === true ? ['deleted', 'replaced'] : ['deleted'];
  const choose = async (found: FoundFiles): Promise<FoundFiles['files'] | undefined> => {
    const chosen = new Map(
      [...found.files].map(([node, files]) => [node, files.filter(({ kind }) => kinds.includes(kind))] as const),
    );
    const files = allOf({ files: chosen });
    cliContext.err(
      `${headline(found, kinds)}\n${files
        .slice(0, shownMost)
        .map((each) => `  ${lineOf(each)}\n`)
        .join('')}`,
    );
    if (files.length > shownMost) cliContext.err(`  and ${count(files.length - shownMost, 'file')} more\n`);
    const newer = allOf(found).filter(({ kind }) => kind === 'newer').length;
    if (newer > 0 && replaced === true)
      cliContext.err(
        `${count(newer, 'file')} ${newer === 1 ? 'stays' : 'stay'} unchanged: no node has a version from before that time.\n`,
      );
    const later = allOf(found).filter(({ kind }) => kind === 'later').length;
    if (later > 0)
      cliContext.err(
        `${count(later, 'file')} written after that time ${later === 1 ? 'stays' : 'stay'} deleted. To restore such files, leave out --replaced.\n`,
      );
    const others = allOf(found).length - files.length - newer - later;
    if (others > 0)
      cliContext.err(
        `${count(others, 'file')} replaced since then ${others === 1 ? 'stays' : 'stay'} unchanged. To restore earlier versions, add --replaced.\n`,
      );
    if (files.length === 0) return undefined;
    return (await isConfirmed('Restore these files?', 'files/not-confirmed', flags, cliContext)) ? chosen : undefined;
  };
  const wishes = { folder, since, version: replaced === true ? 'of that time' : 'last' } as const;
  const { found, restored, diagnostics } = await restoreFiles(wishes, config, cliContext, choose);
  printDiagnostics(diagnostics, cliContext);
  if (found === undefined || diagnostics.some(isFault)) cliContext.exit(1);
  if (found !== undefined && restored !== undefined)
    cliContext.err(`${count(restored, 'file')} ${restored === 1 ? 'is' : 'are'} restored in ${found.folder}.\n`);
  if (found !== undefined && output === 'json') cliContext.out(asJson(found, restored ?? 0));
};

const shownMost = 10;

const allOf = ({ files }: Pick<FoundFiles, 'files'>): readonly KeptFile[] =>
  [...files.values()].flat().toSorted((a, b) => a.time - b.time || (a.path < b.path ? -1 : 1));

const headline = (found: FoundFiles, kinds: readonly KeptFile['kind'][]): string => {
  const files = allOf(found);
  const counts = kinds.map((kind) => `${count(files.filter((each) => each.kind === kind).length, 'file')} ${kind}`);
  return `${found.folder}, since ${found.since} (clock of ${found.clockOf}): ${counts.join(', ')}.`;
};

const lineOf = ({ kind, time, bytes, path }: KeptFile): string =>
  `${new Date(time * 1000).toISOString().slice(0, 19)}Z  ${kind.padEnd(8)}  ${String(bytes).padStart(11)}  ${visible(printPath(path))}`;

const count = (number: number, what: string): string => `${countText(number)} ${what}${number === 1 ? '' : 's'}`;

const asJson = (found: FoundFiles, restored?: number): string =>
  `${JSON.stringify(
    {
      ...{ format: 'relais.files/1', folder: found.folder, since: found.since, clockOf: found.clockOf },
      files: [...found.files].flatMap(([node, files]) =>
        files.map((each) => ({ ...each, path: printPath(each.path), node })),
      ),
      ...(restored !== undefined && { restored }),
    },
    null,
    2,
  )}\n`;
