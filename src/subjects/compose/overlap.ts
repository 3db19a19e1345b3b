/** Refuses `overlap: yes` where the files show that two versions can't run together. The node looks into the volumes: src/node/relais/compose/versions/embedded.py */

import { fault } from '../../diagnostic/diagnostic.ts';
import { usesSqliteByDefault } from './images.ts';
import type { Find, Reading, ServiceRead } from './reading.ts';

const remedy = 'Write under compose: overlap: no\nVisitors then wait while a new version starts, and get no error.';

export const overlapFaults: Find = ({ programs, replaced, containers, place }, reading) => {
  if (!reading.wishes.overlap) return [];
  if (reading.wishes.front === undefined)
    return [
      fault('compose/overlap-without-site', {
        ...{ place, message: 'overlap: yes is only for a stack behind a site of nginx or Apache.' },
        remedy,
      }),
    ];
  const doubled = new Set(containers.filter(({ ports }) => ports.length > 0).map(({ name }) => name));
  for (const name of doubled)
    for (const other of Object.keys(containers.find((each) => each.name === name)?.after ?? {})) doubled.add(other);
  return programs.flatMap((service) => {
    const database = doubled.has(service.name) ? embeddedDatabaseOf(service, replaced, reading.wishes) : undefined;
    if (database === undefined) return [];
    const message = `With overlap: yes, two versions of ${service.name} would share ${database}.`;
    return fault('compose/overlap-shares-database', { place, message, remedy });
  });
};

/** Returns words for a database that the service keeps in a volume. @param others the servers of its file are among them */
export const embeddedDatabaseOf = (
  { volumes, role, reference, environment }: ServiceRead,
  others: readonly ServiceRead[],
  wishes: Reading['wishes'],
): string | undefined => {
  const written = volumes.filter(
    ({ key, isReadOnly }) => !isReadOnly && ['sync', 'no'].includes(wishes.volumes[key] ?? ''),
  );
  if (written[0] === undefined) return undefined;
  if (role !== undefined) return `the database in ${written[0].key}`;
  for (const { key } of written) {
    const [store] = Object.keys(wishes.volumeOptions?.[key]?.stores ?? {});
    if (store !== undefined) return `the embedded store ${key}${store}`;
  }
  // A variable for SQLite may be left over next to a database server.
  if (others.some((each) => each.role?.kind === 'postgresql' || each.role?.kind === 'mariadb')) return undefined;
  const [variable] = Object.entries(environment).find(([, value]) => namesSqlite.test(value)) ?? [];
  if (variable !== undefined) return `the SQLite database that ${variable} names`;
  const namesServer = Object.values(environment).some((value) => /postgres|mysql|mariadb/i.test(value));
  return usesSqliteByDefault(reference) && !namesServer ? 'its SQLite database' : undefined;
};

const namesSqlite = /^sqlite3?(\+\w+)?:(?!.*:memory:)|(^|\.)sqlite3?$/i;
