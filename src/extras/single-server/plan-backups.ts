/** Decides what a single server sends to the store, and which files it needs for that. */

import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import { engines, enginesNamed, type UsedEngine } from '../../subjects/database-engines.ts';
import type { SentFolder } from '../../subjects/offsite/node-files.ts';
import { type Sender, senderOf, type Wishes } from '../../subjects/offsite/single-server/sender.ts';
import { movedFolders } from '../twin/moved-folders.ts';
import type { RunningServer } from '../twin/server.ts';
import { databasesOf } from '../twin/twin-file.ts';

export interface BackupsPlan extends Sender {
  readonly engines: readonly UsedEngine[];
  readonly folders: readonly SentFolder[];
  /** The size of the folders that were looked at. */
  readonly bytes: number;
  /** Data that the backups leave out. */
  readonly warnings: readonly Diagnostic[];
}

/** Sites and programs that come later are in these, too. */
const usualFolders = ['/opt', '/srv', '/usr/local', '/var/lib/php/sessions', '/var/www'];

export const planBackups = (server: RunningServer, wishes: Wishes): BackupsPlan => {
  const servers = databasesOf(server);
  const used = enginesNamed(servers.map(({ engine }) => engine));
  const { synced, copied } = movedFolders(server);
  const found = [...synced, ...copied];
  const all = [...new Set([...usualFolders, ...found.map(({ path }) => path)])].toSorted();
  const outermost = all.filter((path) => !all.some((other) => path.startsWith(`${other}/`)));
  const folders = [
    ...outermost.map((path): SentFolder => ({ path, kind: 'if there' })),
    ...wishes.also.filter((path) => !outermost.includes(path)).map((path): SentFolder => ({ path, kind: 'also' })),
  ];
  return {
    ...{ engines: used, folders, bytes: found.reduce((sum, { bytes }) => sum + bytes, 0) },
    ...senderOf(server.machine.name, wishes, folders, used),
    warnings: server.databases.filter((each) => !servers.includes(each)).flatMap(leftOut),
  };
};

/** One that does not answer may have data. One that is empty may get some. */
const leftOut = ({ engine, version, isRunning, databases }: RunningServer['databases'][number]): Diagnostic[] => {
  const message = `The backups do not have the data of ${printableLine(`${engine} ${version}`.trim())}`;
  const say = (why: string, remedy: string) => [warning('backup/left-out', { message: `${message}: ${why}.`, remedy })];
  const isKnown = engines.some(({ name }) => name === engine);
  if (isKnown && !isRunning) return say('it does not answer', 'If it is in use, start it, and run this command again.');
  if (isKnown && databases.length === 0)
    return say('it has no database yet', 'Run this command again when it has one.');
  const dump = 'If they are more than a cache, let a cron job write a dump into /srv.';
  return isRunning ? say('relais takes one MariaDB and one PostgreSQL', dump) : [];
};
