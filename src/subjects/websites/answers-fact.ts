/** How the sites' pages answer on a node itself, whether or not visitors come there. */
import { look } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';

export interface AnswerOnNode {
  /** 0: no answer. */
  readonly status: number;
  /** Right to a quarter. Unknown with the check of an earlier version. */
  readonly bytes: number | undefined;
  /** What this node gets from others that refuse it the page, although it serves them. By their names; 0: no connection. */
  readonly refusedBy?: Readonly<Record<string, number>>;
}

/** The keys are the pages of the parameter `pages` of ocf:relais:unit. */
export type PageAnswers = ReadonlyMap<string, AnswerOnNode>;

// src/node/relais/websites/health/watch.py writes them, and its last round into the file next to it. Answers of a check that has ended say nothing.
const body = `open my $uptime, "<", "/proc/uptime" or die "/proc/uptime: $!\\n";
my ($now) = split " ", <$uptime>;
for my $file (map { glob "$_/relais-*-ready.answers" } "/run/resource-agents", "/run") {
  open my $seen, "<", $file =~ s/answers$/seen/r or next;
  my ($at) = split " ", <$seen> // "";
  next if !defined $at || $now - $at > 10;
  open my $answers, "<", $file or next;
  print <$answers>;
}`;

/** Undefined if no page has been checked there. */
export const pageAnswers = defineFact<PageAnswers | undefined>({
  name: 'page-answers',
  ask: look(body),
  read: ({ stdout }) => {
    const found = [...stdout.matchAll(/^(\d{1,3}) (https?:\/\/\S+)$/gm)];
    const sizes = new Map(
      [...stdout.matchAll(/^bytes (\d+) (\S+)$/gm)].map(([, bytes, page]) => [page, Number(bytes)]),
    );
    const refusals = Map.groupBy(stdout.matchAll(/^refused (\d+) (\S+) (\S+)$/gm), ([, , , page]) => page);
    const answers = found.map(([, status, page = '']): [string, AnswerOnNode] => {
      const refused = refusals.get(page)?.map(([, status, node]) => [node, Number(status)]);
      const answer = { status: Number(status), bytes: sizes.get(page) };
      return [page, refused ? { ...answer, refusedBy: Object.fromEntries(refused) } : answer];
    });
    return found.length === 0 ? undefined : new Map(answers);
  },
});
