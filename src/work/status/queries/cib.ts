/** Queries that read the CIB on a node: nodes with a pending standby, and constraints that earlier moves left behind. */
import { look } from '../../../command/command.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { cibFile } from '../../../facts/cib.ts';
import { defineFact } from '../../../facts/fact.ts';
import { historyFolder } from '../../../facts/last-apply.ts';
import { pendingStandbyId } from '../../../plan/unreachable/pending-standby.ts';
import { readAbout } from '../../history/about.ts';

/** Nodes that have missed an apply and are in standby since, and the newest apply that ran without a node. */
export interface PendingStandbys {
  /** Ids of pending standbys in the CIB: pendingStandbyId of a node's name. */
  readonly ids: ReadonlySet<string>;
  /** Absent when there are none, or the history is too short. */
  readonly since?: Since;
}

export interface Since {
  /** ISO 8601. */
  readonly began: string;
  readonly who: string;
  readonly from: string;
  readonly missing: readonly string[];
}

/** Reads the CIB from disk, where Pacemaker writes it at each change: this takes 1 ms, a query to Pacemaker 20 ms. */
const body = `my ($file, $history) = @ARGV;
open my $cib, "<", $file or return;
my @ids = map { /<instance_attributes [^>]*id="(relais-missing-[^"]*)"/g } <$cib> or return;
print "$_\\n" for @ids;
for my $about (reverse sort glob "$history/*/about.json") {
  open my $text, "<", $about or next;
  local $/;
  my $output = <$text>;
  if ($output =~ /"missing":\\["/) { print $output; last }
}`;

export const pendingStandbys = defineFact<PendingStandbys>({
  name: 'pending-standbys',
  ask: look(body, cibFile, historyFolder),
  read: ({ stdout }) => {
    const lines = stdout.split('\n').filter((line) => line !== '');
    const since = sinceOf(lines.find((line) => line.startsWith('{')));
    return {
      ids: new Set(lines.filter((line) => !line.startsWith('{'))),
      since,
    };
  },
});

const sinceOf = (line: string | undefined): Since | undefined => {
  if (line === undefined) return undefined;
  try {
    const about = readAbout(JSON.parse(line));
    return about && { began: about.began, who: about.who, from: about.from, missing: about.missing };
  } catch {
    return undefined;
  }
};

/** Whether a node has a pending standby, and since when. */
export const isPending = ({ ids, since }: PendingStandbys, node: string): { readonly since?: Since } | undefined => {
  if (!ids.has(pendingStandbyId(node))) return undefined;
  return since?.missing.includes(node) ? { since } : {};
};

export interface LeftOverMove {
  /** Id of the constraint: cli-ban-RESOURCE-on-NODE, cli-prefer-RESOURCE. */
  readonly id: string;
  readonly kind: 'ban' | 'prefer';
  readonly resource: string;
  /** Absent for a constraint with a rule. */
  readonly node?: string;
}

/** Reads the CIB from disk, where Pacemaker writes it at each change: this takes 1 ms, a query to Pacemaker 20 ms. */
const leftOverMovesScript =
  'if (open my $cib, "<", $ARGV[0]) { while (<$cib>) { print "$1\\n" while /(<rsc_location [^>]*id="cli-[^>]*>)/g } }';

/** Location constraints that remain after `crm_resource --ban` and `--move`: crm_resource(8). */
export const leftOverMoves = defineFact<readonly LeftOverMove[]>({
  name: 'left-over-moves',
  ask: look(leftOverMovesScript, cibFile),
  read: ({ stdout }) =>
    stdout.split('\n').flatMap((line): readonly LeftOverMove[] => {
      const [id, resource, node] = ['id', 'rsc', 'node'].map((name) => attributeIn(line, name));
      const kind = /^cli-(ban|prefer)-/.exec(id ?? '')?.[1];
      return id === undefined || resource === undefined || (kind !== 'ban' && kind !== 'prefer')
        ? []
        : [{ id, kind, resource, node }];
    }),
});

/** Ids and node names contain no characters that XML has to escape. */
const attributeIn = (line: string, name: string): string | undefined => {
  const value = new RegExp(` ${name}="([^"]*)"`).exec(line)?.[1];
  return value === undefined ? undefined : visible(value).slice(0, 300);
};
