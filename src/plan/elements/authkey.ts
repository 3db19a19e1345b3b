/** The cluster's key is the same on every node. It is created once, and copied only through memory. */
import { command, look, script } from '../../command/command.ts';
import { Unclear } from '../../facts/answer.ts';
import { authkeyPath, nextKeyPath } from '../../facts/corosync.ts';
import { readCorosyncAnew } from '../corosync-reload.ts';
import type { AuthkeyElement } from '../element.ts';
import type { Change, ElementKind } from '../element-kind.ts';
import type { Step, Wave } from '../step.ts';

/** The second file exists only during a rotation. */
const body = `my @stat = stat $ARGV[0];
$! == 2 || $! == 20 or die "$ARGV[0]: $!\\n" unless @stat;
return $code = 3 unless @stat && -f _;
printf "%o %s:%s\\n", $stat[2] & 07777, getpwuid($stat[4]) // $stat[4], getgrgid($stat[5]) // $stat[5];
for my $key (grep { -f } @ARGV) {
  open my $sum, "-|", "sha256sum", "--", $key;
  print map { s/ .*/ -/r } <$sum>;
  close $sum or die "sha256sum failed\\n";
}`;

type Read = Pick<ElementKind<AuthkeyElement>, 'kind' | 'id' | 'question' | 'query' | 'read'>;

export const authkeyQuery: Read = {
  kind: 'authkey',
  question: () => 'which key the cluster has',
  id: () => 'authkey',
  query: () => look(body, authkeyPath, nextKeyPath),
  read: (answer, desired) => {
    const match = /^([0-7]+) (\S+)\n([0-9a-f]{64}) .*(?:\n([0-9a-f]{64}) )?/.exec(answer.stdout);
    const next = match?.[4];
    if (answer.exitCode !== 0) return undefined;
    if (match === null) throw new Unclear(`It printed: ${answer.stdout}`);
    return {
      ...desired,
      mode: Number.parseInt(match[1] ?? '0', 8),
      owner: match[2] ?? '',
      sha256: match[3] ?? '',
      nextSha256: next,
    };
  },
};

/**
 * Every node gets the active key: that of the nodes with a running cluster, or the first existing one,
 * or a new one from the first node.
 */
export const authkeyChanges = (
  desired: readonly AuthkeyElement[],
  actual: ReadonlyMap<string, AuthkeyElement | undefined>,
  running: ReadonlySet<string>,
): readonly Change[] => {
  if ([...actual.values()].some((key) => key?.nextSha256 !== undefined)) {
    return rotationChanges(desired, actual, running, 'finish');
  }
  const holders = desired.filter(({ node }) => actual.get(node) !== undefined);
  const source = holders.find(({ node }) => running.has(node)) ?? holders[0] ?? desired[0];
  if (source === undefined) {
    return [];
  }
  const inForce = actual.get(source.node)?.sha256;
  return desired.flatMap((element): readonly Change[] => {
    const { node, origin, mode, owner } = element;
    const before = actual.get(node);
    if (before !== undefined && before.sha256 === inForce && before.mode === mode && before.owner === owner) {
      return [];
    }
    const isNew = node === source.node && before === undefined;
    const from = isNew ? ('new' as const) : { node: source.node };
    return [
      {
        difference: {
          node,
          change: before === undefined ? 'add' : 'change',
          title: `${authkeyPath} (${isNew ? 'new key' : `the key of ${source.node}`}, mode 400)`,
          origin,
        },
        steps: [
          {
            id: `${node}/authkey`,
            node,
            // The key is created one wave before it is copied.
            wave: isNew ? 'prepare' : 'files',
            title: isNew ? 'create the key of the cluster' : `copy the key from ${source.node}`,
            action: { kind: 'authkey', from },
            origin,
          },
        ],
      },
    ];
  });
};

/** Renames the new key, so that there is always a complete key. */
const swap = `set -e
cp -- "$2" "$1.relais-new"
chown root:root "$1.relais-new"
chmod 0400 "$1.relais-new"
sync "$1.relais-new"
mv -f -- "$1.relais-new" "$1"
sync "\${1%/*}"`;

type Keys = ReadonlyMap<string, AuthkeyElement | undefined>;

/** @param running nodes whose Corosync runs. */
export const rotationChanges = (
  desired: readonly AuthkeyElement[],
  actual: Keys,
  running: ReadonlySet<string>,
  wish: 'begin' | 'finish',
): readonly Change[] => {
  const source = desired.find(({ node }) => wish === 'begin' || actual.get(node)?.nextSha256 !== undefined);
  if (source === undefined) return [];
  const target = wish === 'begin' ? undefined : actual.get(source.node)?.nextSha256;
  const has = (sha256: string | undefined): boolean => target !== undefined && sha256 === target;
  const first = desired.find(({ node }) => running.has(node))?.node;
  const { origin } = source;
  return [
    {
      difference: {
        node: 'cluster',
        change: 'change',
        title:
          wish === 'begin' ? `${authkeyPath}: a new key` : `${authkeyPath}: the new key of an interrupted rotation`,
        origin,
      },
      steps: [
        ...(wish === 'begin' ? [keyStep(source, 'prepare', 'create the new key of the cluster', 'new')] : []),
        ...desired
          .filter(({ node }) => node !== source.node && !has(actual.get(node)?.nextSha256))
          .map((key) =>
            keyStep(key, 'files', `copy the new key from ${source.node}, and keep the old one for now`, source),
          ),
        ...desired.filter(({ node }) => !has(actual.get(node)?.sha256)).map(swapStep),
        ...(first === undefined ? [] : [takeOverStep(first, running.size, source)]),
        ...desired.map(tidyStep),
      ],
    },
  ];
};

const keyStep = ({ node, origin }: AuthkeyElement, wave: Wave, title: string, from: 'new' | AuthkeyElement): Step => ({
  id: `${node}/next authkey`,
  node,
  wave,
  title,
  action: { kind: 'authkey', from: from === 'new' ? from : { node: from.node }, to: 'next' },
  origin,
});

const swapStep = ({ node, origin }: AuthkeyElement): Step => ({
  id: `${node}/authkey`,
  node,
  wave: 'key',
  title: 'replace the old key by the new one',
  action: { kind: 'run', commands: [script(swap, authkeyPath, nextKeyPath)] },
  backupTargets: [{ kind: 'path', path: authkeyPath }],
  risk: 'cluster',
  origin,
});

const takeOverStep = (node: string, nodes: number, { origin }: AuthkeyElement): Step => ({
  id: 'cluster/corosync new key',
  node,
  wave: 'reload',
  title: 'let Corosync use the new key on all nodes at once',
  action: { kind: 'run', commands: [readCorosyncAnew(nodes)] },
  serviceImpact: { of: 'cluster', effect: 'unnoticed', says: 'Corosync gets a new key', where: 'everywhere' },
  risk: 'cluster',
  origin,
});

const tidyStep = ({ node, origin }: AuthkeyElement): Step => ({
  id: `${node}/next authkey away`,
  node,
  wave: 'maintenance-off',
  title: 'delete temporary files of the key rotation',
  action: { kind: 'run', commands: [command('rm', '-f', '--', nextKeyPath, `${nextKeyPath}.relais-new`)] },
  backupTargets: [{ kind: 'path', path: nextKeyPath }],
  origin,
});
