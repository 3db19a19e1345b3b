/** Waits until another node has all data of the databases. A primary moves with its address, or at once if it has none. */

import { script, withTimeout } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { enginesOf } from '../database-engines.ts';
import type { BeforeMove } from '../lifecycle.ts';

/** A copy of a large database takes hours; the program gives up when nothing moves. */
const longestCopyMs = 12 * 3_600_000;

const askEngine = '[ ! -x "$1" ] || exec "$@"';

export const beforeMove: BeforeMove = {
  until: 'another node has all rows',
  stage: 'database',
  waitOf: ({ config, from, to, services, hostOf, signal, onDatabasePause }) => {
    // A node that gives up everything may accept the writes without having a service.
    const concerned = config.services.filter(({ name }) => to === undefined || services.includes(name));
    const databases = concerned.flatMap((service) => service.databases ?? []);
    const place = databases[0]?.place;
    if (place === undefined) return undefined;
    // An engine that may move is last, because another one may still refuse.
    const used = enginesOf(config)
      .filter(({ name }) => databases.some(({ engine }) => engine === name))
      .toSorted((one, other) => (one.handOverMs ?? 0) - (other.handOverMs ?? 0));
    return {
      id: 'database',
      title: 'wait until another node has all data of the database',
      run: async (onLine) => {
        for (const { program, handOverMs } of used) {
          const verb = handOverMs === undefined ? 'hand-over' : 'before-move';
          const ask = script(askEngine, program, verb, ...(to === undefined ? [] : [to]));
          const { exitCode, stdout, stderr } = await hostOf(from).run(withTimeout(ask, longestCopyMs), {
            signal,
            onLine,
          });
          signal.throwIfAborted();
          const [, pauseS] = /^no writes for ([\d.]+) s$/m.exec(stdout) ?? [];
          if (pauseS !== undefined) onDatabasePause?.(Number(pauseS) * 1000);
          if (exitCode !== 0)
            return fault('work/database-not-there', {
              host: from,
              place,
              message: `The database can't follow: ${stderr.trim().split('\n').at(-1) ?? ''}.`,
              remedy: 'The services stay where they are. To see the reason: relais status',
            });
        }
        return undefined;
      },
    };
  },
};
