/** Decides what a single server sends to the store, and which files it needs for that. */

import type { SentFolder } from '../../contracts/offsite.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import { engines, enginesNamed, type UsedEngine } from '../../subjects/database-engines.ts';
import { dockerFolders, projectFolders, saveDocker } from '../../subjects/offsite/single-server/docker.ts';
import { type BackupOptions, type Sender, senderOf } from '../../subjects/offsite/single-server/sender.ts';
import { movedFolders } from '../twin/moved-folders.ts';
import type { RunningServer } from '../twin/server.ts';
import { databasesOf } from '../twin/twin-file.ts';

export interface BackupsPlan extends Sender {
  readonly engines: readonly UsedEngine[];
  readonly folders: readonly SentFolder[];
  /** The size of the folders that were looked at. */
  readonly bytes: number;
  readonly hasDocker: boolean;
  /** Data that the backups leave out. */
  readonly warnings: readonly Diagnostic[];
}

/** Sites and programs that come later are in these, too. */
const usualFolders = ['/opt', '/srv', '/usr/local', '/var/lib/php/sessions', '/var/www'];

export const planBackups = (server: RunningServer, options: BackupOptions): BackupsPlan => {
  const servers = databasesOf(server);
  const used = enginesNamed(servers.map(({ engine }) => engine));
  const { synced, copied } = movedFolders(server);
  const found = [...synced, ...copied];
  const inDocker = server.containers.filter(({ engine }) => engine === 'docker');
  const { taken: ofProjects, left } = projectFolders(inDocker.flatMap(({ compose }) => compose ?? []));
  const all = [...new Set([...usualFolders, ...found.map(({ path }) => path), ...ofProjects])].toSorted();
  const outermost = all.filter((path) => !all.some((other) => path.startsWith(`${other}/`)));
  const folders = [
    ...outermost.map((path): SentFolder => ({ path, kind: 'if there' })),
    ...options.also.filter((path) => !outermost.includes(path)).map((path): SentFolder => ({ path, kind: 'also' })),
    ...(inDocker.length === 0 ? [] : dockerFolders),
  ];
  const { packages, files } = senderOf(server.machine.name, options, folders, used);
  return {
    ...{ engines: used, folders, bytes: found.reduce((sum, { bytes }) => sum + bytes, 0) },
    packages: inDocker.length === 0 ? packages : [...packages, 'rsync'],
    files: inDocker.length === 0 ? files : [saveDocker(), ...files],
    hasDocker: inDocker.length > 0,
    warnings: [
      ...server.databases.filter((each) => !servers.includes(each)).flatMap(leftOut),
      ...otherContainers(server),
      ...left.filter((path) => !outermost.some((top) => path.startsWith(`${top}/`))).map(folderLeftOut),
    ],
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

const otherContainers = ({ containers }: RunningServer): readonly Diagnostic[] =>
  [
    ...Map.groupBy(
      containers.filter(({ compose }) => compose === undefined),
      ({ engine }) => engine,
    ),
  ].map(([engine, all]) => {
    const names = printableLine(all.map(({ name }) => name).join(', '));
    return warning(
      'backup/left-out',
      engine === 'docker'
        ? {
            message: `The backups have the volumes of ${names}, but a restore starts only containers of Docker Compose.`,
            remedy: 'Keep their docker run commands in /opt. Name their folders outside of /opt and /srv with --also.',
          }
        : {
            message: `The backups do not have the volumes of podman's containers: ${names}.`,
            remedy: 'Name their folders with --also. For a database, let a cron job write a dump into /srv.',
          },
    );
  });

const folderLeftOut = (path: string): Diagnostic =>
  warning('backup/left-out', {
    message: `The backups do not have ${printableLine(path)}, which a container uses.`,
    remedy: 'If it has data of that container, move it below /srv, and run this command again.',
  });
