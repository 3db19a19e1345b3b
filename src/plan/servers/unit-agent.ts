/** Defines what an apply shares with the agent `ocf:relais:unit` (src/subjects/websites/agent/unit.sh). */

import type { Served } from '../../config/served.ts';
import { pageOf, portsOf, type Server, sitesOnEveryNode } from '../../config/servers.ts';
import type { ExpectedUrl, SiteConfig } from '../../config/site-config.ts';

/** Prints the end of the journal of the unit $1: only since its last start, if systemd still knows that. It shows what the program printed and how it ended. */
export const lastWords = `id=$(systemctl show --property=InvocationID --value "$1")
if [ -n "$id" ]; then set -- "INVOCATION_ID=$id" + "_SYSTEMD_INVOCATION_ID=$id"; else set -- --unit="$1"; fi
journalctl --quiet --no-pager --output=cat --lines=19 "$@"`;

/**
 * Tells the agent what to expect of a new version during an apply, because the cluster gets the new parameters only at its end. The first line has the
 * parameters that the cluster has until then. The other lines have the new ones, and apply as long as the cluster still has the old ones.
 */
export const expectationFile = (ready: string): string => `/var/lib/relais/expect-${ready}`;

export const expectationText = (until: UnitExpectation, now: UnitExpectation): string =>
  `${[linesOf(until).join('|'), ...linesOf(now)].join('\n')}\n`;

/** Parameters of the agent. The health check reads them, too. */
export interface UnitExpectation {
  readonly pages?: string;
  readonly expected?: string;
  readonly listens?: string;
}

const linesOf = ({ pages = '', expected = '', listens = '' }: UnitExpectation): readonly string[] => [
  pages,
  expected,
  listens,
];

/** Returns how a healthy server answers. */
export const expectationOf = (server: Server): UnitExpectation => {
  const checks = server.services.flatMap(checksOf);
  const expected = checks.flatMap(({ url, status, text }) =>
    status === undefined && text === undefined ? [] : [`${status ?? 'any'} ${url} ${text ?? ''}`.trimEnd()],
  );
  return {
    ...(checks.length === 0
      ? { listens: portsOf(server).join(' ') }
      : {
          pages: checks
            .map(({ url }) => url)
            .toSorted()
            .join(' '),
        }),
    ...(expected.length === 0 ? {} : { expected: expected.toSorted().join(';') }),
  };
};

const checksOf = (service: Served): readonly ExpectedUrl[] => [
  ...sitesOnEveryNode(service).map((site) => siteCheck(service, site)),
  ...(service.server?.expect === undefined ? [] : [service.server.expect]),
];

const siteCheck = (service: Served, site: SiteConfig): ExpectedUrl => ({ ...site.expect, url: pageOf(service, site) });
