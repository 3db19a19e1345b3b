/** Fetches the folders of a server's stacks, without their data, and makes their lines for relais.yaml. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { disk } from '../../actions/read-stacks.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import { readOutput } from '../../hosts/read-output.ts';
import { type FirstLines, firstLines } from '../../subjects/compose/first-lines.ts';
import { type MovedStack, sortStacks } from './moved-stacks.ts';
import type { Machine } from './open-machines.ts';

export interface FetchedStack extends MovedStack {
  /** Its folder, as tar.gz. */
  readonly archive: Uint8Array;
  readonly lines: FirstLines;
}

const mostBytes = 100e6;

/** $1 is the folder, and the input names what is left out. Exit code 1 is for a file that has changed. */
const pack = `tar -cz -C "$1" --exclude-vcs --anchored --no-wildcards --exclude-from=- . || [ $? = 1 ]`;

/** @throws HostError */
export const fetchStacks = async (
  machine: Machine,
  signal: AbortSignal,
): Promise<readonly FetchedStack[] | Diagnostic> => {
  const all: FetchedStack[] = [];
  for (const stack of sortStacks(machine.server).moved) {
    const archive = await packed(machine, stack, signal);
    const lines = archive === undefined ? tooLarge(machine, stack) : linesOf(archive, stack);
    if ('code' in lines) return lines;
    if (archive !== undefined) all.push({ ...stack, archive, lines });
  }
  return all;
};

const packed = async ({ host, ssh }: Machine, { folder, written }: MovedStack, signal: AbortSignal) => {
  const inside = written.filter((each) => each.startsWith(`${folder}/`));
  const stdin = inside.map((each) => `.${each.slice(folder.length)}\n`).join('');
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of readOutput(host.name, ssh, { text: pack, parameters: [folder], stdin }, signal)) {
    bytes += piece.length;
    if (bytes > mostBytes) return undefined;
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
};

const linesOf = (archive: Uint8Array, { name, file }: MovedStack): FirstLines | Diagnostic => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-stack-'));
  try {
    spawnSync('tar', ['-xz', '--no-same-owner', '-C', folder], { input: archive });
    return firstLines(path.join(folder, file), `./${name}/${file}`, disk);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

const tooLarge = ({ host }: Machine, { folder }: MovedStack): Diagnostic =>
  fault('twin/large-project', {
    host: host.name,
    message: `${printableLine(folder)} has more than 100 MB besides its volumes, and this machine needs a copy of it.`,
    remedy: 'Move dumps and other large files elsewhere, and run the same command again.',
  });
