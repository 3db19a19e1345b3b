/** The parts of `compose:` that concern all nodes together: the images, and the trial of a new version. */

import type * as z from 'zod';
import { script, withStdin, withTimeout } from '../../command/command.ts';
import type { Risk } from '../../config/accept.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { stackUnit } from '../../config/stack-names.ts';
import type { secondServersSchema } from '../../contracts/stack-definition.ts';
import type { Step } from '../../plan/step.ts';
import type { Planned } from '../compared.ts';
import { backupsOf, folderOf } from '../database/backups/wanted-backups.ts';
import { enginesOf } from '../database-engines.ts';
import { assistants, emptyInventory, type Inventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { bringImages } from './bring-images.ts';
import { definitionFile, imagesFolder, saveImagesProgram, stacksOf, tryStack } from './compose.ts';
import { furtherOpenings, furtherPackages, furtherPortsFree } from './further-ports.ts';
import { sharedAccount } from './isolation/findings.ts';
import { isolationChanges, isolationElements, isolationUnit } from './isolation/isolation.ts';
import { stackParts } from './parts.ts';
import { positionOf } from './sources.ts';
import { stackNamesOnce, stackPortsStay, volumesSyncedOnce } from './stack-config.ts';
import { stackChanges, stackKind } from './stack-kind.ts';
import { standalone } from './standalone.ts';
import { status } from './status.ts';
import { ownersNeedDebian13 } from './volume-owner.ts';

/** The new version starts on the node that runs the old one, since the database accepts writes there. */
const trials = ({ config, steps, actual }: Planned): readonly Step[] =>
  stacksOf(config).flatMap(({ name, place, front }, _, all): readonly Step[] => {
    const changed = steps.filter(({ action }) => action.kind === 'write' && action.path === definitionFile(name));
    const runs = ({ node }: Step): boolean => {
      const unit = actual.get(node)?.get(`unit ${stackUnit(name)}`);
      return unit?.kind === 'unit' && unit.runs === true;
    };
    // The backup before the migration is the way back.
    const isMigrated = steps.some(({ id, wave }) => wave === 'migrate' && id === `cluster/migrate compose-${name}`);
    const names = all.map((each) => each.name);
    const trial = `start the new version of ${name} without visitors${isMigrated ? '' : ', after a backup'}`;
    return changed.map((step) => ({
      ...{ id: `${step.node}/trial of ${name}`, node: step.node, wave: 'proof', origin: place },
      title: runs(step) ? `${trial}${front ? ', if it runs there' : ''}` : `check the images and volumes of ${name}`,
      action: {
        kind: 'run',
        commands: [
          {
            ...withStdin(tryStack(name, names), secondServers(config)),
            ...(isMigrated && { env: { HAS_BACKUP: 'yes' } }),
          },
        ],
      },
    }));
  });

/** For each engine, the program that starts a backup in a second server. */
const secondServers = (config: ClusterConfig): string => {
  const { folder } = backupsOf(config)?.settings ?? {};
  const programs: z.output<typeof secondServersSchema> = {};
  if (folder !== undefined)
    for (const engine of enginesOf(config))
      programs[engine.suffix ?? ''] = [...engine.backups.restoreProgram, folderOf(folder, engine)];
  return JSON.stringify(programs);
};

const inventory = (config: ClusterConfig): Inventory => {
  const all = stacksOf(config);
  if (all.length === 0) return emptyInventory;
  const afterRestore = { title: 'load the images', command: withTimeout(script(loadImages, imagesFolder), 3_600_000) };
  return {
    ...emptyInventory,
    data: [{ what: 'the images', path: imagesFolder, kind: 'if there', filledBy: saveImagesProgram, afterRestore }],
    units: assistants(isolationUnit, ...all.map(({ name }) => `relais-gate-${name}.service`)),
    parts: stackParts(config),
    logs: all.flatMap(({ name, stack }) =>
      (stack?.containers ?? []).map((container) => ({
        ...{ of: `${name}:${container.slice(name.length + 1)}`, units: [], identifiers: [container], files: [] },
      })),
    ),
    inputs: all.map(({ name, file }) => ({
      what: 'compose.yaml and the files that it reads',
      position: positionOf(name),
      path: file,
      namesOthers: true,
    })),
  };
};

/** Each file has the name of its pin in it. The apply then finds nothing to pull. */
const loadImages = 'for file in "$1"/*.tar; do [ ! -e "$file" ] || podman load --quiet <"$file" || exit; done';

/** Also a search index or a Redis may be the only place of its data. */
const dataNotKept = (config: ClusterConfig): readonly Risk[] =>
  stacksOf(config).flatMap(({ keep, place }) =>
    keep.map((name) => ({
      ...{ name: `data-not-kept:${name}` as const, code: 'compose/data-not-kept', place },
      message: `The data of ${name} are neither replicated nor in the backups. After each move or failover, it has other data, or none.`,
      remedy: 'If the program can’t fill it again, run this program on one machine instead, with its own backups.',
    })),
  );

export const stacks: Subject = {
  name: 'stacks',
  title: '[`compose:`](containers.md)',
  rules: [stackNamesOnce, stackPortsStay, volumesSyncedOnce],
  risks: dataNotKept,
  packages: (config) =>
    stacksOf(config)
      .flatMap(({ stack, front }) => [
        ...(stack?.packages ?? []),
        ...(front?.replaces ? ['rsync', ...(stack?.valkey ? ['python3-redis'] : [])] : []),
      ])
      .concat(furtherPackages(config)),
  elements: isolationElements,
  openings: furtherOpenings,
  checks: [ownersNeedDebian13, sharedAccount, furtherPortsFree],
  kinds: [stackKind],
  runners: { images: bringImages },
  changes: (compared) => [...stackChanges(compared), ...isolationChanges(compared)],
  proofs: trials,
  inventory,
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone,
  status,
};
