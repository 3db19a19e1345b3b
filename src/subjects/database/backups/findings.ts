/** Reports backups that failed, are missing or are damaged, for `relais status`. Each node makes its own, so each is judged alone. */
import { type Diagnostic, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { Find } from '../../../work/status/judged.ts';
import { enginesOf } from '../../database-engines.ts';
import type { Named } from '../names.ts';
import { ageText } from './backups-status.ts';
import { backupsOn, type OnNode } from './judge-backups.ts';
import { backupsOf } from './wanted-backups.ts';

const hourS = 3600;

export const backupFindings: Find = ({ config, answers }) => {
  const place = backupsOf(config)?.origin;
  if (place === undefined) return [];
  return enginesOf(config).flatMap(({ suffix, title }, _, all) => {
    const seen = backupsOn({ answers }, suffix === undefined ? 'backups' : 'secondBackups');
    return judgeBackups(seen, { place, nowS: Date.now() / 1000, suffix, title: all.length > 1 ? title : undefined });
  });
};

interface Judged extends Named {
  readonly place: Place;
  readonly nowS: number;
  /** The engine's, if there are two. */
  readonly title?: string | undefined;
}

export const judgeBackups = (seen: readonly OnNode[], judged: Judged): readonly Diagnostic[] => {
  const found = seen.map((node) => ({ ...findFailure(node, judged), damaged: findOdd(node, judged) }));
  return [
    ...found.flatMap(({ failed }) => failed ?? []),
    ...found.flatMap(({ missing }) => missing ?? []),
    ...found.flatMap(({ damaged }) => damaged),
  ];
};

const findFailure = (
  { host, failure, backups, setUpAt, isDue }: OnNode,
  { place, nowS, suffix = '', title = 'the database' }: Judged,
): { readonly failed?: Diagnostic; readonly missing?: Diagnostic } => {
  // The node forgets a failure once a later backup is good.
  if (failure)
    return {
      failed: warning('status/backup-failed', {
        ...{ host, place },
        message: `The backup of ${title} failed on ${host} ${ageText(nowS - failure.at)} ago: ${visible(failure.why).replace(/\.?$/, '.')}`,
        remedy: 'Correct that. It is tried again every 15 minutes; to try it at once: relais backup now',
      }),
    };
  const last = backups.find(({ isGood, isInFuture }) => isGood && isInFuture !== true);
  // The night to winter time has 25 hours, and a large database takes some more.
  const patienceS = 27 * hourS + 2 * (last?.seconds ?? 0);
  if (isDue === true || nowS - Math.max(last?.at ?? 0, setUpAt ?? 0) <= patienceS) return {};
  return {
    missing: warning('status/backup-missing', {
      ...{ host, place },
      message:
        last === undefined
          ? `${host} has no backup of ${title}.`
          : `The last backup of ${title} on ${host} is ${ageText(nowS - last.at)} old.`,
      remedy: `See why there was none: journalctl -u relais-backup${suffix} -n 20, on ${host}. Make one there: systemctl start relais-backup${suffix}`,
    }),
  };
};

const findOdd = ({ host, folder, backups }: OnNode, { place }: { readonly place: Place }): readonly Diagnostic[] =>
  backups.flatMap(({ name, isGood, isInFuture }) => {
    if (!isGood)
      return [
        warning('status/backup-damaged', {
          ...{ host, place },
          message: `The backup ${visible(name)} on ${host} is damaged: its file is not as long as when it was made.`,
          remedy: `Check the disk of ${folder} on ${host}, and make a new one: relais backup now`,
        }),
      ];
    return isInFuture === true
      ? [
          warning('status/backup-in-future', {
            ...{ host, place },
            message: `The backup ${visible(name)} on ${host} has a date in the future. The clock was ahead when it was made, or is behind at present.`,
            remedy: `See the clock of ${host}: timedatectl. If it is right, delete that backup once there is a newer one: rm -r ${folder}/${visible(name)}`,
          }),
        ]
      : [];
  });
