/** Finds workers that end with errors. Pacemaker knows nothing of that: see worker.sh. */
import { warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { reasonOf } from '../jobs/judge-jobs.ts';
import { workerTitle } from './worker-agent.ts';

export const failingWorkers: Find = ({ config, answers }) =>
  config.services.flatMap((service) =>
    (service.workers ?? []).flatMap((worker) =>
      [...answers].flatMap(([host, answer]) => {
        const seen = answer.kind === 'reached' ? answer.failedWorkers?.get(worker.unit) : undefined;
        if (seen === undefined) return [];
        const times = seen.count === 1 ? 'once' : `${seen.count} times in a row`;
        const reason = seen.how === 'refused' ? 'systemd refuses to start it' : visible(reasonOf(seen.how));
        return [
          warning('status/worker-failed', {
            ...{ host, place: worker.place },
            message: `The worker ${workerTitle(service, worker)} failed ${times} on ${host}: ${reason}.`,
            remedy: `It is started again automatically. To see why it fails: relais logs ${service.name}:${worker.name}`,
          }),
        ];
      }),
    ),
  );
