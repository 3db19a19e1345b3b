/** Faults that keep MariaDB on a node from becoming a member of the group. */
import { quote } from '../../../../command/quote.ts';
import { type Diagnostic, fault, type Place } from '../../../../diagnostic/diagnostic.ts';
import { visible } from '../../../../diagnostic/text-width.ts';
import type { ExistingData } from './existing-data.ts';
import { bytesOf, list, sizeText } from './names.ts';

/** root@localhost keeps its password. Full copies need this account as well. */
export const openAccount = `mariadb -p -e ${quote('CREATE USER IF NOT EXISTS mysql@localhost; ALTER USER mysql@localhost IDENTIFIED VIA unix_socket ACCOUNT UNLOCK; GRANT ALL ON *.* TO mysql@localhost WITH GRANT OPTION')}`;

type SeenByNode = ReadonlyMap<string, ExistingData>;

export const judgeServer = (host: string, data: ExistingData, place: Place): readonly Diagnostic[] => {
  const about = { host, place };
  const { isOfMysql, folder, memberOf, replicaOf, resources, options, runsElsewhere, closed } = data;
  const found: Diagnostic[] = [];
  if (runsElsewhere !== undefined)
    found.push(
      fault('check/database-elsewhere', {
        ...about,
        message: `MariaDB on ${host} runs with the data in ${visible(runsElsewhere)}, and its settings name ${visible(folder)}. After its next start the databases would not be there.`,
        remedy: `Correct datadir in the files below /etc/mysql on ${host}: grep -rn datadir /etc/mysql`,
      }),
    );
  if (closed !== undefined)
    found.push(
      fault('check/database-closed', {
        ...about,
        message: `MariaDB on ${host} does not let relais log in: ${visible(closed)}.`,
        remedy: `Give Debian's own account its login by the system again. On ${host}, with the password of MariaDB's root:\n${openAccount}`,
      }),
    );
  if (isOfMysql)
    found.push(
      fault('check/database-of-mysql', {
        ...about,
        message: `${folder} on ${host} holds data of MySQL 8, which MariaDB can't read.`,
        remedy: `Bring the data over as SQL. On ${host}, while MySQL runs: mysqldump --all-databases --routines >/root/databases.sql\nThen remove MySQL, install mariadb-server, and read the file: mariadb </root/databases.sql`,
      }),
    );
  if (memberOf !== undefined)
    found.push(
      fault('check/database-group', {
        ...about,
        message: `MariaDB on ${host} belongs to a Galera group that relais did not set up: ${visible(memberOf)}.`,
        remedy: `Take the wsrep_ lines out of the files below /etc/mysql on ${host}: grep -rn wsrep /etc/mysql\nThen restart it: systemctl restart mariadb`,
      }),
    );
  if (replicaOf !== undefined)
    found.push(
      fault('check/database-replica', {
        ...about,
        message: `MariaDB on ${host} is a replica${replicaOf === '' ? '' : ` of ${visible(replicaOf)}`}.`,
        remedy: `If it has all data, end the replication on ${host}: mariadb -e 'STOP ALL SLAVES; RESET SLAVE ALL'`,
      }),
    );
  if (resources.length > 0)
    found.push(
      fault('check/database-resource', {
        ...about,
        message: `Pacemaker starts and stops the database by ${resources.map(visible).join(', ')}. With database: mariadb it runs on every node.`,
        remedy: `Take the resource away and leave the database running: crm_resource --resource ${quote(resources[0]?.split(' ')[0] ?? '')} --meta --set-parameter is-managed --parameter-value false\nThen delete it from the configuration.`,
      }),
    );
  for (const { file, line, name, value } of options)
    found.push(
      fault('check/database-option', {
        ...about,
        message: `${file} on ${host} sets ${name} = ${visible(value)} in line ${line}: ${harm[name] ?? 'the copies of the database need another value'}.`,
        remedy: `Delete that line: relais sets ${name} itself.`,
      }),
    );
  return found;
};

/** After a rollback a node keeps a stopped copy of data that run on another one: those are checked there. */
export const stoppedServers = (seen: SeenByNode, place: Place): readonly Diagnostic[] => {
  const all = [...seen];
  const isCheckedElsewhere = (group: string | undefined, at: number): boolean =>
    group !== undefined &&
    all.some(
      ([, other], index) => other.group === group && other.databases.size > 0 && (other.isRunning || index < at),
    );
  return all.flatMap(([host, { databases, isRunning, isOurs, group, closed }], at) =>
    databases.size === 0 || isRunning || isOurs || closed !== undefined || isCheckedElsewhere(group, at)
      ? []
      : [
          fault('check/database-stopped', {
            ...{ host, place },
            message: `MariaDB on ${host} has databases (${list([...databases.keys()])}) and does not run, so its tables can't be checked.`,
            remedy: `Start it on ${host}: systemctl start mariadb`,
          }),
        ],
  );
};

const harm: Readonly<Record<string, string>> = {
  innodb_flush_log_at_trx_commit: 'entries that were confirmed are lost when the machines lose their power',
  innodb_doublewrite: 'a power failure can leave damaged tables',
};

/** A full copy needs the same release on both sides. Two that copy each other's rows may give a new table another collation, and a UNIQUE key then differs. */
export const versionsDiffer = (seen: SeenByNode, place: Place): readonly Diagnostic[] => {
  const releases = [...seen].flatMap(([host, { version }]) => {
    const release = /^\d+\.\d+/.exec(version)?.[0];
    return release === undefined ? [] : [[host, release] as const];
  });
  if (new Set(releases.map(([, release]) => release)).size < 2) return [];
  return [
    fault('check/database-versions', {
      place,
      message: `The nodes have different releases of MariaDB: ${releases.map(([host, release]) => `${host} ${release}`).join(', ')}. One can't get a copy from the other.`,
      remedy:
        'Install the same release of Debian on all nodes. For a cluster that is in use: relais upgrade --release 13',
    }),
  ];
};

/** Room for the changes that a node keeps for others that were away, and room that has to stay free. */
const besideData = 1.5e9;

export const roomForCopy = (seen: SeenByNode, place: Place): readonly Diagnostic[] => {
  const sizes = [...seen.values()].map(({ databases }) => bytesOf(databases));
  const needed = Math.max(0, ...sizes) + besideData;
  return [...seen].flatMap(([host, { databases, folder, freeBytes }]) =>
    databases.size > 0 || freeBytes >= needed
      ? []
      : [
          fault('check/database-room', {
            ...{ host, place },
            message: `${folder} on ${host} has ${sizeText(freeBytes)} free. The copy of the database needs ${sizeText(needed)}.`,
            remedy: `Free disk space on ${host}, or mount a larger disk at ${folder}.`,
          }),
        ],
  );
};
