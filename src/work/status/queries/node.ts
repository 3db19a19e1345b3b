/** Queries to a node about its daemons, Corosync links, addresses, site content, upgrades and changed files. */
import * as z from 'zod';
import { command, look, withTimeout } from '../../../command/command.ts';
import { documentRoot } from '../../../config/site-names.ts';
import { corosyncConfFile } from '../../../facts/corosync.ts';
import { defineFact } from '../../../facts/fact.ts';
import { appliedFile } from '../../../facts/last-apply.ts';
import { isReleased } from '../../../facts/network.ts';
import { installMarker, upgradeMark, upgradeMarker } from '../../../facts/packages.ts';
import { unitStates } from '../../../facts/units.ts';
import type { FileElement } from '../../../plan/element.ts';
import type { UnitState } from '../cluster-status.ts';

/** Whether the cluster's daemons run on a host, and whether they start when it boots. */
export interface Units {
  readonly corosync: UnitState;
  readonly pacemaker: UnitState;
  readonly startsAtBoot: 'yes' | 'no' | 'unknown';
}

const states: ReadonlySet<string> = new Set<UnitState>(['active', 'activating', 'deactivating', 'inactive', 'failed']);

const cluster = unitStates(['corosync.service', 'pacemaker.service']);

export const units = defineFact<Units>({
  name: 'units',
  ask: cluster.ask,
  read: (answer) => {
    const seen = cluster.read(answer);
    const stateOf = (id: string): UnitState => {
      const state = answer.exitCode === 0 ? (seen.get(id)?.active ?? '') : '';
      return states.has(state) ? (state as UnitState) : 'unknown';
    };
    const boots = ['corosync', 'pacemaker'].map((id) => seen.get(id)?.file ?? '');
    return {
      corosync: stateOf('corosync'),
      pacemaker: stateOf('pacemaker'),
      startsAtBoot: boots.some((state) => state === '')
        ? 'unknown'
        : boots.every((s) => s === 'enabled')
          ? 'yes'
          : 'no',
    };
  },
});

export interface LinkView {
  readonly nodeId: number;
  readonly link: number;
  readonly state: 'connected' | 'disconnected';
}

/** State of the Corosync links on one node: corosync-cfgtool(8). With -n, it would omit lost nodes. */
export const links = defineFact<readonly LinkView[]>({
  name: 'corosync-links',
  ask: withTimeout(command('corosync-cfgtool', '-s'), 5000),
  read: ({ exitCode, stdout }) => {
    if (exitCode !== 0) return [];
    const found: LinkView[] = [];
    let link: number | undefined;
    for (const line of stdout.split('\n')) {
      link = Number(/^LINK ID (\d)\b/.exec(line)?.[1] ?? link);
      const [, nodeId, state] = /^\s+nodeid:\s*(\d{1,10}):\s+(connected|disconnected)\b/.exec(line) ?? [];
      if (nodeId === undefined || !Number.isSafeInteger(link)) continue;
      found.push({ nodeId: Number(nodeId), link, state: state === 'connected' ? 'connected' : 'disconnected' });
    }
    return found;
  },
});

/** The addresses and hardware addresses of a host's interfaces. */
export interface Interfaces {
  readonly addresses: readonly string[];
  /** Lower case, with colons. */
  readonly macs: readonly string[];
  /** Interfaces that are switched off or have no cable. */
  readonly unlinked?: readonly UnlinkedInterface[];
}

export interface UnlinkedInterface {
  readonly name: string;
  /** Addresses that it still has. */
  readonly addresses: readonly string[];
}

const answerSchema = z.array(
  z.object({
    ifname: z.string().optional(),
    operstate: z.string().optional(),
    flags: z.array(z.string()).optional(),
    address: z.string().optional(),
    addr_info: z
      .array(
        z.object({
          local: z.string().optional(),
          valid_life_time: z.number().optional(),
          preferred_life_time: z.number().optional(),
        }),
      )
      .optional(),
  }),
);

export const interfaces = defineFact<Interfaces | undefined>({
  name: 'interfaces',
  ask: withTimeout(command('ip', '-json', 'address', 'show'), 5000),
  read: ({ exitCode, stdout }) => {
    const links = exitCode === 0 ? answerSchema.safeParse(jsonOf(stdout)).data : undefined;
    if (links === undefined) return undefined;
    return {
      addresses: links.flatMap((link) =>
        (link.addr_info ?? []).flatMap(({ local, ...life }) => (isReleased(life) ? [] : (local ?? []))),
      ),
      macs: links.flatMap(({ address }) => address?.toLowerCase() ?? []).filter((mac) => mac !== '00:00:00:00:00:00'),
      unlinked: links
        .filter(({ operstate, flags = [] }) => operstate === 'DOWN' || flags.includes('NO-CARRIER'))
        .map(({ ifname = '', addr_info: carried = [] }) => ({
          name: ifname,
          addresses: carried.flatMap(({ local }) => local ?? []),
        })),
    };
  },
});

const jsonOf = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

/** Digest of the served version, by the path of the link that points to it. */
export type SiteVersions = ReadonlyMap<string, string>;

const body = `for my $link (glob $ARGV[0]) { my $to = readlink $link // next; print "$link $to\\n" }`;

/** Which version of each site's content a node serves. */
export const siteVersions = defineFact<SiteVersions>({
  name: 'site-versions',
  ask: look(body, documentRoot('*')),
  read: ({ stdout }) =>
    new Map(
      // When somebody had changed a version by hand, relais wrote it again with a suffix after the digest.
      [...stdout.matchAll(/^(\/\S+) \S*?([0-9a-f]+)(?:\.\d+)?$/gm)].map(([, link = '', digest = '']) => [link, digest]),
    ),
});

/** How far an interrupted `relais upgrade` got on a node. `packages`: during their installation. `closed`: it shows the maintenance page. */
export type UpgradeBegun = 'packages' | 'standby' | 'closed';

export const upgradeBegun = defineFact<UpgradeBegun | undefined>({
  name: 'upgrade-begun',
  ask: look(
    'print -e $ARGV[2] ? "closed" : !-e $ARGV[0] ? "" : -e $ARGV[1] ? "packages" : "standby"',
    ...[upgradeMarker, installMarker, upgradeMark],
  ),
  read: ({ stdout }) => (['packages', 'standby', 'closed'] as const).find((word) => word === stdout.trim()),
});

export interface ChangedFile {
  readonly path: string;
  /** Digest of the applied element: see elementDigest. */
  readonly digest: string;
  /** Current state; absent when the file was deleted. */
  readonly now?: Pick<FileElement, 'mode' | 'owner' | 'content'>;
}

// An apply writes its record last, so files that were not touched since then are unchanged and need not be read (the time of a change of the inode: a copy of
// an older file may bring its own time along). An interrupted apply has
// already changed the record. corosync.conf may have the same meaning with another text, so its text is sent; for others, the digest is enough.
const changedFilesScript = `my ($conf, $record) = @ARGV;
open my $lines, "<", $record or return;
my $applied = (stat $lines)[9];
$applied = 0 if grep { $_ eq qq( "apply": "begun",\n) || $_ eq qq( "apply": "begun"\n) } <$lines>;
seek $lines, 0, 0;
while (<$lines>) {
  my ($path, $digest) = /^  "file (\\/[^"\\\\]*)": "([0-9a-f]*)",?$/ or next;
  my @stat = stat $path;
  if (!@stat || !-f _) { print "$digest - - - $path\\n"; next }
  next if $stat[10] < $applied;
  my $owner = join ":", getpwuid($stat[4]) // $stat[4], getgrgid($stat[5]) // $stat[5];
  my ($content, $sum) = ("", "");
  if (!open my $file, "<", $path) { }
  elsif ($path eq $conf) { read $file, $content, 262144 }
  elsif (open my $stdin, "<&", \\*STDIN) { open STDIN, "<&", $file; ($sum) = split " ", qx(sha256sum); open STDIN, "<&", $stdin }
  printf "%s %o %s %s.%s %s\\n", $digest, $stat[2] & 07777, $owner, unpack("H*", $content), $sum, $path;
}`;

/** Files of the last apply that were written or deleted since. */
export const changedFiles = defineFact<readonly ChangedFile[]>({
  name: 'changed-files',
  ask: look(changedFilesScript, corosyncConfFile, appliedFile),
  read: ({ stdout }) =>
    stdout.split('\n').flatMap((line): readonly ChangedFile[] => {
      const {
        digest,
        mode,
        owner,
        text,
        sha256 = '',
        path,
      } = /^(?<digest>[0-9a-f]{64}) (?<mode>\S+) (?<owner>\S+) (?<text>[^ .]*)\.?(?<sha256>\S*) (?<path>\/.*)$/.exec(
        line,
      )?.groups ?? {};
      if (digest === undefined || path === undefined) return [];
      if (mode === '-' || mode === undefined || owner === undefined || text === undefined) return [{ digest, path }];
      const content = sha256 === '' ? Buffer.from(text, 'hex').toString('utf8') : ({ kind: 'digest', sha256 } as const);
      return [{ digest, path, now: { mode: Number.parseInt(mode, 8), owner, content } }];
    }),
});
