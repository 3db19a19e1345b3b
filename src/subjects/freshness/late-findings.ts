/** Names work that is late on a node: backups, copies, renewals and other things that nobody would miss at once. */
import { warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { ageText } from '../database/backups/backups-status.ts';
import { backupsOf } from '../database/backups/wanted-backups.ts';
import { offsiteUnit } from '../offsite/node-files.ts';

export const late: Find = ({ config, answers }) =>
  config.nodes.flatMap(({ name: host, place }) => {
    const answer = answers.get(host);
    const jobs = answer?.kind === 'reached' ? (answer.late ?? []) : [];
    return (
      jobs
        // Findings of backups name the reason.
        .filter(({ name }) => !/^relais-backup(-\w+)?\.timer$/.test(name) || backupsOf(config) === undefined)
        .filter(({ name }) => !name.startsWith(offsiteUnit) || config.backups === undefined)
        .map(({ what, since, allowedSeconds, remedy }) =>
          warning('status/late', {
            ...{ host, place },
            message: `${visible(what)} on ${host} is late: it was not done for ${ageText(Date.now() / 1000 - since)}, and ${ageText(allowedSeconds)} are allowed.`,
            remedy: visible(remedy),
          }),
        )
    );
  });
