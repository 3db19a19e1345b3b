/** An earlier version of relais, built from this repository's own history: as the one that made a cluster which is in use. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type Ended, runRelais } from './run-relais.ts';

const root = path.join(import.meta.dirname, '../..');

const git = (...words: readonly string[]): ReturnType<typeof spawnSync> =>
  spawnSync('git', ['-C', root, ...words], { encoding: 'utf8' });

/** The commit that counts as released. */
const released = 'a775ada';

/** A shallow clone has no history, an unpacked archive no git. */
export const isEarlierRelaisThere = git('cat-file', '-e', `${released}^{commit}`).status === 0;

export interface EarlierRelais extends Disposable {
  /** Its bin/relais, which builds itself when it is first run. */
  readonly program: string;
  /** Runs it without the lines of relais.yaml that keep its defaults today, and which it does not know. */
  readonly run: (folder: string, words: readonly string[]) => Promise<Ended>;
}

export const checkOutRelais = (commit = released): EarlierRelais => {
  const folder = path.join(mkdtempSync(path.join(tmpdir(), 'relais-earlier-')), 'relais');
  const { status, stderr } = git('worktree', 'add', '--detach', folder, commit);
  if (status !== 0) throw new Error(`No checkout of ${commit}: ${String(stderr)}`);
  // Its packages are today's: none of them is asked for by a version that went since.
  if (!existsSync(path.join(folder, 'node_modules')))
    symlinkSync(path.join(root, 'node_modules'), path.join(folder, 'node_modules'));
  const program = path.join(folder, 'bin', 'relais');
  return {
    program,
    run: async (project, words) => {
      const file = path.join(project, 'relais.yaml');
      const text = readFileSync(file, 'utf8');
      writeFileSync(
        file,
        text.replaceAll(/, (user: www-data|default: yes)|^ *(accept: .*|backups: none|default: yes)\n/gm, ''),
      );
      return await runRelais(project, words, undefined, {}, program).finally(() => writeFileSync(file, text));
    },
    [Symbol.dispose]: () => {
      git('worktree', 'remove', '--force', folder);
      rmSync(path.dirname(folder), { recursive: true, force: true });
    },
  };
};
