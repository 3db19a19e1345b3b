/** `relais leave` makes each database a single server on the kept node. */
import { type Command, command, script } from '../../command/command.ts';
import { addressesOf, type ClusterConfig } from '../../config/cluster-config.ts';
import { stackProgram, stackUnit } from '../../config/stack-names.ts';
import { whileVisitorsWait } from '../address/hold-visitors.ts';
import { enginesOf } from '../database-engines.ts';
import { leaveCommand, type Standalone } from '../lifecycle.ts';
import { sizesProgram } from '../programs.ts';
import type { UsedEngine } from './engine.ts';

const titlesOf = (config: ClusterConfig): readonly string[] => enginesOf(config).map(({ title }) => title);

const stacksIn = (engine: UsedEngine, { services, backends }: ClusterConfig): readonly string[] =>
  [...services, ...backends]
    .filter(({ server }) => server?.compose?.stack?.claims.some((claim) => claim.engine === engine.name))
    .map(({ name }) => name);

/**
 * A connection that a program has kept would fail its next request. A stack lets its visitors wait as soon as it stops, so those of the other sites
 * need not. `$1` has the units of the stacks, and the rest restarts the database.
 */
const restartWithClients = `units=$1
shift
"$@" || exit
[ -z "$units" ] || systemctl --no-block try-restart $units
[ ! -x ${sizesProgram} ] || ${sizesProgram} new-workers
[ -z "$units" ] || sleep 1`;

/** The next steps remove programs that its start needs. A stack that gives no page is named at the end. */
const awaitStack = `while [ -n "$(systemctl --no-legend list-jobs "$1")" ]; do sleep 0.2; done
! systemctl --quiet is-active "$1" || ${stackProgram} await "$2" || :`;

const commandsOf = (engine: UsedEngine, config: ClusterConfig): readonly Command[] => {
  // Some visitors use the node's own address, such as those of a server that `relais twin` copied.
  const visited = [...config.services.flatMap(addressesOf).map(({ ip }) => ip), '80', '443'];
  const run = (verb: string): Command => command(...engine.single.program, verb, engine.watchUnit);
  const name = `database${engine.suffix ?? ''}`;
  const stacks = stacksIn(engine, config);
  const restart = script(restartWithClients, stacks.map(stackUnit).join(' '), ...run('restart').argv);
  return [
    leaveCommand(`${name} prepare`, run('prepare'), 120_000),
    leaveCommand(`${name} restart`, whileVisitorsWait(visited, restart, engine.uses(engine)), 900_000),
    ...stacks.map((stack) => leaveCommand(`await ${stack}`, script(awaitStack, stackUnit(stack), stack), 300_000)),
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
    const hasStacks = enginesOf(config).some((engine) => stacksIn(engine, config).length > 0);
    return {
      id: 'database',
      title: `run ${titles.join(' and ')} as ${as}`,
      commands: enginesOf(config).flatMap((engine) => commandsOf(engine, config)),
      noticed: `${titles.join(' and ')} ${restarts} once${hasStacks ? ', and so do the stacks with a database' : ''}: new visitors wait for some seconds, and get no error`,
    };
  },
  onOthers: (config) =>
    enginesOf(config).flatMap(({ single, watchUnit }) =>
      single.hasStop ? leaveCommand('database stop', command(...single.program, 'stop', watchUnit), 300_000) : [],
    ),
};
