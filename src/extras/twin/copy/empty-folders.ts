/** Makes folders of the running server on the second machine, with their owners and modes, but without content. */
import { type Command, script, withStdin } from '../../../command/command.ts';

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
