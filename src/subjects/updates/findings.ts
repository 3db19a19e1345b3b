/** Names the states between two releases of Debian, and the commands that continue or go back. */

import type { Check } from '../../checks/check.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { type ReleaseState, releasesDiffer, releaseUnfinished, stepTo } from '../../facts/releases.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import type { Find } from '../../work/status/judged.ts';

export const betweenReleases: Find = ({ config, answers }, judged) => {
  const states = new Map(
    [...answers].flatMap(([node, answer]) =>
      answer.kind === 'reached' && answer.release !== undefined ? [[node, answer.release] as const] : [],
    ),
  );
  const work = judged.workUnderWay;
  return judgeReleases(states, judged).map((finding) => ({
    ...finding,
    place: config.nodes.find(({ name }) => name === finding.host)?.place,
    ...(work?.doing === 'upgrade' && {
      remedy: `Wait until relais upgrade has finished. ${work.who} at ${work.from} runs it.`,
    }),
  }));
};

const doing = {
  packages: 'its packages are incomplete',
  boot: 'it has to reboot',
  trial: 'its pages have not passed their test yet',
  join: 'it has not rejoined the cluster yet',
} as const;

export const judgeReleases = (
  states: ReadonlyMap<string, ReleaseState>,
  { nodes, services }: Pick<ClusterStatus, 'nodes' | 'services'>,
): readonly Diagnostic[] => {
  const settled = [...states].filter(([, { underWay }]) => underWay === undefined || underWay.phase === 'join');
  const newest = String(Math.max(0, ...settled.map(([, { debian }]) => Number(debian))));
  const newer = settled.flatMap(([node, { debian }]) => (debian === newest ? [node] : []));
  const between = [...states].flatMap(([host, { debian, underWay }]): readonly Diagnostic[] => {
    if (underWay !== undefined) {
      const message = `${host} is on its way to Debian ${underWay.to}: ${doing[underWay.phase]}. Do not count on it for a takeover.`;
      return [
        warning(releaseUnfinished, { host, message, remedy: `To continue: relais upgrade --release ${underWay.to}` }),
      ];
    }
    if (stepTo(newest)?.debian[0] !== debian) return [];
    const isMember = nodes.some(({ name, state }) => name === host && (state === 'online' || state === 'standby'));
    const away = services.filter(({ carriers }) => isMember && !carriers.includes(host));
    return [
      warning(releasesDiffer, {
        host,
        message: `${host} has Debian ${debian}, and ${newer.join(', ')} Debian ${newest}. ${isMember ? `After a restart, ${host} could not rejoin the cluster` : `${host} can't rejoin the cluster`} before its upgrade.`,
        remedy: [
          `To upgrade it: relais upgrade --release ${newest}`,
          ...away.map(({ name }) => `To bring the visitors back to Debian ${debian}: relais move ${name} ${host}`),
        ].join('\n'),
      }),
    ];
  });
  return between.length > 0 ? between : oldDatabase(states);
};

const oldDatabase = (states: ReadonlyMap<string, ReleaseState>): readonly Diagnostic[] =>
  [...states].flatMap(([host, { debian, postgresql, isDatabaseUnderWay }]) => {
    const [old, next] = stepTo(debian)?.postgresql ?? [];
    const remedy = 'relais upgrade --database';
    if (isDatabaseUnderWay)
      return [
        warning(releaseUnfinished, {
          host,
          message: `The upgrade to PostgreSQL ${next} has not finished.`,
          remedy: `To continue: ${remedy}`,
        }),
      ];
    if (old === undefined || postgresql !== old) return [];
    const message = `${host} runs PostgreSQL ${old}, which gets no updates on Debian ${debian}.`;
    return [warning('status/database-version', { host, message, remedy: `To upgrade it to ${next}: ${remedy}` })];
  });

/** Other warnings about a node that is held back would have remedies that do not help. */
export const isExplainedByRelease = ({ host, severity, code }: Diagnostic, all: readonly Diagnostic[]): boolean => {
  const has = (wanted: string): boolean => all.some((each) => each.host === host && each.code === wanted);
  if (severity === 'error') return false;
  if (code === 'status/changed-by-hand') return has(releaseUnfinished);
  return (
    /^status\/(node-(offline|pending|unknown)|database-(stopped|silent)|device-stopped|link-down)$/.test(code) &&
    (has(releaseUnfinished) || has(releasesDiffer))
  );
};

/** The errors of its maintenance page and the differences between the nodes have remedies that lead away from the upgrade. */
export const isExplainedByUpgrade = ({ code }: Diagnostic, all: readonly Diagnostic[]): boolean => {
  const begun = all.filter((each) => each.code === 'status/upgrade-cut-off');
  if (/^status\/(spare-differs|only-on-spare|newer-on-spare)$/.test(code)) return begun.length > 0;
  return /^status\/(error-page|visitors-get-errors)$/.test(code) && begun.some(({ severity }) => severity === 'error');
};

/** An apply would start what is half upgraded. */
export const noReleaseUnderWay: Check = {
  id: 'release-under-way',
  title: 'no upgrade of Debian is under way',
  run: ({ nodes }) =>
    nodes.flatMap(({ node, facts: { release } }) =>
      release?.underWay === undefined && release?.isDatabaseUnderWay === undefined
        ? []
        : [
            fault('check/release-under-way', {
              ...{ host: node.name, place: node.place },
              message: `The upgrade of ${node.name} has not finished.`,
              remedy: `Finish it first: relais upgrade ${release.underWay === undefined ? '--database' : `--release ${release.underWay.to}`}`,
            }),
          ],
    ),
};
