/** A site's own account, with its PHP, sessions, files and database login. */
import { script } from '../../command/command.ts';
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { ownedSites, poolName, usersProgram } from '../../config/site-accounts.ts';
import { assistants, emptyInventory, leaveCommand } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { expectedOf, userChanges, usersKind } from './changes.ts';
import { freeAccounts, liveAccessRules } from './checks.ts';
import { servedFolders } from './own-conf.ts';
import { userRules } from './rules.ts';
import { runningSites } from './running-sites.ts';
import { unclaimed } from './unclaimed.ts';

const poolsOf = (config: Pick<ClusterConfig, 'services'>): readonly string[] =>
  ownedSites(config).flatMap((site) => (site.php ? poolName(site) : []));

const unitOf = (pool: string): string => `site-php-${pool}.service`;

const removePools = `cd /etc/systemd/system || exit
for pool; do
  [ ! -e "site-php-$pool.socket" ] || systemctl --quiet disable --now "site-php-$pool.socket" || exit
  rm -f "site-php-$pool.socket" "site-php-$pool.service" "/etc/site-php/$pool.conf"
done`;

const describeUsers = (config: ClusterConfig): readonly string[] =>
  ownedSites(config).map(({ serverName, user }) => `the user ${user} of ${serverName}`);

export const siteUsers: Subject = {
  name: 'site-users',
  title: '[the account of a site](websites.md#a-user-for-each-site)',
  kinds: [usersKind],
  rules: userRules,
  risks: unclaimed,
  checks: [freeAccounts, runningSites, liveAccessRules],
  packages: (config) => (ownedSites(config).length === 0 ? [] : ['python3']),
  elements: (config, { name: node }, content) => {
    const origin = ownedSites(config)[0]?.place;
    if (origin === undefined) return [];
    const served = servedFolders(config, content);
    return [
      {
        ...{ kind: 'file', node, origin, path: usersProgram, content: entryPoint('site_users.commands') },
        ...{ mode: 0o755, owner: 'root:root', of: 'systemd' },
      },
      {
        kind: 'site-users',
        node,
        origin,
        expected: expectedOf(config),
        ...(Object.keys(served).length > 0 && { served }),
      },
    ];
  },
  changes: userChanges,
  inventory: (config) => ({
    ...emptyInventory,
    units: assistants(...poolsOf(config).map(unitOf)),
    logs: config.services.flatMap((service) => {
      const units = poolsOf({ services: [service] }).map(unitOf);
      return units.length === 0 ? [] : { of: service.name, units, identifiers: [], files: [] };
    }),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'it stays, with its PHP and its login',
    parts: describeUsers,
    stays: describeUsers,
    onOthers: (config) =>
      poolsOf(config).length === 0 ? [] : [leaveCommand('site-php', script(removePools, ...poolsOf(config)))],
  },
  status: 'nothing',
};
