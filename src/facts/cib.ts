/** Reads the CIB of a host, and Pacemaker's schemas (package pacemaker-common). The schemas are half a megabyte, so they are read only if needed. */

import { type CommandResult, command, look, script, withTimeout } from '../command/command.ts';
import { programText } from '../command/program-text.ts';
import { schemaFolder } from '../formats/cib/schema/validate-cib.ts';
import { type PacemakerVersion, parsePacemakerVersion } from '../formats/cib/version/pacemaker-version.ts';
import { Unclear } from './answer.ts';
import { type ByName, defineFact } from './fact.ts';
import { packageSub } from './packages.ts';

export const cibFile = '/var/lib/pacemaker/cib/cib.xml';

const program = `my $on_disk = "${cibFile}";
${programText(import.meta.url, './cluster-xml.pl')}`;

/** Combines several queries into one. */
export const clusterXmlByName: ByName = {
  ask: (...parts) => ({ ...withTimeout(command('perl', '-e', program, '--', ...parts), 15_000), name: 'cluster-xml' }),
};

/** The active CIB of a host: from the running cluster, or from the disk if the cluster is stopped. '' if there is none. */
export const cibInForce = defineFact<string>({
  name: 'cib-in-force',
  ask: clusterXmlByName.ask('cib'),
  read: (answer) => {
    const { exitCode, stdout } = clusterXmlIn(answer, 'cib');
    return exitCode === 0 ? stdout : '';
  },
  check: (answer) => {
    if (clusterXmlIn(answer, 'cib').exitCode !== 0)
      throw new Unclear('Pacemaker runs, but does not hand it out: it is starting, stopping or hanging.');
  },
});

/** Whether a cluster has written the CIB on the disk. Pacemaker signs it; a seed has no signature. */
export type CibOnDisk = 'none' | 'seed' | 'used';

export const cibOnDisk = defineFact<CibOnDisk>({
  name: 'cib-on-disk',
  ask: look('print -f "$ARGV[0].sig" ? "used" : "seed" if -f $ARGV[0]', cibFile),
  read: (answer) => {
    const word = answer.stdout.trim();
    return word === 'used' || word === 'seed' ? word : 'none';
  },
});

interface MadePrimitive {
  readonly id: string;
  /** Such as `nginx` in systemd:nginx. */
  readonly type: string;
}

// The tag relais has the outermost objects: a clone, not the primitive in it.
const body = `open my $file, "<", $ARGV[0] or return;
local $/;
my $cib = <$file>;
my ($tag) = $cib =~ /<tag [^>]*id="relais"[^>]*>(.*?)<\\/tag>/s or return;
my %made = map { $_ => 1 } $tag =~ /<obj_ref [^>]*id="([^"]*)"/g;
my ($depth, $top) = (0, "");
while ($cib =~ /<(\\/?)(?:clone|master|group|bundle|primitive)\\b([^>]*?)(\\/?)>/g) {
  my ($ends, $attributes, $empty) = ($1, $2, $3);
  if ($ends) { $depth--; next }
  my ($id) = $attributes =~ / id="([^"]*)"/;
  $top = $id unless $depth;
  $depth++ unless $empty;
  print "$id $1\\n" if $made{$top} && $attributes =~ / type="([^"]*)"/;
}`;

/** The primitives in a host's CIB that relais made. The next apply stops those that are no longer in the file. */
export const madePrimitives = defineFact<readonly MadePrimitive[]>({
  name: 'made-primitives',
  ask: look(body, cibFile),
  read: ({ stdout }) => [...stdout.matchAll(/^(\S+) (\S+)$/gm)].map(([, id = '', type = '']) => ({ id, type })),
});

type ClusterXmlPart = 'cib' | 'view';

/** Returns one part. If the program ended before it, the result has the exit code of the program. */
export const clusterXmlIn = (
  { exitCode, stdout }: CommandResult,
  part: ClusterXmlPart,
): Pick<CommandResult, 'exitCode' | 'stdout'> => {
  const text = stdout.split('\0').find((each) => each.startsWith(`${part} `));
  const end = text?.indexOf('\n') ?? -1;
  if (text === undefined || end < 0) return { exitCode: exitCode === 0 ? 1 : exitCode, stdout: '' };
  return { exitCode: Number(text.slice(part.length + 1, end)), stdout: text.slice(end + 1) };
};

/** Builds the answer of a host, for tests. */
export const clusterXmlAnswer = (parts: Partial<Readonly<Record<ClusterXmlPart, string>>>): string =>
  Object.entries(parts)
    .map(([part, text]) => `${part} 0\n${text}`)
    .join('\0');

export interface PacemakerFact {
  readonly version: PacemakerVersion;
  /** `expected`: not installed yet; this is the version in the host's release of Debian or Ubuntu. */
  readonly state: 'installed' | 'expected';
}

/** Tries the package first, then a Pacemaker that was built by hand, then the release. */
const versionScript = `${packageSub}
my ($version, $status) = $package->("pacemaker");
if ($status =~ / installed$/) { print "installed $version\\n"; return }
if (grep { -x "$_/pacemakerd" } split /:/, $ENV{PATH}) {
  open my $attributes, "-|", "pacemakerd", "--version";
  print "installed ", scalar(<$attributes>);
  return;
}
open my $release, "<", "/etc/os-release" or return;
my %about = map { /^(\\w+)="?(.*?)"?$/ } <$release>;
print "release $about{ID} $about{VERSION_ID}\\n";`;

/** Versions of pacemaker by release, from packages.debian.org and packages.ubuntu.com. */
const BY_RELEASE: ReadonlyMap<string, string> = new Map([
  ['debian 12', '2.1.5'],
  ['debian 13', '3.0.0'],
  ['ubuntu 22.04', '2.1.2'],
  ['ubuntu 24.04', '2.1.6'],
]);

/** Undefined if unknown. */
export const pacemakerVersion = defineFact<PacemakerFact | undefined>({
  name: 'pacemaker-version',
  ask: look(versionScript),
  read: ({ stdout }) => {
    const [word = '', ...rest] = stdout.trim().split(' ');
    const text = rest.join(' ');
    const version = parsePacemakerVersion(word === 'release' ? (BY_RELEASE.get(text) ?? '') : text);
    if (version === undefined || (word !== 'installed' && word !== 'release')) return undefined;
    return { version, state: word === 'release' ? 'expected' : 'installed' };
  },
});

const mark = '=== relais: ';

const schemaFilesScript = `cd "$1" 2>/dev/null || exit 0
for file in *.rng; do [ -f "$file" ] && echo "${mark}$file" && cat -- "$file" && echo; done`;

/** File name → content. */
export const schemaFiles = defineFact<ReadonlyMap<string, string>>({
  name: 'schema-files',
  ask: withTimeout(script(schemaFilesScript, schemaFolder), 15_000),
  read: ({ exitCode, stdout }) =>
    new Map(
      (exitCode === 0 ? stdout : '').split(mark).flatMap((part) => {
        const end = part.indexOf('\n');
        const name = part.slice(0, end);
        return /^[a-z][a-z0-9_.-]*\.rng$/.test(name) ? [[name, part.slice(end + 1)] as const] : [];
      }),
    ),
});
