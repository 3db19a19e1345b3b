/** The database of a service, the same on every node: `database:`. */

import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { location, xmlId } from '../../formats/cib/build.ts';
import type { Expression } from '../../formats/cib/model/attributes.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import { leavingAttributes } from '../address/address-resource.ts';
import { engines, enginesOf } from '../database-engines.ts';
import { assistants, emptyInventory, type Inventory, type NewKeys, type Unit } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { beforeMove } from './before-move.ts';
import { databaseChanges } from './database-changes.ts';
import { databaseKind } from './database-kind.ts';
import { dependentWorkFiles } from './dependent-work.ts';
import type { UsedEngine } from './engine.ts';
import { keptDatabases } from './kept-data.ts';
import { existingDataChecks } from './mariadb/checks/checks.ts';
import { databaseOf, keysFolderOf, type Named, readyAttributeOf } from './names.ts';
import { postgresqlCheck } from './postgresql/checks.ts';
import { databaseRules } from './rules.ts';
import { standalone } from './standalone.ts';
import { status } from './status.ts';

/**
 * Stronger than all else that speaks for a node; not a must, since pages without the database go on where no node accepts writes. A server that does not run
 * there keeps the address away all the same.
 */
const readyScore = '2000';

const inventory = (config: ClusterConfig): Inventory => {
  const used = enginesOf(config);
  const keys = [{}, ...engines.map(({ name }) => ({ suffix: `-${name}` }))].map((named) =>
    keysFolderOf({ cluster: config.cluster, ...named }),
  );
  const secrets = [...keys, '/etc/relais/database/patroni.env'].map((path) => ({
    what: 'the keys with which a machine can join it',
    path,
  }));
  if (used.length === 0) return { ...emptyInventory, secrets };
  const unitsOf = ({ units: [server = ''], watchUnit }: UsedEngine): readonly Unit[] => [
    { name: server, role: 'stores' },
    ...assistants(watchUnit),
  ];
  return {
    ...emptyInventory,
    data: [{ what: 'all rows and accounts, up to any second', kind: 'rows' }],
    units: used.flatMap((engine) => [...unitsOf(engine), ...assistants(...(engine.otherUnits ?? []))]),
    secrets,
    parts: config.services.flatMap((service) =>
      enginesOfService(config, service).flatMap((engine) => {
        const commands = engine.commands?.(engine);
        return commands === undefined
          ? []
          : { service: service.name, name: engine.title, role: 'data' as const, commands, uses: engine.uses(engine) };
      }),
    ),
    logs: config.services.flatMap((service) => {
      const units = enginesOfService(config, service).flatMap((engine) => unitsOf(engine).map(({ name }) => name));
      return units.length === 0
        ? []
        : { of: `${service.name}:database`, units, identifiers: [], files: [], isVerbose: true };
    }),
  };
};

const enginesOfService = (config: ClusterConfig, service: ServiceConfig): readonly UsedEngine[] =>
  enginesOf(config).filter(({ name }) => databaseOf(service, name) !== undefined);

const newKeys: NewKeys = {
  what: 'the keys of its machines',
  changes: ({ config }) => enginesOf(config).map((engine) => engine.newKeys(config)),
};

const ofAll = <T>(config: ClusterConfig, part: (engine: UsedEngine) => readonly T[] | undefined): readonly T[] =>
  enginesOf(config).flatMap((engine) => part(engine) ?? []);

export const database: Subject = {
  name: 'database',
  title: '[`database:`](databases.md)',
  kinds: [databaseKind],
  rules: databaseRules,
  kept: keptDatabases,
  checks: [...existingDataChecks, postgresqlCheck],
  changes: databaseChanges,
  packages: (config) => ofAll(config, (engine) => engine.packages?.(config)),
  elements: (config, node, ...more) => [
    ...dependentWorkFiles(config, node),
    ...ofAll(config, (engine) => engine.elements?.(config, node, ...more)),
  ],
  openings: (config, node) => ofAll(config, (engine) => engine.openings?.(config, node)),
  constraints: (config) =>
    config.services.flatMap((service) =>
      enginesOfService(config, service).map((engine, _, all) => {
        const score = all.length > 1 ? engine.scoreNextToOther : readyScore;
        const unlessLeaving = engine.commands === undefined ? [] : leavingAttributes(service, config.backends);
        return besideWrites(addressId(service), engine, score, unlessLeaving);
      }),
    ),
  arbiter: {
    packages: (config) => ofAll(config, (engine) => engine.arbiter?.packages(config)),
    openings: (config) => ofAll(config, (engine) => engine.arbiter?.openings(config)),
    elements: (config) => ofAll(config, (engine) => engine.arbiter?.elements(config)),
  },
  inventory,
  beforeMove,
  newKeys,
  standalone,
  status,
};

/** @param unlessLeaving attributes of programs. A primary moves with the address, so it does not keep it from a planned move. */
const besideWrites = (address: string, named: Named, score: string, unlessLeaving: readonly string[]): Constraint => {
  const id = `${address}-where-database${named.suffix ?? ''}-accepts-writes`;
  const rule = xmlId(id, 'rule');
  const expression = { kind: 'expression', id: xmlId(rule, 'expression') } as const;
  return location({
    ...{ id, rsc: address },
    rules: [
      {
        ...{ kind: 'rule', id: rule, score, booleanOp: 'and' },
        conditions: [
          { ...expression, attribute: readyAttributeOf(named), operation: 'eq', value: '1' },
          ...unlessLeaving.map((attribute): Expression => {
            return { kind: 'expression', id: xmlId(rule, attribute), attribute, operation: 'ne', value: 'leaving' };
          }),
        ],
      },
    ],
  });
};
