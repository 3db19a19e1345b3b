/** The steps with which a cluster ends: one node continues as a plain server, and nothing of relais's stays on any machine. Each can be run again. */
import { posix } from 'node:path';
import { type Command, command, script } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { saveToDisk } from '../../command/save-to-disk.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { addressesOf, arbiterHost } from '../../config/cluster-config.ts';
import { serviceWithDoor } from '../../config/door.ts';
import { removeConditions } from '../../facts/setup/job-conditions.ts';
import { takeBlockAway } from '../../plan/elements/block.ts';
import { keepContent, removeContent } from '../../plan/elements/site-content.ts';
import { maintenanceOnStep } from '../../plan/maintenance-mode.ts';
import type { Applied } from '../../plan/record/applied.ts';
import { leaveCommand } from '../../subjects/lifecycle.ts';
import { ownName } from '../../subjects/own-names.ts';
import { configuredKinds } from '../../subjects/service-kinds.ts';
import { inventoryOf, standaloneParts, unitsOf } from '../../subjects/subject-list.ts';
import { addressAtBoot } from './look.ts';
import { handOn, type PlainFiles } from './plain-files.ts';

export interface LeaveStep {
  readonly id: string;
  /** The machine: a node, or the arbiter. */
  readonly on: string;
  /** An imperative for people. */
  readonly title: string;
  readonly commands: readonly Command[];
  /** Says what visitors notice; absent if they notice nothing. */
  readonly noticed?: string;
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
  /** The files of the plain server. */
  readonly files: PlainFiles['files'];
  readonly stage: LeaveStage;
  readonly packages: 'keep' | 'remove';
}

/** Steps of one phase run at the same time on their machines. The others wait until the kept node serves alone. */
export const leaveSteps = (leaving: Leaving): readonly (readonly LeaveStep[])[] => {
  const { keep, others, stage, machines, packages } = leaving;
  const nodes = others.filter((name) => name !== arbiterHost);
  const phases = [
    [...(stage === 'left' ? [] : [keep]), ...nodes].map((on) => ({
      ...{ id: `${on}/begin`, on, title: 'note that the cluster ends' },
      commands: [leaveCommand('begin', script(programText(import.meta.url, './begin.sh'), keep))],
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
    commands: [leaveCommand('packages', script(programText(import.meta.url, './packages.sh')), 600_000)],
  }));

/** The address is permanent before the cluster ends, so that it is there after a boot at any moment. */
const keptSteps = (leaving: Leaving): readonly LeaveStep[] => {
  const { config, keep, stage, ports, files } = leaving;
  const servers = unitsOf(config, 'serves');
  const tests = configuredKinds.flatMap(({ unit, configuration }) =>
    servers.includes(unit) ? [unit, configuration.test] : [],
  );
  const maintenance = maintenanceOnStep(config, keep).action;
  return [
    {
      ...{ id: `${keep}/address`, on: keep, title: 'set the address at every boot' },
      commands: serviceWithDoor(config)
        ? [leaveCommand('door', script(': >/var/lib/relais/door-alone'))]
        : config.services.flatMap(addressesOf).map((address) => addressAtBoot('keep', address)),
    },
    {
      ...{ id: `${keep}/cluster`, on: keep, title: 'end the cluster while the services go on' },
      commands: [
        ...(stage === 'cluster' && maintenance.kind === 'run' ? maintenance.commands : []),
        leaveCommand('end-cluster', script(programText(import.meta.url, './end-cluster.sh'), ...servers), 300_000),
      ],
    },
    ...standaloneParts
      .flatMap((part) => part.step?.(config) ?? [])
      .map((step) => ({ ...step, id: `${keep}/${step.id}`, on: keep })),
    {
      ...{ id: `${keep}/configuration`, on: keep, title: 'take relais out of the configuration of the web server' },
      commands: [
        ...(ports.get(keep) ?? []),
        leaveCommand('hand-on', handOn(files, tests), 300_000),
        ...standaloneParts.flatMap(({ afterFiles }) => afterFiles?.(config) ?? []),
        saveToDisk,
        leaveCommand('alone', script(': >/var/lib/relais/alone')),
      ],
    },
  ];
};

const copiedFolders = (config: ClusterConfig): readonly string[] =>
  inventoryOf(config).data.flatMap((each) => (each.kind === 'copied' ? [each.path] : []));

export const removeNamed = ({ services }: ClusterConfig, root = ''): Command => {
  const sites = services.flatMap(({ server }) => server?.sites ?? []).map(({ serverName }) => serverName);
  return script(programText(import.meta.url, './remove-named.sh'), root, ownName.source, ...sites);
};

const removal = (role: 'kept' | 'other', config: ClusterConfig): readonly Command[] => [
  leaveCommand('cron-jobs', script(removeConditions, role)),
  leaveCommand('remove-named', removeNamed(config), 300_000),
  leaveCommand('remove', script(programText(import.meta.url, './remove.sh'), role, ...copiedFolders(config)), 300_000),
];

const blocksOf = (made: Applied['made'] = {}): readonly Command[] =>
  Object.values(made).flatMap((each) =>
    each.kind === 'block' ? [leaveCommand('block', takeBlockAway(each.path, each.label))] : [],
  );

/** Files that relais made without its name in theirs, such as the unit of a program. On the kept node they continue. */
const filesOf = (made: Applied['made'] = {}): readonly string[] =>
  Object.values(made).flatMap((each) => (each.kind === 'file' && each.of !== 'corosync' ? [each.path] : []));

const contentOf = (made: Applied['made'] = {}): readonly string[] =>
  Object.values(made).flatMap((each) => (each.kind === 'tree' ? [each.link] : []));

const otherStep = (on: string, { config, made, ports }: Leaving): LeaveStep => {
  const units = unitsOf(config, 'serves', 'stores');
  return {
    ...{ id: `${on}/remove`, on, title: 'stop the cluster and remove relais' },
    commands: [
      leaveCommand('end-cluster', script(programText(import.meta.url, './end-cluster.sh')), 300_000),
      ...standaloneParts.flatMap(({ onOthers }) => onOthers?.(config) ?? []),
      leaveCommand('other-node', script(programText(import.meta.url, './other-node.sh'), ...units), 300_000),
      ...contentOf(made.get(on)).map((link) => removeContent(link)),
      leaveCommand('files', command('rm', '-f', '--', ...filesOf(made.get(on)))),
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
    leaveCommand('arbiter', script(programText(import.meta.url, './arbiter.sh'), config.cluster), 120_000),
  ],
});

/** PHP remembers for two minutes where `current` led. @param link `/srv/relais/SITE/current` */
const removeVersionsLater = (link: string): Command => {
  const versions = `${posix.dirname(link)}/versions`;
  return leaveCommand(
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
