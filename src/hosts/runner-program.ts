/** Starts runner.pl on a host. It is Perl, because perl-base is essential on every Debian. docs/decisions/connections.md says why there is one. */
import { programText } from '../command/program-text.ts';
import { mostSlowness } from './slowness.ts';

const program = programText(import.meta.url, './runner.pl');

export interface RunnerStart {
  /** One shell word list that every login shell (sh, bash, zsh, fish, csh) reads alike. */
  readonly line: string;
  /** Starts it without a shell on this machine, with the rights of relais. */
  readonly argv: readonly [string, ...string[]];
  /** The program, sent to its stdin first. */
  readonly program: Uint8Array;
  /** The line that it prints when it is ready. Output before this line, such as from a .bashrc, is skipped. */
  readonly ready: string;
}

/** How to start the runner: by ssh as root, through `sudo -n` where the login is someone else. */
export const startRunner = (nonce: string, { silenceMs }: { readonly silenceMs: number }): RunnerStart => {
  const bytes = new TextEncoder().encode(
    `($relais::ready, $relais::silence, $relais::slowest) = ('${nonce}', ${silenceMs / 1000}, ${mostSlowness});\n${program}`,
  );
  // No quote, backslash or `!` in here: it stands between single quotes for shells of any kind.
  const receive = `while(length($s)<${bytes.length}){sysread(STDIN,$s,${bytes.length}-length($s),length($s))||exit(97)}eval($s);die($@)if($@)`;
  const start = `if($>){exec(qw(sudo -n -- perl -e),q(${receive}));exit(98)}${receive}`;
  return { line: `exec perl -e '${start}'`, argv: ['perl', '-e', receive], program: bytes, ready: nonce };
};
