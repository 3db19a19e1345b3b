/** The database of a service, the same on every node: `database:`. */

import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { location, xmlId } from '../../formats/cib/build.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import { engineOf } from '../database-engines.ts';
import { assistants, emptyInventory, type Inventory, type NewKeys } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { beforeMove } from './before-move.ts';
import { databaseChanges } from './database-changes.ts';
import { databaseKind } from './database-kind.ts';
import { keptDatabases } from './kept-data.ts';
import { existingDataChecks } from './mariadb/checks/checks.ts';
import { postgresqlCheck } from './postgresql/checks.ts';
import { databaseRules } from './rules.ts';
import { standalone } from './standalone.ts';
import { status } from './status.ts';

/** The node attribute that is 1 where the database accepts writes. */
const readyAttribute = 'database-ready';

/**
 * Stronger than all else that speaks for a node; not a must, since pages that only read go on where no node accepts writes. A server that does not run
 * there keeps the address away all the same.
 */
const readyScore = '2000';

const inventory = (config: ClusterConfig): Inventory => {
  const [server] = engineOf(config)?.units ?? [];
  const secrets = [config.cluster, 'patroni.env'].map((name) => ({
    what: 'the keys with which a machine can join it',
    path: `/etc/relais/database/${name}`,
  }));
  if (server === undefined) return { ...emptyInventory, secrets };
  const units = [{ name: server, role: 'stores' } as const, ...assistants('relais-database.service')];
  const log = { units: units.map(({ name }) => name), identifiers: [], files: [], isVerbose: true };
  const users = config.services.filter((service) => service.database !== undefined);
  return {
    ...emptyInventory,
    data: [{ what: 'all rows and accounts, up to any second', kind: 'rows' }],
    units,
    secrets,
    logs: users.map(({ name }) => ({ ...log, of: `${name}:database` })),
  };
};

const newKeys: NewKeys = {
  what: 'the keys of its machines',
  changes: ({ config }) => {
    const engine = engineOf(config);
    return engine === undefined ? [] : [engine.newKeys(config)];
  },
};

export const database: Subject = {
  name: 'database',
  title: '[`database:`](databases.md)',
  kinds: [databaseKind],
  rules: databaseRules,
  kept: keptDatabases,
  checks: [...existingDataChecks, postgresqlCheck],
  changes: databaseChanges,
  packages: (config) => engineOf(config)?.packages?.(config) ?? [],
  elements: (config, ...more) => engineOf(config)?.elements?.(config, ...more) ?? [],
  openings: (config, node) => engineOf(config)?.openings?.(config, node) ?? [],
  constraints: ({ services }) =>
    services.filter((service) => service.database !== undefined).map((service) => besideWrites(addressId(service))),
  arbiter: {
    packages: (config) => engineOf(config)?.arbiter?.packages(config) ?? [],
    openings: (config) => engineOf(config)?.arbiter?.openings(config) ?? [],
    elements: (config) => engineOf(config)?.arbiter?.elements(config) ?? [],
  },
  inventory,
  beforeMove,
  newKeys,
  standalone,
  status,
};

const besideWrites = (address: string): Constraint => {
  const id = `${address}-where-database-accepts-writes`;
  const rule = xmlId(id, 'rule');
  const expression = { kind: 'expression', id: xmlId(rule, 'expression') } as const;
  return location({
    ...{ id, rsc: address },
    rules: [
      {
        ...{ kind: 'rule', id: rule, score: readyScore, booleanOp: 'and' },
        conditions: [{ ...expression, attribute: readyAttribute, operation: 'eq', value: '1' }],
      },
    ],
  });
};
