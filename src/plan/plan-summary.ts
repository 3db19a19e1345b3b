/** Prints a plan on one screen: first its effect on the services, then the differences, each once for all nodes. */

import { authkeyPath } from '../facts/corosync.ts';
import { changeTitles, siteIn } from './change-titles.ts';
import type { Difference } from './difference.ts';
import { isEmpty, type Plan } from './plan.ts';
import {
  impactLines,
  nothingToDo,
  nowLines,
  type Paint,
  sizeOf,
  unmanagedLines,
  unreachableSummary,
} from './plan-text.ts';
import { type Cause, causeWords, commonCause } from './record/cause.ts';
import { apartFromRelais, closedPorts, recordOfCurrentNodes, subjectsOf } from './record/new-in-relais.ts';

/** @param nodeNames all nodes of the file, for texts such as "on both nodes" */
export const planSummary = (plan: Plan, nodeNames: readonly string[], paint: Paint): string => {
  if (isEmpty(plan)) return nothingToDo(plan, paint);
  const { ofRelais, others } = apartFromRelais(plan.differences);
  const texts = fullness.map((full) =>
    [
      ...nowLines(plan, paint),
      ...unreachableSummary(plan.missing ?? [], paint),
      ...(plan.impact === undefined ? [] : [...impactLines(plan.impact, paint, plan.now), '']),
      ...differenceLines(others, nodeNames, full, paint),
      ...relaisLines(ofRelais, paint),
      ...unmanagedLines(plan, paint),
      `${sizeOf(plan)} To see every line and step: --verbose`,
      '',
    ].join('\n'),
  );
  return texts.find((text) => text.split('\n').length <= mostLines) ?? texts.at(-1) ?? '';
};

/** Prints the effect of an apply on the services, and its changes in one line. */
export const planSummaryToApply = (plan: Plan, paint: Paint): string => {
  if (isEmpty(plan)) return nothingToDo(plan, paint);
  const { ofRelais, others } = apartFromRelais(plan.differences);
  const titles = [...changeTitles(others), ...(ofRelais.length === 0 ? [] : [byRelais])];
  const more = titles.length - mostTitles;
  return [
    ...nowLines(plan, paint),
    ...unreachableSummary(plan.missing ?? [], paint),
    ...(plan.impact === undefined ? [] : impactLines(plan.impact, paint, plan.now)),
    `${titles.slice(0, mostTitles).join(', ')}${more > 0 ? `, and ${more} more` : ''}: ${sizeOf(plan)}`,
    '',
  ].join('\n');
};

const mostTitles = 5;

const byRelais = 'changes of this version of relais';

const relaisLines = (differences: readonly Difference[], paint: Paint): readonly string[] =>
  differences.length === 0
    ? []
    : [
        paint('title', byRelais),
        ...subjectsOf(differences).map((subject) => `    ${paint('change', `~ ${subject}`)}`),
        '',
      ];

/** A terminal has at least 24 lines, and usually more. */
const mostLines = 30;

interface Fullness {
  readonly detail: 'shown' | 'left out';
  /** The largest number of items under one heading. */
  readonly mostItems: number;
}

/** The first one that fits on the screen is used. */
const fullness: readonly Fullness[] = [
  { detail: 'shown', mostItems: 14 },
  { detail: 'left out', mostItems: 14 },
  { detail: 'left out', mostItems: 7 },
  { detail: 'left out', mostItems: 3 },
];

interface Item {
  readonly title: string;
  readonly change: Difference['change'];
  readonly cause: Cause | undefined;
  /** Lines with old and new values, if there are only a few. */
  readonly detail: readonly string[];
}

const signs = { add: '+', change: '~', remove: '-' } as const;
const mostDetailLines = 4;

const differenceLines = (
  differences: readonly Difference[],
  nodeNames: readonly string[],
  { detail, mostItems }: Fullness,
  paint: Paint,
): readonly string[] => {
  const nodes = Map.groupBy(differences, ({ node }) => node);
  const items = [...nodes].flatMap(([node, of]) =>
    (node === 'cluster' ? of.flatMap(cibItems) : itemsOf(of)).map((item) => ({ node, item })),
  );
  const same = [...Map.groupBy(items, ({ item }) => JSON.stringify(item)).values()].flatMap((found) =>
    found[0] === undefined ? [] : [{ item: found[0].item, nodes: found.map(({ node }) => node) }],
  );
  return [...Map.groupBy(same, ({ nodes: on }) => whereOf(on, nodeNames))].flatMap(([where, found]) => [
    paint('title', where),
    ...(found.length > mostItems ? found.toSorted((a, b) => rankOf(a.item) - rankOf(b.item)) : found)
      .slice(0, mostItems)
      .flatMap(({ item }) => itemLines(detail === 'shown' ? item : { ...item, detail: [] }, paint)),
    ...(found.length > mostItems ? [`    and ${found.length - mostItems} more`] : []),
    '',
  ]);
};

/** Where not all fit, packages and sizes say more than the names of files and units. */
const rankOf = ({ title }: Item): number => (/^(packages:|sizes for) /.test(title) ? 0 : 1);

const whereOf = (nodes: readonly string[], all: readonly string[]): string => {
  if (nodes.includes('cluster')) return 'in the cluster';
  if (nodes.length === 1 || !all.every((name) => nodes.includes(name))) return `on ${nodes.join(', ')}`;
  return all.length === 2 ? 'on both nodes' : `on all ${all.length} nodes`;
};

const itemLines = ({ title, change, cause, detail }: Item, paint: Paint): readonly string[] => [
  `    ${paint(change, `${signs[change]} ${title}`)}${paint('dim', causeWords(cause, change))}`,
  ...detail.map((line) => `        ${paint(line.startsWith('+') ? 'add' : 'remove', line)}`),
];

/** Combines the virtual host of a site, its link and its content. */
const itemsOf = (differences: readonly Difference[]): readonly Item[] =>
  [...Map.groupBy(differences, ({ title }) => shortTitle(title))].flatMap(([title, same]) => {
    const [first] = same;
    if (first === undefined) return [];
    const change = same.every((each) => each.change === first.change) ? first.change : 'change';
    const cause = commonCause(new Set(same.map((each) => each.cause)));
    const detail = change === 'change' ? same.flatMap((each) => each.detail ?? []) : [];
    return [{ title, change, cause, detail: few(detail.filter((line) => /^[-+]/.test(line))) }];
  });

/** Shortens the titles about the key, because readers need not know which node creates it. */
const shortTitle = (title: string): string => {
  const site = siteIn(title);
  if (site !== undefined) return `site ${site}`;
  if (/\brelais-current-.+\.service\b/.test(title)) return recordOfCurrentNodes;
  if (/relais[-/](ports|close-cluster-ports)\b/.test(title)) return closedPorts;
  if (/relais-setup-(send|take)|\/relais\/follow\.json/.test(title)) return 'the copy of later changes to the spare';
  if (/relais-store\/|\/relais\/store$/.test(title)) return 'the store of the backups';
  return title.startsWith(authkeyPath) ? 'the key of the cluster' : title;
};

const few = (lines: readonly string[]): readonly string[] => (lines.length > mostDetailLines ? [] : lines);

/** Returns the objects of a new CIB in one line, otherwise each change, with its values if there are only a few. */
const cibItems = ({ title, change, cause, detail = [] }: Difference): readonly Item[] => {
  if (title !== 'CIB') return [{ title, change, cause, detail: few(detail) }];
  const objects = objectsIn(detail).filter(({ name }) => name !== 'tag relais');
  if (change !== 'add') return objects.map(({ name, ...rest }) => ({ title: name, cause: undefined, ...rest }));
  const resources = objects.filter(({ name }) => /^(primitive|clone|group|bundle) /.test(name));
  const others = objects.length - resources.length;
  const rest = others === 0 ? [] : [`${others} settings and constraints`];
  return [{ title: `CIB: ${[...resources.map(({ name }) => name), ...rest].join(', ')}`, change, cause, detail: [] }];
};

interface CibObject {
  /** The name, with the cause of the change. */
  readonly name: string;
  readonly change: Difference['change'];
  readonly detail: readonly string[];
}

const changes: Readonly<Record<string, Difference['change']>> = { '+': 'add', ' ': 'change', '-': 'remove' };

/** Reads the output of cibChangeLines: a line for each object, with its values below. */
const objectsIn = (lines: readonly string[]): readonly CibObject[] => {
  const starts = lines.flatMap((line, index) => (/^[-+ ] \S/.test(line) ? [index] : []));
  return starts.map((start, turn) => {
    const [line = '', ...values] = lines.slice(start, starts[turn + 1]);
    const change = changes[line.charAt(0)] ?? 'change';
    const detail = change === 'change' ? few(values).map((value) => `${value.charAt(0)} ${value.slice(1).trim()}`) : [];
    return { name: line.slice(2), change, detail };
  });
};
