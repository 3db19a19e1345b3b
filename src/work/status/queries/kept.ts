/** Finds what was set aside on a node: at the places that subjects list as `kept`, and wherever root has set something aside. */
import { look, withTimeout } from '../../../command/command.ts';
import { defineFact } from '../../../facts/fact.ts';
import { subjects } from '../../../subjects/subject-list.ts';

/** All places, with what lies there. */
export const keptPlaces = subjects.flatMap(({ kept = [] }) =>
  kept.flatMap((kept) => kept.patterns.map((pattern) => ({ pattern, kept }))),
);

export interface KeptThing {
  readonly path: string;
  /** Index in `keptPlaces`. Absent for what root has set aside at another place. */
  readonly place?: number;
  /** Seconds since 1970, when it got its name or was last changed. */
  readonly at: number;
  /** Absent if it has too many files to count them quickly. */
  readonly sizeKb?: number;
}

/** Prints a line for each: place, time, size in KiB, and path. Only a node that has something starts du(1). */
const body = `my ($list, @places) = @ARGV;
require File::Glob;
my (%place, @lines);
my $at = 0;
for my $pattern (@places) { $place{$_} //= $at for File::Glob::bsd_glob($pattern); $at++ }
if (open my $file, "<", $list) { @lines = <$file> }
chomp @lines;
$place{$_} //= "-" for @lines;
my %time = map { my @s = lstat; @s && !/\\n/ ? ($_ => $s[10]) : () } keys %place;
return if !%time;
my %size;
open my $du, "-|", "timeout", 1, "du", "-sk", "--", sort keys %time;
while (<$du>) { $size{$2} = $1 if /^(\\d+)\\t(.*)$/ }
print "$place{$_} $time{$_} ", $size{$_} // "-", " $_\\n" for sort keys %time;`;

/** Undefined where the node has not answered this. */
export const keptThings = defineFact<readonly KeptThing[] | undefined>({
  name: 'kept',
  ask: withTimeout(look(body, '/var/lib/relais/set-aside', ...keptPlaces.map(({ pattern }) => pattern)), 5000),
  read: ({ exitCode, stdout }) => (exitCode === 0 ? readKept(stdout) : undefined),
});

declare module '../observed.ts' {
  interface SubjectAnswers {
    readonly kept: readonly KeptThing[] | undefined;
  }
}

const readKept = (stdout: string): readonly KeptThing[] =>
  [...stdout.matchAll(/^(\d+|-) (\d{1,12}) (\d{1,15}|-) (\/.*)$/gm)].map(
    ([, place = '-', at, size = '-', path = '']) => ({
      ...{ path, at: Number(at) },
      ...(place === '-' ? {} : { place: Number(place) }),
      ...(size === '-' ? {} : { sizeKb: Number(size) }),
    }),
  );
