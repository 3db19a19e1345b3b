/** `relais leave` makes each database a single server on the kept node. */
import { type Command, command } from '../../command/command.ts';
import { addressesOf, type ClusterConfig } from '../../config/cluster-config.ts';
import { whileVisitorsWait } from '../address/hold-visitors.ts';
import { enginesOf } from '../database-engines.ts';
import { leaveCommand, type Standalone } from '../lifecycle.ts';
import type { UsedEngine } from './engine.ts';

const titlesOf = (config: ClusterConfig): readonly string[] => enginesOf(config).map(({ title }) => title);

const commandsOf = (engine: UsedEngine, config: ClusterConfig): readonly Command[] => {
  // Some visitors use the node's own address, such as those of a server that `relais twin` copied.
  const visited = [...config.services.flatMap(addressesOf).map(({ ip }) => ip), '80', '443'];
  const run = (verb: string): Command => command(...engine.single.program, verb, engine.watchUnit);
  const name = `database${engine.suffix ?? ''}`;
  return [
    leaveCommand(`${name} prepare`, run('prepare'), 120_000),
    leaveCommand(`${name} restart`, whileVisitorsWait(visited, run('restart'), engine.uses(engine)), 900_000),
    leaveCommand(`${name} tidy`, run('tidy')),
  ];
};

export const standalone: Standalone = {
  summary: 'a single server with all its data',
  parts: titlesOf,
  stays: (config) => titlesOf(config).map((title) => `${title} with all its data, as a single server`),
  step: (config) => {
    const titles = titlesOf(config);
    if (titles.length === 0) return undefined;
    const [as, restarts] = titles.length === 1 ? ['a single server', 'restarts'] : ['single servers', 'each restart'];
    return {
      id: 'database',
      title: `run ${titles.join(' and ')} as ${as}`,
      commands: enginesOf(config).flatMap((engine) => commandsOf(engine, config)),
      noticed: `${titles.join(' and ')} ${restarts} once: new visitors wait for some seconds, and get no error`,
    };
  },
  onOthers: (config) =>
    enginesOf(config).flatMap(({ single, watchUnit }) =>
      single.hasStop ? leaveCommand('database stop', command(...single.program, 'stop', watchUnit), 300_000) : [],
    ),
};
