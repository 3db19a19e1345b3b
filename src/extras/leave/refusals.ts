/** The reasons for which `relais leave` changes nothing. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Host } from '../../hosts/host.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import { standaloneParts } from '../../subjects/subject-list.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import type { MachineSeen } from './look.ts';

export const checkName = ({ nodes, file }: ClusterConfig, name: string | undefined): readonly Diagnostic[] => {
  const names = nodes.map((node) => node.name);
  if (name === undefined || names.includes(name)) return [];
  const near = nearest(name, names);
  return [
    fault('leave/no-such-node', {
      message: `${file} has no node ${name}.`,
      remedy: near === undefined ? `Use one of these: ${joinNames(names)}.` : `Did you mean ${near}?`,
    }),
  ];
};

export type Absent = Diagnostic & { readonly isOff: boolean };

export const checkAbsent = (
  { place }: ClusterConfig,
  away: readonly Absent[],
  ofArbiter: readonly Diagnostic[],
  missing: 'refuse' | 'allow',
): readonly Diagnostic[] => {
  const all = [...away, ...ofArbiter];
  if (all.length === 0 || (missing === 'allow' && away.every(({ isOff }) => isOff))) return [];
  return [
    ...all.map((each) => ({ ...each, severity: 'error' as const })),
    fault('leave/machines-missing', {
      message: 'Nothing was changed: relais has to clean up every machine of the cluster, and can’t reach all of them.',
      remedy: `Fix the problems above, then run the same command again. If a machine is switched off: relais leave --allow-missing. Run relais leave again when it is back.`,
      place,
    }),
  ];
};

export const stillBusy = ({ place }: ClusterConfig, busy: readonly string[]): Diagnostic =>
  fault('leave/busy', {
    message: `Nothing was changed: an earlier relais leave is still at work on ${joinNames(busy)}.`,
    remedy: 'Run the same command again in a minute.',
    place,
  });

/** @param held addresses that the kept node has now. The other nodes are about to lose theirs. */
export const checkAddresses = (
  keep: string,
  { services }: ClusterConfig,
  held: readonly string[] = [],
): readonly Diagnostic[] => {
  const away = services.flatMap(addressesOf).filter(({ ip }) => !held.includes(ip));
  if (away.length === 0) return [];
  return [
    fault('leave/address-elsewhere', {
      message: `${keep} does not have ${joinNames(away.map(({ ip }) => ip))} now, so it can’t continue alone.`,
      remedy: 'To see where it is: relais status. When it has moved, run relais leave again.',
      host: keep,
    }),
  ];
};

export const notThere = ({ place }: ClusterConfig, keep: string): Diagnostic =>
  fault('leave/not-there', {
    message: `${keep} can’t be reached, so it can’t continue alone.`,
    remedy: 'Choose the other node: relais leave --keep NODE',
    place,
  });

/** The other nodes may have lost their data and their part in the cluster already. */
export const checkNote = (keep: string, seen: ReadonlyMap<string, MachineSeen>): readonly Diagnostic[] => {
  const noted = [...seen.values()].flatMap(({ leaving }) => leaving ?? []).find((name) => name !== keep);
  if (noted === undefined) return [];
  return [
    fault('leave/other-node', {
      message: `An earlier relais leave has begun to keep ${noted}, so ${keep} can’t be chosen any more.`,
      remedy: `Finish it: relais leave --keep ${noted}`,
    }),
  ];
};

/** @param host the kept node. @throws HostError */
export const checkSubjects = async (
  config: ClusterConfig,
  host: Host,
  signal: AbortSignal,
): Promise<readonly Diagnostic[]> => {
  const checks = standaloneParts.flatMap(({ check }) => check?.(config) ?? []);
  const answers = await Promise.all(checks.map((check) => host.run(check, { signal })));
  return answers.flatMap(({ exitCode, stderr }) => {
    if (exitCode === 0) return [];
    const [why, ...remedy] = stderr.trim().split('\n').map(visible);
    return fault('leave/not-ready', {
      host: host.name,
      message: `${host.name} can’t continue alone. ${why || 'It did not say why.'}`,
      remedy: remedy.join('\n') || 'Run the same command again.',
    });
  });
};

/** Without a cluster there, an earlier run has ended it. */
export const checkStatus = (keep: string, status: ClusterStatus | undefined): readonly Diagnostic[] => {
  if (status === undefined) return [];
  const node = status.nodes.find(({ name }) => name === keep);
  if (node?.state === 'standby' || node?.state === 'maintenance')
    return [
      fault('leave/not-online', {
        message: `${keep} is in ${node.state}, so it can’t serve alone.`,
        remedy: `Let it serve first: relais resume ${keep}`,
        host: keep,
      }),
    ];
  if (status.verdict !== 'red' && node?.state === 'online') return [];
  return [
    ...status.findings.filter(isFault),
    fault('leave/not-healthy', {
      message: `Nothing was changed: ${keep} can’t continue alone while the cluster has these problems.`,
      remedy: 'Fix them first. If a machine is lost for good: relais recover',
    }),
  ];
};
