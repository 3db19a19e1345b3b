/** Plans the changes for copied folders. All nodes are compared together, because each needs the keys of the others. */
import { command, script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { Element } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import { type Step, waves } from '../../plan/step.ts';
import { configurationXml, readConfigurationXml } from './configuration-xml.ts';
import { configurationFile, copyUnit } from './copied-folder.ts';
import type { CopiedFolder, CopiedFoldersElement } from './copied-folders-element.ts';
import { copiedFoldersKind, foldersSeenIn } from './copied-folders-kind.ts';
import { changesOwner, foldersByUser, type SeenByNode } from './folder-owner.ts';
import type { FoldersSeen } from './folders-seen.ts';
import { handOverProgram } from './hand-over.ts';
import { portOf } from './user-ports.ts';

type Nodes = ReadonlyMap<string, ReadonlyMap<string, Element>>;

/** @param desired reachable nodes @param actual their actual elements */
export const copiesIn = (
  desired: Nodes,
  actual: Nodes,
): { readonly wanted: readonly CopiedFoldersElement[]; readonly seen: SeenByNode } => {
  const id = copiedFoldersKind.id({} as CopiedFoldersElement);
  const wanted = [...desired.values()].flatMap((elements) => {
    const element = elements.get(id);
    return element?.kind === 'copied-folders' ? [element] : [];
  });
  const seen = new Map(
    wanted.map(({ node }) => [node, foldersSeenIn(actual.get(node)?.get(id)) ?? nothingSeen] as const),
  );
  return { wanted, seen };
};

export const copyChanges = (desired: Nodes, actual: Nodes): readonly Change[] => {
  const { wanted, seen } = copiesIn(desired, actual);
  const changes = wanted.flatMap((element) => together(element, nodeChanges(element, seen)));
  const getsUser = wanted.some(({ node, folders }) =>
    folders.some((folder) => folder.siteUser !== undefined && changesOwner(folder, seen.get(node))),
  );
  return getsUser ? changes.map(afterNewOwner) : changes;
};

/** The former owner copies a folder until the site's user gets it: see ../site-users/changes.ts. */
const afterNewOwner = ({ difference, steps }: Change): Change => ({
  difference,
  steps: steps
    .toSorted((one, other) => waves.indexOf(one.wave) - waves.indexOf(other.wave))
    .map((step) => (step.wave === 'prepare' ? step : { ...step, wave: 'start' })),
});

/** Combines the changes of a node into one difference, because they have one cause. */
const together = ({ node, origin }: CopiedFoldersElement, changes: readonly Change[]): readonly Change[] => {
  const [first] = changes;
  if (first === undefined) return [];
  const title = changes.map(({ difference }) => difference.title).join('; ');
  const [step, ...more] = changes.flatMap(({ steps }) => steps).toReversed();
  const steps = step === undefined ? [] : [...more.toReversed(), { ...step, id: `${node}/copied-folders` }];
  return [{ difference: { node, change: first.difference.change, title, origin }, steps }];
};

const nothingSeen: FoldersSeen = {
  ...{ folders: new Map(), users: new Set(), unitUsers: new Map(), copies: new Map(), hasRsync: false },
};

const nodeChanges = (element: CopiedFoldersElement, seen: SeenByNode): readonly Change[] => {
  const byUser = foldersByUser(element.folders, seen);
  const left = [...(seen.get(element.node)?.copies ?? [])].filter(
    ([user, { configuration }]) => configuration !== '' && !byUser.has(user),
  );
  const changes = [...byUser].flatMap(([user, folders]) => userChange(element, user, folders, seen));
  const others = [...seen.keys()].filter((name) => name !== element.node);
  return [
    ...left.map(([user]) => stopChange(element, user)),
    ...changes.map((change, index) =>
      // One step for the folders of all users, after the last one's.
      index === changes.length - 1 && others.length > 0 && changes.some(({ difference }) => difference.change === 'add')
        ? { ...change, steps: [...change.steps, firstDatabasesStep(element, others)] }
        : change,
    ),
  ];
};

/** On the node where an address starts first, its program would otherwise make empty databases. */
const firstDatabasesStep = ({ node, origin }: CopiedFoldersElement, others: readonly string[]): Step => ({
  ...{ id: `${node}/first databases`, node, origin },
  wave: 'database',
  title: 'send SQLite databases that only this node has to the others',
  action: { kind: 'run', commands: [withTimeout(command(handOverProgram, 'first', ...others), 7_500_000)] },
});

/** Keeps the key and the old versions, because relais deletes no files of people. */
const stopChange = ({ node, origin }: CopiedFoldersElement, user: string): Change => ({
  difference: { node, change: 'remove', title: `copies of the folders of ${user}`, origin },
  steps: [
    {
      id: `${node}/copy ${user}`,
      node,
      wave: 'stop',
      title: `stop copying for ${user}`,
      action: {
        kind: 'run',
        commands: [
          command('systemctl', '--quiet', 'disable', '--now', copyUnit(user)),
          command('rm', '-f', configurationFile(user)),
        ],
      },
      backupTargets: [
        { kind: 'unit', unit: copyUnit(user) },
        { kind: 'path', path: configurationFile(user) },
      ],
      origin,
    },
  ],
});

/** Stands for the id of a node that gets its key during this plan. */
export const unknownId = (node: string): string => `@${node}@`;

/** Returns the ids of reachable nodes, and the ids of the others from their configurations. */
const deviceIdsOf = (user: string, { peers }: CopiedFoldersElement, seen: SeenByNode): ReadonlyMap<string, string> => {
  const remembered = new Map(
    [...seen.values()].flatMap(({ copies }) => [
      ...readConfigurationXml(copies.get(user)?.configuration ?? '').deviceIds,
    ]),
  );
  return new Map(
    peers.flatMap(({ name }) => {
      const id = seen.has(name)
        ? (seen.get(name)?.copies.get(user)?.deviceId ?? unknownId(name))
        : remembered.get(name);
      return id === undefined ? [] : [[name, id] as const];
    }),
  );
};

const userChange = (
  element: CopiedFoldersElement,
  user: string,
  folders: readonly CopiedFolder[],
  seen: SeenByNode,
): readonly Change[] => {
  const { node, peers, origin } = element;
  const there = seen.get(node) ?? nothingSeen;
  const copy = there.copies.get(user);
  const deviceIds = deviceIdsOf(user, element, seen);
  const text = configurationXml({ user, node, port: portOf(user, element.folders, seen), folders, peers, deviceIds });
  const tasks = folders.flatMap((folder) => taskFor(folder.path, user, node, seen));
  const isWritten = copy?.configuration === text;
  if (isWritten && copy.runningUnit === element.unit && copy.isEnabled && tasks.length === 0) return [];
  const about = { node, origin };
  const paths = folders.map(({ path }) => path);
  const steps: readonly Step[] = [
    ...(tasks.length === 0 && copy?.deviceId !== undefined ? [] : [prepareStep(about, user, tasks)]),
    ...(isWritten ? [] : [configureStep(about, user, text)]),
    startStep(
      about,
      user,
      paths.filter((path) => there.folders.get(path)?.isUnmounted !== true),
    ),
  ];
  const others = peers.filter(({ name }) => name !== node).map(({ name }) => name);
  return [
    {
      difference: {
        node,
        change: copy?.configuration ? 'change' : 'add',
        title: [
          `${paths.join(', ')}: replicated to and from ${others.join(', ')}`,
          ...tasks.map(({ says }) => says),
        ].join('; '),
        origin,
      },
      steps,
    },
  ];
};

interface Task {
  readonly what: 'make' | 'aside' | 'index' | 'refill';
  readonly path: string;
  readonly says: string;
}

/** Returns what must be done with a folder before Syncthing starts. */
const taskFor = (path: string, user: string, node: string, seen: SeenByNode): readonly Task[] => {
  const there = seen.get(node);
  const folder = there?.folders.get(path);
  if (there === undefined || folder === undefined || folder.isUnmounted) return [];
  // Another step creates the folders of sites.
  if (folder.kind === 'absent' && path.startsWith('/srv/relais/')) return [];
  if (folder.kind === 'absent') return [{ what: 'make', path, says: `the folder is created for ${user}` }];
  if (folder.isMarked) return [];
  const isCopied = ({ copies }: FoldersSeen): boolean =>
    readConfigurationXml(copies.get(user)?.configuration ?? '').folders.includes(path);
  if (isCopied(there)) {
    // The disk is new or restored. With the old index, all missing files would count as deleted.
    const says = `${path} is not the folder that was replicated before (a new disk?), and gets the files of the other nodes`;
    return [{ what: folder.isFilled ? 'index' : 'refill', path, says }];
  }
  // The top of a stack's volumes belongs to root where they come from a mirrored volume. The files below have their owners.
  if (!folder.isFilled || (folder.user === 'root' && path.startsWith('/srv/volumes/'))) {
    return folder.user === user ? [] : [{ what: 'make', path, says: `the owner of the folder becomes ${user}` }];
  }
  const others = [...seen].filter(([name]) => name !== node);
  return others.some(([, other]) => isCopied(other))
    ? [{ what: 'aside', path, says: `its present content is moved to ${path}.before-relais` }]
    : [];
};

type About = Pick<Step, 'node'> & { readonly origin: Place };

const prepareProgram = programText(import.meta.url, './prepare-copy.sh');

const prepareStep = (about: About, user: string, tasks: readonly Task[]): Step => ({
  ...about,
  id: `${about.node}/copy ${user} prepare`,
  wave: 'prepare',
  title: `create the key and the folders of ${user}`,
  action: {
    kind: 'run',
    commands: [withTimeout(script(prepareProgram, user, ...tasks.flatMap(({ what, path }) => [what, path])), 60_000)],
  },
});

export const configureStep = (about: About, user: string, text: string): Step => {
  const path = configurationFile(user);
  return {
    ...about,
    id: `${about.node}/copy ${user} configure`,
    wave: 'files',
    title: `write ${path}`,
    action: { kind: 'device-ids', user, path, text },
    backupTargets: [{ kind: 'path', path }],
  };
};

const startProgram = programText(import.meta.url, './start-copy.sh');

export const startStep = (about: About, user: string, paths: readonly string[]): Step => ({
  ...about,
  id: `${about.node}/copy ${user}`,
  // Before Pacemaker starts an address.
  wave: 'reload',
  title: `start ${copyUnit(user)}`,
  action: { kind: 'run', commands: [withTimeout(script(startProgram, user, ...paths), 1_800_000)] },
  backupTargets: [{ kind: 'unit', unit: copyUnit(user) }],
});
