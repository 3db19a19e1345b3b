/** Secret files that are the same on all nodes. One node creates them, and they are copied only through memory. */
import { look } from '../../command/command.ts';
import type { SharedElement } from '../element.ts';
import type { Change, ElementKind } from '../element-kind.ts';

/**
 * Prints the digest of all files, then their purpose. An empty file, as a power cut leaves it, counts as missing.
 * A bare Debian has perl-base alone, without Digest::SHA. So may a single server that has the files of its backups.
 */
const body = `my ($folder, @files) = @ARGV;
-s "$folder/$_" or return $code = 3 for @files;
open my $sum, "-|", "bash", "-c", 'set -o pipefail; cat -- "$@" | sha256sum', "bash", map { "$folder/$_" } @files or die "bash: $!\\n";
my ($digest) = split " ", <$sum>;
close $sum or die "$folder can't be read\\n";
print "$digest\\n";
if (open my $purpose, "<", "$folder/purpose") { print <$purpose> }`;

export const sharedKind: ElementKind<SharedElement> = {
  kind: 'shared',
  question: ({ folder }) => `what is in ${folder}`,
  id: ({ folder }) => `shared ${folder}`,
  query: ({ folder, files }) => look(body, folder, ...files),
  read: ({ exitCode, stdout }, desired) => {
    const [sha256 = '', purpose = ''] = stdout.split('\n');
    return exitCode === 0 ? { ...desired, sha256, purpose } : undefined;
  },
  // They are compared for all nodes together: see sharedChanges.
  change: () => undefined,
};

/**
 * Every node gets the files of the first node whose files match the purpose. If there are none, the first node creates new ones.
 * @param desired the elements for one folder, one for each node. @param actual by node name
 */
export const sharedChanges = (
  desired: readonly SharedElement[],
  actual: (node: string, id: string) => SharedElement | undefined,
): readonly Change[] =>
  [...Map.groupBy(desired, ({ folder }) => folder).values()].flatMap((same) => {
    const seen = (element: SharedElement): SharedElement | undefined => actual(element.node, sharedKind.id(element));
    const fitting = same.find((element) => isMadeFor(seen(element), element.purpose));
    const source = fitting ?? same[0];
    if (source === undefined) return [];
    const inForce = fitting && seen(fitting)?.sha256;
    const lacking = same.filter((element) => inForce === undefined || seen(element)?.sha256 !== inForce);
    const [first] = lacking;
    if (first === undefined) return [];
    const { node, origin, title, anew, folder, files, make } = source;
    const receivers = lacking.filter((element) => element !== source).map((element) => element.node);
    const isNew = inForce === undefined;
    const wasThere = same.some((element) => seen(element) !== undefined);
    const told = wasThere && anew !== undefined ? `${title} is created again: ${anew}` : title;
    return [
      {
        difference: {
          node: 'cluster',
          change: wasThere ? 'change' : 'add',
          title: isNew ? told : `${title}, from ${node}`,
          origin,
        },
        steps: [
          {
            id: `${node}/shared ${folder}`,
            node,
            wave: 'shared',
            title: isNew ? `create ${title}` : `copy ${title}`,
            action: { kind: 'share', make: isNew ? make : undefined, folder, files, to: receivers },
            origin,
          },
        ],
      },
    ];
  });

/** Files with more purposes than needed are still valid. */
const isMadeFor = (seen: SharedElement | undefined, purpose: string): boolean => {
  const had = seen?.purpose.split(',');
  return had !== undefined && purpose.split(',').every((part) => had.includes(part));
};
