/** Puts servers of the nodes in the place of the database and the Redis of a stack. */

import { accountOf } from './account.ts';
import { setUpOf } from './first-start.ts';
import { type Reading, type ServiceRead, within } from './reading.ts';
import { collationOf, ownValkeyOf, type ServerKind, serverOf } from './replaced-servers.ts';
import { titles } from './sort-services.ts';
import type { Account, Claim, DatabaseSetUp, OwnValkey, Server } from './stack.ts';

interface Replacement {
  readonly servers: readonly Server[];
  readonly claims: readonly Claim[];
  /** For the plan. */
  readonly lines: readonly string[];
  readonly account?: Account;
  readonly database?: DatabaseSetUp | undefined;
  readonly valkey?: OwnValkey;
}

export const replaceServers = (
  replaced: readonly ServiceRead[],
  programs: readonly ServiceRead[],
  reading: Reading,
): Replacement => {
  const all = replaced.flatMap((each) => within(reading, each.name, () => replace(each, programs, reading)));
  return {
    ...Object.assign({}, ...all),
    servers: all.flatMap(({ servers }) => servers),
    claims: all.flatMap(({ claims }) => claims),
    lines: all.flatMap(({ lines }) => lines),
  };
};

/** A collation that the server lacks, such as one of MySQL 8, would fail each start of the stack. */
const inEachMariadb = /^utf8mb4_(bin|(general|unicode|unicode_520)_ci)$/;

/** @throws BadText */
const replace = (service: ServiceRead, programs: readonly ServiceRead[], reading: Reading): Replacement => {
  const [kind, { front }] = [service.role?.kind as ServerKind, reading.wishes];
  if (kind === 'valkey' && front !== undefined) {
    const { valkey, server } = ownValkeyOf(service, front, reading);
    return {
      valkey,
      servers: [server],
      claims: [],
      lines: [`${service.name}: a Valkey for this stack takes its place`],
    };
  }
  const [servers, line] = [
    [serverOf(service, kind, reading)],
    `${service.name}: ${titles[kind]} of the nodes takes its place`,
  ];
  if (kind === 'valkey') return { servers, claims: [{ kind: 'server', name: 'Valkey' }], lines: [line] };
  const collation = collationOf(service, reading) ?? '';
  const account = {
    ...accountOf(service, kind, programs, reading),
    ...(inEachMariadb.test(collation) && { collation }),
  };
  const database = kind === 'postgresql' ? setUpOf(service, account, reading) : undefined;
  const { extensions = [], scripts = [] } = database ?? {};
  return {
    ...{ account, database },
    servers: account.password === '' ? servers.map((each) => ({ ...each, peer: 'postgres' })) : servers,
    claims: [
      { kind: 'database', name: account.database, engine: kind },
      { kind: 'account', name: account.user, engine: kind },
    ],
    lines: [
      line,
      ...(account.inDocker ? [`${service.name}: the programs log in as ${account.user}, not as root`] : []),
      ...(extensions.length === 0 ? [] : [`${service.name}: its database gets ${extensions.join(', ')}`]),
      ...(scripts.length === 0
        ? []
        : [`${service.name}: a new database is filled by ${scripts.map(({ name }) => name).join(', ')}`]),
    ],
  };
};
