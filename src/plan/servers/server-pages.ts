/** Compares the pages before and after a web server reads a new configuration. If a page is lost, the node gets its old configuration back. */

import { script } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { errorLogOf } from '../../config/error-log.ts';
import { type Server, schemeOf, serversOf, sitesOnEveryNode } from '../../config/servers.ts';
import type { Step } from '../step.ts';

export const comparePages = programText(import.meta.url, './server-pages.sh');

const notedIn = (unit: string): string => `/run/relais/pages-${unit}`;

/** @param steps in the order of execution, with the steps of each node together. */
export const withPagesCompared = (config: ClusterConfig, steps: readonly Step[]): readonly Step[] => {
  const servers = serversOf(config).filter(({ kind }) => kind.configuration !== undefined);
  const noted: Step[] = [];
  const compared = steps.flatMap((step): readonly Step[] => {
    const { action, node, origin } = step;
    if (action.kind !== 'restart') return [step];
    const read = servers.filter(({ unit }) =>
      action.servers.some((each) => each.unit === unit && each.how === 'reload'),
    );
    return [
      step,
      ...read.flatMap((server): readonly Step[] => {
        const pages = pagesOf(server);
        if (pages.length === 0) return [];
        const about = { node, origin };
        const run = (way: 'note' | 'compare') =>
          ({ kind: 'run', commands: [script(comparePages, way, notedIn(server.unit), ...pages)] }) as const;
        noted.push({
          ...{ ...about, id: `${node}/${server.unit} pages noted`, wave: 'stage' },
          ...{ title: 'record the answers of the pages', action: run('note') },
        });
        return [
          {
            ...{ ...about, id: `${node}/${server.unit} pages compared`, wave: step.wave },
            ...{ title: 'check that no page has disappeared', action: run('compare') },
          },
        ];
      }),
    ];
  });
  return [...noted, ...compared];
};

/** Returns pairs of page and log. Pages with a required status are left out, because the cluster itself checks them. */
const pagesOf = ({ kind, services }: Server): readonly string[] =>
  services.flatMap((service) =>
    sitesOnEveryNode(service).flatMap((site) =>
      site.expect?.status === undefined
        ? [`${schemeOf(service, site)}://${site.serverName}${site.expect?.path ?? '/'}`, errorLogOf(kind, site)]
        : [],
    ),
  );
