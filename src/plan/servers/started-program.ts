/** Finds the program that a unit file starts, to check that it exists before the file is written. */
import { type Command, script } from '../../command/command.ts';
import { packageOfProgram } from '../../config/runtime-packages.ts';

/** Returns the first word of ExecStart=. Undefined if only systemd can resolve it (a specifier or variable), or if relais copies the program. */
export const startedProgram = (unitFile: string): string | undefined => {
  // systemd.service(5): prefixes may come before the program. An empty line cancels the earlier ones.
  const last = [...unitFile.matchAll(/^[ \t]*ExecStart[ \t]*=[ \t]*(.*)$/gm)].at(-1)?.[1] ?? '';
  const program = /^[-@:+!|]*"?([^\s"]+)/.exec(last)?.[1];
  return program === undefined || /[%$\\]/.test(program) || program.startsWith('/srv/relais/') ? undefined : program;
};

/** Fails with the message $2 if the program $1 is not in the path of systemd (systemd.exec(5), ExecSearchPath). */
const find = `case $1 in
  /*) [ -x "$1" ] ;;
  *) PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin command -v -- "$1" >/dev/null ;;
esac || { echo "$2" >&2; exit 1; }`;

export const findProgram = (program: string): Command => script(find, program, lacks(program));

const lacks = (program: string): string =>
  `Its ExecStart= is ${program}, which does not exist. Add the Debian package that contains it, next to file: ${packagesField(program)}`;

/** Returns the field as in relais.yaml. */
export const packagesField = (program: string): string => `packages: [${packageOfProgram(program) ?? 'PACKAGE'}]`;
