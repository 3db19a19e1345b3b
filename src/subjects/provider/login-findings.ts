/** Warns before the login for a provider expires: from then on, no node could take over, and nobody would notice before a failure. */
import { warning } from '../../diagnostic/diagnostic.ts';
import type { Find } from '../../work/status/judged.ts';
import { providerKind } from '../provider-kinds.ts';

const dayMs = 86_400_000;

export const expiringLogins: Find = ({ config, answers }) =>
  (config.providers ?? []).flatMap(({ kind, place }) => {
    const ends = [...answers.values()].flatMap((answer) =>
      answer.kind === 'reached' ? (answer.providerLogins?.get(kind) ?? []) : [],
    );
    const left = Math.min(...ends) - Date.now();
    if (left > 14 * dayMs) return [];
    const { title } = providerKind(kind);
    const when = new Date(Math.min(...ends)).toISOString().slice(0, 16).replace('T', ' ');
    return [
      warning('status/login-expires', {
        place,
        message: `The login for ${title} ${left < 0 ? 'has expired' : 'expires'} (${when} UTC). ${left < 0 ? 'No' : 'After that, no'} node can take over.`,
        remedy: `Make a new one at ${title} that does not expire, set it in your environment, then: relais apply`,
      }),
    ];
  });
