/** Finds a node that lets answers pass without waiting. */
import { warning } from '../../diagnostic/diagnostic.ts';
import type { Find } from '../../work/status/judged.ts';
import { answersUnit } from './held-services.ts';

export const answersNotHeld: Find = ({ config, answers }) =>
  [...answers].flatMap(([host, answer]) =>
    answer.kind === 'reached' && answer.passesAnswers
      ? warning('status/answers-not-held', {
          ...{ host, place: config.place },
          message: `A power cut of ${host} could cost the newest logins and keys of Valkey: ${answersUnit} does not work there.`,
          remedy: `To start it: relais apply. If this does not help, type on ${host}: journalctl -u ${answersUnit}. Its kernel needs the modules nfnetlink_queue and xt_NFQUEUE.`,
        })
      : [],
  );
