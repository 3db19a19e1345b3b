/** Checks before databases that exist become one: data that would be lost, and settings that would break. */

import { type Check, type CheckInput, linkWith } from '../../../../checks/check.ts';
import { type Diagnostic, fault, note, type Place } from '../../../../diagnostic/diagnostic.ts';
import { visible } from '../../../../diagnostic/text-width.ts';
import { databaseOf, usersOf } from '../../names.ts';
import { askExistingData, type ExistingData, readExistingData } from './existing-data.ts';
import { judgeOwners } from './owners.ts';
import { judgeServer, roomForCopy, stoppedServers, versionsDiffer } from './servers.ts';
import { judgeSequences, judgeTables } from './tables.ts';

const existingDatabases: Check = {
  id: 'existing-databases',
  title: 'The databases that exist can become one',
  run: async ({ config, nodes, options }) => {
    const place = placeOf(config.services);
    if (place === undefined) return [];
    const seen = await Promise.all(
      nodes.map(async ({ node, host }) => {
        const [answer] = await host.ask([askExistingData], options);
        return [node.name, readExistingData(answer ?? { stdout: '' })] as const;
      }),
    );
    const addresses = usersOf(config, 'mariadb').map(({ address }) => address.ip);
    const serving = nodes.flatMap(({ node, facts }) =>
      addresses.some((ip) => linkWith(facts.links, ip) !== undefined) ? [node.name] : [],
    );
    return [...judgeExistingData(new Map(seen), place, new Set(serving)), ...trustedArbiter(config, seen, place)];
  },
};

/** 4567 is the group's; a node gets what it missed by 4568, and a full copy by 4444. */
const ports = [4567, 4568, 4444];
const members = new Set(['mariadbd', 'garbd', 'socat']);

const databasePorts: Check = {
  id: 'database-ports',
  title: `TCP ${ports.join(', ')} are free for the database`,
  run: ({ config, nodes }) => {
    const place = placeOf(config.services);
    if (place === undefined) return [];
    return nodes.flatMap(({ node, facts }) =>
      facts.sockets.flatMap(({ protocol, port, process }) =>
        protocol === 'tcp' && ports.includes(port) && process !== undefined && !members.has(process.name)
          ? [
              fault('check/database-port', {
                ...{ host: node.name, place },
                message: `${visible(process.name)} uses TCP ${port} on ${node.name}, by which the database's copies talk to each other.`,
                remedy: `Give ${visible(process.name)} another port.`,
              }),
            ]
          : [],
      ),
    );
  },
};

export const existingDataChecks: readonly Check[] = [existingDatabases, databasePorts];

const placeOf = (services: CheckInput['config']['services']): Place | undefined =>
  services.flatMap((service) => databaseOf(service, 'mariadb') ?? [])[0]?.place;

type SeenByNode = ReadonlyMap<string, ExistingData>;

export const judgeExistingData = (
  seen: SeenByNode,
  place: Place,
  serving: ReadonlySet<string> = new Set(),
): readonly Diagnostic[] => {
  const unknown = [...seen].flatMap(([host, data]) => judgeAnswer(host, data, place));
  // Whose data are kept, nobody knows before each node has reported what it has.
  if (unknown.length > 0) return unknown;
  const isSetUp = [...seen.values()].some(({ isOurs, group }) => isOurs && group !== undefined);
  return [
    ...[...seen].flatMap(([host, data]) => judgeServer(host, data, place)),
    ...stoppedServers(seen, place),
    ...judgeOwners(seen, place, serving),
    ...versionsDiffer(seen, place),
    ...roomForCopy(seen, place),
    ...judgeTables(seen, place, isSetUp ? 'replicated' : 'before the first apply'),
    ...(isSetUp ? [] : judgeSequences(seen, place)),
  ];
};

const judgeAnswer = (host: string, { isWhole, isUnreadable }: ExistingData, place: Place): readonly Diagnostic[] => {
  if (isWhole && !isUnreadable) return [];
  return [
    fault('check/database-unknown', {
      ...{ host, place },
      message: isUnreadable
        ? `The settings of MariaDB on ${host} can't be read, so nobody knows where its data are.`
        : `${host} could not say which databases it has.`,
      remedy: isUnreadable
        ? `See the error on ${host}: my_print_defaults --mysqld`
        : `See the state of ${host}: dpkg --audit; uptime; systemctl status mariadb. Then run the same command again.`,
    }),
  ];
};

/** Its vote gets every entry, and has the key of the group. */
const trustedArbiter = (
  { arbiter }: CheckInput['config'],
  seen: readonly (readonly [string, ExistingData])[],
  place: Place,
): readonly Diagnostic[] =>
  arbiter?.ssh === undefined || seen.some(([, { isOurs }]) => isOurs)
    ? []
    : [
        note('check/database-arbiter', {
          place,
          message: `Root on the arbiter ${arbiter.address} can read and change the database.`,
          remedy: 'Choose an arbiter whose admins may see all entries.',
        }),
      ];
