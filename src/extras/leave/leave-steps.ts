/** The steps with which a cluster ends: one node continues as a plain server, and nothing of relais's stays on any machine. Each can be run again. */
import { posix } from 'node:path';
import { type Command, command, script, withTimeout } from '../../command/command.ts';
import { writeFile } from '../../command/file.ts';
import { programText } from '../../command/program-text.ts';
import { saveToDisk } from '../../command/save-to-disk.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { takeBlockAway } from '../../plan/elements/block.ts';
import { maintenanceOnStep } from '../../plan/maintenance-mode.ts';
import type { Applied } from '../../plan/record/applied.ts';
import { whileVisitorsWait } from '../../subjects/address/hold-visitors.ts';
import { arbiterHost } from '../../subjects/arbiter/arbiter-names.ts';
import { backupsOf } from '../../subjects/database/backups/backups.ts';
import { engineOf } from '../../subjects/database/engines.ts';
import { keepContent, removeContent } from '../../subjects/program-data/site-content.ts';
import { addressesOf } from '../../subjects/websites/served.ts';
import { serversOf } from '../../subjects/websites/servers.ts';
import { configuredKinds } from '../../subjects/websites/service-kinds.ts';
import { removeConditions } from '../twin/copy/cron-guard.ts';
import { addressAtBoot } from './look.ts';

export interface LeaveStep {
  readonly id: string;
  /** The machine: a node, or the arbiter. */
  readonly on: string;
  /** An imperative for people. */
  readonly title: string;
  readonly commands: readonly Command[];
}

/**
 * How far earlier runs have come on the kept node. `cluster`: Pacemaker runs there. `ending`: it has stopped. `alone`: the node needs no cluster any more.
 * `left`: nothing of relais's is there.
 */
export type LeaveStage = 'cluster' | 'ending' | 'alone' | 'left';

export interface Leaving {
  readonly config: ClusterConfig;
  /** The node that continues. */
  readonly keep: string;
  /** The other machines that relais has to leave; the arbiter only if relais manages it. */
  readonly others: readonly string[];
  /** All that can be reached. */
  readonly machines: readonly string[];
  /** Everything that relais has made on each node. */
  readonly made: ReadonlyMap<string, Applied['made']>;
  /** Closes ports that only the cluster needed, by machine. */
  readonly ports: ReadonlyMap<string, readonly Command[]>;
  readonly stage: LeaveStage;
  readonly packages: 'keep' | 'remove';
}

const named = (name: string, of: Command, timeoutMs = 60_000): Command => ({
  ...withTimeout(of, timeoutMs),
  name: `leave: ${name}`,
});

/** Steps of one phase run at the same time on their machines. The others wait until the kept node serves alone. */
export const leaveSteps = (leaving: Leaving): readonly (readonly LeaveStep[])[] => {
  const { keep, others, stage, machines, packages } = leaving;
  const nodes = others.filter((name) => name !== arbiterHost);
  const phases = [
    [...(stage === 'left' ? [] : [keep]), ...nodes].map((on) => ({
      ...{ id: `${on}/begin`, on, title: 'note that the cluster ends' },
      commands: [named('begin', script(programText(import.meta.url, './begin.sh'), keep))],
    })),
    ...(stage === 'cluster' || stage === 'ending' ? keptSteps(leaving).map((step) => [step]) : []),
    others.map((on) => (on === arbiterHost ? arbiterStep(leaving) : otherStep(on, leaving))),
    stage === 'left' ? [] : [lastStep(leaving)],
    packages === 'keep' ? [] : packageSteps(machines),
  ];
  return phases.filter((steps) => steps.length > 0).map((steps) => steps.map(saved));
};

/** The next phase deletes what this one has made needless. */
const saved = (step: LeaveStep): LeaveStep => ({ ...step, commands: [...step.commands, saveToDisk] });

export const packageSteps = (machines: readonly string[]): readonly LeaveStep[] =>
  machines.map((on) => ({
    ...{ id: `${on}/packages`, on, title: 'remove the packages that only a cluster needs' },
    commands: [named('packages', script(programText(import.meta.url, './packages.sh')), 600_000)],
  }));

/** relais-backup.service calls it by that name, under relais's folder. */
const dumpProgram = '/usr/local/lib/site/backups';

const dumpText = programText(import.meta.url, './dump-databases.sh');

const program = { mode: 0o755, owner: 'root:root' };

const unitsOf = (config: ClusterConfig): readonly string[] => serversOf(config).map(({ unit }) => unit);

/** The id of the only step that visitors notice. */
export const databaseStep = (keep: string): string => `${keep}/database`;

/** The address is permanent before the cluster ends, so that it is there after a boot at any moment. */
const keptSteps = (leaving: Leaving): readonly LeaveStep[] => {
  const { config, keep, stage, ports } = leaving;
  const database = databaseCommands(config);
  const tests = configuredKinds.flatMap(({ unit, configuration }) =>
    unitsOf(config).includes(unit) ? [unit, configuration.test] : [],
  );
  const maintenance = maintenanceOnStep(config, keep).action;
  return [
    {
      ...{ id: `${keep}/address`, on: keep, title: 'set the address at every boot' },
      commands: config.services.flatMap(addressesOf).map((address) => addressAtBoot('keep', address)),
    },
    {
      ...{ id: `${keep}/cluster`, on: keep, title: 'end the cluster while the services go on' },
      commands: [
        ...(stage === 'cluster' && maintenance.kind === 'run' ? maintenance.commands : []),
        named('end-cluster', script(programText(import.meta.url, './end-cluster.sh'), ...unitsOf(config)), 300_000),
      ],
    },
    ...(database === undefined ? [] : [{ id: databaseStep(keep), on: keep, ...database }]),
    {
      ...{ id: `${keep}/configuration`, on: keep, title: 'take relais out of the configuration of the web server' },
      commands: [
        ...(ports.get(keep) ?? []),
        ...(backupsOf(config) === undefined ? [] : [named('write backups', writeFile(dumpProgram, dumpText, program))]),
        named('hand-on', command('perl', '-e', programText(import.meta.url, './hand-on.pl'), '--', '', ...tests)),
        saveToDisk,
        named('alone', script(': >/var/lib/relais/alone')),
      ],
    },
  ];
};

const databaseCommands = (config: ClusterConfig): Pick<LeaveStep, 'title' | 'commands'> | undefined => {
  const engine = engineOf(config);
  if (engine === undefined) return undefined;
  const server = singleServer(engine.name);
  // Some visitors use the node's own address, such as those of a server that `relais twin` copied.
  const visited = [...config.services.flatMap(addressesOf).map(({ ip }) => ip), '80', '443'];
  return {
    title: `run ${engine.title} as a single server`,
    commands: [
      named('database prepare', command(...server, 'prepare'), 120_000),
      named('database restart', whileVisitorsWait(visited, command(...server, 'restart'), engine.uses), 900_000),
      named('database tidy', command(...server, 'tidy')),
    ],
  };
};

const singleServer = (engine: string): readonly string[] =>
  engine === 'mariadb'
    ? ['sh', '-c', programText(import.meta.url, './single-mariadb.sh'), 'relais']
    : ['python3', '-c', programText(import.meta.url, './single-postgresql.py')];

const copiedFolders = ({ services }: ClusterConfig): readonly string[] => services.flatMap(({ sync = [] }) => sync);

const removal = (role: 'kept' | 'other', config: ClusterConfig): readonly Command[] => [
  named('cron-jobs', script(removeConditions, role)),
  named('remove', script(programText(import.meta.url, './remove.sh'), role, ...copiedFolders(config)), 300_000),
];

const blocksOf = (made: Applied['made'] = {}): readonly Command[] =>
  Object.values(made).flatMap((each) =>
    each.kind === 'block' ? [named('block', takeBlockAway(each.path, each.label))] : [],
  );

/** Files that relais made without its name in theirs, such as the unit of a program. On the kept node they continue. */
const filesOf = (made: Applied['made'] = {}): readonly string[] =>
  Object.values(made).flatMap((each) => (each.kind === 'file' && each.of !== 'corosync' ? [each.path] : []));

const contentOf = (made: Applied['made'] = {}): readonly string[] =>
  Object.values(made).flatMap((each) => (each.kind === 'tree' ? [each.link] : []));

const otherStep = (on: string, { config, made, ports }: Leaving): LeaveStep => {
  const engine = engineOf(config);
  const units = [...unitsOf(config), ...(engine?.units ?? [])];
  return {
    ...{ id: `${on}/remove`, on, title: 'stop the cluster and remove relais' },
    commands: [
      named('end-cluster', script(programText(import.meta.url, './end-cluster.sh')), 300_000),
      ...(engine?.name === 'postgresql'
        ? [named('database stop', command(...singleServer(engine.name), 'stop'), 300_000)]
        : []),
      named('other-node', script(programText(import.meta.url, './other-node.sh'), ...units), 300_000),
      ...contentOf(made.get(on)).map((link) => removeContent(link)),
      named('files', command('rm', '-f', '--', ...filesOf(made.get(on)))),
      ...blocksOf(made.get(on)),
      ...(ports.get(on) ?? []),
      ...removal('other', config),
    ],
  };
};

const arbiterStep = ({ config, ports }: Leaving): LeaveStep => ({
  ...{ id: `${arbiterHost}/remove`, on: arbiterHost, title: `remove the vote of ${config.cluster}` },
  commands: [
    ...(ports.get(arbiterHost) ?? []),
    named('arbiter', script(programText(import.meta.url, './arbiter.sh'), config.cluster), 120_000),
  ],
});

/** PHP remembers for two minutes where `current` led. @param link `/srv/relais/SITE/current` */
const removeVersionsLater = (link: string): Command => {
  const versions = `${posix.dirname(link)}/versions`;
  return named(
    'versions',
    command('systemd-run', '--quiet', '--collect', '--on-active=10min', 'rm', '-rf', '--', versions),
  );
};

/** Last of all, since the kept node knows that the cluster is about to end. */
const lastStep = ({ config, keep, made }: Leaving): LeaveStep => ({
  ...{ id: `${keep}/remove`, on: keep, title: 'remove relais' },
  commands: [
    ...contentOf(made.get(keep)).flatMap((link) => [keepContent(link), removeVersionsLater(link)]),
    ...blocksOf(made.get(keep)),
    ...removal('kept', config),
  ],
});
