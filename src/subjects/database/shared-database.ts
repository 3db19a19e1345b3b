/** A database that the nodes share ends by hand alone: without relais's files each of them would go on with its own data, and entries would differ. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { Observed } from '../../plan/observed.ts';
import { engineNamesOf, programOf } from './names.ts';

/** The file that makes a server a member of the group; a node without it has left already. */
const memberFiles: readonly (readonly [path: string, engine: string, title: string])[] = [
  ['/etc/mysql/mariadb.conf.d/70-relais.cnf', 'mariadb', 'MariaDB'],
  ['/etc/patroni/config.yml', 'postgresql', 'PostgreSQL'],
];

export const databaseObstacles = (
  config: ClusterConfig,
  observed: Observed,
  gone: readonly Change[],
): readonly Diagnostic[] => [...stillShared(config, gone), ...changedOrder(config, observed)];

/** The order gives the engines their names on the nodes: see names.ts. A running one would lose its keys. */
const changedOrder = (config: ClusterConfig, observed: Observed): readonly Diagnostic[] => {
  const [first, second] = engineNamesOf(config);
  const [member, , title] = memberFiles.find(([, engine]) => engine === second) ?? [];
  const wasFirst = [...observed.values()].some(({ applied }) => {
    const paths = Object.values(applied?.made ?? {}).flatMap((made) => (made.kind === 'file' ? made.path : []));
    return member !== undefined && paths.includes(member) && !paths.includes(programOf({ suffix: `-${second}` }));
  });
  const service = config.services.find(({ databases }) => databases !== undefined);
  if (!wasFirst || service === undefined) return [];
  return [
    fault('plan/database-order', {
      message: `The nodes had ${title} first, so it has to be the first database in the file. Nothing was changed.`,
      remedy: `Write in the service ${service.name}: database: [${second}, ${first}]`,
      place: service.databases?.[0]?.place,
    }),
  ];
};

/** @param gone changes by which relais would remove files that nothing of the file asks for any more. */
const stillShared = ({ place }: ClusterConfig, gone: readonly Change[]): readonly Diagnostic[] =>
  memberFiles.flatMap(([path, engine, title]) => {
    const nodes = gone.flatMap(({ difference }) => (difference.title === path ? [difference.node] : []));
    if (nodes.length === 0) return [];
    return [
      fault('plan/database-still-shared', {
        message: `No service has database: ${engine} any more, but ${nodes.join(' and ')} still share their data in ${title}. Nothing was changed, because their data would differ from then on.`,
        remedy: `To keep the database, write database: ${engine} into its service again. To end it, run the commands in docs/databases.md under “Stop replicating a database”.`,
        place,
      }),
    ];
  });
