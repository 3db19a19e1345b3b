/** A server that runs and refuses: visitors' entries, or relais itself. Each with the command that ends it. */
import { type Diagnostic, type fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { SeenOnNode } from '../judge-database.ts';
import { causesOf } from './cause-findings.ts';
import { openAccount } from './checks/servers.ts';
import { askSql } from './configuration.ts';

/** @param severe a fault where no node accepts entries. @returns nothing for a node in another state */
export const refusal = (
  seen: SeenOnNode,
  place: Place,
  severe: typeof fault | typeof warning,
): readonly Diagnostic[] => {
  const { node, state, why = '' } = seen;
  const about = { host: node, place };
  if (state === 'closed')
    return [
      severe('status/database-closed', {
        ...about,
        message: `The database on ${node} runs, but does not let relais log in: ${visible(why)}. Nobody knows whether it accepts entries, and relais does nothing to it.`,
        remedy: `Give Debian's own account its login by the system again. On ${node}, with the password of MariaDB's root:\n${openAccount}`,
      }),
    ];
  if (state !== 'refusing') return [];
  const { reason, remedy } = reasons[why] ?? {
    reason: `it answers “${visible(why)}”`,
    remedy: (on: string) => `See what is set there, and who holds a lock. On ${on}: ${askSql} 'SHOW FULL PROCESSLIST'`,
  };
  const most = why === 'max_connections' ? causesOf(seen).mostConnections : undefined;
  const whose =
    most === undefined ? '' : ` The account ${visible(most.account)} has ${most.count} (${most.idle} idle).`;
  return [
    severe('status/database-refuses', {
      ...about,
      message: `The database on ${node} runs, but refuses entries: ${reason}.${whose}`,
      remedy: remedy(node),
    }),
  ];
};

interface Reason {
  readonly reason: string;
  readonly remedy: (node: string) => string;
}

/** The keys are reported by server.py and watch/entries.py in src/node/relais/mariadb/. */
const reasons: Readonly<Record<string, Reason>> = {
  read_only: {
    reason: 'read_only is on',
    remedy: (node) => `On ${node}: ${askSql} 'SET GLOBAL read_only=OFF'`,
  },
  wsrep_on: {
    reason: 'wsrep_on is off, so they would reach no other node',
    remedy: (node) => `On ${node}: ${askSql} 'SET GLOBAL wsrep_on=ON'`,
  },
  max_connections: {
    reason: 'all its connections are taken (max_connections)',
    remedy: (node) =>
      `See which program holds them. On ${node}: ${askSql} 'SHOW PROCESSLIST'\nFor more of them at once: ${askSql} 'SET GLOBAL max_connections=500'`,
  },
  'no answer': {
    reason: 'a row waits there for 20 seconds and more, as behind a lock',
    remedy: (node) => seeWaiting(node),
  },
  stalled: {
    reason: 'rows wait on all nodes for a minute and more, as during a long ALTER TABLE',
    remedy: (node) => seeWaiting(node),
  },
};

const seeWaiting = (node: string): string =>
  `See who holds it. On ${node}: ${askSql} 'SHOW FULL PROCESSLIST'\nTo end that connection, with its Id: ${askSql} 'KILL 123'`;

/** Each node writes a row every 10 seconds. Nodes that both accept entries, and have not seen each other's for a minute, do not have the same data. */
export const notArriving = (
  ready: readonly SeenOnNode[],
  { place, now = Date.now() / 1000 }: { readonly place: Place; readonly now?: number },
): readonly Diagnostic[] =>
  ready.flatMap((from) =>
    ready.flatMap((to) => {
      const ago = to.arrived?.[from.node];
      const areReadyForLong = [from, to].every(({ since }) => since !== undefined && now - since > 90);
      if (ago === undefined || ago < 60 || !areReadyForLong) return [];
      return [
        warning('status/database-apart', {
          ...{ host: to.node, place },
          message: `New entries of ${from.node} have not arrived in the database on ${to.node} for ${ago} s.`,
          remedy: `See what holds it up on ${to.node}: ${askSql} "SHOW STATUS LIKE 'wsrep%'"; journalctl -u mariadb -n 30`,
        }),
      ];
    }),
  );
