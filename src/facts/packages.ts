/** Facts about packages: which ones a host has (dpkg-query(1)), which are broken, and who has the locks of dpkg. */

import { command, script } from '../command/command.ts';
import { runPaths } from '../command/run-paths.ts';
import { serviceKinds } from '../subjects/service-kinds.ts';
import { defineFact, type Fact } from './fact.ts';

interface PackageState {
  readonly version: string;
  /** dpkg's own word: `installed`, `config-files`, `half-installed`, `unpacked`, `half-configured`, `triggers-pending`, … */
  readonly status: string;
}

/** The packages that plans and checks need. */
const watched = [
  ...[
    'corosync',
    'corosync-qdevice',
    'corosync-qnetd',
    'pacemaker',
    'pacemaker-cli-utils',
    'pacemaker-resource-agents',
  ],
  ...['resource-agents', 'resource-agents-base', 'resource-agents-extra', 'resource-agents-common', 'crmsh', 'pcs'],
  ...['fence-agents', 'fence-agents-*', 'fence-virt', 'ipmitool', 'sbd', 'booth', 'ldirectord'],
  ...['keepalived', 'heartbeat', 'ucarp', 'vip-manager'],
  ...['lighttpd', 'wget', 'ca-certificates', ...new Set(serviceKinds.flatMap(({ packages: names }) => names))],
  ...['iproute2', 'iputils-arping', 'iputils-ping', 'python3', 'perl', 'procps', 'psmisc', 'rsync', 'sudo'],
  ...['chrony', 'ntp', 'ntpsec', 'openntpd', 'systemd-timesyncd'],
  ...['ufw', 'firewalld', 'nftables', 'iptables', 'iptables-persistent'],
  ...['unattended-upgrades', 'needrestart'],
];

// fcntl(2) F_GETLK (5) with struct flock of 64-bit Linux: short type, short whence, long start, long len, int pid.
const ask = script(
  `exec perl -e '
    for my $path (@ARGV) {
      open(my $file, "<", $path) or next;
      my $lock = pack("ssx4qqlx4", 1, 0, 0, 0, 0);
      fcntl($file, 5, $lock) or next;
      my ($type, undef, undef, undef, $pid) = unpack("ssx4qql", $lock);
      next if $type == 2;
      my $words = "";
      if (open(my $line, "<", "/proc/$pid/cmdline")) { local $/; $words = <$line> // ""; $words =~ tr/\\0\\n\\t/   / }
      my $unit = "";
      if (open(my $group, "<", "/proc/$pid/cgroup")) { local $/; ($unit) = (<$group> // "") =~ m{/([^/\\n]+\\.service)\\b}; $unit //= "" }
      print "$path\\t$pid\\t$words\\t$unit\\n";
    }
  ' "$@"`,
  '/var/lib/dpkg/lock-frontend',
  '/var/lib/dpkg/lock',
  '/var/lib/apt/lists/lock',
  '/var/cache/apt/archives/lock',
);

/** Returns a map by name. Packages that are not installed are missing. */
export const packageStates = (asked: readonly string[]): Fact<ReadonlyMap<string, PackageState>> =>
  defineFact({
    name: 'packages',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is the syntax of dpkg-query.
    ask: command('dpkg-query', '-W', '-f', '${Package}\\t${Version}\\t${db:Status-Status}\\n', ...asked),
    read: ({ stdout }) =>
      new Map(
        stdout.split('\n').flatMap((line) => {
          const [name = '', version = '', status = ''] = line.split('\t');
          return name === '' || status === '' || status === 'not-installed'
            ? []
            : [[name, { version, status }] as const];
        }),
      ),
  });

export const packages = packageStates(watched);

/**
 * A Perl sub: `$package->(NAME)` returns version and status (`install ok installed`) of a package that dpkg knows, otherwise nothing.
 * While dpkg runs, or after it was interrupted, updates/ has newer data than the list. Then dpkg-query(1) is asked.
 */
export const packageSub = `our $dpkg;
my $package = sub {
  unless (defined $dpkg) {
    my @list = ("<", "/var/lib/dpkg/status");
    @list = ("-|", "dpkg-query", "-W", "-f", 'Package: \${Package}\\nStatus: \${Status}\\nVersion: \${Version}\\n\\n')
      if glob "/var/lib/dpkg/updates/[0-9]*";
    local $/;
    $dpkg = "\\n";
    open my $from, shift @list, @list or die "dpkg's list: $!\\n";
    $dpkg .= <$from> // "";
    close $from or die "dpkg-query failed\\n";
  }
  my $at = index $dpkg, "\\nPackage: $_[0]\\n";
  return if $at < 0;
  my $about = substr $dpkg, $at + 1, index("$dpkg\\n\\n", "\\n\\n", $at + 1) - $at;
  my ($status) = $about =~ /^Status: (.*)$/m;
  my ($version) = $about =~ /^Version: (.*)$/m;
  return ($version // "", $status // "");
};
`;

interface LockHolder {
  /** The lock file, such as /var/lib/dpkg/lock-frontend. */
  readonly path: string;
  /** 0 if the process runs outside of the host, as in a container. */
  readonly pid: number;
  /** Its command line, such as `apt-get upgrade`; empty if unknown. */
  readonly command: string;
  /** Its systemd unit, if known, such as `apt-daily-upgrade.service`. */
  readonly unit?: string;
}

/** The processes that have the locks of dpkg or apt. The kernel reports them, so nothing needs to be installed. */
export const dpkgLock = defineFact<readonly LockHolder[]>({
  name: 'dpkg-lock',
  ask,
  read: ({ stdout }) =>
    stdout.split('\n').flatMap((line) => {
      const [path = '', pid = '', words = '', unit = ''] = line.split('\t');
      return /^\d+$/.test(pid)
        ? [{ path, pid: Number(pid), command: words.trim().slice(0, 200), ...(unit === '' ? {} : { unit }) }]
        : [];
    }),
});

interface BrokenPackage {
  readonly name: string;
  /** dpkg's own word, such as `half-configured`, with `reinst-required` before it if dpkg reports that. */
  readonly status: string;
}

/** Reads dpkg's own list, because `dpkg --audit` takes ten times as long. Packages with waiting triggers are not broken. */
const brokenPackagesCommand = script(
  `[ -r /var/lib/dpkg/status ] && exec perl -ne '
    if (/^Package: (.*)/) { $name = $1 }
    next unless my ($flag, $status) = /^Status: \\S+ (\\S+) (\\S+)/;
    print "$name\\t", ($flag eq "ok" ? "" : "$flag "), "$status\\n" if $flag ne "ok" || $status =~ /^(half-|unpacked)/;
  ' /var/lib/dpkg/status`,
);

/** Packages whose installation did not finish: dpkg was interrupted, or a maintainer script failed. */
export const brokenPackages = defineFact<readonly BrokenPackage[]>({
  name: 'broken-packages',
  ask: brokenPackagesCommand,
  read: ({ stdout }) =>
    stdout.split('\n').flatMap((line) => {
      const [name = '', status = ''] = line.split('\t');
      return status === '' ? [] : [{ name, status }];
    }),
});

/** The systemd unit in which relais runs apt, so that apt continues when the ssh connection ends. */
export const installUnit = 'relais-packages.service';

/** The output of apt. */
export const installLog = runPaths.packagesLog;

/** This file exists while an installation runs, and after it was interrupted. */
export const installMarker = '/var/lib/relais/packages-under-way';

/** This file exists on a node while `relais upgrade` keeps it in standby, so that a later upgrade knows who set the standby. */
export const upgradeMarker = '/var/lib/relais/upgrading';

/** While `relais upgrade` changes the data, this mark gives visitors a maintenance page: src/subjects/current/marks.ts */
export const upgradeMark = `${runPaths.behind}/upgrade`;
