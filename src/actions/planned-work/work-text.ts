/** Texts about planned work, for the command line and `relais web`. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Effect, type Impact, joinNames } from '../../plan/impact/impact.ts';
import type { PlannedWork } from '../../plan/impact/planned-work.ts';
import { movesAddress } from '../../plan/impact/service-effect.ts';
import { impactLines } from '../../plan/plan-text.ts';
import { stacksOfService } from '../stacks-of-service.ts';
import type { WorkResult } from './run-work.ts';
import type { Unserved } from './unserved.ts';

/** The effect on each service, one line each. */
export const workLines = (
  { work, impact }: { readonly work: PlannedWork; readonly impact: Impact },
  config: ClusterConfig,
  paint: Parameters<typeof impactLines>[1] = (_tone, text) => text,
): readonly string[] => [
  ...impactLines(impact, paint),
  ...[...stacksWait(impact, config), ...meansLater(work)].map((line) => `    ${line}`),
];

/** The expected gap does not know how long a program needs to start. */
const stacksWait = ({ effects }: Impact, config: ClusterConfig): readonly string[] => {
  const moved = config.services.filter(({ name }) => effects.some((each) => each.name === name && movesAddress(each)));
  const stacks = moved.flatMap((service) => stacksOfService(config, service)).map(({ name }) => name);
  return stacks.length === 0 ? [] : [`Visitors also wait while the containers of ${joinNames(stacks)} stop and start.`];
};

/** Later effects that are easy to forget. */
const meansLater = (work: PlannedWork): readonly string[] => {
  if (work.kind === 'standby') return [`${work.node} serves nothing until you type: relais resume ${work.node}`];
  if (work.kind === 'maintenance' && work.mode === 'on')
    return ['Failed services stay down until you type: relais maintenance off'];
  return [];
};

/** The question before an interruption; undefined when visitors notice nothing. */
export const workQuestion = (interruptions: readonly Effect[]): string | undefined =>
  interruptions.length === 0
    ? undefined
    : `Visitors of ${namesOf(interruptions)} will notice a short interruption. Continue?`;

export const namesOf = (effects: readonly Effect[]): string => [...new Set(effects.map(({ name }) => name))].join(', ');

/** @param took such as `12 s` */
export const workResultText = (result: WorkResult, took: string): string => {
  const { work, outcome, headline } = result;
  if (outcome === 'put back') return `undone: the cluster is as it was before, in ${took}. ${headline}`;
  if (outcome === 'failed') return `not done. ${headline}`;
  if (outcome === 'interrupted') return `interrupted. ${headline}`;
  return `${doneText(work)} in ${took}. ${visitorsText(result)}${headline}`;
};

const doneText = (work: PlannedWork): string => {
  switch (work.kind) {
    case 'move':
      return `${work.service} moved to ${work.node}`;
    case 'standby':
      return `${work.node} is in standby`;
    case 'resume':
      return `${work.node} serves again`;
    case 'reboot':
      return `${work.node} was rebooted and is back in the cluster`;
    case 'maintenance':
      return `maintenance mode is ${work.mode}`;
  }
};

const unservedText = ({ errors, refused }: Unserved): string => {
  const parts = [
    ...(errors === 0 ? [] : [`${errors} got an error`]),
    ...(refused === 0 ? [] : [`${refused} found a full queue`]),
  ];
  return `Among the requests of all visitors, ${parts.join(' and ')}. `;
};

/** Ends with a space unless it is empty. */
export const visitorsText = ({
  visitors,
  unserved,
  cutUploads,
  databasePauseMs,
}: Pick<WorkResult, 'visitors' | 'unserved' | 'cutUploads' | 'databasePauseMs'>): string =>
  visitors
    .map(({ service, site, requests, failed, longestGapMs }) => {
      const count =
        failed === 0
          ? `none of ${requests} requests failed`
          : `${failed} of ${requests} requests failed or waited in vain`;
      const name = visitors.filter((each) => each.service === service).length > 1 ? site : service;
      return `${name}: longest gap ${(longestGapMs / 1000).toFixed(2)} s, ${count}. `;
    })
    .join('')
    .concat(
      unserved === undefined ? '' : unservedText(unserved),
      cutUploads === undefined ? '' : `${cutUploads} slow ${cutUploads === 1 ? 'upload was' : 'uploads were'} cut. `,
      databasePauseMs === undefined
        ? ''
        : `The database moved: nothing could be entered for ${(databasePauseMs / 1000).toFixed(1)} s. `,
    );
