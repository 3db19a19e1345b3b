/** Makes folders of the running server on the second machine, with their owners and modes, but without content. */
import { type Command, command, script, withStdin } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import { poolsProgram, rowsProgram } from '../look/rows.ts';

const withParents = (path: string): readonly string[] =>
  path.split('/').flatMap((name, at, all) => (name === '' ? [] : all.slice(0, at + 1).join('/')));

export const describeFolders = (paths: readonly string[]): Command =>
  script(
    `for path; do [ ! -d "$path" ] || stat -L -c '%a %U:%G %n' -- "$path" || exit; done`,
    ...new Set(paths.flatMap(withParents)),
  );

const make = `while read -r mode owner path; do
  [ ! -e "$path" ] && [ ! -L "$path" ] || continue
  printf '%s\\n' "$path" >>/var/lib/before-copy/folders && mkdir -m "$mode" -- "$path" || exit
  chown -h -- "$owner" "$path" || { rmdir -- "$path"; exit 1; }
done`;

/** `relais twin --undo` removes them. */
export const makeFolders = (described: string): Command => withStdin(script(make), described);

const forPools = rowsProgram + poolsProgram + programText(import.meta.url, './pool-folders.pl');

/** For a replaced or restored machine, which has only the settings to go by. */
export const makePoolFolders = (phpFolder = '/etc/php'): Command => command('perl', '-e', forPools, phpFolder);
