/** Runs site_content/commands.py on a folder of this machine, and cuts it off at will. */
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { siteContentProgram } from '../src/plan/elements/site-content.ts';
import { cuttable } from './support/cut-off.ts';

export type Files = Readonly<Record<string, string>>;

export interface Run {
  /** It is killed before the change of that number. */
  readonly cut?: number;
  readonly env?: Readonly<Record<string, string>>;
}

interface Placing extends Run {
  readonly program?: string;
  /** Last change of the files, in s since the epoch. */
  readonly time?: number;
}

export interface ContentHere {
  /** Holds the site, and whatever else a test needs. */
  readonly folder: string;
  readonly site: string;
  readonly link: string;
  readonly run: (words: readonly string[], input?: Uint8Array, how?: Run) => Ended;
  readonly place: (digest: string, files: Files, how?: Placing) => Ended;
  /** As relais sends them. */
  readonly archiveOf: (files: Files, time?: number) => Uint8Array;
  /** Empties the site. */
  readonly clear: () => void;
  readonly remove: () => void;
}

interface Ended {
  readonly status: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
}

export const contentHere = (): ContentHere => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-content-'));
  const site = path.join(folder, 'srv/shop.test');
  const link = path.join(site, 'current');
  const archives = new Map<string, Buffer>();
  const archiveOf = (files: Files, time?: number): Buffer => {
    const key = JSON.stringify([files, time]);
    const content = path.join(folder, 'content');
    const known = archives.get(key);
    if (known !== undefined) return known;
    rmSync(content, { recursive: true, force: true });
    mkdirSync(content);
    writeFiles(content, files, time);
    const { stdout } = spawnSync('sh', [
      '-c',
      'cd "$1" && find . -type f -printf "%P\\n" | tar -c -T -',
      'tar',
      content,
    ]);
    archives.set(key, stdout);
    return stdout;
  };
  return {
    ...{ folder, site, link, run, archiveOf },
    place: (digest, files, { program = '', time, ...how } = {}) =>
      run(['place', link, digest, '', program], archiveOf(files, time), how),
    clear: () => {
      rmSync(path.join(folder, 'srv'), { recursive: true, force: true });
      mkdirSync(site, { recursive: true });
    },
    remove: () => rmSync(folder, { recursive: true }),
  };
};

/** @param time of their last change, in s since the epoch */
export const writeFiles = (below: string, files: Files, time = 1_700_000_000): void => {
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(below, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    utimesSync(file, time, time);
  }
};

/** All files below a folder, by name; none where it is not there. */
export const filesIn = (folder: string): Files => {
  if (!existsSync(folder)) return {};
  const files = readdirSync(`${folder}/`, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const names = files.map(({ parentPath, name }) => path.relative(`${folder}/`, path.join(parentPath, name)));
  return Object.fromEntries(names.toSorted().map((name) => [name, readFileSync(path.join(folder, name), 'utf8')]));
};

const run = (
  words: readonly string[],
  input: Uint8Array = new Uint8Array(),
  { cut = 0, env = {} }: Run = {},
): Ended => {
  const [python = '', ...program] = cuttable(siteContentProgram());
  const { status, signal, stdout, stderr } = spawnSync(python, [...program, ...words], {
    input,
    env: { PATH: process.env.PATH, CUT: String(cut), ...env },
  });
  return { status, signal, stdout: String(stdout), stderr: String(stderr) };
};
