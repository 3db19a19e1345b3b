/** Marked lines of relais in a file that others use too, such as /etc/hosts. */
import { type Command, look, script, withStdin } from '../../command/command.ts';
import { beginMark, endMark, withoutMarked } from '../../command/marked-lines.ts';
import type { BlockElement } from '../element.ts';
import type { ElementKind } from '../element-kind.ts';

/** The exit code if a marker is missing. Somebody may have written the lines by hand. */
const withoutMarkers = 3;
const withoutFile = 4;

/** Parameters: file, begin, end. Prints the lines between the markers, or all lines if a marker is missing. */
const body = `my ($path, $begin, $end) = @ARGV;
-e $path or return $code = ${withoutFile};
open my $file, "<", $path or die "$path: $!\\n";
my ($in, $marked, $broken, @all, @inside) = (0, 0, 0);
while (<$file>) {
  chomp;
  $in = 0 if $_ eq $end;
  push @inside, $_ if $in;
  $broken = 1 if $in && $_ eq $begin;
  $in = $marked = 1 if $_ eq $begin;
  push @all, $_;
}
$marked = 0 if $in || $broken;
$code = ${withoutMarkers} unless $marked;
print map { "$_\\n" } $marked ? @inside : @all;`;

/** Whether the file already has the line: the same address, and the name among its names. */
const isWritten = (line: string, written: readonly string[]): boolean => {
  const [address = '', ...names] = line.split(' ');
  return written.some((other) => {
    const [first, ...rest] = other.replace(/#.*/, '').trim().split(/\s+/);
    return first === address && names.every((name) => rest.includes(name));
  });
};

/** The same parameters. Writes the file without the block, and with the output of `more`. Mode and owner stay. */
const rewrite = (more: string): string => `set -e
${withoutMarked}
rm -f "$1".relais.??????
new=$(mktemp "$1.relais.XXXXXX")
trap 'rm -f "$new"' EXIT
trap 'exit 143' HUP INT TERM
touch "$1"
without_marked "$2" "$3" "$1" > "$new"
${more}
chmod --reference="$1" "$new"
chown --reference="$1" "$new"
sync "$new"
mv -f "$new" "$1"
sync "\${1%/*}/"`;

/** The new lines come on stdin. */
const replace = rewrite(`{ printf '%s\\n' "$2"; cat; printf '%s\\n' "$3"; } >> "$new"`);

/** Removes the block with its markers. */
export const takeBlockAway = (path: string, label: string): Command =>
  script(`[ -e "$1" ] || exit 0\n${rewrite(':')}`, path, beginMark(label), endMark(label));

export const blockKind: ElementKind<BlockElement> = {
  kind: 'block',
  question: ({ path }) => `what is in ${path}`,
  id: (element) => `block ${element.path} ${element.label}`,
  query: (desired) => look(body, desired.path, beginMark(desired.label), endMark(desired.label)),
  read: (answer, desired) => {
    // With `manage_etc_hosts: localhost`, cloud-init writes tabs for the blanks in /etc/hosts.
    const lines = answer.stdout
      .replaceAll('\t', ' ')
      .split('\n')
      .filter((line) => line !== '');
    if (answer.exitCode === 0) return { ...desired, lines };
    const isThere = answer.exitCode === withoutMarkers && desired.lines.every((line) => isWritten(line, lines));
    if (isThere) return desired;
    return desired.only !== undefined && answer.exitCode === withoutMarkers ? { ...desired, lines: [] } : undefined;
  },
  change: (desired, actual) => {
    if (actual === undefined && desired.only === 'where installed') return undefined;
    if (actual !== undefined && actual.lines.join('\n') === desired.lines.join('\n')) {
      return undefined;
    }
    const { node, path, label, lines, origin } = desired;
    return {
      difference: {
        node,
        change: actual === undefined ? 'add' : 'change',
        title: path === '/etc/hosts' ? `${path} (names of the nodes)` : path,
        detail: [
          ...(actual?.lines ?? []).filter((line) => !lines.includes(line)).map((line) => `-${line}`),
          ...lines.filter((line) => actual?.lines.includes(line) !== true).map((line) => `+${line}`),
        ],
        origin,
      },
      steps: [
        {
          id: `${node}/block ${path}`,
          node,
          wave: 'prepare',
          title: path === '/etc/hosts' ? `write the nodes' names to ${path}` : `write relais's lines to ${path}`,
          action: {
            kind: 'run',
            commands: [withStdin(script(replace, path, beginMark(label), endMark(label)), `${lines.join('\n')}\n`)],
          },
          backupTargets: [{ kind: 'path', path }],
          origin,
        },
      ],
    };
  },
};
