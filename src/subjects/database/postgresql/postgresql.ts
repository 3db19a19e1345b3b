/** `database: postgresql`: Patroni on every node, and one etcd on the arbiter. */

import { command } from '../../../command/command.ts';
import { sentProgram } from '../../../command/node-package.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { DatabaseElement } from '../database-element.ts';
import type { Engine } from '../engine.ts';
import { keysFolderOf, programOf, readyAttributeOf } from '../names.ts';
import { backups } from './backups.ts';
import { memberChanges, uses } from './changes.ts';
import { serviceOf, storeUnit } from './configuration.ts';
import {
  nodeElements,
  nodeOpenings,
  packages,
  storeElement,
  storeElements,
  storeOpenings,
  storePackages,
} from './elements.ts';
import { lostStore } from './lost-store.ts';
import { askMachine, type Machine, type MachineSeen, nothingSeen, readMachine } from './machine-seen.ts';
import { newKeys } from './new-keys.ts';

const placeOf = (config: ClusterConfig) => serviceOf(config)?.place ?? config.place;

export const postgresql: Engine = {
  name: 'postgresql',
  title: 'PostgreSQL',
  units: ['patroni.service', 'etcd.service'],
  // On a busy machine; usually it takes a third of that: docs/decisions/postgresql.md.
  handOverMs: 6000,
  commands: (named) => ({
    // After a failure, Patroni has moved first, and the address follows.
    check: ['sh', '-c', `attrd_updater --query --name "$0" | grep -q 'value="1"'`, readyAttributeOf(named)],
    prepare: [programOf(named), 'prepare-move'],
    release: [programOf(named), 'release'],
    take: [programOf(named), 'take'],
  }),
  heldPackages: ['(patroni|postgresql)'],
  packages: () => packages,
  elements: (config, node) => nodeElements(config, node, placeOf(config)),
  openings: nodeOpenings,
  newKeys: (config) => newKeys(config, placeOf(config)),
  arbiter: { packages: () => storePackages, openings: storeOpenings, elements: storeElements },
  position: (named) => command(programOf(named), 'position'),
  lostVote: lostStore,
  backups,
  single: { program: sentProgram('postgresql.single'), hasStop: true },
  uses,
  scoreNextToOther: '2000',
  ask: (element) => ({
    ...askMachine(element.part, keysFolderOf(element), element.address, storeUnit(element)),
    name: `database-machine${element.suffix ?? ''}`,
  }),
  read: readMachine,
  changes: (config, elements, seenOn, arbiter) => {
    const machineOf = (element: DatabaseElement): Machine => ({
      element,
      seen: (seenOn(element.node) as MachineSeen | undefined) ?? nothingSeen,
    });
    const store = arbiter === 'away' ? undefined : storeElement(config);
    return memberChanges(config, [...elements, ...(store === undefined ? [] : [store])].map(machineOf), {
      isIncomplete: elements.length < config.nodes.length,
    });
  },
};
