/** HAProxy runs and accepts connections also where it has nobody to lead visitors to. */

import { serversOf } from '../../config/servers.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import type { Find } from '../../work/status/judged.ts';

export const backendsWithoutServer: Find = ({ config, answers }, { services, nodes }) =>
  serversOf(config).flatMap(({ kind, services: served }): readonly Diagnostic[] => {
    if (kind.name !== 'haproxy') return [];
    const names = served.map(({ name }) => name);
    const carriers = new Set(services.filter(({ name }) => names.includes(name)).flatMap((one) => one.carriers));
    const [service] = served;
    return nodes.flatMap(({ name: host }): readonly Diagnostic[] => {
      const answer = answers.get(host);
      const all = answer?.kind === 'reached' ? (answer.haproxyBackends ?? []) : [];
      const down = all.filter(({ isWorking }) => !isWorking);
      if (down.length === 0) return [];
      const backends = `the backend${down.length === 1 ? '' : 's'} ${joinNames(down.map(({ name }) => visible(name)))}`;
      return [
        // Not an error: an apply would be undone, and a node could not be kept, because of servers that relais may not even know.
        warning('status/backend-down', {
          ...{ host, place: service?.server?.place },
          message: `HAProxy on ${host} finds no working server for ${backends}. ${carriers.has(host) ? `Users of ${joinNames(names)} get no answer there.` : `If ${host} takes over ${joinNames(names)}, its users get no answer.`}`,
          detail: down
            .flatMap(({ servers }) => servers.map(({ name, state, found }) => visible(`${name}: ${state} (${found})`)))
            .join('\n'),
          remedy: `If these servers work, correct how HAProxy checks them: the words after “check” in their lines of haproxy.cfg. Then: relais apply. To see when each was lost, type on ${host}: journalctl -u haproxy -n 20`,
        }),
      ];
    });
  });
