/** Probe for sites with the users `shop` and `blog`: on each node, only the first reaches the shop's code, sessions and rows. */
import { linesOn } from '../probe.ts';
import { databaseName } from '../tables.ts';
import { siteName, type WorkProbe } from './work-probe.ts';

const tryBoth = `cd /
for user in shop blog; do
  id "$user" >/dev/null || exit
  may() { what=$1; shift; if runuser -u "$user" -- "$@" >/dev/null 2>&1; then echo "$user $what"; fi; }
  may code cat /srv/relais/${siteName}/current/index.php
  may sessions test -x /var/lib/php/sessions/site-${siteName}
  may rows mariadb --no-defaults --user="$user" ${databaseName} -e 'SELECT 1'
done`;

export const siteUsers: WorkProbe = {
  name: 'site users',
  watch: (site) => async () => {
    const reached = await Promise.all(site.nodes.map((node) => linesOn(site.lab, node, tryBoth)));
    return reached.flatMap((lines, at) =>
      lines.join() === 'shop code,shop sessions,shop rows' ? [] : [`${site.nodes[at]} allows: ${lines.join(', ')}`],
    );
  },
};
