/** The steps from one release of Debian to the next, and how far a machine is: `relais upgrade --release`. */
import { look } from '../command/command.ts';
import { defineFact } from './fact.ts';

type Pair = readonly [from: string, to: string];

export interface ReleaseStep {
  readonly debian: Pair;
  readonly codename: Pair;
  readonly php: Pair;
  readonly python: Pair;
  readonly postgresql: Pair;
  readonly mariadb: Pair;
}

/** Only steps that were tried on hosts. */
export const releaseSteps: readonly ReleaseStep[] = [
  {
    debian: ['12', '13'],
    codename: ['bookworm', 'trixie'],
    php: ['8.2', '8.4'],
    python: ['3.11', '3.13'],
    postgresql: ['15', '17'],
    mariadb: ['10.11', '11.8'],
  },
];

export const stepTo = (debian: string): ReleaseStep | undefined =>
  releaseSteps.find((step) => step.debian[1] === debian);

/** On a machine: the state of its upgrade, and what was saved for it. */
export const releaseFolder = '/var/lib/relais/release';

/**
 * `packages`: apt has not finished. `boot`: the machine still runs the old programs. `trial`: it runs the new ones, and
 * stays outside of the cluster until its pages were tried. `join`: it may start the cluster.
 */
const phases = ['packages', 'boot', 'trial', 'join'] as const;

export interface ReleaseState {
  /** `12`; '' for another system. It changes in the middle of `packages`. */
  readonly debian: string;
  /** Absent unless its upgrade has begun, and not ended. */
  readonly underWay?: { readonly to: string; readonly phase: (typeof phases)[number] };
  /** The version that Patroni runs. */
  readonly postgresql?: string;
  /** The step to the next version of PostgreSQL has begun on this node, and not ended. */
  readonly isDatabaseUnderWay?: true;
}

const body = `my $text = sub {
  open my $file, "<", $_[0] or $! == 2 ? return "" : die "$_[0]: $!\\n";
  local $/;
  <$file> // "";
};
my $system = $text->("/etc/os-release");
print "debian $1\\n" if $system =~ /^ID="?debian\\b/m && $system =~ /^VERSION_ID="?(\\d+)/m;
if (my ($to, $phase, $boot) = split " ", $text->("$ARGV[0]/phase")) {
  $phase = "trial" if $phase eq "boot" && "$boot\\n" ne $text->("/proc/sys/kernel/random/boot_id");
  print "phase $to $phase\\n";
}
print "postgresql $1\\n" if $text->("/etc/relais/database/patroni.env") =~ m{BIN_DIR=/usr/lib/postgresql/(\\d+)};
print "database\\n" if -e "/var/lib/relais/database-upgrade.json";`;

export const releaseState = defineFact<ReleaseState | undefined>({
  name: 'release',
  ask: look(body, releaseFolder),
  read: ({ stdout }) => {
    const [debian, postgresql] = ['debian', 'postgresql'].map(
      (word) => new RegExp(`^${word} (\\d+)$`, 'm').exec(stdout)?.[1],
    );
    const [, to = '', word] = /^phase (\d+) (\w+)$/m.exec(stdout) ?? [];
    const phase = phases.find((each) => each === word);
    if (debian === undefined && phase === undefined) return undefined;
    return {
      debian: debian ?? '',
      ...(phase !== undefined && { underWay: { to, phase } }),
      ...(postgresql !== undefined && { postgresql }),
      ...(/^database$/m.test(stdout) && { isDatabaseUnderWay: true as const }),
    };
  },
});

export const releaseUnfinished = 'status/release-unfinished';

/** An old node that could not rejoin the cluster after a restart. */
export const releasesDiffer = 'status/releases-differ';
