/** Sizes of PHP and the database that fit each other and a machine. See docs/databases.md#sizes */

export interface Machine {
  /** MemTotal of /proc/meminfo. */
  readonly memoryMb: number;
  readonly processors: number;
}

export interface Programs {
  readonly hasPhp: boolean;
  readonly engines: readonly ('mariadb' | 'postgresql')[];
  readonly stacks?: number;
}

/** None is below Debian's default. A size is 0 if its program is not used. */
export interface Sizes {
  /** pm.max_children */
  readonly phpWorkers: number;
  /** innodb_buffer_pool_size or shared_buffers, a multiple of 128. With both engines, each gets that. */
  readonly databaseMb: number;
  /** max_connections; with both engines, that of MariaDB. */
  readonly connections: number;
}

const debianDefaults = {
  phpWorkers: 5,
  databaseMb: 128,
  connections: { mariadb: 151, postgresql: 100 },
} as const;

/** Debian, the cluster, the web server and the copies of files. */
const systemMb = 640;
/** A guess for each stack. All together count for half of the rest at most. */
const stackMb = 256;
/** A worker with WordPress and some plugins, and its connection in the database. */
const workerMb = 96;
/** Further workers only wait for a processor, and make each page slower. */
const workersPerProcessor = 8;
/** PostgreSQL keeps its 100 connections: more would need a restart of all nodes, in a certain order. */
const maxWorkers = (engines: Programs['engines']): number => (engines.includes('postgresql') ? 72 : 128);
/** Jobs, backups, relais and the admin. */
const spareConnections = 40;

export const fitSizes = (machine: Machine, { hasPhp, engines, stacks = 0 }: Programs): Sizes => {
  const engine = engines.includes('mariadb') ? 'mariadb' : engines[0];
  const restMb = nominalMemoryMb(machine.memoryMb) - systemMb;
  const freeMb = restMb - Math.min(stacks * stackMb, restMb / 2);
  // A quarter leaves room for the kernel's cache, and for programs that relais does not know.
  const shareMb = Math.min(freeMb / 4, machine.processors * 512, 8192);
  const databaseMb =
    engine === undefined ? 0 : Math.max(debianDefaults.databaseMb, Math.floor(shareMb / engines.length / 128) * 128);
  const fitting = Math.floor(((freeMb - engines.length * databaseMb) * 0.75) / workerMb);
  const workers = Math.min(fitting, machine.processors * workersPerProcessor, maxWorkers(engines));
  const phpWorkers = hasPhp ? Math.max(debianDefaults.phpWorkers, workers) : 0;
  // During a move, the workers of two nodes are connected to MariaDB.
  const needed = engine === 'mariadb' ? 2 * phpWorkers + spareConnections : 0;
  const connections = engine === undefined ? 0 : Math.max(debianDefaults.connections[engine], needed);
  return { phpWorkers, databaseMb, connections };
};

const steps = Array.from({ length: 12 }, (_, power) => [512 * 2 ** power, 768 * 2 ** power]).flat();

/**
 * Returns the size under which such a machine is sold: 1, 1.5, 2, 3, 4, 6, 8 GB and so on. The kernel keeps up to a tenth for itself,
 * so a step begins at 85 %, far from the MemTotal of any usual machine.
 */
const nominalMemoryMb = (memoryMb: number): number => steps.findLast((step) => memoryMb >= step * 0.85) ?? 512;

/** Each node must be able to run the site alone. Returns undefined without machines. */
export const smallestOf = (machines: readonly Machine[]): Machine | undefined =>
  machines.length === 0
    ? undefined
    : {
        memoryMb: Math.min(...machines.map(({ memoryMb }) => memoryMb)),
        processors: Math.min(...machines.map(({ processors }) => processors)),
      };
