/**
 * Prints a whole plan for people: the differences of each node, the steps, and at the end the effect on the services, so that it is visible on the
 * terminal after a long text. It is sorted, so that equal plans have equal texts. For a short version, see plan-summary.ts.
 */

import type { Difference, UnreachableNode } from './difference.ts';
import type { ExpectedGap } from './impact/expected-gap.ts';
import { gradeText } from './impact/fencing-grade.ts';
import type { Effect, Impact } from './impact/impact.ts';
import { isEmpty, type Plan } from './plan.ts';
import { causeWords } from './record/cause.ts';
import { type Action, waves } from './step.ts';

export type Paint = (tone: 'add' | 'change' | 'remove' | 'title' | 'dim', text: string) => string;

const signs = { add: '+', change: '~', remove: '-' } as const;

const detailLine = (line: string, paint: Paint): string => {
  const tone = line.startsWith('+') ? 'add' : line.startsWith('-') ? 'remove' : 'dim';
  return `        ${paint(tone, line)}`;
};

const differenceLines = (difference: Difference, paint: Paint): readonly string[] => [
  `    ${paint(difference.change, `${signs[difference.change]} ${difference.title}`)}${causeOf(difference, paint)}`,
  ...(difference.detail ?? []).map((line) => detailLine(line, paint)),
];

/** For the CIB, each object has its own cause. */
const causeOf = ({ cause, change, title }: Difference, paint: Paint): string =>
  cause === undefined || title === 'CIB' ? '' : paint('dim', causeWords(cause, change));

export const unmanagedLines = ({ unmanaged }: Plan, paint: Paint): readonly string[] =>
  unmanaged.length === 0
    ? []
    : [
        paint('title', 'in the cluster, but not managed by relais'),
        `    ${unmanaged.map(({ what, id }) => `${what} ${id}`).join(', ')}`,
        '',
      ];

const count = (number: number, one: string): string => `${number} ${one}${number === 1 ? '' : 's'}`;

/** Whether a step changes the whole cluster, although it runs on one node. */
const isOfCluster = ({ kind }: Action): boolean => kind === 'commit' || kind === 'await-stopped';

const stepLines = (plan: Plan, paint: Paint): readonly string[] =>
  waves.flatMap((wave) => {
    const ofWave = plan.steps.filter((step) => step.wave === wave);
    // Programs get their files on one node after the other.
    return [...Map.groupBy(ofWave, ({ id, title }) => (wave === 'restart' ? id : title)).values()].map((steps) => {
      const title = steps[0]?.title ?? '';
      const where = steps.map((step) => step.node).filter((node) => node !== 'cluster');
      const by = steps.every(({ action }) => isOfCluster(action)) ? 'through ' : '';
      return `    ${title}${where.length === 0 ? '' : paint('dim', `  (${by}${where.join(', ')})`)}`;
    });
  });

/** "3 differences, 14 steps." */
export const sizeOf = ({ differences, steps }: Plan): string =>
  `${count(differences.length, 'difference')}, ${count(steps.length, 'step')}.`;

export const nothingToDo = (plan: Plan, paint: Paint): string => {
  const missing = unreachableLines(plan.missing ?? [], paint);
  const all = missing.length === 0 ? 'everything' : 'everything on the reachable nodes';
  const verdict =
    plan.now === undefined
      ? `${paint('title', plan.cluster)}: ${all} matches ${plan.file}. Nothing to do.`
      : `${paint('title', plan.cluster)}: nothing differs from ${plan.file}, but there is a problem: ${plan.now} Details: relais status`;
  return [...missing, ...unmanagedLines(plan, paint), verdict, ''].join('\n');
};

/** Returns the present problem of the cluster, if there is one. */
export const nowLines = ({ now }: Plan, paint: Paint): readonly string[] =>
  now === undefined ? [] : [paint('title', 'current problem'), `    ${paint('remove', now)}`, ''];

export const planText = (plan: Plan, paint: Paint): string => {
  if (isEmpty(plan)) return nothingToDo(plan, paint);
  const missing = unreachableLines(plan.missing ?? [], paint);
  const nodes = Map.groupBy(plan.differences, (difference) => difference.node);
  return [
    ...nowLines(plan, paint),
    ...missing,
    ...[...nodes].flatMap(([node, differences]) => [
      paint('title', node === 'cluster' ? 'the cluster' : node),
      ...differences.flatMap((difference) => differenceLines(difference, paint)),
      '',
    ]),
    ...unmanagedLines(plan, paint),
    paint('title', 'steps, in this order'),
    ...stepLines(plan, paint),
    '',
    ...(plan.impact === undefined ? [] : [...impactLines(plan.impact, paint, plan.now), '']),
    sizeOf(plan),
    '',
  ].join('\n');
};

const tones = { stops: 'remove', interrupted: 'change', starts: 'add', unnoticed: 'dim' } as const;

/** @param now the present problem of the cluster, if there is one */
export const impactLines = (impact: Impact, paint: Paint, now?: string): readonly string[] => [
  paint('title', 'effect on the services'),
  ...impact.effects.map((effect) => `    ${paint(tones[effect.effect], `${effect.name}: `)}${effectText(effect)}`),
  ...(impact.prediction === 'failed'
    ? ['    Pacemaker could not predict the effect. It may move, restart or stop services.']
    : impact.effects.some(({ effect }) => effect === 'stops' || effect === 'interrupted')
      ? []
      : [`    No service ${now === undefined ? '' : 'that answers now '}is interrupted.`]),
  ...fencingLines(impact),
  ...impact.needs.map(({ allow, why }) => `    ${paint('remove', `needs --allow ${allow}`)}: ${why}`),
];

/** Shown only if the grade changes. `check` and `status` show the present one. */
const fencingLines = ({ fencing }: Impact): readonly string[] => {
  if (fencing === undefined || fencing.before?.grade === fencing.after.grade) return [];
  const from = fencing.before === undefined ? '' : `from grade ${fencing.before.grade} to `;
  return [`    fencing: ${from}${gradeText(fencing.after)}`];
};

/** Returns the text without the name: "the address moves from one to two; expected gap about 0.3 s (as in the drill of 2026-11-22)". */
export const effectText = ({ says, effect, gap }: Effect): string =>
  [
    ...(effect === 'stops' ? ['stops for good'] : []),
    ...says,
    ...(effect === 'interrupted' && gap !== undefined ? [gapText(gap)] : []),
  ].join('; ');

/** Values from labs are shown as approximate, because other or busier machines have other gaps. */
const gapText = ({ ms, source, day }: ExpectedGap): string =>
  source === 'drill'
    ? `expected gap about ${seconds(ms)} s (as in the drill of ${day})`
    : `expected gap roughly ${seconds(ms)} s (measured in relais's labs; longer on busy nodes)`;

const seconds = (ms: number): string => Math.max(0.1, Math.round(ms / 100) / 10).toFixed(1);

/** Returns the unreachable nodes of a plan. They are shown first. */
const unreachableLines = (missing: readonly UnreachableNode[], paint: Paint): readonly string[] =>
  missing.flatMap(({ name, notDone, standby }) => [
    `${paint('title', name)} ${paint('remove', 'cannot be reached by ssh, so nothing is changed there')}`,
    ...(notDone.length === 0 ? [] : ['    It does not get:', ...notDone.map((title) => `        ${title}`)]),
    ...standbyLines[standby].map((line) => `    ${line}`),
    '',
  ]);

/** Returns the same in a few lines, without the changes that these nodes miss. */
export const unreachableSummary = (missing: readonly UnreachableNode[], paint: Paint): readonly string[] =>
  unreachableLines(
    missing.map((node) => ({ ...node, notDone: [] })),
    paint,
  );

const standbyLines: Readonly<Record<UnreachableNode['standby'], readonly string[]>> = {
  put: ['It is put in standby first. When it is back, it runs no services until relais apply has updated it.'],
  kept: [
    'It has been in standby since an earlier apply. When it is back, it runs no services until relais apply has updated it.',
  ],
  needless: ['There is nothing to do on the others either.'],
  'unknown-to-cluster': ['It has never been a member of the cluster. It will join when relais apply can reach it.'],
};
