/**
 * The part of the copied folders in `relais rotate-key`. Syncthing knows a node by one key alone, so the copies pause while all nodes restart it. If that is
 * cut off, the keys differ from the configuration, which an apply corrects. Nothing is saved for a rollback: the old configuration names keys that are gone.
 */
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { Step } from '../../plan/step.ts';
import type { NewKeys } from '../lifecycle.ts';
import { configurationXml } from './configuration-xml.ts';
import { stateFolder } from './copied-folder.ts';
import type { CopiedFolder, CopiedFoldersElement } from './copied-folders-element.ts';
import { configureStep, copiesIn, startStep, unknownId } from './copy-changes.ts';
import { foldersByUser, type SeenByNode } from './folder-owner.ts';
import { portOf } from './user-ports.ts';

const makeKey = programText(import.meta.url, './new-key.sh');

const stepsOf = (
  element: CopiedFoldersElement,
  user: string,
  folders: readonly CopiedFolder[],
  seen: SeenByNode,
): readonly Step[] => {
  const { node, origin, peers } = element;
  const about = { node, origin };
  const deviceIds = new Map(peers.map(({ name }) => [name, unknownId(name)]));
  const text = configurationXml({ user, node, port: portOf(user, element.folders, seen), folders, peers, deviceIds });
  const steps: readonly Step[] = [
    {
      ...about,
      id: `${node}/copy ${user} key`,
      wave: 'prepare',
      title: `create a new key for the folders of ${user}`,
      action: { kind: 'run', commands: [withTimeout(script(makeKey, user, `${stateFolder}/${user}`), 60_000)] },
      serviceImpact: { of: 'cluster', effect: 'unnoticed', says: 'the copies of folders pause for some seconds' },
    },
    configureStep(about, user, text),
    startStep(
      about,
      user,
      folders.map(({ path }) => path),
    ),
  ];
  return steps.map((step) => ({ ...step, backupTargets: [] }));
};

export const newKeys: NewKeys = {
  what: 'the key of each node',
  changes: ({ desired, actual }) => {
    const { wanted, seen } = copiesIn(desired, actual);
    const [first] = wanted;
    if (first === undefined) return [];
    const byUser = [...foldersByUser(first.folders, seen)];
    const title = 'the keys with which the nodes copy folders: new ones';
    return [
      {
        difference: { node: 'cluster', change: 'change', title, origin: first.origin },
        steps: wanted.flatMap((element) => byUser.flatMap(([user, folders]) => stepsOf(element, user, folders, seen))),
      },
    ];
  },
};
