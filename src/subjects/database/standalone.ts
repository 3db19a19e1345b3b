/** `relais leave` makes the database a single server on the kept node. */
import { type Command, command } from '../../command/command.ts';
import { addressesOf, type ClusterConfig } from '../../config/cluster-config.ts';
import { whileVisitorsWait } from '../address/hold-visitors.ts';
import { engineOf } from '../database-engines.ts';
import { leaveCommand, type Standalone } from '../lifecycle.ts';

const titleOf = (config: ClusterConfig): readonly string[] => [engineOf(config)?.title ?? []].flat();

export const standalone: Standalone = {
  summary: 'a single server with all its data',
  parts: titleOf,
  stays: (config) => titleOf(config).map((title) => `${title} with all its data, as a single server`),
  step: (config) => {
    const engine = engineOf(config);
    if (engine === undefined) return undefined;
    const { title, uses, single } = engine;
    // Some visitors use the node's own address, such as those of a server that `relais twin` copied.
    const visited = [...config.services.flatMap(addressesOf).map(({ ip }) => ip), '80', '443'];
    const run = (verb: string): Command => command(...single.program, verb);
    return {
      id: 'database',
      title: `run ${title} as a single server`,
      commands: [
        leaveCommand('database prepare', run('prepare'), 120_000),
        leaveCommand('database restart', whileVisitorsWait(visited, run('restart'), uses), 900_000),
        leaveCommand('database tidy', run('tidy')),
      ],
      noticed: `${title} restarts once: new visitors wait for some seconds, and get no error`,
    };
  },
  onOthers: (config) => {
    const single = engineOf(config)?.single;
    return single?.hasStop ? [leaveCommand('database stop', command(...single.program, 'stop'), 300_000)] : [];
  },
};
