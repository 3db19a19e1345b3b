/** Findings of `relais status` about containers. */

import { warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { stacksOf } from './compose.ts';

export const stackFindings: Find = ({ config, answers }) =>
  stacksOf(config).flatMap(({ name, place }) =>
    [...answers].flatMap(([host, answer]) => {
      const { missing = [], failing = {}, isElsewhere } = (answer.kind === 'reached' && answer.stacks?.[name]) || {};
      const inDocker = warning('status/still-in-docker', {
        ...{ host, place },
        message: `${host} can't take over ${name}: only Docker on another node has its data.`,
        remedy: `To move it to the cluster: relais adopt ${name}`,
      });
      return [
        ...(isElsewhere ? [inDocker] : []),
        ...missing.map((image) =>
          warning('status/image-missing', {
            host,
            place,
            message: `${host} lacks the image ${visible(image)}, so it could not take over ${name}.`,
            remedy: 'To copy it there: relais apply',
          }),
        ),
        ...Object.entries(failing).map(([container, { count, said }]) =>
          warning('status/container-fails', {
            ...{ host, place, detail: visible(said) },
            message: `The container ${visible(container)} of ${name} has ended ${count} times on ${host}.`,
            remedy: `It is started again automatically. To see why it ends: relais logs ${name}`,
          }),
        ),
      ];
    }),
  );
