/** Chooses the sizes for all nodes. A plan compares only the stored numbers: each node applies the admin's own values itself. */
import { command, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { Compared } from '../compared.ts';
import { engineNamesOf } from '../database/names.ts';
import { sizesProgram } from '../programs.ts';
import { fitSizes, type Machine, smallestOf } from './fit.ts';
import { writtenFiles } from './program.ts';
import type { SizesState } from './sizes-element.ts';
import { usesPhp } from './users.ts';

const measure = ({ config, actual }: Pick<Compared, 'config' | 'actual'>) => {
  const nodes = config.nodes.flatMap(({ name }) => {
    const element = actual.get(name)?.get('sizes');
    return element?.kind === 'sizes' && element.seen !== undefined ? [{ ...element, seen: element.seen }] : [];
  });
  const machine = chooseMachine(
    nodes.map(({ seen }) => seen),
    config.nodes.length,
  );
  return { nodes, machine };
};

/** Returns the workers that fit the machine, for sites with a user to share; 0 if its size is unknown. */
export const allPhpWorkers = (compared: Pick<Compared, 'config' | 'actual'>): number => {
  const { machine } = measure(compared);
  return machine === undefined ? 0 : sizesOf(compared.config, machine).phpWorkers;
};

export const sizesChanges = ({ config, actual }: Pick<Compared, 'config' | 'actual'>): readonly Change[] => {
  const { nodes, machine } = measure({ config, actual });
  if (machine === undefined) return [];
  const lines = linesFor(config, machine);
  return nodes
    .filter(({ seen }) => seen.isUnfinished || seen.stored.join() !== lines.join())
    .map(({ node, origin, seen }) => ({
      difference: {
        ...{ node, origin, change: seen.stored.length === 0 ? 'add' : 'change' },
        title: `sizes for ${machineText(machine)}${describe(config, machine, seen)}`,
        detail: ['They fit the node with the least memory, and the one with the fewest processors.'],
      },
      steps: [
        {
          ...{ id: `${node}/sizes`, node, wave: 'sizes', title: 'set the sizes of the servers', origin },
          action: { kind: 'run', commands: [withTimeout(command(sizesProgram, 'set', ...lines), 300_000)] },
          backupTargets: writtenFiles(seen.php).map((path) => ({ kind: 'path', path })),
        },
      ],
    }));
};

/** The stored machine stays while a node is missing, and while its memory is within a tenth of today's. */
const chooseMachine = (nodes: readonly SizesState[], nodesInFile: number): Machine | undefined => {
  const stored = nodes.flatMap(({ stored }) => {
    const numberOf = (name: string): number =>
      Number(stored.find((line) => line.startsWith(`${name} `))?.split(' ')[1]);
    const [memoryMb, processors] = [numberOf('memory'), numberOf('processors')];
    return memoryMb > 0 && processors > 0 ? [{ memoryMb, processors }] : [];
  });
  const today = smallestOf(nodes);
  if (today === undefined || nodes.length < nodesInFile) return smallestOf(stored);
  const isClose = ({ memoryMb, processors }: Machine): boolean =>
    processors === today.processors && Math.abs(memoryMb - today.memoryMb) < today.memoryMb / 10;
  return stored.find(isClose) ?? today;
};

/** PHP always gets a number, because php-fpm may be installed by hand. */
const sizesOf = (config: ClusterConfig, machine: Machine) =>
  fitSizes(machine, {
    hasPhp: true,
    engines: engineNamesOf(config),
    stacks: [...config.services, ...config.backends].filter(({ server }) => server?.compose !== undefined).length,
  });

/** The line `php` makes a change when a site gets PHP: the new php-fpm has started without these settings. */
const linesFor = (config: ClusterConfig, machine: Machine): readonly string[] => {
  const { phpWorkers, databaseMb, connections } = sizesOf(config, machine);
  return [
    `memory ${machine.memoryMb}`,
    `processors ${machine.processors}`,
    `php ${usesPhp(config)}`,
    `workers ${phpWorkers}`,
    ...(engineNamesOf(config).includes('mariadb') ? [`database ${databaseMb}`, `connections ${connections}`] : []),
    ...(engineNamesOf(config).includes('postgresql') ? [`buffers ${databaseMb}`] : []),
  ];
};

const machineText = ({ memoryMb, processors }: Machine): string =>
  `${(memoryMb / 1024).toFixed(1)} GB and ${processors} ${processors === 1 ? 'processor' : 'processors'}`;

const describe = (config: ClusterConfig, machine: Machine, { pool, own }: SizesState): string => {
  const { phpWorkers, databaseMb, connections } = sizesOf(config, machine);
  const part = (name: string, text: string): string =>
    own[name] === undefined ? text : `your ${name} = ${visible(own[name])} stays`;
  const hasPool = pool === 'there' || (pool === 'unknown' && usesPhp(config) === 'yes');
  const parts = [
    ...(hasPool ? [part('pm.max_children', `${phpWorkers} PHP workers`)] : []),
    ...(engineNamesOf(config).includes('postgresql')
      ? [part('shared_buffers', `${databaseMb} MB of buffers for PostgreSQL from its next start`)]
      : []),
    ...(engineNamesOf(config).includes('mariadb')
      ? [
          part('innodb_buffer_pool_size', `${databaseMb} MB of buffers for MariaDB`),
          part('max_connections', `${connections} connections`),
        ]
      : []),
  ];
  return parts.length === 0 ? '' : `: ${parts.join(', ')}`;
};
