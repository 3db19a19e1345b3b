/** Findings of `relais status` about containers. */

import path from 'node:path';
import { shellLine } from '../../command/quote.ts';
import { fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { stacksOf } from './compose.ts';

export const stackFindings: Find = ({ config, answers }) =>
  stacksOf(config).flatMap(({ name, place }) =>
    [...answers.keys()].flatMap((host) => {
      const {
        missing = [],
        failing = {},
        outside = {},
        isElsewhere,
        restarts = 0,
      } = stateOf(answers, host, name) ?? {};
      const restarted = note('status/stack-restarted', {
        ...{ host, place },
        message: `The stack ${name} hung on ${host}, and was restarted ${restarts === 1 ? 'once' : `${restarts} times`} in the last hour.`,
        remedy: `To see why: relais logs ${name}`,
      });
      const inDocker = warning('status/still-in-docker', {
        ...{ host, place },
        message: `${host} can't take over ${name}: only Docker on another node has its data.`,
        remedy: `To move it to the cluster: relais adopt ${name}`,
      });
      return [
        ...(isElsewhere ? [inDocker] : []),
        ...(restarts > 0 ? [restarted] : []),
        ...Object.entries(outside).map(([container, file]) => {
          const [folder, title] = [visible(path.posix.dirname(file)), visible(`${name}-${container}`)];
          return warning('status/data-outside-volumes', {
            ...{ host, place },
            message: `The container ${title} has written ${visible(file)} outside of its volumes. A move or a restart loses it.`,
            remedy: `Write under compose: volumes: { "${visible(container)}:${folder}": sync }, or no for a cache.\nThe apply does not keep these files, so save them first, on ${host}: ${shellLine({ argv: ['podman', 'cp', `${title}:${folder}`, '/root/'] })}`,
          });
        }),
        ...missing.map((image) =>
          warning('status/image-missing', {
            host,
            place,
            message: `${host} lacks the image ${visible(image)}, so it could not take over ${name}.`,
            remedy: 'To copy it there: relais apply',
          }),
        ),
        ...Object.entries(failing).map(([container, { count, error }]) =>
          warning('status/container-fails', {
            ...{ host, place, detail: visible(error) },
            message: `The container ${visible(container)} of ${name} has ended ${count} times on ${host}.`,
            remedy: `It is started again automatically. To see why it ends: relais logs ${name}`,
          }),
        ),
      ];
    }),
  );

const stateOf = (answers: Observed['answers'], host: string, stack: string) => {
  const answer = answers.get(host);
  return answer?.kind === 'reached' ? answer.stacks?.[stack] : undefined;
};

/** Explains why the site of a stack fails, and whether a move would help. */
export const failingStacks: Find = ({ config, answers }, { services, nodes }) =>
  stacksOf(config).flatMap(({ name, place, front }) => {
    const { carriers = [], pages = [] } = services.find((each) => each.name === front?.service) ?? {};
    const expected = config.services.flatMap(({ server }) => server?.sites ?? []).find(({ stack }) => stack === name)
      ?.expect?.status;
    // The result on the node may be some seconds old.
    const stillFails = pages.some(
      ({ site, answer }) =>
        site === front?.site && (answer.kind === 'failed' || (answer.status >= 500 && answer.status !== expected)),
    );
    const [host = ''] = carriers;
    const trouble = stateOf(answers, host, name)?.trouble;
    if (!trouble || !stillFails) return [];
    const spare = nodes.find((node) => {
      const there = stateOf(answers, node.name, name);
      return node.name !== host && node.state === 'online' && there?.missing.length === 0 && !there.isElsewhere;
    })?.name;
    const { text = 'The cause is unknown', move } = causes[trouble.cause] ?? {};
    const how = trouble.status === 0 ? 'gives no answer' : `answers with HTTP ${trouble.status}`;
    const toSpare = {
      helps: `The cause is on ${host}, so the stack should run on ${spare}. To move all sites of its address`,
      'may help': `If ${host} is the cause, as with too little memory, move all sites of its address`,
    };
    return fault('status/stack-fails', {
      ...{ host, place },
      message: `The stack ${name} ${how} on ${host}. ${text}${trouble.detail && `: ${visible(trouble.detail)}`}.`,
      remedy: [
        ...(move && spare ? [`${toSpare[move]}: relais move ${front?.service} ${spare}`] : []),
        `To see its log: relais logs ${name}`,
        `To restart it now: relais restart ${name}`,
      ].join('\n'),
    });
  });

/** By the kinds of `Cause` in src/node/relais/compose/health/watch.py. */
const causes: Readonly<Record<string, { readonly text: string; readonly move?: 'helps' | 'may help' }>> = {
  podman: { text: "podman can't start a container", move: 'helps' },
  network: { text: 'Its container answers, but the firewall blocks its published port', move: 'helps' },
  ends: { text: 'A container ends again and again', move: 'may help' },
  starting: { text: 'It has not been healthy since its start. It may run migrations, so it is not restarted' },
  maintenance: { text: 'That may be its maintenance mode, so it is not restarted' },
  working: { text: 'It is not restarted' },
  frozen: { text: 'A container is paused or stopped, and will be restarted' },
  idle: { text: 'It does no work, and will be restarted if that lasts' },
};
