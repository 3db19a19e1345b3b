/** Findings about the last apply: whether it finished, and what is not applied yet. */
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { documentRoot } from '../../../config/site-names.ts';
import { type Diagnostic, warning } from '../../../diagnostic/diagnostic.ts';
import type { LastApply } from '../../../facts/last-apply.ts';
import { elementDigest } from '../../../plan/record/made.ts';
import { parseOutcome } from '../../history/about.ts';
import { lastApplyNotices } from '../../history/last-apply-notices.ts';
import type { Find } from '../judged.ts';
import type { NodeAnswers } from '../observed.ts';
import { changedOn } from './changed-by-hand.ts';

type Reached = Extract<NodeAnswers, { readonly kind: 'reached' }>;

/** An apply that failed may have changed only some nodes, so visitors see new or old pages, depending on the node. */
export const halfApplied: Find = ({ config, answers }, { nodes }) => {
  const reached = config.nodes.flatMap(({ name }) => {
    const answer = answers.get(name);
    return answer?.kind === 'reached' ? [{ name, answer }] : [];
  });
  if (reached.some(({ answer }) => answer.lastApply?.underWay === 'yes')) return [];
  // A node in standby serves nobody, and has its own finding when it missed an apply.
  const serving = reached.filter(({ name }) => nodes.find((node) => node.name === name)?.state !== 'standby');
  const stopped = whyStopped(reached.map(({ answer }) => answer));
  const differing = config.services.flatMap(({ server }) =>
    (server?.sites ?? []).flatMap((site) => differs(site, serving, stopped)),
  );
  if (differing.length > 0 || stopped === undefined) return differing;
  const changed = reached.filter(({ name, answer }) => isChanged(name, answer, config)).map(({ name }) => name);
  return changed.length === 0
    ? []
    : [
        warning('status/half-applied', {
          place: config.place,
          message: `The last apply did not finish${stopped}. It has already changed ${changed.join(', ')}.`,
          remedy,
        }),
      ];
};

const remedy =
  'Fix the cause (relais history show 1 prints it), then continue: relais apply. Or undo the changes: relais rollback.';

/** Compares nodes with the same source folder, because nodes may have different content on purpose. */
const differs = (
  { serverName, roots, place }: SiteConfig,
  nodes: readonly { readonly name: string; readonly answer: Reached }[],
  stopped: string | undefined,
): readonly Diagnostic[] => {
  const versions = nodes.flatMap(({ name, answer }) => {
    const digest = answer.siteVersions.get(documentRoot(serverName));
    return digest === undefined ? [] : [{ name, root: roots.get(name), digest }];
  });
  return [...Map.groupBy(versions, ({ root }) => root).values()].flatMap((same) => {
    const by = [...Map.groupBy(same, ({ digest }) => digest).values()].map((of) =>
      of.map(({ name }) => name).join(', '),
    );
    if (by.length < 2) return [];
    return [
      warning('status/sites-differ', {
        place,
        message: `${serverName} has different content on ${by.join(' and on ')}: what visitors see depends on the node that serves them.${stopped === undefined ? '' : ` The last apply did not finish${stopped}.`}`,
        remedy: stopped === undefined ? 'To update all nodes: relais apply.' : remedy,
      }),
    ];
  });
};

/** @returns the reason in brackets, or ''; undefined when the newest apply has finished, was undone, or still may be */
const whyStopped = (answers: readonly Reached[]): string | undefined => {
  const applies = answers.flatMap(({ lastApply }) => lastApply ?? []);
  const newest = applies
    .map(({ id }) => id)
    .toSorted()
    .at(-1);
  const held = applies.filter(({ id }) => id === newest);
  const outcomes = held.map(({ outcome }) => parseOutcome(outcome));
  const isOver = outcomes.some((one) => one?.outcome === 'done' || one?.outcome === 'rolled back');
  if (held.length === 0 || isOver || held.some(({ rollbackTimer }) => rollbackTimer !== 'none')) return undefined;
  const why = outcomes.find((one) => one?.why !== undefined)?.why;
  return why === undefined ? '' : ` (${why.replace(/\.$/, '')})`;
};

const isChanged = (node: string, answer: Reached, { place }: ClusterConfig): boolean =>
  changedOn(node, answer, place).length > 0 ||
  [...answer.siteVersions].some(([link, digest]) => {
    const applied = answer.applied?.elements[`tree ${link}`];
    const element = { kind: 'tree', node, link, digest, root: '', service: '', origin: place } as const;
    return applied !== undefined && applied !== elementDigest(element);
  });

/** The nodes have undone the last apply, or will do so soon. */
export const lastApplyFindings: Find = ({ answers, config }) =>
  lastApplyNotices(
    new Map(
      [...answers].flatMap(([node, answer]): (readonly [string, LastApply])[] =>
        answer.kind === 'reached' && answer.lastApply !== undefined ? [[node, answer.lastApply]] : [],
      ),
    ),
  ).map((notice) => ({ ...notice, place: config.place }));

/** Changes in the file that are not applied yet. */
export const notApplied: Find = ({ config }, { resources, unapplied: { services, sites, gone, goneSites } }) => {
  const running = [...new Set([...resources.filter(({ id }) => gone.has(id)).map(({ id }) => id), ...goneSites])];
  const missing = config.services.flatMap(({ name, address, server, place }): readonly Diagnostic[] => {
    if (services.has(name)) return [notYet(`${name} at ${address.ip}`, place)];
    return (server?.sites ?? [])
      .filter(({ serverName }) => sites.has(serverName))
      .map((site) => notYet(`${site.serverName} of ${name}`, site.place));
  });
  return running.length === 0 ? missing : [...missing, stillThere(running, config.place)];
};

const stillThere = (ids: readonly string[], place: Diagnostic['place']): Diagnostic =>
  warning('status/not-applied', {
    place,
    message: `${ids.join(', ')} ${ids.length === 1 ? 'is' : 'are'} no longer in the file, but still in the cluster. The next apply will remove ${ids.length === 1 ? 'it' : 'them'}.`,
    remedy: 'To see what this stops: relais plan. Then: relais apply.',
  });

const notYet = (what: string, place: Diagnostic['place']): Diagnostic =>
  warning('status/not-applied', {
    place,
    message: `${what} is in the file, but is not applied yet.`,
    remedy: 'To see the changes: relais plan. Then: relais apply.',
  });
