/** Drill: the server runs, but every page is an error, as after a broken deployment or a lost database. */

import { command, script } from '../../command/command.ts';
import { hasSitesOnOneNode, sitesOnEveryNode } from '../../config/servers.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { faultBudgets } from '../../plan/impact/fault-budget.ts';
import { reloadCommand } from '../../plan/servers/server-reload.ts';
import { configuredKinds } from '../../subjects/service-kinds.ts';
import { type Drill, withServer } from './drill.ts';
import { onNode, undoneWithin } from './run-on-node.ts';

export const errorPage: Drill = {
  name: 'error-page',
  title: 'The site answers with errors',
  summary: 'make every page answer with error 500 on the node that has the address',
  action: (node) => `make every page answer with error 500 on ${node}`,
  budget: faultBudgets['error-page'],
  loss: 'services',
  successor: 'any node',
  cleanupHint: `The node that had the address may still answer with errors. This ends ${undoneWithin}.`,
  check: async (context) => {
    const kind = configuredKinds.find(({ name }) => name === context.service.server?.kind);
    // The errors of containers behind a site move nothing, on purpose.
    const isWatched = !hasSitesOnOneNode(context.service) || sitesOnEveryNode(context.service).length > 0;
    if (context.service.server === undefined || (kind?.errorPages !== undefined && isWatched))
      return await withServer(context);
    return [
      fault('drill/no-error-page', {
        place: context.service.place,
        message: `relais can’t make ${context.service.name} answer with errors.`,
        remedy: 'Choose another drill: relais drill list.',
      }),
    ];
  },
  ...onNode(({ service }) => {
    const kind = configuredKinds.find(({ name }) => name === service.server?.kind);
    const page = kind?.errorPages?.(service.server?.sites ?? []);
    if (kind === undefined || page === undefined) return { inject: [] };
    const { path, content } = page;
    const reload = reloadCommand(kind);
    return {
      inject: [script(`printf '%s' "$2" >"$1"`, path, content), reload],
      undo: [command('rm', '-f', path), reload],
    };
  }),
};
