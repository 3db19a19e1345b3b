/** Waits until another node has all data of the database, and lets that node accept the writes. */

import { script, withTimeout } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { engineOf } from '../database-engines.ts';
import type { BeforeMove } from '../lifecycle.ts';
import { databaseProgram } from './database-fact.ts';

/** A copy of a large database takes hours; the program gives up when nothing moves. */
const longestCopyMs = 12 * 3_600_000;

export const beforeMove: BeforeMove = {
  until: 'another node has all rows, and accepts writes',
  stage: 'hands over',
  waitOf: ({ config, from, to, services, hostOf, signal, onDatabasePause }) => {
    // A node that gives up everything may accept the writes without having a service.
    const concerned = config.services.filter(({ name }) => to === undefined || services.includes(name));
    const place = concerned.flatMap(({ database }) => database ?? [])[0]?.place;
    if (place === undefined) return undefined;
    const ask = script('[ ! -x "$1" ] || exec "$@"', databaseProgram, 'hand-over', ...(to === undefined ? [] : [to]));
    return {
      id: 'database',
      title:
        engineOf(config)?.handOverMs === undefined
          ? 'wait until another node has all data of the database'
          : 'move the database to another node',
      run: async (onLine) => {
        const { exitCode, stdout, stderr } = await hostOf(from).run(withTimeout(ask, longestCopyMs), {
          signal,
          onLine,
        });
        signal.throwIfAborted();
        const [, pauseS] = /^no writes for ([\d.]+) s$/m.exec(stdout) ?? [];
        if (pauseS !== undefined) onDatabasePause?.(Number(pauseS) * 1000);
        if (exitCode === 0) return undefined;
        return fault('work/database-not-there', {
          host: from,
          place,
          message: `The database can't follow: ${stderr.trim().split('\n').at(-1) ?? ''}.`,
          remedy: 'The services stay where they are. To see the reason: relais status',
        });
      },
    };
  },
};
