/** Judges one look at the cluster after an apply: it is as it should be, waiting may help, or it will not. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, isFault } from '../../diagnostic/diagnostic.ts';
import type { SettleAction } from '../../plan/step.ts';
import type { AfterApply } from '../../subjects/status-part.ts';
import { statusParts } from '../../subjects/subject-list.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { failedForGood } from '../status/findings/resources.ts';
import { forbidsLoss } from '../status/take-away.ts';

export interface Look {
  readonly status: ClusterStatus;
  readonly pending: UnderWay;
  /** Addresses that do not answer. */
  readonly silent: readonly Diagnostic[];
  /** When the look began and ended, since the wait began. */
  readonly beganMs: number;
  readonly endedMs: number;
}

/** The work that is left to Pacemaker. */
export interface UnderWay {
  readonly findings: readonly Diagnostic[];
  readonly idle: 'yes' | 'no' | 'unknown';
}

/** Results of earlier looks. */
export interface Before {
  readonly wasIdle: boolean;
  readonly wasHopeless: boolean;
  /** Whether a late page has had its second look. */
  readonly wasPageLate?: boolean | undefined;
  /** Since when a page has been broken. */
  readonly brokenSinceMs?: number | undefined;
}

export const firstLook: Before = { wasIdle: false, wasHopeless: false };

interface Expected {
  readonly config: ClusterConfig;
  /** Hosts that the apply leaves out. */
  readonly absent: ReadonlySet<string>;
  readonly quorum: SettleAction['quorum'];
  /** Findings from before the work. */
  readonly known?: readonly Diagnostic[] | undefined;
  readonly limitMs: number;
  /** That of the slowest host. `limitMs` already allows for it. */
  readonly slowness?: number;
}

export type Verdict =
  | { readonly kind: 'settled' }
  /** `message`: what is missing. */
  | { readonly kind: 'wait'; readonly message: string; readonly before: Before }
  /** `why`: without a colon; '' if the finding explains it. */
  | {
      readonly kind: 'given up';
      readonly why: string;
      readonly about: Diagnostic;
      readonly open: readonly Diagnostic[];
    };

export const judgeLook = (whole: Look, before: Before, expected: Expected): Verdict => {
  const look = withoutKnown(whole, expected);
  const { status, pending, endedMs } = look;
  const { absent, limitMs, slowness = 1 } = expected;
  const faults = faultsIn(look, expected);
  const open = [
    ...faults,
    ...(endedMs < Math.min(patienceMs * slowness, limitMs) ? warningsToWaitFor(look, before, expected) : []),
  ];
  const [first] = open;
  if (first === undefined) return askLatePageAgain(look, before, expected) ?? { kind: 'settled' };
  const giveUp = (why: string, about: Diagnostic): Verdict => ({ kind: 'given up', why, about, open });
  const hopeless = hopelessIn(faults, pending);
  if (hopeless !== undefined && before.wasHopeless)
    return giveUp('The cluster will not be whole, however long one waits', hopeless);
  const broken = pending.idle === 'yes' ? brokenPageIn(faults, status, expected) : undefined;
  const brokenSinceMs = broken && (before.brokenSinceMs ?? look.beganMs);
  if (broken !== undefined && endedMs - (brokenSinceMs ?? endedMs) >= errorStaysMs) return giveUp('', broken);
  const waits =
    absent.size === 0 || endedMs < absentMs * slowness ? undefined : faults.find(({ code }) => code === noWrites);
  if (waits !== undefined) return giveUp('', waits);
  if (endedMs > limitMs) return giveUp(`The cluster is not whole after ${Math.round(limitMs / 1000)} s`, first);
  // The status was read at the same time, so it may be older than the answer that Pacemaker has finished.
  const now = { wasIdle: pending.idle === 'yes', wasHopeless: hopeless !== undefined, brokenSinceMs };
  return { kind: 'wait', message: first.message, before: { ...before, ...now } };
};

/** A node that could not take over may be catching up, which the next step needs. The work may have cured an error, so that gets the time of a warning. */
const withoutKnown = (look: Look, { known = [] }: Expected): Look => {
  const isKnown = ({ code, host, severity, place }: Diagnostic): boolean =>
    known.some(
      (each) =>
        each.code === code && each.host === host && each.place?.line === place?.line && each.severity === severity,
    );
  const findings = look.status.findings.flatMap((each): readonly Diagnostic[] => {
    if (!isKnown(each)) return [each];
    return isFault(each) || forbidsLoss(each.code) ? [{ ...each, severity: 'warning' }] : [];
  });
  return { ...look, status: { ...look.status, findings } };
};

/** The request may have waited for an application that this apply has restarted. Only the next one shows what visitors get. */
const askLatePageAgain = ({ status, endedMs }: Look, before: Before, { limitMs }: Expected): Verdict | undefined => {
  const isLate = status.findings.some(({ code }) => code === 'status/late-page');
  // Near the limit, a further look on a slow machine could undo a good apply.
  if (!isLate || before.wasPageLate || endedMs > limitMs / 2) return undefined;
  const now = { ...firstLook, wasIdle: before.wasIdle, wasPageLate: true };
  return { kind: 'wait', message: 'A page is requested once more.', before: now };
};

const findingsOf = ({ status, pending, silent }: Look): readonly Diagnostic[] => [
  ...status.findings,
  ...pending.findings,
  ...silent,
];

const faultsIn = (look: Look, { quorum }: Expected): readonly Diagnostic[] =>
  findingsOf(look).filter(
    (each) =>
      isFault(each) &&
      !codesOf('harmless').includes(each.code) &&
      !(quorum === 'lost' && each.code === 'status/no-quorum'),
  );

const warningsToWaitFor = (look: Look, { wasIdle }: Before, { absent }: Expected): readonly Diagnostic[] =>
  findingsOf(look).filter(
    ({ severity, code, host = '' }) =>
      severity === 'warning' && !lasting.has(code) && !absent.has(host) && !(placement.has(code) && wasIdle),
  );

/** Limit for warnings, such as an address away from its preferred node. After that, the warning is only printed. */
const patienceMs = 15_000;

/** A database that still accepts no writes then waits for a missing node. Only an admin can say that it is lost for good. */
const absentMs = 30_000;
const noWrites = 'status/database-no-writes';

const codesOf = (kind: AfterApply): readonly string[] =>
  statusParts.flatMap(({ afterApply }) => afterApply?.[kind] ?? []);

/** Waiting does not change these: failures that Pacemaker remembers, and decisions of an admin. */
const lasting = new Set([
  ...['status/failed-action', 'status/unmanaged', 'status/disabled', 'status/unknown-node', 'status/unknown-member'],
  ...['status/left-over-move', 'status/maintenance', 'status/node-maintenance', 'status/node-standby'],
  ...['apply/unconfirmed', 'apply/was-rolled-back', 'status/disk-scarce', 'status/inodes-scarce', 'status/clock'],
  'status/upgrade-cut-off',
  ...codesOf('lasts'),
  ...codesOf('harmless'),
]);

/** Only Pacemaker changes these, and it can be asked whether it has finished. */
const placement = new Set(['status/away-from-home', 'status/instance-missing']);

/** Returns the error if a resource will not run anywhere, and Pacemaker has nothing more to do. */
const hopelessIn = (faults: readonly Diagnostic[], { idle, findings }: UnderWay): Diagnostic | undefined =>
  idle === 'unknown' || findings.some(isFault)
    ? undefined
    : faults.find(({ code }) => code === failedForGood || codesOf('hopeless').includes(code));

export const errorPage = 'status/error-page';

/** An error of a site must last this long, because PHP may still have the old version in its cache. */
const errorStaysMs = 5_000;

/**
 * Finds the error of a page that the web server itself creates from a folder of the file. Waiting does not help there. It may help if a program behind the
 * server still starts, or if other nodes still have to send the page.
 */
const brokenPageIn = (
  faults: readonly Diagnostic[],
  { services }: Pick<ClusterStatus, 'services'>,
  { config }: Expected,
): Diagnostic | undefined => {
  const places = services.flatMap(({ name, pages }) => {
    const sites = config.services.find((service) => service.name === name)?.server?.sites ?? [];
    return pages.flatMap(({ site, answer }) => {
      const own = sites.find(({ serverName }) => serverName === site);
      if (own === undefined || own.roots.size === 0 || own.proxy !== undefined || answer.kind === 'failed') return [];
      return answer.status === 500 || (answer.status < 500 && own.writable === undefined) ? [own.place] : [];
    });
  });
  return faults.find(({ code, place }) => code === errorPage && places.some((each) => each === place));
};
