/** `database: mariadb`: Galera on every node, and garbd on the arbiter. */
import { command, script } from '../../../command/command.ts';
import { sentProgram } from '../../../command/node-package.ts';
import { programText } from '../../../command/program-text.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { Place } from '../../../diagnostic/diagnostic.ts';
import type { DatabaseElement } from '../database-element.ts';
import type { Engine } from '../engine.ts';
import { databaseOf } from '../names.ts';
import { backups } from './backups.ts';
import { groupChanges, type Machine, uses } from './changes.ts';
import { voteUnit } from './configuration.ts';
import {
  nodeElements,
  nodeOpenings,
  packages,
  voteElement,
  voteElements,
  voteOpenings,
  votePackages,
} from './elements.ts';
import { askMachine, type MachineSeen, nothingSeen, readMachine } from './machine-seen.ts';
import { namedDatabases } from './named-databases.ts';
import { newKeys } from './new-keys.ts';
import { compareUnit } from './tables/program.ts';

const placeOf = ({ services, place }: ClusterConfig): Place =>
  services.flatMap((service) => databaseOf(service, 'mariadb') ?? [])[0]?.place ?? place;

export const mariadb: Engine = {
  name: 'mariadb',
  title: 'MariaDB',
  units: ['mariadb.service', 'garb.service'],
  otherUnits: [`${compareUnit}.*`],
  // A page waited for 1.2 s when a node returned, on an idle machine.
  regroupMs: 1500,
  heldPackages: ['(mariadb|galera)'],
  packages: () => packages,
  elements: (config, node) => nodeElements(config, node, placeOf(config)),
  openings: nodeOpenings,
  newKeys: (config) => newKeys(config, placeOf(config)),
  arbiter: { packages: () => votePackages, openings: voteOpenings, elements: voteElements },
  // The program on the node may be older than this verb, and no apply succeeds while the database waits.
  position: () => command(...sentProgram('mariadb.position')),
  forgetGroup: (config) =>
    script(
      'systemctl stop "$1"; rm -f "/var/lib/relais-garbd/$2/gvwstate.dat"; systemctl start "$1"',
      voteUnit(config),
      config.cluster,
    ),
  backups,
  single: { program: ['sh', '-c', programText(import.meta.url, './single-mariadb.sh'), 'relais'], hasStop: false },
  uses: () => uses,
  // More than PostgreSQL's, because that one follows the address: see docs/decisions/postgresql.md.
  scoreNextToOther: '4000',
  ask: askMachine,
  read: readMachine,
  changes: (config, elements, seenOn, arbiter) => {
    const machineOf = (element: DatabaseElement): Machine => ({
      element,
      seen: (seenOn(element.node) as MachineSeen | undefined) ?? nothingSeen,
    });
    const vote = arbiter === 'away' ? undefined : voteElement(config);
    const nodes = elements.map(machineOf);
    return [
      ...groupChanges([...nodes, ...(vote === undefined ? [] : [machineOf(vote)])], {
        isIncomplete: elements.length < config.nodes.length,
      }),
      ...namedDatabases(config, nodes),
    ];
  },
};
