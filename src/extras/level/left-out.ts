/** Warnings about what a node did not get from another one. */

import { fileWord, quote } from '../../command/quote.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { firstOf, type Setup, tooLargeIn } from '../../facts/setup/setup.ts';
import { leftWithMachine } from '../twin/own-files.ts';
import type { RunningServer } from '../twin/server.ts';
import type { CheckedPlan } from './data-files.ts';
import type { Job } from './jobs.ts';
import type { LevelPlan } from './level-plan.ts';

interface Pair {
  readonly config: ClusterConfig;
  readonly source: NodeConfig;
  readonly target: NodeConfig;
}

export const otherRelease = ({ source, target }: Pair, { machine }: RunningServer): Diagnostic =>
  warning('level/other-release', {
    host: target.name,
    message: `${target.name} has another release of Debian than ${source.name}, so it gets only what relais.yaml describes.`,
    remedy: `If the sites need more, install ${target.name} again, with Debian ${machine.versionId}.`,
  });

export const noSuchPackages = ({ source, target: { name } }: Pair, names: readonly string[]): Diagnostic =>
  warning('level/no-such-package', {
    host: name,
    message: `${name} finds no package ${firstOf(names, 10)}.`,
    remedy: `If the sites need it, install it there in the way in which you did on ${source.name}.`,
  });

export const jobsLeft = ({ source, target, config }: Pair, jobs: readonly Job[]): Diagnostic =>
  warning('level/runs-twice', {
    host: target.name,
    message: `These jobs of ${source.name} would run on both nodes, so ${target.name} did not get them: ${firstOf(
      jobs.map(({ path }) => path.replace(/\.d\/relais-beside\.conf$/, '')),
      10,
    )}.`,
    remedy: `To run one only next to the address, write it under jobs: in ${config.file}${jobs.some(({ text }) => text !== undefined) ? ', or type: relais level' : '.'}\nIf each machine should run it, copy it yourself.`,
  });

export const inConflict = ({ target: { name } }: Pair, names: readonly string[]): Diagnostic =>
  warning('level/conflict', {
    host: name,
    message: `${name} did not get these packages, because apt would remove others for them: ${firstOf(names, 10)}.`,
    remedy: `To see which, and to decide, type on ${name}: apt-get install ${names.map(quote).join(' ')}`,
  });

/** The files that differ, and stay as they are. */
export const filesLeft = (pair: Pair, plan: CheckedPlan): readonly Diagnostic[] => [
  ...emptiedOnSource(pair, plan),
  ...leftWithMachine(pair.source.name, pair.target.name, { machine: [], bound: plan.bound }),
  ...(plan.newer.length === 0 ? [] : [newerOnTarget(pair, plan.newer)]),
  ...(plan.open.length === 0 ? [] : [inUse(pair, plan.open)]),
  ...(plan.data.length === 0 ? [] : [dataOnTarget(pair, plan.data)]),
];

const inUse = ({ target, config }: Pair, files: readonly string[]): Diagnostic =>
  warning('level/open', {
    host: target.name,
    message: `A program has these files open for writing, so they stay as they are on ${target.name}: ${firstOf(files, 10)}.`,
    remedy: `Put their folder under sync: in ${config.file}. Or stop the program on both nodes, and type: relais level${fileWord(config.file)}`,
  });

const levelFrom = ({ file }: ClusterConfig, { name }: NodeConfig, files: readonly string[]): string =>
  [
    `relais level${fileWord(file)} --from ${name}`,
    ...files.slice(0, 10).map((each) => `--only ${quote(visible(each))}`),
  ].join(' ');

const newerOnTarget = ({ source, target, config }: Pair, files: readonly string[]): Diagnostic =>
  warning('level/newer', {
    host: target.name,
    message: `${target.name} keeps these settings, which are newer than those of ${source.name}: ${firstOf(files, 10)}.`,
    remedy: `To copy them to ${source.name}: ${levelFrom(config, target, files)}\nTo set them aside: ${levelFrom(config, source, files)}`,
  });

const dataOnTarget = ({ source, target, config }: Pair, files: readonly string[]): Diagnostic => {
  const level = (from: NodeConfig): string => levelFrom(config, from, files);
  return warning('level/data', {
    host: target.name,
    message: `${target.name} keeps these files under also:, which are older or missing on ${source.name}: ${firstOf(files, 10)}.`,
    remedy: `To copy them to ${source.name}: ${level(target)}\nTo set them aside: ${level(source)}\nIf a program writes there, put the folder under sync:.`,
  });
};

const emptiedOnSource = ({ source, target }: Pair, { emptied: folders }: LevelPlan): readonly Diagnostic[] =>
  folders.length === 0
    ? []
    : [
        warning('level/emptied', {
          host: target.name,
          message: `${target.name} keeps its files in these folders, which are empty on ${source.name}: ${firstOf(folders, 10)}.`,
          remedy: `Check whether a disk is not mounted on ${source.name}. If the files are not needed, delete them on ${target.name}.`,
        }),
      ];

export const tooLarge = ({ source, target }: Pair, seen: Setup): readonly Diagnostic[] => {
  const folders = tooLargeIn(seen);
  if (folders.length === 0) return [];
  return [
    warning('level/too-large', {
      host: target.name,
      message: `These folders of ${source.name} have too many files, so ${target.name} did not get them: ${firstOf(folders, 10)}.`,
      remedy: 'If the sites need them, put them under sync:, or copy them with rsync.',
    }),
  ];
};
