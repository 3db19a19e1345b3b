/** `pause-jobs: yes` stops the resources of all jobs and workers. Their units stay. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { warning } from '../../diagnostic/diagnostic.ts';
import type { Values } from '../../formats/cib/build.ts';
import type { Find } from '../../work/status/judged.ts';

export const pauseMeta = ({ jobsPausedAt }: ClusterConfig): Values =>
  jobsPausedAt === undefined ? {} : { 'target-role': 'Stopped' };

export const pausedJobs: Find = ({ config: { jobsPausedAt: place } }) =>
  place === undefined
    ? []
    : [
        warning('status/jobs-paused', {
          place,
          message:
            'Jobs and workers are paused. After a restore, they may repeat mails and payments from after the backup.',
          remedy:
            'In your application, mark as done what was sent or paid since then. Then delete the line pause-jobs, and run: relais apply',
        }),
      ];
