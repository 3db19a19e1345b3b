/** Plans the folders of `sync:` on the volume of their service. src/node/relais/volume/bound/ does the work. */
import { command, script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { boundFoldersOf, mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import { volumeProgram } from '../../config/stack-names.ts';
import type { Element } from '../../plan/element.ts';
import type { Change, ElementKind } from '../../plan/element-kind.ts';
import type { Step, Wave } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import type { ControllerContent } from '../service-kind.ts';
import { describeFolders } from '../uploads/copied-folder.ts';
import { foldersSeenIn } from '../uploads/copied-folders-kind.ts';
import { ownerOnVolume } from '../uploads/folder-owner.ts';
import { askFolders, readFolders } from '../uploads/folders-seen.ts';
import { handOverProgram } from '../uploads/hand-over.ts';
import type { BoundFoldersElement, VolumeElement } from './volume-element.ts';

export const boundElements = (config: ClusterConfig, node: string, content: ControllerContent): readonly Element[] => {
  const [origin, folders] = [
    mirroredFoldersOf(config).find(({ bound }) => bound)?.place,
    describeFolders(config, boundFoldersOf, content),
  ];
  return origin === undefined || folders.length === 0 ? [] : [{ kind: 'bound-folders', node, origin, folders }];
};

export const boundFoldersKind: ElementKind<BoundFoldersElement> = {
  kind: 'bound-folders',
  question: () => 'who owns its mirrored folders',
  id: () => 'bound-folders',
  query: ({ folders }) => askFolders(folders),
  read: (answer, desired) => (answer.exitCode === 0 ? { ...desired, seen: readFolders(answer) } : undefined),
  change: () => undefined,
};

const ofFolder = (actual: Compared['actual'], path: string): readonly VolumeElement[] =>
  [...actual.values()].flatMap((elements) =>
    [...elements.values()].flatMap((each) => (each.kind === 'volume' && each.folder === path ? each : [])),
  );

export const boundChanges = (compared: Compared): readonly Change[] => [
  ...missingFolders(compared),
  ...mirroredFoldersOf(compared.config).flatMap((volume) => (volume.bound ? volumeChange(volume, compared) : [])),
];

/** It looks again: only an empty folder gets another owner. */
const makeFolder = `group=$(id -gn -- "$1") || { echo "There is no user $1 here. Make one: adduser --system --group $1" >&2; exit 1; }
mkdir -p -- "$2" || exit
[ -n "$(ls -A -- "$2" | grep -vx lost+found)" ] || chown -h -- "$1:$group" "$2"`;

/** Another step creates the folders of sites. */
const missingFolders = ({ desired, actual }: Compared): readonly Change[] => {
  const seen = new Map(
    [...actual].flatMap(([node, elements]) => {
      const found = foldersSeenIn(elements.get('bound-folders'));
      return found === undefined ? [] : [[node, found] as const];
    }),
  );
  return [...seen].flatMap(([node, { folders: there }]) => {
    const wanted = desired.get(node)?.get('bound-folders');
    if (wanted?.kind !== 'bound-folders') return [];
    return wanted.folders.flatMap((folder): readonly Change[] => {
      const [{ path }, owner, { origin }] = [folder, ownerOnVolume(folder, seen), wanted];
      const found = there.get(path);
      const isForRoot = owner.kind === 'user' && owner.user === 'root';
      const isMissing = found?.kind === 'absent' || (found?.user === 'root' && !found.isFilled && !isForRoot);
      if (!isMissing || found.isUnmounted || owner.kind !== 'user' || path.startsWith('/srv/relais/')) return [];
      const step: Step = {
        ...{ id: `${node}/folder ${path}`, node, wave: 'prepare', origin, title: `create ${path}` },
        action: { kind: 'run', commands: [script(makeFolder, owner.user, path)] },
      };
      return [{ difference: { node, change: 'add', title: `${path}, for ${owner.user}`, origin }, steps: [step] }];
    });
  });
};

/** Only the node with the address has the files that count, and only while Syncthing holds none back. */
const adopt = `ip -o address show to "$1" | grep -q . || exit 0
why=$(${handOverProgram} prepare "$2") || { echo "$why" | tail -n 1 >&2; exit 1; }
exec ${volumeProgram} adopt "$2"`;

const longMs = 48 * 3_600_000;

const volumeChange = (
  { name, bound = [], hasHomes, service, place: origin }: ReturnType<typeof mirroredFoldersOf>[number],
  { actual, appliedOn }: Compared,
): readonly Change[] => {
  const nodes = [...actual.keys()];
  const isApplied = (path: string): boolean =>
    nodes.some((node) => appliedOn(node)?.elements[`volume ${name} ${path}`] !== undefined);
  const isIn = (path: string, place: VolumeElement['dataIn']): boolean =>
    ofFolder(actual, path).some(({ dataIn }) => dataIn === place);
  const moving = bound.filter(({ path, isCopied }) => (isCopied ? !isApplied(path) : !isIn(path, 'volume')));
  const dropped = appliedFolders(nodes.map(appliedOn), name).filter(
    (path) => bound.every((each) => each.path !== path) && !(hasHomes && /^\/home\/[^/]+$/.test(path)),
  );
  if (moving.length + dropped.length === 0) return [];
  const stepsOf = (wave: Wave, title: string, run: ReturnType<typeof command>): readonly Step[] =>
    nodes.map((node) => ({
      ...{ id: `${node}/volume ${name} ${wave}`, node, wave, origin, title },
      action: { kind: 'run', commands: [withTimeout(run, longMs)] },
    }));
  const paths = moving.filter(({ isCopied }) => !isCopied).map(({ path }) => path);
  const says = `the visitors of ${name} wait until its last files are copied`;
  const serviceImpact = { of: { service: name }, effect: 'interrupted', says, where: 'everywhere' } as const;
  const fromSyncthing = paths.some((path) => isIn(path, 'syncthing'))
    ? stepsOf(
        'move-data',
        `copy the folders of ${name} onto its volume, if it runs there`,
        script(adopt, service.address.ip, name),
      ).flatMap((step) => [
        { ...step, serviceImpact },
        ...stepsOf('stage', `check that ${name} uses its volume`, command(volumeProgram, 'adopted', name)).filter(
          ({ node }) => node === step.node,
        ),
      ])
    : [];
  const settle = (wave: Wave) => stepsOf(wave, `mount the folders of ${name}`, command(volumeProgram, 'settle', name));
  const title = [
    ...(paths.length > 0 ? [`${paths.join(', ')}: on the mirrored volume ${name}`] : []),
    ...(dropped.length > 0 ? [`${dropped.join(', ')}: a plain folder again, with its files on the active node`] : []),
    ...(paths.length + dropped.length === 0 ? [`the mirrored volume ${name}, still without files`] : []),
  ].join('; ');
  // The first time is before the constraint that prefers a complete copy. A new address may start after that.
  const steps = [...fromSyncthing, ...settle('maintenance-off'), ...settle('fetch')];
  return [{ difference: { node: 'cluster', change: 'change', title, origin }, steps }];
};

/** The folders that the last apply has given to a volume. */
export const appliedFolders = (
  records: readonly ({ readonly elements: object } | undefined)[],
  name?: string,
): readonly string[] => [
  ...new Set(
    records
      .flatMap((record) => Object.keys(record?.elements ?? {}))
      .flatMap((id) => {
        const [, volume, path] = /^volume (\S+) (\/.+)$/.exec(id) ?? [];
        return path !== undefined && (name ?? volume) === volume ? path : [];
      }),
  ),
];
